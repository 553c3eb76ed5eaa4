/**
 * Parses MONITOR output (https://redis.io/docs/latest/commands/monitor/) byte by byte. A line repeats every argument in escaped
 * form and can exceed the maximum length of a string, so lines are never buffered.
 */
import { isUtf8 } from 'node:buffer';
import { ReplyError, type Reply, type ReplyParser } from '../redis/resp.ts';

export interface MonitoredCommand {
  /** By the server's clock. */
  readonly atMs: number;
  readonly db: number;
  /** The client's address, or `lua` inside a script. */
  readonly from: string;
  readonly args: readonly string[];
}

/** A longer argument is replaced by its start and a hash of the rest. */
const MAX_ARGUMENT_BYTES = 512;
const HEADER = /^\+(\d+\.\d+) \[(\d+) (.+)\] $/;
const [QUOTE, BACKSLASH, NEWLINE, LETTER_X] = Buffer.from('"\\\nx');
const ESCAPES: Readonly<Record<string, number>> = { n: 10, r: 13, t: 9, a: 7, b: 8 };
const FNV_PRIME = 16_777_619;

const hexValue = (byte: number): number => (byte & 15) + (byte > 64 ? 9 : 0);

export class MonitorParser implements ReplyParser {
  readonly #onCommand: (command: MonitoredCommand) => void;
  readonly #text = new TextBuffer();
  #state: 'header' | 'between' | 'argument' | 'escape' | 'hexHigh' | 'hexLow' = 'header';
  #header = '';
  #args: string[] = [];
  #highNibble = 0;
  #replies: Reply[] = [];

  constructor(onCommand: (command: MonitoredCommand) => void) {
    this.#onCommand = onCommand;
  }

  /** Returns the lines that are replies, such as `+OK`. */
  read(chunk: Buffer): Reply[] {
    this.#replies = [];
    for (let index = 0; index < chunk.length; index += 1) {
      if (this.#state === 'argument') index = this.#text.pushUnescaped(chunk, index);
      if (index < chunk.length) this.#consume(chunk[index] ?? 0);
    }
    return this.#replies;
  }

  #consume(byte: number): void {
    switch (this.#state) {
      case 'argument':
        if (byte === QUOTE) this.#args.push(this.#text.take());
        this.#state = byte === QUOTE ? 'between' : 'escape';
        return;
      case 'escape':
        if (byte !== LETTER_X) this.#text.push(ESCAPES[String.fromCharCode(byte)] ?? byte);
        this.#state = byte === LETTER_X ? 'hexHigh' : 'argument';
        return;
      case 'hexHigh':
        this.#highNibble = hexValue(byte);
        this.#state = 'hexLow';
        return;
      case 'hexLow':
        this.#text.push(this.#highNibble * 16 + hexValue(byte));
        this.#state = 'argument';
        return;
      case 'header':
        if (byte !== QUOTE && byte !== NEWLINE) {
          this.#text.push(byte);
          return;
        }
        this.#header = this.#text.take();
        break;
      case 'between':
    }
    if (byte === QUOTE) this.#state = 'argument';
    else if (byte === NEWLINE) this.#endLine();
  }

  #endLine(): void {
    const [header, args] = [this.#header, this.#args];
    this.#args = [];
    this.#state = 'header';
    const [, seconds, db, from] = HEADER.exec(header) ?? [];
    if (from !== undefined) this.#onCommand({ atMs: Number(seconds) * 1_000, db: Number(db), from, args });
    else if (header.startsWith('-')) this.#replies.push(new ReplyError(header.slice(1).trim()));
    else if (args.length === 0) this.#replies.push(header.slice(1).trim());
    else throw new Error('unknown MONITOR format');
  }
}

class TextBuffer {
  readonly #bytes = Buffer.alloc(MAX_ARGUMENT_BYTES);
  #length = 0;
  #hash = 0;

  push(byte: number): void {
    if (this.#length < MAX_ARGUMENT_BYTES) this.#bytes[this.#length] = byte;
    else this.#hash = Math.imul(this.#hash ^ byte, FNV_PRIME);
    this.#length += 1;
  }

  /** Appends the bytes up to the next quote or backslash, and returns its index. This loop reads most of the input. */
  pushUnescaped(chunk: Buffer, start: number): number {
    let index = start;
    for (; index < chunk.length; index += 1) {
      const byte = chunk[index] ?? 0;
      if (byte === QUOTE || byte === BACKSLASH) break;
      this.push(byte);
    }
    return index;
  }

  /** Returns the text and empties the buffer. Binary data is escaped, so that different keys stay different. */
  take(): string {
    const [length, hash] = [this.#length, this.#hash];
    this.#length = this.#hash = 0;
    const text = this.#bytes.toString('utf8', 0, length);
    if (length > MAX_ARGUMENT_BYTES) return `${text}…${hash >>> 0}`;
    if (!text.includes('\uFFFD') || isUtf8(this.#bytes.subarray(0, length))) return text;
    return this.#bytes
      .toString('latin1', 0, length)
      .replace(/[\x80-\xff]/g, (char) => `\\x${char.charCodeAt(0).toString(16)}`);
  }
}
