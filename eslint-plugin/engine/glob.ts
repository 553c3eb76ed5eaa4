/** Matches texts against patterns with wildcards. */

/** True if the glob matches the text. In the glob, `*` stands for any characters. */
export function matchesGlob(glob: string, text: string): boolean {
  const [first = '', ...others] = glob.split('*');
  const last = others.pop();
  if (last === undefined) return glob === text;
  if (!text.startsWith(first) || !text.endsWith(last)) return false;
  let end = first.length;
  for (const part of others) {
    const at = text.indexOf(part, end);
    if (at < 0) return false;
    end = at + part.length;
  }
  return end <= text.length - last.length;
}

export const matchEitherWay = (a: string, b: string): boolean => matchesGlob(a, b) || matchesGlob(b, a);
