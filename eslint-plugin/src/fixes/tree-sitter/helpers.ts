/** Helper functions that a fix adds to a file. An identical one from an earlier fix is reused. */
import { hasWord } from './edits.ts';

export type HelperTemplate = (name: string) => string;

/** Lua that sends a command only while the key holds the token. */
export const guardedScript = (command: string): readonly [test: string, action: string] => [
  "if redis.call('get', KEYS[1]) == ARGV[1] then ",
  `return redis.call('${command}', KEYS[1]${command === 'del' ? '' : ', ARGV[2]'}) end return 0`,
];

/** Ignores white space, which a formatter may have changed. */
export const containsCode = (text: string, code: string): boolean =>
  text.replace(/\s+/g, '').includes(code.replace(/\s+/g, ''));

export class Helpers {
  private readonly added = new Map<string, string>();
  private readonly visibleCode: string;

  constructor(visibleCode: string) {
    this.visibleCode = visibleCode;
  }

  /** Returns the helper's name: the first of `names` that is free, or else a numbered one. */
  use(names: readonly string[], template: HelperTemplate): string {
    for (let index = 0; ; index++) {
      const name = names[index] ?? `${names[0] ?? ''}${index - names.length + 2}`;
      const code = template(name);
      if (this.added.get(name) === code || containsCode(this.visibleCode, code)) return name;
      if (this.added.has(name) || hasWord(this.visibleCode, name)) continue;
      this.added.set(name, code);
      return name;
    }
  }

  list(): string[] {
    return [...this.added.values()];
  }
}
