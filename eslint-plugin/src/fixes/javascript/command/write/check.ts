/**
 * Merges the client-side check in front of a DEL or EXPIRE into the atomic call, keeping what each of its branches does.
 *
 *     if ((await redis.get(key)) !== token) return false;        const { released } = await releaseLease(redis, key, token);
 *     await redis.del(key);                                      if (!released) return false;
 */
import { alwaysExits } from 'lockproof-engine/syntax';
import {
  findNeedlessReturn,
  handlesLoss,
  onlyReadOf,
} from '../../../../project/description/uses/check-branches.ts';
import type { Guard } from '../../../../project/description/uses/guard.ts';
import { replyNode } from '../../../../semantic/redis/commands.ts';
import { widenTest } from '../../../../semantic/flow/reply-uses.ts';
import { isTypeScript, sourceOf, textOf } from '../../../../semantic/sources.ts';
import { onlyStatementOf, statementsIn } from '../../../../semantic/syntax/statements.ts';
import type { Node } from '../../../../support/types.ts';
import type { DraftEdit } from '../../../draft/index.ts';
import { removeWithComments, removeWithNote } from '../../text/comments.ts';
import {
  append,
  block,
  insertBefore,
  lines,
  prepend,
  removeStatement,
  replace,
  replaceKeepingComments,
  replaceOperand,
  replaceRange,
  replaceStatement,
  withParentheses,
} from '../../text/edits.ts';
import type { Declaration } from '../../text/names.ts';
import type { MergedCheck } from '../match/check.ts';
import type { JoinedCheck } from '../match/kept-check.ts';
import { declareOutcome, writeLossCheck, writeOutcome, writeStatements, type Rewriting } from './reply.ts';

/** @param removed the statements that the same fix removes, and for which the check need not stay */
export function mergeCheck(form: MergedCheck, rewriting: Rewriting, removed: readonly Node[]): DraftEdit[] {
  const { guard } = form;
  if (form.kind === 'decidesCheck' && !isLeftEmpty(guard, replyNode(rewriting.call), removed))
    return branchOnOutcome(rewriting, guard, form.statement);
  const { whole, condition } =
    form.kind === 'decidesCheck' ? { whole: [guard.branch] as [Node], condition: null } : form;
  const code = writeStatements(rewriting, whole[0]);
  return [
    ...(guard.removable ?? []).map(removeRead),
    ...replaceKeepingComments(whole, condition ? block(`if (${textOf(condition)})`, code) : code),
  ];
}

function isLeftEmpty({ branch, test }: Guard, reply: Node, removed: readonly Node[]): boolean {
  if (branch.type !== 'IfStatement' || branch.alternate || branch.test !== test.node) return false;
  const [first, ...others] = statementsIn(branch.consequent) ?? [];
  return first === reply.parent && others.length > 0 && others.every((one) => removed.includes(one));
}

function branchOnOutcome(rewriting: Rewriting, guard: Guard, statement: Node): DraftEdit[] {
  const { branch, test } = guard;
  const reply = replyNode(rewriting.call);
  const { name, edits: head } = declareBeforeCheck(rewriting, guard, statement);
  const own = reply.parent?.type === 'ExpressionStatement' ? reply.parent : null;
  const emptied = own && removeOwnBranch(branch, test.isPositive, own);
  if (emptied) return [...head, replace(test.node, `!${name}`), emptied];
  const tested = replaceRange(test.node, withParentheses(test.node), test.isPositive ? name : `!${name}`);
  if (!own) return [...head, tested, ...assumeSuccess(reply, rewriting.replies[0])];
  const exit = findNeedlessReturn(branch, own);
  const isAlone = branch.type === 'IfStatement' && onlyStatementOf(branch.consequent) === exit;
  return [...head, tested, ...[own, ...(exit && !isAlone ? [exit] : [])].map((one) => removeStatement(one))];
}

/** Removes the owner's branch of an `if … else`, if it has only this statement and no comment. The test then has to hold for another holder. */
function removeOwnBranch(branch: Node, isPositive: boolean, statement: Node): DraftEdit | null {
  if (branch.type !== 'IfStatement' || !branch.alternate) return null;
  const { consequent, alternate } = branch;
  if (onlyStatementOf(isPositive ? consequent : alternate) !== statement) return null;
  const [start, end] = isPositive
    ? [consequent.range[0], alternate.range[0]]
    : [consequent.range[1], branch.range[1]];
  const hasComment = sourceOf(branch)
    .getCommentsInside(branch)
    .some(({ range }) => start <= range[0] && range[1] <= end);
  return hasComment && statementsIn(statement.parent) ? null : replaceRange(branch, [start, end], '');
}

/** Heuristic: a comment that says no more than what the command does. */
const NAMES_RENEWAL =
  /^\s*(?:extend|renew|refresh|reset)(?: (?:the|its|lock|lease|ttl|expiry|expiration))*\W*$/i;

/**
 * Sends a renewal as the last term of a check that has to stay.
 *
 *     if (holder === me) {                     if (holder === me && (await renewLease(redis, key, holder, 30000))) {
 *       await redis.expire(key, 30);
 */
export function joinCheck({ branch, isPositive, statement }: JoinedCheck, rewriting: Rewriting): DraftEdit[] {
  const { test } = branch;
  const outcome = writeOutcome(rewriting);
  const emptied = removeOwnBranch(branch, isPositive, statement);
  const isLooser =
    test.type === 'LogicalExpression'
      ? test.operator !== (isPositive ? '&&' : '||')
      : test.type === 'ConditionalExpression' || test.type === 'AssignmentExpression';
  const term = isPositive ? ` && ${outcome}` : ` || !${rewriting.precondition ? `(${outcome})` : outcome}`;
  const isNegated = isPositive && !!emptied;
  return [
    prepend(test, (isNegated ? '!(' : '') + (isLooser ? '(' : '')),
    append(test, (isLooser ? ')' : '') + term + (isNegated ? ')' : '')),
    emptied ?? removeWithNote(statement, NAMES_RENEWAL) ?? removeStatement(statement),
  ];
}

function declareBeforeCheck(rewriting: Rewriting, guard: Guard, statement: Node): Declaration {
  const { removable, branch, test } = guard;
  const { name, code } = declareOutcome(rewriting, statement);
  const takesElse =
    branch.type === 'IfStatement' &&
    !branch.alternate &&
    branch.consequent.type === 'BlockStatement' &&
    !alwaysExits(branch.consequent);
  const inBranch =
    rewriting.onLoss && (!test.isPositive || takesElse) && !rewriting.precondition
      ? recordLossInGuard(guard, rewriting.onLoss)
      : [];
  const loss =
    inBranch.length > 0 || handlesLoss(branch, test.isPositive)
      ? []
      : writeLossCheck(rewriting, statement, name);
  const removed = (removable ?? []).map(removeRead);
  return { name, edits: [...removed, prepend(statement, lines(code, ...loss, '')), ...inBranch] };
}

/** The comment above the GET is about the whole check, and the one behind it only about the value. */
const removeRead = (declaration: Node): DraftEdit => removeWithComments(declaration, false);

/** TypeScript would reject a later comparison of the literal with another reply. */
const KEEPS_LITERAL_TYPE = new Set(['BinaryExpression', 'SwitchStatement', 'VariableDeclarator']);
const TYPES: Readonly<Record<string, string>> = { 1: 'number', true: 'boolean' };

/** Behind the merged check, the old command's reply is a constant. */
function assumeSuccess(reply: Node, success: string): DraftEdit[] {
  const read = onlyReadOf(reply);
  const { node, isPositive } = widenTest(read ?? reply);
  const declaration = read && reply.parent?.parent;
  const isValue = node === (read ?? reply);
  const type =
    isValue && isTypeScript(node) && KEEPS_LITERAL_TYPE.has(node.parent?.type ?? '') && TYPES[success];
  return [
    ...(declaration ? [removeStatement(declaration)] : []),
    type
      ? replaceOperand(node, `${success} as ${type}`)
      : replace(node, isValue ? success : String(isPositive)),
  ];
}

/** A check that stays would hide the loss from the atomic call behind it, so its other branch records it. */
export function recordLossInGuard({ branch, test, expectsMismatch }: Guard, warning: string): DraftEdit[] {
  if (branch.type !== 'IfStatement' || branch.test !== test.node) return [];
  if (expectsMismatch || handlesLoss(branch, test.isPositive)) return [];
  const lost = test.isPositive ? branch.alternate : branch.consequent;
  const hasBraces = branch.consequent.type === 'BlockStatement';
  if (!lost) return [append(branch, hasBraces ? block(' else', warning) : lines('', `else ${warning}`))];
  if (lost.type !== 'BlockStatement') return [replaceStatement(lost, lines(warning, textOf(lost)))];
  return lost.body[0] ? [insertBefore(lost.body[0], warning)] : [];
}
