/** Recognises releases whose result the program may ignore. */
import { catchAround } from '../explore/failures.js';
import { callStack, stepIndexOf } from '../explore/key-context.js';
import type { Trace } from '../explore/trace.js';
import type { Branch } from '../interpreter/run.js';
import { isWrite, queriesOf } from '../models/databases/queries.js';
import type { Command, KeyState } from '../models/redis/server.js';
import {
  ancestorsOf,
  boundNames,
  childrenOf,
  contains,
  exitsBlock,
  isFunction,
  protectedBlockOf,
  type FunctionNode,
  type Node,
} from '../syntax.js';
import { commonCall } from './ordering/section.js';

export const isReleasedWithoutWork = (trace: Trace, { acquire }: KeyState, release: Command): boolean =>
  stepIndexOf(trace, acquire) === stepIndexOf(trace, release) &&
  !trace.events
    .slice(acquire.eventIndex + 1, release.eventIndex)
    .some(({ kind, site }) => kind === 'call' || (kind === 'command' && site !== acquire.site));

/** True for `if (await isDone()) { await release(); return; }` under the lock, before anything is written. */
export function backsOut({ run, commands }: Trace, { acquire }: KeyState, release: Command): boolean {
  const owner = acquire.number >= 0 && commonCall(acquire, release);
  if (!owner) return false;
  const isBetween = (index: number): boolean => acquire.eventIndex < index && index < release.eventIndex;
  const hasWritten =
    queriesOf(run).some((query) => isBetween(query.index) && isWrite(query)) ||
    commands.some(
      ({ eventIndex, effects }) => isBetween(eventIndex) && effects.some(({ kind }) => kind === 'write'),
    );
  const call = callStack(release).find(({ caller }) => caller === owner)?.site ?? release.site;
  return !hasWritten && isInEarlyExit(call, acquire.callStack, run.branches);
}

/** True inside a branch that exits, unless the acquire is in it too, or its reply has settled the condition, as in `if (acquired)`. */
function isInEarlyExit(call: Node, acquireCalls: readonly Node[], branches: readonly Branch[]): boolean {
  const around = ancestorsOf(call);
  return around
    .slice(0, around.findIndex(isFunction))
    .some(
      (node) =>
        node.type === 'IfStatement' &&
        branches.some(({ site }) => site && (site === node || contains(node.test, site))) &&
        [node.consequent, node.alternate].some((side) => side && contains(side, call) && exitsBlock(side)) &&
        !acquireCalls.some((acquire) => contains(node, acquire)),
    );
}

/**
 * True if a helper's call has an error handler of its own, as in `await unlock(key, token).catch(log)`. Such a caller treats
 * the release as best effort, and leaves it to the helper to record a loss. A wrapper that runs its callers' work is that helper.
 */
export function isBestEffort(call: Node): boolean {
  if (ancestorsOf(call).filter(isFunction).some(callsParameter)) return false;
  const handler = catchAround(call);
  const covered = handler && protectedBlockOf(handler);
  if (covered?.type !== 'BlockStatement') return !!covered && covered === call.parent;
  const statement = ancestorsOf(call).find(({ type }) => type.endsWith('Statement'));
  return covered.body.every((each) => each === statement);
}

function callsParameter({ params, body }: FunctionNode): boolean {
  const names = params.flatMap(boundNames);
  const calls = (node: Node): boolean =>
    (node.type === 'CallExpression' &&
      node.callee.type === 'Identifier' &&
      names.includes(node.callee.name)) ||
    childrenOf(node).some(calls);
  return calls(body);
}
