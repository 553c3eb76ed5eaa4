/** While a buffer does not parse, the rest of the project is analysed with its last text that did. */
import type { ParseError } from 'eslint-plugin-lockproof/project';
import { parseScript } from './parser.ts';
import type { Changes, OpenBuffer } from './types.ts';

interface Entry {
  current: OpenBuffer;
  /** The line of the syntax error, if `current` is known not to parse. */
  errorLine: number | null;
  /** The text that parsed last, or else the first one. Null stands for the saved file, once that first text has failed too. */
  lastParsed: OpenBuffer | null;
  /** What the project models have. */
  given?: OpenBuffer | null;
}

export class HalfTypedBuffers {
  readonly #entries = new Map<string, Entry>();

  /** The models' parser. It shows which buffers are broken, so a buffer that no lock depends on is never parsed. */
  readonly parse: typeof parseScript = (text, path) => {
    const entry = this.#entries.get(path);
    if (!entry) return parseScript(text, path);
    const isParsed = (buffer: OpenBuffer | null): boolean => buffer?.text.replace(/^\uFEFF/, '') === text;
    try {
      const program = parseScript(text, path);
      if (isParsed(entry.current)) [entry.errorLine, entry.lastParsed] = [null, entry.current];
      return program;
    } catch (error) {
      if (isParsed(entry.current)) entry.errorLine = (error as ParseError).lineNumber ?? 1;
      if (isParsed(entry.lastParsed)) entry.lastParsed = null;
      throw error;
    }
  };

  /** The syntax errors of the buffers that a lock depends on. */
  listErrors(): { path: string; line: number }[] {
    return [...this.#entries].flatMap(([path, { errorLine: line }]) => (line === null ? [] : { path, line }));
  }

  /**
   * Records the editor's changes, and returns those for the models.
   * @param needsCurrent true for a path whose text must not be replaced
   */
  substitute(edited: Changes['buffers'], needsCurrent: (path: string) => boolean): Changes['buffers'] {
    const changes: Changes['buffers'] = new Map();
    for (const [path, buffer] of edited) {
      const entry = this.#entries.get(path);
      if (buffer) {
        const errorLine = entry?.current.text === buffer.text ? entry.errorLine : null;
        this.#entries.set(path, { lastParsed: buffer, ...entry, current: buffer, errorLine });
      } else {
        this.#entries.delete(path);
        changes.set(path, null);
      }
    }
    for (const [path, entry] of this.#entries) {
      const wanted = entry.errorLine !== null && !needsCurrent(path) ? entry.lastParsed : entry.current;
      if (wanted !== entry.given) changes.set(path, (entry.given = wanted));
    }
    return changes;
  }
}
