/** Makes the work or the release fail, and checks the releases in the `catch` that then runs. */
import { comparesToken } from '../../explore/commands.ts';
import { catchAround, lastCallCaughtBy } from '../../explore/failures.ts';
import type { Plan } from '../../explore/plan.ts';
import { scanOf } from '../../explore/prescan/scanned-files.ts';
import { commandsWith } from '../../lock/uses.ts';
import type { Node } from '../../syntax.ts';
import type { KeyContext } from '../context.ts';
import { replayWithFault } from '../section/replays.ts';
import { checkExpiredLease } from './expired-lease.ts';

export function checkReleaseAfterFailure(lock: KeyContext): void {
  listFailurePaths(lock).forEach(checkExpiredLease);
}

/** The lock on each path through a `catch`. */
export function listFailurePaths(lock: KeyContext): KeyContext[] {
  const clauses = new Set([...scanOf(lock.baselineTrace.context).catches, ...listReleaseHandlers(lock)]);
  return [...clauses].flatMap((clause) => {
    const fault = faultBefore(clause, lock);
    return (fault && replayWithFault(lock, fault)) ?? [];
  });
}

/** The handlers of a failed release that have lock code of their own. An imported helper may fall back to a plain DEL there. */
const listReleaseHandlers = ({ uses }: KeyContext): Node[] =>
  commandsWith(uses, 'delete')
    .filter(comparesToken)
    .flatMap(({ activation, site }) =>
      scanOf(activation.module).catches.filter((clause) => clause === catchAround(site)),
    );

/** The fault that makes a `catch` run while A holds the lock: a failing release, or else failing work. */
function faultBefore(clause: Node, { baselineTrace, keyState, uses }: KeyContext): Partial<Plan> | null {
  const release = uses.find(({ command }) => comparesToken(command) && catchAround(command.site) === clause);
  if (release) return { outage: [release.command.number, release.command.number + 1] };
  const [end] = commandsWith(uses, 'delete');
  const failingCall =
    lastCallCaughtBy(clause, baselineTrace, [keyState.acquire, end]) ??
    lastCallCaughtBy(clause, baselineTrace, [keyState.acquire]);
  return failingCall === null ? null : { failingCall };
}
