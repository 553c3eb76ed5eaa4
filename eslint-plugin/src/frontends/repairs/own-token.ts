/** A token for each acquisition, which every release and renewal compares. */
import type { Node as Syntax } from 'web-tree-sitter';
import type { Edit } from '../../fixes/repair.js';
import { closest, field, contains, childrenOf } from '../syntax.js';
import type { FixContext } from '../traits.js';
import { compare } from './compared.js';
import type { FixEmitter } from './hand.js';
import { isNothing, partsOfLock, type Parts, type Taking } from './parts.js';
import { commonStatement, freeName, indentAt, put, withoutLine } from './places.js';

interface Token {
  readonly name: string;
  readonly edits: readonly Edit[];
}

/** Where the token comes from. The first way that fits is the best one. */
const WAYS = { madeWell, inVariable } satisfies Record<string, (parts: Parts) => Token | null>;

export type Way = keyof typeof WAYS;

/** Null where the lock can't be repaired in this way. */
export function withToken(root: Syntax, wrong: FixContext, hand: FixEmitter, way: Way): Edit[] | null {
  const parts = partsOfLock(root, wrong, hand);
  const token = parts && WAYS[way](parts);
  if (!token) return null;
  const compared = parts.blind.map((sent) => compare(parts, sent, token.name));
  if (!compared.every((edit) => edit !== null)) return null;
  const isKept = ({ range }: Edit): boolean =>
    !compared.some((edit) => edit.range[0] <= range[0] && range[1] <= edit.range[1]);
  return [...token.edits.filter(isKept), ...compared];
}

/** What is stored has a name, and all who need it can read that: what it holds is made anew, if need be. */
function madeWell({ hand, root, lock, takings, blind, looks }: Parts): Token | null {
  const [first] = takings;
  if (!first || takings.some(({ value }) => value.text !== first.value.text)) return null;
  const { value } = first;
  const isVariable = value.type === 'identifier';
  if (!isVariable && !/^(?:self|this)\.\w+$/.test(value.text)) return null;
  const fn = closest(first.call, hand.functions);
  const scope = isVariable ? fn : (closest(first.call, ['class_definition', 'class_declaration']) ?? root);
  if (!scope || (isVariable && !blind.every(({ call }) => contains(scope, call)))) return null;
  const token = { name: value.text, edits: [] };
  if (lock.token.isUnique) return token;
  const makers = scope
    .descendantsOfType(['assignment', 'variable_declarator', 'assignment_expression'])
    .filter((one) => (field(one, 'left') ?? field(one, 'name'))?.text === value.text)
    .flatMap((one) => field(one, 'right') ?? field(one, 'value') ?? [])
    .filter((one) => !isNothing(one));
  const known = [value, ...takings.map((taking) => taking.value), ...looks];
  const isOther = (node: Syntax): boolean =>
    node.text === value.text &&
    !known.some(({ id }) => id === node.id) &&
    !makers.some(({ parent }) => parent && contains(parent, node));
  // Whatever else reads a fixed value may need just that.
  const isRead = lock.token.weak === null && scope.descendantsOfType(value.type).some(isOther);
  return makers.length === 0 || isRead
    ? null
    : { ...token, edits: makers.map((maker) => put(maker, hand.newToken())) };
}

/** One function takes the lock and gives it back. */
function inVariable(parts: Parts): Token | null {
  const { hand, takings, blind, looks } = parts;
  const [first] = takings;
  const calls = [...takings, ...blind].map(({ call }) => call);
  const start = commonStatement([...calls, ...looks], hand.blocks);
  const fn = first && closest(first.call, hand.functions);
  if (!start || !calls.every((call) => closest(call, hand.functions)?.id === fn?.id)) return null;
  if (fn && !contains(fn, start)) return null;
  const name = freeName(hand.names, fn ?? start.tree.rootNode);
  if (name === undefined) return null;
  const { startIndex } = start;
  const declared = `${hand.declare(name, hand.newToken())}\n${indentAt(start)}`;
  return { name, edits: [{ range: [startIndex, startIndex], text: declared }, ...stored(parts, name)] };
}

function stored({ hand, takings, looks }: Parts, token: string): Edit[] {
  const places = [...takings.map(({ value }) => value), ...looks];
  const unread = new Map(
    takings
      .flatMap((taking) => unreadBut(places, taking, hand) ?? [])
      .map((statement) => [statement.id, withoutLine(statement)]),
  );
  return [...places.map((node) => put(node, token)), ...unread.values()];
}

/** The statement that made what was stored, where nothing but some places reads it. */
function unreadBut(
  places: readonly Syntax[],
  { call, value }: Taking,
  { functions }: FixEmitter,
): Syntax | null {
  const fn = value.type === 'identifier' ? closest(call, functions) : null;
  const [name, ...others] = (fn?.descendantsOfType('identifier') ?? []).filter(
    (one) => one.text === value.text && !places.some(({ id }) => id === one.id),
  );
  const maker = name?.parent;
  const isMade = maker && (field(maker, 'left') ?? field(maker, 'name'))?.id === name.id;
  const statement = isMade && others.length === 0 ? maker.parent : null;
  return statement && childrenOf(statement).at(-1)?.id === maker?.id ? statement : null;
}
