/** Checks a lease before each write that follows an `await`: only there can it have been lost in between. */
import { mayWrite } from 'lockproof-engine';
import { ancestorsOf, contains, isFinallyBlock, isFunction, isLoop } from 'lockproof-engine/syntax';
import { calledOn, calleeName, functionOf, rootOf, stringValue, unwrap } from '../../../semantic/ast.js';
import { targetOf } from '../../../semantic/definitions.js';
import { asParameter, resultsOf } from '../../../semantic/functions.js';
import { isLogCall } from '../../../semantic/logging.js';
import { outcomeAt } from '../../../semantic/reply-uses.js';
import { nodesIn, sourceOf, textOf } from '../../../semantic/sources.js';
import { bindingOf, isReassigned } from '../../../semantic/variables.js';
import type { CallExpression, Node } from '../../../support/types.js';
import type { DraftEdit } from '../../plan/draft.js';
import {
  insertAt,
  lines,
  replaceRange,
  replaceStatement,
  statementOf,
  statementsIn,
  withParentheses,
} from '../text/edits.js';
import type { RenewingLease } from './section.js';
import { startWithComments } from '../import/header.js';
import { isPure } from '../text/purity.js';
import type { Names } from '../text/names.js';

/**
 * @param margin for work that another edit indents
 * @param names given if an `await` among the arguments of a write may move into a variable
 */
export function checkBeforeWrites(lease: RenewingLease, margin = '', names?: Names): DraftEdit[] {
  const { acquire, name, work, releases = [], isHeldAt } = lease;
  const nodes = work
    .flatMap(nodesIn)
    .filter((node) => node.range[0] >= (acquire?.range[1] ?? 0) && isPartOfWork(node, lease));
  const awaits = nodes.filter(({ type }) => type === 'AwaitExpression');
  const followsAwait = (statement: Node): boolean =>
    awaits.some(
      (wait) =>
        wait.range[1] <= statement.range[0] ||
        ancestorsOf(statement).some(
          (loop) =>
            isLoop(loop) &&
            contains(loop, wait) &&
            work.some((part) => contains(part, loop)) &&
            !(acquire && contains(loop, acquire)),
        ),
    );
  const writes = nodes.filter((node) => isWrite(node, acquire ?? work[0] ?? node));
  const statements = [...new Set(writes.flatMap((node) => innermostStatement(node) ?? []))]
    .filter((statement) => !acquire || outcomeAt(statement, acquire) !== false)
    .filter((statement) => !releases.some((release) => mayFollow(statement, release)));
  const checked = statements
    .filter(followsAwait)
    .filter((statement, index, all) => !isCovered(statement, all[index - 1], awaits));
  return statements.flatMap((statement) => {
    const check = `${name}${isHeldAt(statement) ? '.' : '?.'}throwIfLost();`;
    const start = startWithComments(sourceOf(statement), statement);
    const read = names && findAwaitedArgument(statement, writes);
    if (read) {
      const variable = names.declare(functionOf(read) ?? statement, 'result', 'current');
      const declaration = `const ${variable} = ${textOf(read)};`;
      return [
        insertAt(statement, start, lines(declaration, check, '')),
        replaceRange(read, withParentheses(read), variable),
      ];
    }
    if (!checked.includes(statement)) return [];
    return statementsIn(statement.parent)
      ? insertAt(statement, start, lines(check, margin))
      : replaceStatement(statement, lines(check, textOf(statement)));
  });
}

/** The read in `await save(await load())`, if it can run ahead of the statement. */
function findAwaitedArgument(statement: Node, writes: readonly Node[]): Node | null {
  const write = writes.find((node) => contains(statement, node));
  const [read, another] = (write ? nodesIn(write) : []).filter(
    (node) => node.type === 'AwaitExpression' && node !== write,
  );
  if (!write || !read || another || writes.includes(read) || !statementsIn(statement.parent)) return null;
  const isConditional = [read, ...ancestorsOf(read)].some(
    (node) =>
      node !== statement &&
      contains(statement, node) &&
      (isFunction(node) || /^(?:Chain|Conditional|Logical)Expression$|Statement$/.test(node.type)),
  );
  const isAffected = nodesIn(statement).some((node) => {
    const variable = bindingOf(node);
    return node.range[1] <= read.range[0] && (!isPure(node) || (!!variable && isReassigned(variable)));
  });
  return isConditional ||
    isAffected ||
    !/^(?:(?:Expression|Return)Statement|VariableDeclaration)$/.test(statement.type)
    ? null
    : read;
}

/** After its release a lease counts as lost, so work that the code does without the lock is not checked. */
const mayFollow = (statement: Node, release: Node): boolean =>
  release.range[0] < statement.range[1] &&
  !ancestorsOf(release).some(
    (node) =>
      !contains(node, statement) &&
      /^(?:Return|Throw)Statement$/.test(statementsIn(node)?.at(-1)?.type ?? ''),
  );

/** True if the statement before it in its block gets a check, and nothing is awaited in between. */
const isCovered = (statement: Node, previous: Node | undefined, awaits: readonly Node[]): boolean =>
  previous?.parent === statement.parent &&
  !!statementsIn(statement.parent) &&
  !awaits.some(({ range: [start] }) => start >= (previous?.range[0] ?? 0) && start < statement.range[0]);

/** The branch of `if (isDue) await save();` gets braces. Any other statement without a block is checked from outside. */
function innermostStatement(node: Node): Node | null {
  const statement = ancestorsOf(node).find(
    (one) => isFunction(one) || /Statement$|Declaration$/.test(one.type),
  );
  return statement?.type === 'ExpressionStatement' || statement?.type === 'ReturnStatement'
    ? statement
    : statementOf(node);
}

/** Clean-up has to run after a loss too, and a callback that is not awaited may run after the release. */
function isPartOfWork(node: Node, { acquire, work, reachesCallbacks }: RenewingLease): boolean {
  return [node, ...ancestorsOf(node)]
    .filter((one) => !(acquire && contains(one, acquire)) && work.some((part) => contains(part, one)))
    .every((one) => {
      if (one.type === 'CatchClause' || isFinallyBlock(one)) return false;
      return !isFunction(one) || (reachesCallbacks && isAwaitedCallback(one));
    });
}

/** The callback of an awaited transaction, or of `await Promise.all(items.map(…))`. */
function isAwaitedCallback({ parent: call }: Node): boolean {
  if (call?.type !== 'CallExpression') return false;
  const method = calleeName(call) ?? '';
  const awaited = method === 'map' ? call.parent : call;
  return (method === 'map' || /transaction$/i.test(method)) && awaited.parent?.type === 'AwaitExpression';
}

function isWrite(node: Node, acquire: Node): boolean {
  if (node.type === 'AssignmentExpression') return outlivesCall(node.left, acquire);
  if (node.type === 'UpdateExpression') return outlivesCall(node.argument, acquire);
  const call = node.type === 'AwaitExpression' ? unwrap(node.argument) : node;
  if (call.type !== 'CallExpression' || (call === node && !returnsPromise(call, acquire))) return false;
  return mayWrite(calleeName(call) ?? '', stringValue(call.arguments[0]));
}

/** True for the call in `return db.save(row)`, unless it only computes a result or sends a response. */
function returnsPromise(call: CallExpression, acquire: Node): boolean {
  if (!isReturned(call) || isPure(call) || isLogCall(call)) return false;
  const target = targetOf(call.callee);
  if (target) return target.async || resultsOf(target).some(({ type }) => type === 'CallExpression');
  return !calledOn(call) || asParameter(rootOf(call.callee))?.fn !== functionOf(acquire);
}

/** Also true for a branch of `return isDue ? save(row) : null`. */
function isReturned(node: Node): boolean {
  const { parent } = node;
  const isBranch =
    (parent?.type === 'ConditionalExpression' && parent.test !== node) ||
    (parent?.type === 'LogicalExpression' && parent.right === node);
  return isBranch ? isReturned(parent) : parent?.type === 'ReturnStatement';
}

/** True for a variable from outside the function, and for a property of such a variable, of a parameter or of `this`. */
function outlivesCall(target: Node, acquire: Node): boolean {
  let root = unwrap(target);
  const isProperty = root.type === 'MemberExpression';
  while (root.type === 'MemberExpression') root = unwrap(root.object);
  if (root.type !== 'Identifier') return isProperty;
  const [definition] = bindingOf(root)?.defs ?? [];
  const fn = functionOf(acquire);
  if (!definition || !fn || !contains(fn, definition.name)) return true;
  return isProperty && fn.params.some((param) => contains(param, definition.name));
}
