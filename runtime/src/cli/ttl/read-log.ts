/** Splits a recording into lines and pretty-printed JSON documents, and counts the lines that hold no measurement. */
import { tryOrNull } from '../shared.ts';
import { isAmount, readEvent } from './read-event.ts';
import { readMetric } from './read-metric.ts';
import { readWatched } from './read-watched.ts';
import { Records } from './record.ts';

export class LogReader {
  readonly records = new Records();
  /** Blank lines and `#` comments are not counted. */
  skippedLines = 0;
  /** The lines of what may be a pretty-printed document. */
  readonly #block: string[] = [];

  async read(lines: AsyncIterable<string>): Promise<void> {
    for await (const line of lines) this.#add(line.replace(/^\uFEFF/, '').trimEnd());
    this.#endBlock();
  }

  #add(line: string): void {
    if (line === '' || line.startsWith('#')) return;
    if (this.#block.length > 0 && /^[\s"}\]]/.test(line)) {
      this.#block.push(line);
      if (/^[}\]]/.test(line)) this.#endBlock();
      return;
    }
    this.#endBlock();
    if (/[{[]$/.test(line)) this.#block.push(line);
    else if (isAmount(Number(line))) this.records.get('').addHolds(Number(line), null);
    else this.#readLine(line);
  }

  #endBlock(): void {
    const lines = this.#block.splice(0);
    if (lines.length === 0 || this.#readJson(lines.join('\n'))) return;
    for (const line of lines) this.#readLine(line);
  }

  #readLine(line: string): void {
    if (!readMetric(line, this.records) && !this.#readJson(line)) this.skippedLines += 1;
  }

  /** Ignores a prefix, such as a timestamp and a log level. */
  #readJson(text: string): boolean {
    const start = text.search(/\[\s*\{|\{/);
    const value = start < 0 ? null : tryOrNull((): unknown => JSON.parse(text.slice(start)));
    return readWatched(value, this.records) || readEvent(value, this.records);
  }
}
