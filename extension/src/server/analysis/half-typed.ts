/** While a buffer does not parse, the rest of the project is analysed with its last text that did. */
import { parseScript } from './parser.js';
import type { Changes, OpenBuffer } from './types.js';

interface Entry {
  current: OpenBuffer;
  isBroken: boolean;
  /** The text that parsed last, or else the one that was opened. */
  lastParsed: OpenBuffer;
  /** What the project models have. */
  given?: OpenBuffer;
}

export class HalfTypedBuffers {
  readonly #entries = new Map<string, Entry>();

  /** The models' parser. It shows which buffers are broken, so a buffer that no lock depends on is never parsed. */
  readonly parse: typeof parseScript = (text, path) => {
    const entry = this.#entries.get(path);
    if (entry?.current.text.replace(/^\uFEFF/, '') !== text) return parseScript(text, path);
    entry.isBroken = true;
    const program = parseScript(text, path);
    entry.isBroken = false;
    entry.lastParsed = entry.current;
    return program;
  };

  /**
   * Records the editor's changes, and returns those for the models.
   * @param needsCurrent true for a path whose text must not be replaced
   */
  substitute(edited: Changes['buffers'], needsCurrent: (path: string) => boolean): Changes['buffers'] {
    const changes: Changes['buffers'] = new Map();
    for (const [path, buffer] of edited) {
      const entry = this.#entries.get(path);
      if (buffer) {
        const isBroken = entry?.current.text === buffer.text && entry.isBroken;
        this.#entries.set(path, { lastParsed: buffer, ...entry, current: buffer, isBroken });
      } else {
        this.#entries.delete(path);
        changes.set(path, null);
      }
    }
    for (const [path, entry] of this.#entries) {
      const wanted = entry.isBroken && !needsCurrent(path) ? entry.lastParsed : entry.current;
      if (wanted !== entry.given) changes.set(path, (entry.given = wanted));
    }
    return changes;
  }
}
