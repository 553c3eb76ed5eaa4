/** Decides where a renewal that finds its lock lost can make the work fail. */
import {
  alwaysExits,
  ancestorsInFunction,
  ancestorsOf,
  contains,
  functionName,
  isLoop,
  propertyName,
} from 'lockproof-engine/syntax';
import { functionOf, functionsAround, isCallOf } from '../../../../semantic/syntax/ast.ts';
import { isInTryHandler, resultsOf } from '../../../../semantic/syntax/functions.ts';
import { isLogCall } from '../../../../semantic/effects/logging.ts';
import { nodesIn, nodesOfType, sourceOf, textOf } from '../../../../semantic/sources.ts';
import { firstCommonStatement, statementOf, statementsIn } from '../../../../semantic/syntax/statements.ts';
import type { Node, TSESTree } from '../../../../support/types.ts';
import { listTriesAround, mayThrowUnhandled } from '../../../../project/description/errors.ts';

/**
 * `throw` fails at the renewal. `return` leaves there, so that the work's own handler does not write without the lock. `flag` is for
 * a renewal whose error would not reach the work, which then tests a flag.
 */
export type WorkFailure = { readonly kind: 'return' | 'throw' } | FlagTests;

interface FlagTests {
  readonly kind: 'flag';
  /** The flag is declared in front of it. */
  readonly start: Node;
  /** The statements in front of which the flag is tested. Without any, the test follows `start`. */
  readonly steps: readonly Node[];
  readonly exit: 'return' | 'throw';
}

/** Null if no error or flag would stop the work. */
export function matchWorkFailure(renewal: Node): WorkFailure | null {
  if (isOnTimer(renewal)) return matchTestsOfSteps(renewal);
  const swallowing = listTriesAround(renewal).find(({ handler }) => handler && !alwaysExits(handler.body));
  if (!swallowing) return { kind: 'throw' };
  const fn = functionOf(swallowing);
  const isOwn = fn === functionOf(renewal);
  const goesOn = !!fn && waitsAfter(swallowing, fn);
  if (!waitsAfter(renewal, swallowing.block))
    return isOwn && (goesOn || !mayThrowUnhandled(swallowing))
      ? { kind: 'flag', start: swallowing, steps: [], exit: 'throw' }
      : null;
  if (!isOwn) return { kind: 'throw' };
  if (goesOn) return null;
  const mayWrite = !!swallowing.handler && nodesIn(swallowing.handler).some(isWait);
  return { kind: mayWrite && mayReturnFrom(swallowing) ? 'return' : 'throw' };
}

/** True if the statement ends a function that has no result. */
function mayReturnFrom(statement: Node): boolean {
  const fn = functionOf(statement);
  return !!fn && resultsOf(fn).length === 0 && statementsIn(fn.body)?.at(-1) === statement;
}

const isWait = ({ type }: Node): boolean => type === 'AwaitExpression';

/** True if more work than clean-up may follow a node within a block or function. */
const waitsAfter = (node: Node, scope: Node): boolean =>
  ancestorsOf(node).some((one) => isLoop(one) && contains(scope, one)) ||
  nodesIn(scope).some((one) => isWait(one) && one.range[0] >= node.range[1] && !isInTryHandler(one));

function matchTestsOfSteps(renewal: Node): FlagTests | null {
  const work = findWorkBesideTimer(renewal);
  const start = work && firstCommonStatement([work, renewal]);
  // A handler that undoes or repeats the work would do so without the lock.
  if (!work || !start || (work.handler && !logsAndRethrows(work.handler))) return null;
  const steps = listLaterSteps(work.block);
  const exit = mayThrowUnhandled(work.block) ? 'return' : 'throw';
  return steps.length > 0 && (exit === 'throw' || mayReturnFrom(work))
    ? { kind: 'flag', start, steps, exit }
    : null;
}

/** The statements that wait, and that may start after another wait. Empty unless a test in front of each would stop the work. */
function listLaterSteps(work: Node): Node[] {
  const around = (node: Node): Node[] => ancestorsInFunction(node).filter((one) => contains(work, one));
  const waits = nodesIn(work).filter((node) => isWait(node) && around(node).includes(work));
  const stepOf = (wait: Node): Node => statementOf(wait) ?? work;
  // A loop without braces has no place for the test, and an inner handler would take its error.
  const hinders = (node: Node, wait: Node): boolean =>
    node.type === 'TryStatement'
      ? !!node.handler
      : isLoop(node) && 'body' in node && contains(stepOf(wait), node) && contains(node.body as Node, wait);
  if (waits.some((wait) => around(wait).some((node) => hinders(node, wait)))) return [];
  return [...new Set(waits.map(stepOf))].filter((step, index) => index > 0 || around(step).some(isLoop));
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
