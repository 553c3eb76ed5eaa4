/**
 * Puts an atomic call in the place of a DEL or EXPIRE, keeping what the code does with the reply.
 *
 *     const count = await redis.del(key);        const { released } = await releaseLease(redis, key, token);
 *     return count === 1;                        return released;
 */
import { contains } from 'lockproof-engine/syntax';
import { handlesLoss } from '../../../../project/description/uses/check-branches.ts';
import { functionOf, functionsAround } from '../../../../semantic/syntax/ast.ts';
import { listOfItem } from '../../../../semantic/syntax/functions.ts';
import { replyNode } from '../../../../semantic/redis/commands.ts';
import { isCondition } from '../../../../semantic/flow/reply-uses.ts';
import { isTypeScript, sourceOf, textOf } from '../../../../semantic/sources.ts';
import { statementsIn } from '../../../../semantic/syntax/statements.ts';
import type { CallExpression, Node } from '../../../../support/types.ts';
import type { DraftEdit } from '../../../draft/index.ts';
import {
  asCode,
  block,
  editRange,
  fitsLine,
  ifStatement,
  indent,
  insertAfter,
  lines,
  ownRange,
  prepend,
  replace,
  replaceKeepingComments,
  replaceOperand,
  replaceRange,
  textBefore,
  underCondition,
  withParentheses,
} from '../../text/edits.ts';
import type { Names } from '../../text/names.ts';
import type { Claims } from '../match/claims.ts';
import type { PlainCommand } from '../match/plain.ts';
import type { ReplyRead, ReplyUse } from '../match/reply.ts';
import type { AtomicCall } from './atomic-call.ts';
import { findBrokenLink } from './loss.ts';

export interface Rewriting {
  readonly names: Names;
  readonly call: CallExpression;
  readonly atomic: AtomicCall;
  /** Guard for the call, such as `token`. Empty if the call always runs. */
  readonly precondition: string;
  /** The name for the outcome. */
  readonly flag: string;
  /** The statement to run for a lost lease, if the call does not record that itself. */
  readonly onLoss: string | null;
  readonly replies: PlainCommand['replies'];
}

/** `const released = await …;`, as a statement in front of `at`. */
export function declareOutcome(rewriting: Rewriting, at: Node): { name: string; code: string } {
  const { names, atomic, precondition, flag } = rewriting;
  const scope = statementsIn(at.parent) ? (at.parent ?? at) : at;
  const name = names.declare(scope, flag, `lock${flag.replace('r', 'R')}`);
  if (precondition) {
    const value = `${writeOutcome(rewriting)};`;
    const line = `const ${name} = ${value}`;
    return { name, code: fitsLine(at, line) ? line : lines(`const ${name} =`, indent(value)) };
  }
  const head = `const ${atomic.outcome ? (name === flag ? `{ ${name} }` : `{ ${flag}: ${name} }`) : name} = await `;
  return { name, code: `${head}${atomic.code};` };
}

export const writeOutcome = ({ precondition, atomic: { code, outcome } }: Rewriting): string =>
  `${precondition ? `${precondition} && ` : ''}(await ${code})${outcome ?? ''}`;

/** A request without a token or a client has lost nothing. */
export const writeLossCheck = ({ precondition, onLoss }: Rewriting, at: Node, name: string): string[] =>
  onLoss ? [ifStatement(at, `${precondition ? `${precondition} && ` : ''}!${name}`, onLoss)] : [];

/** The call as statements of their own. */
export function writeStatements(rewriting: Rewriting, at: Node): string {
  const { atomic, precondition, onLoss } = rewriting;
  let code = `await ${atomic.code};`;
  if (onLoss) {
    const outcome = declareOutcome({ ...rewriting, precondition: '' }, at);
    code = lines(outcome.code, ifStatement(at, `!${outcome.name}`, onLoss, precondition ? 1 : 0));
  }
  return precondition ? ifStatement(at, precondition, code) : code;
}

export function writeReply(form: ReplyUse, rewriting: Rewriting): DraftEdit[] {
  switch (form.kind) {
    case 'unread':
      return replaceOwnStatement(rewriting, form.statement);
    case 'promise':
      return rewritePromise(rewriting, form);
    case 'inline':
      return [rewriteInline(rewriting, form.read)];
    case 'declared':
      return rewriteWithDeclaration(rewriting, form.statement, form.read);
    case 'same':
      return [replace(rewriting.call, rewriting.atomic.code)];
    case 'returned':
      return returnOutcome(rewriting);
  }
}

const yieldsBoolean = ({ atomic, precondition }: Rewriting): boolean => !!atomic.isBoolean && !precondition;

/** TypeScript would take the counts of a `map` for a list of `0 | 1`, which `reduce` cannot sum. */
function writeOldReply({ call, replies, precondition }: Rewriting, outcome: string): string {
  const isInList = functionsAround(call).some(({ params: [item] }) => item && listOfItem(item));
  return isInList && isTypeScript(call) && replies[0] === '1' && !precondition
    ? `Number(${outcome})`
    : `${outcome} ? ${replies.join(' : ')}`;
}

function replaceRead(rewriting: Rewriting, { node, test }: ReplyRead, outcome: string): DraftEdit {
  if (test.node === node && !isCondition(node) && rewriting.replies[0] !== 'true')
    return hasSameReply(rewriting)
      ? replace(node, outcome)
      : replaceOperand(node, writeOldReply(rewriting, outcome));
  const truth = yieldsBoolean(rewriting) || isCondition(test.node) ? outcome : `Boolean(${outcome})`;
  return replaceRange(node, withParentheses(test.node), test.isPositive ? truth : `!${outcome}`);
}

function rewriteInline(rewriting: Rewriting, read: ReplyRead): DraftEdit {
  const { atomic, precondition } = rewriting;
  const { node, isPositive } = read.test;
  const isOutcome = yieldsBoolean(rewriting) && !atomic.outcome && isPositive && node !== read.node;
  if (isOutcome && node.parent?.type === 'AssignmentExpression') return replace(node, `await ${atomic.code}`);
  const outcome = writeOutcome(rewriting);
  return replaceRead(rewriting, read, precondition ? `(${outcome})` : outcome);
}

function rewriteWithDeclaration(rewriting: Rewriting, statement: Node, read: ReplyRead): DraftEdit[] {
  const { name, code } = declareOutcome(rewriting, statement);
  const { node, isPositive } = read.test;
  const isHandled = !!node.parent && handlesLoss(node.parent, isPositive);
  const declared = lines(code, ...(isHandled ? [] : writeLossCheck(rewriting, statement, name)));
  return [
    ...(contains(statement, read.node)
      ? [prepend(statement, lines(declared, ''))]
      : replaceKeepingComments([statement], declared)),
    replaceRead(rewriting, read, name),
  ];
}

/** A script of the fix replies 1 or 0 itself, but TypeScript does not know that. */
const hasSameReply = ({ atomic, precondition, replies, call }: Rewriting): boolean =>
  !atomic.recordsLoss && !precondition && replies[0] === '1' && !isTypeScript(call);

function returnOutcome({ call, atomic }: Rewriting): DraftEdit[] {
  const type = functionOf(call)?.returnType?.typeAnnotation;
  const reply = replyNode(call);
  const head = reply.parent?.type === 'ExpressionStatement' ? 'return ' : '';
  return [
    ...(type ? [replace(type, 'Promise<boolean>')] : []),
    replace(reply, head + (atomic.isBoolean ? atomic.code : `(await ${atomic.code}) === 1`)),
  ];
}

/** A comment behind the statement, such as a directive for the linter, stays behind the call. */
function replaceOwnStatement(rewriting: Rewriting, statement: Node): DraftEdit[] {
  const { precondition, onLoss } = rewriting;
  const next = sourceOf(statement).getTokenAfter(statement, { includeComments: true });
  const isCommented = next?.type === 'Line' && next.loc.start.line === statement.loc.end.line;
  if (!isCommented || !onLoss || precondition || !statementsIn(statement.parent))
    return replaceKeepingComments([statement], writeStatements(rewriting, statement));
  const { name, code } = declareOutcome(rewriting, statement);
  return [
    ...replaceKeepingComments([statement], code),
    insertAfter(statement, ifStatement(statement, `!${name}`, onLoss)),
  ];
}

function rewritePromise(
  rewriting: Rewriting,
  { isRead, conditional, test }: Extract<ReplyUse, { kind: 'promise' }>,
): DraftEdit[] {
  const { call, atomic, precondition, onLoss, flag } = rewriting;
  const converted = hasSameReply(rewriting) ? onLoss && flag : writeOldReply(rewriting, flag);
  const truth = atomic.isBoolean ? flag : `Boolean(${flag})`;
  const result = test ? (test.isPositive ? truth : `!${flag}`) : isRead ? converted : null;
  const body = result && (test ? result : `(${result})`);
  const type = isTypeScript(call) && !atomic.recordsLoss ? ': unknown' : '';
  const parameter = atomic.outcome ? `({ ${flag} }) =>` : `(${flag}${type}) =>`;
  const head = onLoss ? `${parameter} {` : body && `${parameter} ${body});`;
  const written = atomic.code;
  // A call that is itself broken ends in a short line.
  const breaksChain =
    !!head &&
    fitsLine(call, textBefore(call) + written) &&
    (!!findBrokenLink(call) || !fitsLine(call, `${textBefore(call)}${written}.then(${head}`));
  const callback = onLoss
    ? block(
        parameter,
        ifStatement(call, `!${flag}`, onLoss, breaksChain ? 2 : 1),
        ...(result ? [`return ${result};`] : []),
      )
    : body && `${parameter} ${body}`;
  const then = callback ? `.then(${callback})` : '';
  // A chain that was broken over lines continues after the new call, as that is laid out.
  const last = test?.node ?? atomic.emptyCatch ?? call;
  const next = sourceOf(call).getTokenAfter(last, { includeComments: true });
  const dot = next?.value === '.' ? next : null;
  const code = breaksChain ? lines(written, indent(then), ...(dot ? [indent('')] : [])) : written + then;
  const edit = replaceRange(call, [call.range[0], dot?.range[0] ?? last.range[1]], code);
  if (!conditional || !precondition) return [edit];
  const statement = asCode(editRange(call, ownRange(conditional), [edit]), conditional);
  return [replace(conditional, ifStatement(conditional, precondition, statement))];
}

/**
 * Lets what a helper announces depend on the outcome.
 *
 *     await redis.del(key);          const { released } = await releaseLease(redis, key, token);
 *     log.info('released');          if (released) log.info('released');
 *     return true;                   return released;
 */
export function writeClaims({ statement, logs, success }: Claims, rewriting: Rewriting): DraftEdit[] {
  const { name, code } = declareOutcome(rewriting, statement);
  const [log] = logs;
  const { onLoss } = rewriting;
  const choice =
    log && onLoss && replace(log, block(`${block(`if (${name})`, asCode(textOf(log), log))} else`, onLoss));
  const check = choice ? [] : writeLossCheck(rewriting, statement, name);
  return [
    ...replaceKeepingComments([statement], lines(code, ...check)),
    ...logs.flatMap((one) => (choice && one === log ? choice : underCondition(one, name))),
    ...(success ? [replace(success, rewriting.atomic.isBoolean ? name : `Boolean(${name})`)] : []),
  ];
}
