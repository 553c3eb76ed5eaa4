/** Evaluates `startsWith`, `endsWith`, `includes` and `split` on strings with symbolic parts. */
import type { Run } from '../run.ts';
import { concat, constant, derivesFrom, leavesOf, listOf, unwrapTemplate, type Value } from '../values.ts';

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

/** A UUID, a host name or a word may contain these, so they need not end a part. */
const WITHIN_PARTS = /^[\w.-]*$/;

/** Splits `${host}|${id}` at the separator that its own text has. Null if a symbolic part may well contain that too. */
export function splitAtSeparator(whole: Value, [separator, limit]: readonly Value[]): Value | null {
  const text = separator?.kind === 'constant' && !limit ? separator.value : null;
  if (whole.kind !== 'template' || typeof text !== 'string' || WITHIN_PARTS.test(text)) return null;
  const items = splitText(whole.parts, text).map((parts) => unwrapTemplate(concat(parts)));
  return items.length > 1 ? listOf(`${whole.id}.split(${text})`, items) : null;
}

/** Cuts the parts of a text into pieces, wherever a constant part has the separator. */
export function splitText(parts: readonly Value[], separator: string | RegExp): Value[][] {
  const pieces: Value[][] = [[]];
  for (const part of parts) {
    const [head = part, ...rest] =
      part.kind === 'constant' ? String(part.value).split(separator).map(constant) : [];
    pieces.at(-1)?.push(head);
    pieces.push(...rest.map((start) => [start]));
  }
  return pieces;
}

/** The parts of a text, with a value in the place of each placeholder. */
export const fillText = (text: Value, placeholder: string | RegExp, next: () => Value): Value[] =>
  splitText(text.kind === 'template' ? text.parts : [text], placeholder).flatMap((piece, index) =>
    index > 0 ? [next(), ...piece] : piece,
  );

/** Unicode's private use area, which the literal text of a program hardly has. */
const FIRST_PLACEHOLDER = 0xe000;

/** Spells values with one character for each symbolic part. A match between such texts holds whatever the parts are. */
export function createSpeller(): (value: Value) => string {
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
