/** Where a release stands, and how it is written anew there, so that somebody hears of a lock that was lost. */
import type { Node as Syntax } from 'web-tree-sitter';
import type { Edit } from '../../../fixes/repair.js';
import { indentAt, put } from '../../repairs/places.js';
import { field, contains } from '../../syntax.js';
import { CONVERSION } from '../clients.js';
import { itemsOf, statementsIn } from '../file.js';

/** A call with what is asked of its answer: `.Err()`, `redis.Int(…)`. */
export function askedOf(call: Syntax): { node: Syntax; asks: string | null } {
  const { parent } = call;
  const around = parent?.parent;
  if (around?.type !== 'call_expression') return { node: call, asks: null };
  if (parent?.type === 'selector_expression')
    return { node: around, asks: field(parent, 'field')?.text ?? null };
  const isConverted = CONVERSION.test(field(around, 'function')?.text ?? '');
  return { node: isConverted ? around : call, asks: null };
}

/** The statement of a block that a node is a part of; null where a function stands between. */
export function statementAround(node: Syntax): Syntax | null {
  for (let up: Syntax | null = node; up && up.type !== 'func_literal'; up = up.parent)
    if (/^(?:block|statement_list)$/.test(up.parent?.type ?? '')) return up;
  return null;
}

/** Does nobody look at an answer? */
export const isDropped = (node: Syntax, statement: Syntax): boolean =>
  (/^(?:expression|defer)_statement$/.test(statement.type) && statement.firstNamedChild?.id === node.id) ||
  (statement.type === 'assignment_statement' &&
    itemsOf(field(statement, 'left')).every(({ text }) => text === '_') &&
    itemsOf(field(statement, 'right'))[0]?.id === node.id);

/** A condition that is true for a lost lock, in the place of a statement that dropped the answer. */
export function heard(statement: Syntax, test: string, tell: string): string {
  const indent = indentAt(statement);
  const branch = (inside: string): string => `if ${test} {\n${inside}\t${tell}\n${inside}}`;
  return statement.type === 'defer_statement'
    ? `defer func() {\n${indent}\t${branch(`${indent}\t`)}\n${indent}}()`
    : branch(indent);
}

/**
 * Puts an expression that brings an error in the place of a release; null where more hangs on the answer than an error.
 * @param tell a statement that tells of `err`
 * @param bringsError does the call bring an error by itself?
 */
export function replaceRelease(
  call: Syntax,
  error: () => string,
  tell: () => string,
  bringsError: boolean,
): Edit | null {
  const { node, asks } = askedOf(call);
  const statement = statementAround(node);
  if (statement && isDropped(node, statement))
    return put(statement, heard(statement, `err := ${error()}; err != nil`, tell()));
  const binding = node.parent?.type === 'expression_list' ? node.parent.parent : null;
  const [first, second, ...more] = itemsOf(binding && field(binding, 'left'));
  if (binding && first?.text === '_' && second && more.length === 0) {
    const operator = binding.type === 'short_var_declaration' ? ':=' : '=';
    return put(binding, `${second.text} ${operator} ${error()}`);
  }
  return asks === 'Err' || bringsError ? put(node, error()) : null;
}

/** What a repair takes away with a release. */
export interface Place {
  readonly range: Edit['range'];
  /** The statement that is left of an `if` which asked whose lock it is; null where there is none. */
  readonly kept: Syntax | null;
}

export function placeOf(call: Syntax, reads: readonly Syntax[]): Place {
  const alone: Place = { range: [call.startIndex, call.endIndex], kept: null };
  for (let node = call; node.parent && node.type !== 'func_literal'; node = node.parent) {
    const branch = node.parent;
    if (branch.type !== 'if_statement' || field(branch, 'consequence')?.id !== node.id) continue;
    const question = questionOf(branch, reads);
    if (question === null) continue;
    const [kept, ...more] = statementsIn(node);
    // Such an `if` may do more, and then it stays.
    if (!kept || more.length > 0 || field(branch, 'alternative') || !question.isAlone) return alone;
    const next = branch.nextNamedSibling;
    if (kept.type !== 'return_statement') return { range: [question.from, branch.endIndex], kept };
    return next?.type === 'return_statement' ? { range: [question.from, next.endIndex], kept } : alone;
  }
  return alone;
}

/** An edit of a release, without the question around it: Redis compares from now on. */
export function withoutQuestion({ range, kept }: Place, edit: Edit): Edit {
  if (!kept) return edit;
  const [before, after] = edit.range.map((at) => at - kept.startIndex) as [number, number];
  const whole = kept.text.slice(0, before) + edit.text + kept.text.slice(after);
  return { range, text: whole.replaceAll('\n\t', '\n') };
}

interface Question {
  readonly from: number;
  /** Does the condition ask nothing else, and nobody else need what was read? */
  readonly isAlone: boolean;
}

/** Null for a condition that is not about what was read. */
function questionOf(branch: Syntax, reads: readonly Syntax[]): Question | null {
  const condition = field(branch, 'condition');
  const reading = [field(branch, 'initializer'), branch.previousNamedSibling].find(
    (one) => one && reads.some((read) => contains(one, read)),
  );
  const names = itemsOf(reading ? field(reading, 'left') : null).map(({ text }) => text);
  const isAbout = (part: Syntax): boolean =>
    reads.some((read) => contains(part, read)) ||
    part.descendantsOfType('identifier').some(({ text }) => names.includes(text));
  const asked = condition ? conjuncts(condition) : [];
  if (!asked.some(isAbout)) return null;
  const isWhole = asked.every(isAbout);
  if (!reading || contains(branch, reading)) return { from: branch.startIndex, isAlone: isWhole };
  const rest = reading.parent?.text.slice(branch.endIndex - reading.parent.startIndex) ?? '';
  const isOver = names.every((name) => name === '_' || !new RegExp(`\\b${name}\\b`).test(rest));
  return {
    from: reading.startIndex,
    isAlone: isWhole && isOver && reading.type === 'short_var_declaration',
  };
}

const conjuncts = (node: Syntax): Syntax[] =>
  node.type === 'binary_expression' && field(node, 'operator')?.text === '&&'
    ? [field(node, 'left'), field(node, 'right')].flatMap((side) => (side ? conjuncts(side) : []))
    : [node];
