/** The token of a lock in Go: the one that is there, or a new one for each acquisition. */
import type { Node as Syntax } from 'web-tree-sitter';
import type { Edit } from '../../../fixes/repair.js';
import { commonStatement, indentAt, put } from '../../repairs/places.js';
import { closest, field, contains, childrenOf } from '../../syntax.js';
import { itemsOf, receiverOf } from '../file.js';

interface Wanted {
  /** The call that takes the lock. */
  readonly taking: Syntax;
  /** What it stores. */
  readonly value: Syntax;
  readonly isUnique: boolean;
  /** The calls that have to know the token. */
  readonly uses: readonly Syntax[];
  /** Is a place written anew by the repair? */
  readonly isGone: (node: Syntax) => boolean;
  /** Writes a new token; null where there is no name left for what makes one. */
  readonly maker: () => string | null;
}

export interface Token {
  /** Writes the token of a key; null where the key has to be known for that. */
  readonly of: (key: string | undefined) => string | null;
  readonly edits: readonly Edit[];
}

/** Null where the token would have to go from one function to another. */
export function tokenFor({ taking, value, isUnique, uses, isGone, maker }: Wanted): Token | null {
  const fn = functionAround(taking);
  if (!fn) return null;
  const present: Token = { of: () => value.text, edits: [] };
  if (isUnique && uses.every((use) => isOwnField(value, functionAround(use)))) return present;
  const start = uses.every((use) => contains(fn, use))
    ? commonStatement([taking, ...uses], ['statement_list'])
    : null;
  if (!start) return null;
  const isName = value.type === 'identifier';
  const declaration = isName ? declarationOf(value.text, fn) : undefined;
  if (isUnique && isName)
    return uses.every((use) => !declaration?.parent || contains(declaration.parent, use)) ? present : null;

  const made = isUnique ? value.text : maker();
  const name = ['token', 'lockToken', 'ownToken'].find((one) => !new RegExp(`\\b${one}\\b`).test(fn.text));
  if (made === null || name === undefined) return null;
  const others = fn
    .descendantsOfType(value.type)
    .filter((one) => one.text === value.text && one.id !== value.id && !isGone(one));
  const compared = others.filter(
    ({ parent }) =>
      parent?.type === 'binary_expression' && /^[!=]=$/.test(field(parent, 'operator')?.text ?? ''),
  );
  const [initial, ...more] = itemsOf(declaration ? field(declaration, 'right') : null);
  // Go compiles no variable that nothing reads.
  if (initial && more.length === 0 && others.length === compared.length + 1)
    return { ...present, edits: [put(initial, made)] };
  return {
    of: () => name,
    edits: [
      { range: [start.startIndex, start.startIndex], text: `${name} := ${made}\n${indentAt(start)}` },
      ...[value, ...compared].map((one) => put(one, name)),
    ],
  };
}

export const functionAround = (node: Syntax): Syntax | null =>
  closest(node, ['function_declaration', 'method_declaration']);

/** `l.token` means the same in all methods that call their receiver `l`. */
function isOwnField(value: Syntax, fn: Syntax | null): boolean {
  const name = fn?.type === 'method_declaration' ? receiverOf(fn).name : null;
  return name !== null && value.type === 'selector_expression' && value.text.startsWith(`${name}.`);
}

/** Where what a name stands for is made of the time of day, in a variable or a field. */
export function clockBehind({ text }: Syntax, root: Syntax): Syntax[] {
  const name = text.split('.').at(-1) ?? '';
  return root.descendantsOfType(['short_var_declaration', 'keyed_element']).flatMap((one) => {
    const [left, right] = childrenOf(one).map((part) => childrenOf(part)[0] ?? part);
    const isClock = left?.text === name && !!right && /\btime\.Now\(\)/.test(right.text);
    return isClock ? [right] : [];
  });
}

/** Go compiles no variable that nothing reads: would one be left, were it not stored? */
export const isLeftUnread = ({ type, text }: Syntax, fn: Syntax | null): boolean =>
  type === 'identifier' &&
  !!fn &&
  declarationOf(text, fn) !== undefined &&
  fn.descendantsOfType('identifier').filter((one) => one.text === text).length <= 2;

const declarationOf = (name: string, fn: Syntax): Syntax | undefined =>
  fn
    .descendantsOfType('short_var_declaration')
    .find((one) => itemsOf(field(one, 'left')).some(({ text }) => text === name));
