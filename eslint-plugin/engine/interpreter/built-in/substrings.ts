/** Decides `startsWith`, `endsWith` and `includes` on strings with symbolic parts. */
import type { Run } from '../run.js';
import { derivesFrom, leavesOf, type Value } from '../values.js';

const METHODS = ['startsWith', 'endsWith', 'includes'] as const;

/** Null if the result is unknown, or the method is another one. */
export function testForPart(whole: Value, name: string, args: readonly Value[], run: Run): boolean | null {
  const method = METHODS.find((each) => each === name);
  const [part, position] = args;
  if (!method || !part || position) return null;
  const spell = createSpeller();
  const isFound = spell(whole)[method](spell(part));
  // Where the part is found, it is what the argument was compared with.
  run.equalityTests.push({ operands: [isFound ? part : whole, part], eventIndex: run.events.length });
  return isFound || (hasUniquePartOutside(part, whole) ? false : null);
}

/** Unicode's private use area, which the literal text of a program hardly has. */
const FIRST_PLACEHOLDER = 0xe000;

/** Spells values with one character for each symbolic part. A match between such texts holds whatever the parts are. */
function createSpeller(): (value: Value) => string {
  const ids: string[] = [];
  const spell = (value: Value): string => {
    if (value.kind === 'constant') return String(value.value);
    if (value.kind === 'template') return value.parts.map(spell).join('');
    if (!ids.includes(value.id)) ids.push(value.id);
    return String.fromCharCode(FIRST_PLACEHOLDER + ids.indexOf(value.id));
  };
  return spell;
}

/** A random value occurs only in the strings that were made from it. One without a generated part may have been read from outside. */
const hasUniquePartOutside = (part: Value, whole: Value): boolean =>
  leavesOf(part).some(
    (leaf) =>
      leaf.kind === 'fresh' &&
      (leaf.source === 'unique' || leaf.source === 'random') &&
      !derivesFrom(whole, leaf),
  ) && leavesOf(whole).some(({ kind }) => kind === 'fresh');
