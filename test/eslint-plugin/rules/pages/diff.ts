/** The diffs that pages show: hunks without line numbers, separated by `@@`. */

/** Returns the code before and after one hunk. */
function sidesOf(hunk: string): [before: string, after: string] {
  const without = (sign: string): string =>
    hunk
      .split('\n')
      .filter((line) => !line.startsWith(sign))
      .map((line) => line.slice(1))
      .join('\n');
  return [without('+'), without('-')];
}

export const applyDiff = (code: string, diff: string): string =>
  diff
    .split('@@\n')
    .map(sidesOf)
    .reduce((text, [before, after]) => {
      if (before === after || !text.includes(before)) throw new Error(`the hunk does not apply:\n${before}`);
      return text.replace(before, () => after);
    }, code);
