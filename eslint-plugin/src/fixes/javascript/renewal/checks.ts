/** Checks a lease before each write that follows an `await`: only there can it have been lost in between. */
import { mayWrite } from 'lockproof-engine';
import { ancestorsOf, contains, isFunction } from 'lockproof-engine/syntax';
import { calleeName, functionOf, stringValue, unwrap } from '../../../semantic/ast.js';
import { isLoop } from '../../../semantic/functions.js';
import { outcomeAt } from '../../../semantic/reply-uses.js';
import { nodesIn, sourceOf, textOf } from '../../../semantic/sources.js';
import { bindingOf } from '../../../semantic/variables.js';
import type { Node } from '../../../support/types.js';
import type { DraftEdit } from '../../plan/draft.js';
import { insertAt, lines, replaceStatement, statementOf, statementsIn } from '../text/edits.js';
import type { RenewingLease } from './section.js';
import { startWithComments } from '../import/header.js';

/** @param margin for work that another edit indents */
export function checkBeforeWrites(lease: RenewingLease, margin = ''): DraftEdit[] {
  const { acquire, name, work, isHeldAt } = lease;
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
  const statements = new Set(
    nodes
      .filter((node) => isWrite(node, acquire ?? work[0] ?? node))
      .flatMap((node) => innermostStatement(node) ?? []),
  );
  return [...statements]
    .filter((statement) => followsAwait(statement) && (!acquire || outcomeAt(statement, acquire) !== false))
    .filter((statement, index, all) => !isCovered(statement, all[index - 1], awaits))
    .map((statement) => {
      const check = `${name}${isHeldAt(statement) ? '.' : '?.'}throwIfLost();`;
      return statementsIn(statement.parent)
        ? insertAt(statement, startWithComments(sourceOf(statement), statement), lines(check, margin))
        : replaceStatement(statement, lines(check, textOf(statement)));
    });
}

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
      const { parent } = one;
      if (one.type === 'CatchClause' || (parent?.type === 'TryStatement' && parent.finalizer === one))
        return false;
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
  const call = node.type === 'AwaitExpression' ? unwrap(node.argument) : null;
  if (call?.type !== 'CallExpression') return false;
  return mayWrite(calleeName(call) ?? '', stringValue(call.arguments[0]));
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
