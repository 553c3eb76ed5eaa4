/** Makes the work or the release fail, and checks the releases in the `catch` that then runs. */
import { catchAround, lastCallCaughtBy } from '../../explore/failures.js';
import { comparesToken, hasEffect, usesOf, type KeyContext } from '../../explore/key-context.js';
import { scanOf } from '../../explore/prescan/scanned-files.js';
import type { Plan } from '../../explore/trace.js';
import type { Node } from '../../syntax.js';
import { checkExpiredLease } from './expired-lease.js';

export function checkReleaseAfterFailure(lock: KeyContext): void {
  listFailurePaths(lock).forEach(checkExpiredLease);
}

/** The lock on each path through a `catch`. */
export function listFailurePaths(lock: KeyContext): KeyContext[] {
  const { baselineTrace, keyState, replay } = lock;
  const clauses = new Set([...scanOf(baselineTrace.context).catches, ...listReleaseHandlers(lock)]);
  return [...clauses].flatMap((clause) => {
    const fault = faultBefore(clause, lock);
    const failed = fault && replay(fault);
    const held = failed?.server.acquired.find(({ acquire }) => acquire.number === keyState.acquire.number);
    if (!failed || !held) return [];
    return {
      ...lock,
      baselineTrace: failed,
      keyState: held,
      uses: usesOf(failed, held),
      replay: (change) => replay({ ...fault, ...change }),
    };
  });
}

/** The handlers of a failed release that have lock code of their own. An imported helper may fall back to a plain DEL there. */
const listReleaseHandlers = ({ uses }: KeyContext): Node[] =>
  uses
    .filter((use) => hasEffect(use, 'delete') && comparesToken(use.command))
    .flatMap(({ command: { activation, site } }) =>
      scanOf(activation.module).catches.filter((clause) => clause === catchAround(site)),
    );

/** The fault that makes a `catch` run while A holds the lock: a failing release, or else failing work. */
function faultBefore(clause: Node, { baselineTrace, keyState, uses }: KeyContext): Partial<Plan> | null {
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
