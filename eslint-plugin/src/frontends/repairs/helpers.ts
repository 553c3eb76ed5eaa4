/** Functions that a repair adds to a file. */

export interface Helper {
  /** With a number behind it where others have taken it. */
  readonly name: string;
  readonly write: (name: string) => string;
}

export interface Helpers {
  /** The name of a function that is there afterwards. */
  readonly use: (helper: Helper) => string;
  /** Writes a call of one. */
  readonly call: (helper: Helper, args: readonly string[]) => string;
  readonly added: () => readonly string[];
}

/** Files whose functions need no import. */
interface Beside {
  readonly texts: readonly string[];
  /** What they declare. */
  readonly names: ReadonlySet<string>;
}

/** @param text of the file */
export function helpersFor(
  text: string,
  { texts, names }: Beside = { texts: [], names: new Set() },
): Helpers {
  const isThere = (written: string): boolean => [text, ...texts].some((one) => one.includes(written));
  const isTaken = (name: string): boolean => names.has(name) || new RegExp(`\\b${name}\\b`).test(text);
  const added = new Map<string, string>();
  const use = ({ name, write }: Helper): string => {
    for (let count = 1; ; count += 1) {
      const own = count === 1 ? name : `${name}${count}`;
      const written = write(own);
      if (added.get(own) === written || isThere(written)) return own;
      if (added.has(own) || isTaken(own)) continue;
      added.set(own, written);
      return own;
    }
  };
  return {
    use,
    call: (helper, args) => `${use(helper)}(${args.join(', ')})`,
    added: () => [...added.values()],
  };
}

/** @param text indented by four spaces a level */
export const indentedBy = (indent: string, text: string): string =>
  text.replace(/^(?: {4})+/gm, (spaces) => indent.repeat(spaces.length / 4));
