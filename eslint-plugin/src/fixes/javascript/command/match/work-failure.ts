/** Decides where a renewal that finds its lock lost can make the work fail. */
import {
  alwaysExits,
  ancestorsOf,
  contains,
  functionName,
  isLoop,
  propertyName,
} from 'lockproof-engine/syntax';
import { functionOf, functionsAround, isCallOf } from '../../../../semantic/syntax/ast.js';
import { isInTryHandler, resultsOf } from '../../../../semantic/syntax/functions.js';
import { isLogCall } from '../../../../semantic/effects/logging.js';
import { isTypeScript, nodesIn, nodesOfType, sourceOf, textOf } from '../../../../semantic/sources.js';
import { firstCommonStatement, statementsIn } from '../../../../semantic/syntax/statements.js';
import type { Node, TSESTree } from '../../../../support/types.js';
import { listTriesAround, mayThrowUnhandled } from '../../../../project/description/errors.js';

/**
 * `throw` fails at the renewal. `return` leaves there, so that the work's own handler does not write without the lock. `flag` is for
 * a renewal whose error would not reach the work, which then fails later.
 */
export type WorkFailure =
  | { readonly kind: 'return' | 'throw' }
  | { readonly kind: 'flag'; readonly start: Node; readonly end: WorkEnd };

/** The place of the flag's test. `withinReturn` is between computing a result and returning it. */
export interface WorkEnd {
  readonly position: 'after' | 'before' | 'withinReturn';
  readonly statement: Node;
}

/** Null if no error or flag would stop the work. */
export function matchWorkFailure(renewal: Node): WorkFailure | null {
  if (isOnTimer(renewal)) return matchFailureAfterWork(renewal);
  const swallowing = listTriesAround(renewal).find(({ handler }) => handler && !alwaysExits(handler.body));
  if (!swallowing) return { kind: 'throw' };
  const fn = functionOf(swallowing);
  const isOwn = fn === functionOf(renewal);
  const goesOn = !!fn && waitsAfter(swallowing, fn);
  if (!waitsAfter(renewal, swallowing.block))
    return isOwn && (goesOn || !mayThrowUnhandled(swallowing))
      ? { kind: 'flag', start: swallowing, end: { position: 'after', statement: swallowing } }
      : null;
  if (!isOwn) return { kind: 'throw' };
  if (goesOn) return null;
  const mayWrite = !!swallowing.handler && nodesIn(swallowing.handler).some(isWait);
  const mayReturn = !!fn && resultsOf(fn).length === 0 && statementsIn(fn.body)?.at(-1) === swallowing;
  return { kind: mayWrite && mayReturn ? 'return' : 'throw' };
}

const isWait = ({ type }: Node): boolean => type === 'AwaitExpression';

/** True if more work than clean-up may follow a node within a block or function. */
const waitsAfter = (node: Node, scope: Node): boolean =>
  ancestorsOf(node).some((one) => isLoop(one) && contains(scope, one)) ||
  nodesIn(scope).some((one) => isWait(one) && one.range[0] >= node.range[1] && !isInTryHandler(one));

function matchFailureAfterWork(renewal: Node): WorkFailure | null {
  const work = findWorkBesideTimer(renewal);
  const start = work && firstCommonStatement([work, renewal]);
  // A handler that undoes or repeats the work would take the error for its failure, although it has succeeded by then.
  if (!work || !start || (work.handler && !logsAndRethrows(work.handler))) return null;
  const end = findWorkEnd(work.block);
  return end && { kind: 'flag', start, end };
}

/** Null if the block ends in a promise that is not awaited, or in a result that cannot wait in a variable. */
function findWorkEnd(work: TSESTree.BlockStatement): WorkEnd | null {
  const statement = work.body.at(-1);
  if (!statement || statement.type === 'ThrowStatement') return null;
  if (statement.type !== 'ReturnStatement') return { position: 'after', statement };
  if (statement.argument?.type === 'CallExpression') return null;
  if (!nodesIn(statement).some(isWait)) return { position: 'before', statement };
  return statement.argument?.type === 'AwaitExpression' || mayBeStored(statement)
    ? { position: 'withinReturn', statement }
    : null;
}

const logsAndRethrows = ({ body: { body }, param }: TSESTree.CatchClause): boolean =>
  body.length > 0 &&
  body.every((one) =>
    one === body.at(-1)
      ? one.type === 'ThrowStatement' && !!param && textOf(one.argument) === propertyName(param)
      : one.type === 'ExpressionStatement' && isLogCall(one.expression),
  );

/** True if a timer runs the node, directly or by the name of a function around it. */
export function isOnTimer(node: Node): boolean {
  const names = functionsAround(node).map(functionName);
  const timers = nodesIn(sourceOf(node).ast).filter((one) => isCallOf(one, ['setInterval', 'setTimeout']));
  return timers
    .flatMap(nodesIn)
    .some((one) => one === node || (one.type === 'Identifier' && names.includes(one.name)));
}

const findWorkBesideTimer = (renewal: Node): TSESTree.TryStatement | undefined =>
  functionsAround(renewal)
    .slice(1)
    .flatMap((fn) => nodesOfType(fn, 'TryStatement').filter((node) => functionOf(node) === fn))
    .find(({ finalizer, range }) => finalizer && range[1] > renewal.range[1]);

/** In a variable, an object literal loses the narrow types that a declared or contextual result would give it. */
function mayBeStored(result: TSESTree.ReturnStatement): boolean {
  const fn = functionOf(result);
  return (
    result.argument?.type === 'ObjectExpression' &&
    (!isTypeScript(result) || (fn?.type === 'FunctionDeclaration' && !fn.returnType))
  );
}
