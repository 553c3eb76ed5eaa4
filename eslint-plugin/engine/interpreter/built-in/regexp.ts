/** Regular expressions of the analysed program. A native match cannot be interrupted, so its cost is estimated first. */

/** Aborts a native function whose result cannot be computed. The caller uses an unknown value instead. */
export class NotConcrete extends Error {}

const MAX_MATCH_COST = 2e7;

const TOKEN = /\\.|\[(?:\\.|[^\]\\])*\]|\((?:\?(?:<\w+>|<?[=!]|[\w-]*:))?|(?:[*+?]|\{\d+,?\d*\})\??|./gs;

/** An upper bound on the number of ways in which a pattern can match at one position of a subject. */
function countMatchings(source: string, length: number): number {
  const enclosing: [alternatives: number, sequence: number][] = [];
  let [alternatives, sequence, last] = [0, 1, 1];
  for (const [token] of source.matchAll(TOKEN)) {
    if (token.startsWith('?')) last += 1;
    else if (/^\{\d+\}/.test(token)) last **= parseInt(token.slice(1));
    else if (/^(?:[*+]|\{\d)/.test(token)) last = last ** (length + 1) * (length + 1);
    else {
      [sequence, last] = [sequence * last, 1];
      if (token === '|') [alternatives, sequence] = [alternatives + sequence, 1];
      else if (token === ')') {
        last = alternatives + sequence;
        [alternatives, sequence] = enclosing.pop() ?? [0, 1];
      } else if (token.startsWith('(')) {
        enclosing.push([alternatives, sequence]);
        [alternatives, sequence] = [0, 1];
      }
    }
  }
  return alternatives + sequence * last;
}

/** Every string method matches through `exec`, so this one check covers them all. */
class BoundedRegExp extends RegExp {
  override exec(input: unknown): RegExpExecArray | null {
    const subject = String(input);
    const { length } = subject;
    if (countMatchings(this.source, length) * (length + 1) > MAX_MATCH_COST) throw new NotConcrete();
    return super.exec(subject);
  }
}

/** @returns null if this JavaScript engine does not support the syntax; the result throws `NotConcrete` instead of backtracking for long */
export function compileRegExp(source: string, flags = ''): RegExp | null {
  try {
    return new BoundedRegExp(source, flags);
  } catch {
    return null;
  }
}
