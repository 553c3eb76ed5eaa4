/** All output of the CLI: results on stdout, diagnostics on stderr, control characters escaped on both. */
import { Writable } from 'node:stream';
import { stripVTControlCharacters, styleText } from 'node:util';
import { eastAsianWidth } from 'get-east-asian-width';

export type Style = Parameters<typeof styleText>[0];

type Output = Writable & Partial<Pick<NodeJS.WriteStream, 'columns' | 'hasColors' | 'isTTY'>>;
type Row = readonly [name: string, text: string];

const ESC = '\u001B';
/** A noncharacter stands for ESC in our own styles until they are written, which separates them from an ESC in user text. */
const STYLE_MARK = '\uFDD0';
const MARKED_STYLE = new RegExp(`${STYLE_MARK}(?=\\[\\d+m)`, 'g');
/** Control characters other than tab and line endings, and the overrides that reorder text. */
const CONTROL = /(?![\t\n]|\r\n)[\p{Cc}\u202A-\u202E\u2066-\u2069]/gu;

/** The notation is valid in a JSON string, so escaped JSON keeps its value. */
const escapeCharacter = (character: string): string =>
  `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`;

const escapeControls = (text: string): string => text.replace(CONTROL, escapeCharacter);
const render = (text: string): string => escapeControls(text).replace(MARKED_STYLE, ESC);
const markStyles = (text: string): string => text.replaceAll(ESC, STYLE_MARK);

/** Escapes line breaks and tabs too, for a name that must stay on its line. */
export const singleLine = (text: string): string => text.replace(/\p{Cc}/gu, escapeCharacter);

/** The columns that a text occupies when printed. `string-width` also joins emoji sequences, but takes 90 ms to load. */
export function widthOf(text: string): number {
  let width = 0;
  for (const character of stripVTControlCharacters(render(text)).replace(/\p{Mn}/gu, '')) {
    width += eastAsianWidth(character.codePointAt(0) ?? 0);
  }
  return width;
}

export class Terminal {
  readonly #stdout: Output;
  readonly #stderr: Output;
  readonly #writeStdout: Output['write'];
  readonly #writeStderr: Output['write'];
  readonly #hasColors: boolean;
  #showsProgress = false;
  #isJson = false;

  constructor(json: boolean, stdout: Output = process.stdout, stderr: Output = process.stderr) {
    this.#stdout = stdout;
    this.#stderr = stderr;
    this.#writeStdout = stdout.write.bind(stdout);
    this.#writeStderr = stderr.write.bind(stderr);
    this.#hasColors = stdout.isTTY === true && stdout.hasColors?.() === true;
    if (json) this.reserveForJson();
  }

  /** Returns what `print` prints, without colours. */
  static async capture(print: (terminal: Terminal) => Promise<void> | void): Promise<string> {
    const chunks: Buffer[] = [];
    const stream = new Writable({
      write(chunk: Buffer, _encoding, done) {
        chunks.push(chunk);
        done();
      },
    });
    await print(new Terminal(false, stream));
    return Buffer.concat(chunks).toString();
  }

  /** True if stdout carries one JSON value and nothing else, as with `--json`. */
  get json(): boolean {
    return this.#isJson;
  }

  reserveForJson(): void {
    this.#isJson = true;
    // User code that a command loads may print too, which would corrupt the JSON.
    this.#stdout.write = this.#writeStderr;
  }

  /** The column at which text wraps. */
  get width(): number {
    return this.#stdout.isTTY ? Math.max(60, this.#stdout.columns ?? 0) : 110;
  }

  /** Prints a line on stdout, except with `--json`. */
  say(text = ''): void {
    if (!this.json) this.#print(this.#stdout, text);
  }

  /** Prints a line of the result with a warning sign. */
  warn(text: string): void {
    this.say(`${this.styled('yellow', '!')} ${text}`);
  }

  /** Prints the header that lists what a command is going to read and write. */
  sayFirst(rows: readonly Row[]): void {
    for (const row of rowsOf(rows)) this.say(row);
    this.say();
  }

  /** Prints the result of `--json`. */
  result(value: unknown): void {
    this.#clearProgress();
    this.#writeStdout(`${escapeControls(JSON.stringify(value, null, 2))}\n`);
  }

  /** Prints a diagnostic on stderr. */
  aside(text: string): void {
    this.#print(this.#stderr, text);
  }

  /** True if stderr is a terminal, where `progress` is shown. */
  get isInteractive(): boolean {
    return this.#stderr.isTTY === true;
  }

  /** Shows a status line that the next output replaces. */
  progress(text: string): void {
    if (!this.isInteractive) return;
    this.#clearProgress();
    // A terminal whose size is unknown has 0 columns.
    const { columns: known = 0 } = this.#stderr;
    const columns = (known || 80) - 1;
    let line = escapeControls(text).slice(0, columns);
    while (widthOf(line) > columns) line = line.slice(0, -1);
    this.#stderr.write(line);
    this.#showsProgress = true;
  }

  /**
   * Asks a yes-or-no question; Enter means yes, and Ctrl-D no.
   *
   * @returns null without an interactive terminal
   */
  async ask(question: string): Promise<boolean | null> {
    if (this.json || !process.stdin.isTTY || !this.isInteractive) return null;
    const { createInterface } = await import('node:readline/promises');
    // In raw mode, readline would consume Ctrl-C, and a signal would leave the terminal without its echo.
    const lines = createInterface({ input: process.stdin, output: this.#stderr, terminal: false });
    const endOfInput = new Promise<void>((resolve) => lines.once('close', resolve));
    try {
      const answer = await Promise.race([lines.question(`${render(question)} [Y/n] `), endOfInput]);
      return typeof answer === 'string' && !/^\s*(?:n|否|不)/i.test(answer);
    } finally {
      lines.close();
    }
  }

  /** Styles a text that this terminal will print. */
  styled(style: Style, text: string): string {
    if (!this.#hasColors) return text;
    return markStyles(styleText(style, render(text), { validateStream: false }));
  }

  /** Resolves once all output has left the process. `process.exit` discards what a pipe has not yet accepted. */
  async flush(): Promise<void> {
    this.#clearProgress();
    const writers = [this.#writeStdout, this.#writeStderr];
    await Promise.all(writers.map((write) => new Promise((resolve) => write('', resolve))));
  }

  #print(stream: Output, text: string): void {
    this.#clearProgress();
    stream.write(`${this.#hasColors ? render(text) : escapeControls(text)}\n`);
  }

  #clearProgress(): void {
    if (this.#showsProgress) this.#stderr.write(`\r${ESC}[K`);
    this.#showsProgress = false;
  }
}

/** Formats names and texts as two aligned columns. */
export function rowsOf(rows: readonly Row[]): string[] {
  const width = Math.max(...rows.map(([name]) => widthOf(name)));
  return rows.map(([name, text]) => `  ${name}${' '.repeat(width - widthOf(name))}  ${text}`);
}

/** A line may break after a space, `、` or `：`, or before a Chinese character, so paths stay whole and no line starts with punctuation. */
const BREAK = /(?<=[ 、：])|(?<![（“])(?=\p{Script=Han})/u;

/** Wraps and indents a text. `wrap-ansi` breaks only at spaces, and is as slow to load as `string-width`. */
export function wrapped(text: string, indent: string, width: number): string {
  const lines: string[] = [];
  for (const paragraph of text.split('\n')) {
    let [line, column] = [indent, indent.length];
    for (const word of paragraph.split(BREAK)) {
      if (line !== indent && column + widthOf(word.trimEnd()) > width) {
        lines.push(line.trimEnd());
        [line, column] = [indent, indent.length];
      }
      line += word;
      column += widthOf(word);
    }
    lines.push(line);
  }
  return lines.join('\n');
}
