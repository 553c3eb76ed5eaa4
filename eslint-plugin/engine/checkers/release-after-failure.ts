/** The work fails, or the release, and a `catch` gives the lock back. Does it ask whose lock that is by now? */
import { prescan } from '../explore/prescan/index.js';
import { protectedBlockOf, isFunction, isWithin, rejectionHandlerOf, type Node } from '../syntax.js';
import { localSite, type Plan, type Trace } from '../explore/trace.js';
import type { Command } from '../models/redis/server.js';
import { checkExpiredLease } from './expired-lease.js';
import { usesOf, comparesToken, hasEffect, type LockContext } from '../explore/key-context.js';

export function checkReleaseAfterFailure(lock: LockContext): void {
  const { baselineTrace, keyState, replay } = lock;
  for (const clause of prescan(baselineTrace.context.program).catches) {
    const fault = faultBefore(clause, lock);
    if (!fault) continue;
    const failed = replay(fault);
    const theirs = failed.server.acquired.find(({ acquire }) => acquire.number === keyState.acquire.number);
    if (!theirs) continue;
    checkExpiredLease({
      ...lock,
      baselineTrace: failed,
      keyState: theirs,
      uses: usesOf(failed, theirs),
      replay: (change) => replay({ ...fault, ...change }),
    });
  }
}

/** What has to fail so that a `catch` runs while A holds the lock: its release, or else its work; null where there is neither. */
function faultBefore(clause: Node, { baselineTrace, keyState, uses }: LockContext): Partial<Plan> | null {
  const release = uses.find(({ command }) => comparesToken(command) && catchAround(command.site) === clause);
  if (release) {
    const { number } = release.command;
    return { outage: [number, number + 1] };
  }
  const end = uses.find((use) => hasEffect(use, 'delete'))?.command;
  const failingCall =
    lastCallCaughtBy(clause, baselineTrace, [keyState.acquire, end]) ??
    lastCallCaughtBy(clause, baselineTrace, [keyState.acquire]);
  return failingCall === null ? null : { failingCall };
}

/** The number of the last call between two commands whose failure comes to a `catch`; null where there is none. */
export function lastCallCaughtBy(
  clause: Node,
  { events }: Trace,
  [from, to]: readonly [from: Pick<Command, 'eventIndex'>, to?: Command | undefined],
): number | null {
  const calls = events.flatMap((event, index) =>
    event.kind === 'call'
      ? [{ index, site: localSite({ site: event.site, activation: event.scope.activation }) }]
      : [],
  );
  const last = (isHeard: (site: Node) => boolean): number =>
    calls.findLastIndex(
      ({ index, site }) => index > from.eventIndex && index < (to?.eventIndex ?? Infinity) && isHeard(site),
    );
  // A promise that nobody awaits, as in `return res.json(…)`, fails after the `try` has ended.
  const awaited = last((site) => catchAround(site) === clause && isAwaited(site));
  const direct = awaited < 0 ? last((site) => catchAround(site) === clause) : awaited;
  // Another `catch` within may throw again.
  const call = direct < 0 ? last((site) => isWithin(protectedBlockOf(clause) ?? clause, site)) : direct;
  return call < 0 ? null : call + 1;
}

function isAwaited(site: Node): boolean {
  for (let node: Node | undefined = site; node && !isFunction(node); node = node.parent)
    if (node.type === 'AwaitExpression') return true;
  return false;
}

/** The `catch` that hears first of what goes wrong at a place. */
function catchAround(site: Node): Node | null {
  for (let node: Node | undefined = site; node; node = node.parent) {
    const { parent }: { parent?: Node } = node;
    if (parent?.type === 'TryStatement' && parent.block === node && parent.handler) return parent.handler;
    const handler = parent?.type === 'CallExpression' && parent.callee === node && rejectionHandlerOf(parent);
    if (handler) return handler;
  }
  return null;
}
