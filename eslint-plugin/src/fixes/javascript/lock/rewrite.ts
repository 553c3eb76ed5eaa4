/** Puts an atomic call in the place of a DEL or EXPIRE, keeping what the code does with the reply. */
import { functionOf, wrapped } from '../../../semantic/ast.js';
import { alwaysExits, contains } from 'lockproof-engine/syntax';
import { replyNode } from '../../../semantic/commands.js';
import type { CallExpression, Node } from '../../../support/types.js';
import { decline, type DraftEdit } from '../../plan/draft.js';
import { isErrorHandled } from '../../../semantic/functions.js';
import { isLogCall, isNamedAsLog } from '../../../semantic/logging.js';
import {
  holderOf,
  isCondition,
  isDropped,
  isEquality,
  testsPresence,
  widenTest,
  type Test,
} from '../../../semantic/reply-uses.js';
import { isTypeScript, nodesIn, sourceOf, textOf } from '../../../semantic/sources.js';
import { isReassigned, readsOf } from '../../../semantic/variables.js';
import {
  block,
  fitsLine,
  ifStatement,
  indent,
  insertAfter,
  lines,
  prepend,
  removeStatement,
  replace,
  replaceOperand,
  replaceRange,
  replaceStatement,
  statementOf,
  statementsIn,
  statementStartingWith,
  textBefore,
  withParentheses,
} from '../text/edits.js';
import type { Names } from '../text/names.js';
import type { AtomicCall } from './atomic-call.js';

export interface Rewriting {
  readonly names: Names;
  readonly call: CallExpression;
  readonly atomic: AtomicCall;
  /** The name for the outcome. */
  readonly flag: 'released' | 'renewed';
  /** The statement to run for a lost lease, if the call does not record that itself. */
  readonly onLoss: string | null;
  /** What the old command replied for success and for failure. */
  readonly replies: readonly [success: string, failure: string];
  /** True if the reply is returned, and no caller reads it. */
  readonly isReplyUnread: boolean;
  /** True if the old command replied with the stored value, which the code tests or compares with its own. */
  readonly isReplyCompared: boolean;
}

export type Outcome = Pick<Rewriting, 'atomic' | 'flag' | 'names' | 'onLoss'>;

/** `const released = await …;`, as a statement in front of `at`. */
export function declareOutcome(
  { names, atomic, flag }: Outcome,
  at: Node,
  isGuarded = true,
): { name: string; code: string } {
  const name = names.declare(
    statementsIn(at.parent) ? (at.parent ?? at) : at,
    flag,
    `lock${flag.replace('r', 'R')}`,
  );
  if (atomic.precondition && isGuarded) return { name, code: `const ${name} = ${writeOutcome(atomic, at)};` };
  const head = `const ${atomic.outcome ? (name === flag ? `{ ${name} }` : `{ ${flag}: ${name} }`) : name} = await `;
  return { name, code: `${head}${atomic.write(at, head)};` };
}

const writeOutcome = ({ precondition, write, outcome }: AtomicCall, at: Node): string =>
  `${precondition ? `${precondition} && ` : ''}(await ${write(at, 'const released = (await ')})${outcome}`;

/** A request without a token or a client has lost nothing. */
export const writeLossCheck = ({ atomic, onLoss }: Outcome, at: Node, name: string): string[] =>
  onLoss
    ? [ifStatement(at, `${atomic.precondition ? `${atomic.precondition} && ` : ''}!${name}`, onLoss)]
    : [];

/** The call as statements of their own. */
export function writeStatements(rewriting: Outcome, at: Node): string {
  const { atomic, onLoss } = rewriting;
  let code = `await ${atomic.write(at, 'await ')};`;
  if (onLoss) {
    const outcome = declareOutcome(rewriting, at, false);
    code = lines(outcome.code, ifStatement(at, `!${outcome.name}`, onLoss));
  }
  return atomic.precondition ? ifStatement(at, atomic.precondition, code) : code;
}

export function rewriteCommand(rewriting: Rewriting): DraftEdit[] {
  const { call, atomic, onLoss, replies, isReplyUnread } = rewriting;
  const reply = replyNode(call);
  const isAwaited = nodesIn(reply).some((node) => node.type === 'AwaitExpression' && contains(node, call));
  const fn = functionOf(call);
  const isLastReturn =
    !!fn?.async && reply.parent?.type === 'ReturnStatement' && statementsIn(fn.body)?.at(-1) === reply.parent;
  if (
    reply.parent &&
    (isLastReturn ? isReplyUnread : isAwaited && reply.parent.type === 'ExpressionStatement')
  )
    return replaceOwnStatement(rewriting, reply.parent);
  const isTestedAtOnce = isAwaited && statementStartingWith(reply) && (!holderOf(reply) || onlyReadOf(reply));
  if (rewriting.isReplyCompared && !isTestedAtOnce) decline('replyPassedOn', call);
  const mayAwait =
    isAwaited || (reply.parent?.type === 'ReturnStatement' && fn?.async && !isErrorHandled(call));
  if (!mayAwait || (!onLoss && (isReplyUnread || isDropped(call)))) return rewritePromise(rewriting);
  const statement = statementStartingWith(reply);
  const testAt = rewriting.isReplyCompared ? widenComparison : widenTest;
  const isBoolean = atomic.recordsLoss && !atomic.precondition;
  const substitute = (node: Node, outcome: string): DraftEdit => {
    const test = testAt(node);
    if (test.node === node && !isCondition(node))
      return hasSameReply(rewriting)
        ? replace(node, outcome)
        : replaceOperand(node, `${outcome} ? ${replies.join(' : ')}`);
    const truth = isBoolean || isCondition(test.node) ? outcome : `Boolean(${outcome})`;
    return replaceRange(node, withParentheses(test.node), test.isPositive ? truth : `!${outcome}`);
  };
  if (!statement && onLoss) return rewritePromise(rewriting);
  if (!statement) {
    const { node, isPositive } = widenTest(reply);
    if (
      isBoolean &&
      !atomic.outcome &&
      isPositive &&
      node !== reply &&
      node.parent?.type === 'AssignmentExpression'
    )
      return [replace(node, `await ${atomic.write(call, `${textOf(node.parent.left)} = await `)}`)];
    const outcome = writeOutcome(atomic, call);
    return [substitute(reply, atomic.precondition ? `(${outcome})` : outcome)];
  }
  const { name, code } = declareOutcome(rewriting, statement);
  const read = onlyReadOf(reply);
  const { node: tested, isPositive } = testAt(read ?? reply);
  const isHandled = !!tested.parent && handlesLoss(tested.parent, isPositive);
  const declared = lines(code, ...(isHandled ? [] : writeLossCheck(rewriting, statement, name)));
  return read
    ? [replace(statement, declared), substitute(read, name)]
    : [prepend(statement, lines(declared, '')), substitute(reply, name)];
}

/** A script of the fix replies 1 or 0 itself, but TypeScript does not know that. */
const hasSameReply = ({ atomic, replies, call }: Rewriting): boolean =>
  !atomic.recordsLoss && !atomic.precondition && replies[0] === '1' && !isTypeScript(call);

/** Makes the helper that ends with the command return whether it succeeded. */
export function returnOutcome({ call, atomic }: Rewriting): DraftEdit {
  const reply = replyNode(call);
  const head = reply.parent?.type === 'ExpressionStatement' ? 'return ' : '';
  const code = atomic.write(call, `${textBefore(reply)}${head}(await `);
  return replace(reply, head + (atomic.recordsLoss ? code : `(await ${code}) === 1`));
}

/** Widens a reply that is compared with the token to the largest expression that only tests this. */
function widenComparison(reply: Node): Test {
  if (testsPresence(wrapped(reply))) return widenTest(reply);
  const { parent } = wrapped(reply);
  return isEquality(parent)
    ? widenTest(parent, parent.operator.startsWith('='))
    : decline('replyPassedOn', reply);
}

/** A comment behind the statement, such as a directive for the linter, stays behind the call. */
function replaceOwnStatement(rewriting: Rewriting, statement: Node): DraftEdit[] {
  const { atomic, onLoss } = rewriting;
  const next = sourceOf(statement).getTokenAfter(statement, { includeComments: true });
  const isCommented = next?.type === 'Line' && next.loc.start.line === statement.loc.end.line;
  if (!isCommented || !onLoss || atomic.precondition || !statementsIn(statement.parent))
    return replaceKeepingComments([statement], writeStatements(rewriting, statement));
  const { name, code } = declareOutcome(rewriting, statement);
  return [
    ...replaceKeepingComments([statement], code),
    insertAfter(statement, ifStatement(statement, `!${name}`, onLoss)),
  ];
}

/** The one read of the constant that holds a reply. */
export function onlyReadOf(reply: Node): Node | null {
  const variable = holderOf(reply);
  const declaration = reply.parent?.parent;
  const [read, another] =
    variable &&
    !isReassigned(variable) &&
    declaration?.type === 'VariableDeclaration' &&
    declaration.declarations.length === 1 &&
    declaration.kind !== 'var'
      ? readsOf(variable)
      : [];
  return read && !another ? read : null;
}

/** For a command whose promise is passed on, chained or not awaited. */
function rewritePromise(rewriting: Rewriting): DraftEdit[] {
  const { call, atomic, onLoss, flag, replies, isReplyUnread } = rewriting;
  const converted = hasSameReply(rewriting) ? onLoss && flag : `${flag} ? ${replies.join(' : ')}`;
  const result = isReplyUnread || isDropped(call) ? null : converted;
  const type = isTypeScript(call) && !atomic.recordsLoss ? ': unknown' : '';
  const parameter = atomic.outcome ? `({ ${flag} }) =>` : `(${flag}${type}) =>`;
  const head = onLoss ? `${parameter} {` : result && `${parameter} (${result}));`;
  const written = atomic.write(call, textBefore(call));
  // A call that is itself broken ends in a short line.
  const breaksChain =
    !!head &&
    fitsLine(call, textBefore(call) + written) &&
    !fitsLine(call, `${textBefore(call)}${written}.then(${head}`);
  const callback = onLoss
    ? block(
        parameter,
        ifStatement(call, `!${flag}`, onLoss, breaksChain ? 2 : 1),
        ...(result ? [`return ${result};`] : []),
      )
    : result && `${parameter} (${result})`;
  const then = callback ? `.then(${callback})` : '';
  // A chain that was broken over lines continues after the new call, as that is laid out.
  const next = sourceOf(call).getTokenAfter(call, { includeComments: true });
  const dot = next?.value === '.' ? next : null;
  const code = breaksChain ? lines(written, indent(then), ...(dot ? [indent('')] : [])) : written + then;
  const edit = replaceRange(call, [call.range[0], dot?.range[0] ?? call.range[1]], code);
  if (!atomic.precondition) return [edit];
  const statement = statementOf(call);
  if (statement?.type !== 'ExpressionStatement' || !startsWith(statement.expression, call))
    decline('replyPassedOn', call);
  return [prepend(statement, `if (${atomic.precondition}) `), edit];
}

const startsWith = (expression: Node, call: Node): boolean =>
  expression.type === 'AwaitExpression' || expression.type === 'UnaryExpression'
    ? startsWith(expression.argument, call)
    : expression.range[0] === call.range[0];

export function replaceKeepingComments([first, second]: [Node] | [Node, Node], code: string): DraftEdit[] {
  const source = sourceOf(first);
  const comments = source.getCommentsInside(first).map(({ range }) => source.text.slice(...range));
  return [
    ...(second ? [removeStatement(first)] : []),
    replaceStatement(second ?? first, lines(...comments, code)),
  ];
}

/** True if the branch for a failed check already logs, throws or changes state. */
export function handlesLoss(branch: Node, isPositive: boolean): boolean {
  if (branch.type !== 'IfStatement') return false;
  const following = alwaysExits(branch.consequent)
    ? (statementsIn(branch.parent)?.filter(({ range }) => range[0] > branch.range[0]) ?? [])
    : [];
  const lost = !isPositive ? [branch.consequent] : branch.alternate ? [branch.alternate] : following;
  return lost
    .flatMap(nodesIn)
    .some(
      (node) =>
        (node.type === 'CallExpression' && (isNamedAsLog(node) || isLogCall(node))) ||
        node.type === 'ThrowStatement' ||
        node.type === 'AssignmentExpression',
    );
}
