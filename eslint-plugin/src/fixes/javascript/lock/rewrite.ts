/** Puts an atomic call in the place of a DEL or EXPIRE and its client-side check, keeping what the code does with the reply. */
import { functionOf, parentOf, wrapped } from '../../../semantic/ast.js';
import { alwaysExits, contains } from 'lockproof-engine/syntax';
import { replyNode } from '../../../semantic/commands.js';
import type { CallExpression, Node, TSESTree } from '../../../support/types.js';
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
  append,
  block,
  fitsLine,
  ifStatement,
  indent,
  insertAfter,
  insertBefore,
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
import type { Guard } from './guard.js';
import { removeWithComments } from '../text/comments.js';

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

type Outcome = Pick<Rewriting, 'atomic' | 'flag' | 'names' | 'onLoss'>;

/** `const released = await …;`, as a statement in front of `at`. */
function declareOutcome(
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
const writeLossCheck = ({ atomic, onLoss }: Rewriting, at: Node, name: string): string[] =>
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
function onlyReadOf(reply: Node): Node | null {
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

/** Replaces the check by the outcome of the atomic call; null if the check has to stay. */
export function mergeGuard(rewriting: Rewriting, guard: Guard): DraftEdit[] | null {
  const { removable, branch, test } = guard;
  if (!removable) return null;
  const reply = replyNode(rewriting.call);
  const removed = removable.map(removeRead);
  const whole = findPlainCheck(branch, reply);
  if (whole && test.node.parent === branch)
    return [...removed, ...replaceKeepingComments(whole, writeStatements(rewriting, whole[0]))];
  const condition = test.node.parent;
  if (whole?.length === 1 && condition?.type === 'LogicalExpression')
    return [
      ...removed,
      ...replaceKeepingComments(
        whole,
        block(`if (${textOf(condition.left)})`, writeStatements(rewriting, whole[0])),
      ),
    ];
  const statement = statementStartingWith(test.node);
  if (!statement || branch.type === 'WhileStatement') return null;
  const { name, code } = declareOutcome(rewriting, statement);
  const takesElse =
    branch.type === 'IfStatement' &&
    !branch.alternate &&
    branch.consequent.type === 'BlockStatement' &&
    !alwaysExits(branch.consequent);
  const inBranch =
    rewriting.onLoss && (!test.isPositive || takesElse) && !rewriting.atomic.precondition
      ? recordLossInGuard(guard, rewriting.onLoss)
      : [];
  const loss =
    inBranch.length > 0 || handlesLoss(branch, test.isPositive)
      ? []
      : writeLossCheck(rewriting, statement, name);
  const head = [...removed, prepend(statement, lines(code, ...loss, '')), ...inBranch];
  const own = reply.parent?.type === 'ExpressionStatement' ? reply.parent : null;
  if (
    own &&
    branch.type === 'IfStatement' &&
    branch.alternate &&
    onlyStatementOf(test.isPositive ? branch.consequent : branch.alternate) === own
  ) {
    const emptied = test.isPositive
      ? replaceRange(branch, [branch.consequent.range[0], branch.alternate.range[0]], '')
      : replaceRange(branch, [branch.consequent.range[1], branch.range[1]], '');
    return [...head, replace(test.node, `!${name}`), emptied];
  }
  const tested = replaceRange(test.node, withParentheses(test.node), test.isPositive ? name : `!${name}`);
  return [...head, tested, ...(own ? [removeStatement(own)] : assumeSuccess(reply, rewriting.replies[0]))];
}

/** The comment above the GET is about the whole check, and the one behind it only about the value. */
const removeRead = (declaration: Node): DraftEdit => removeWithComments(declaration, false);

const onlyStatementOf = (node: Node): Node | undefined =>
  node.type !== 'BlockStatement' ? node : node.body.length === 1 ? node.body[0] : undefined;

/** The statements of a check that does nothing but send the command. */
export function findPlainCheck(branch: Node, reply: Node): [Node] | [Node, Node] | null {
  if (branch.type === 'LogicalExpression')
    return branch.parent.type === 'ExpressionStatement' ? [branch.parent] : null;
  const statement = parentOf(reply);
  if (branch.type !== 'IfStatement' || branch.alternate || statement?.type !== 'ExpressionStatement')
    return null;
  const only = onlyStatementOf(branch.consequent);
  if (only === statement) return [branch];
  const body = statementsIn(functionOf(branch)?.body);
  return only?.type === 'ReturnStatement' &&
    !only.argument &&
    body?.at(-1) === statement &&
    body.at(-2) === branch
    ? [branch, statement]
    : null;
}

export function replaceKeepingComments([first, second]: [Node] | [Node, Node], code: string): DraftEdit[] {
  const source = sourceOf(first);
  const comments = source.getCommentsInside(first).map(({ range }) => source.text.slice(...range));
  return [
    ...(second ? [removeStatement(first)] : []),
    replaceStatement(second ?? first, lines(...comments, code)),
  ];
}

/** True if the branch for a failed check already logs, throws or changes state. */
function handlesLoss(branch: Node, isPositive: boolean): boolean {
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
export function recordLossInGuard({ branch, test }: Guard, warning: string): DraftEdit[] {
  if (branch.type !== 'IfStatement' || branch.test !== test.node || handlesLoss(branch, test.isPositive))
    return [];
  const lost: TSESTree.Statement | null = test.isPositive ? branch.alternate : branch.consequent;
  if (!lost)
    return [
      append(
        branch,
        branch.consequent.type === 'BlockStatement' ? block(' else', warning) : lines('', `else ${warning}`),
      ),
    ];
  if (lost.type !== 'BlockStatement') return [replaceStatement(lost, lines(warning, textOf(lost)))];
  return lost.body[0] ? [insertBefore(lost.body[0], warning)] : [];
}
