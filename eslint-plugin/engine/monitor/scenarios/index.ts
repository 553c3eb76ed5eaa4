/** A hold and a leadership outlive the request that acquires them, so the monitor plays the rest of their life. */
import type { Section } from '../../checkers/section/section.ts';
import { runContended } from '../../lock/contended-run.ts';
import { isAcquiredElsewhere } from '../../models/redis/server.ts';
import type { Outcome } from '../invariant.ts';
import { stageLeadership, type Leadership } from './candidate.ts';
import { lateOwnerStaysOut, ownerEndsHold, stageHold, type Hold } from './hold.ts';
import { deposedLeaderStops, followerStaysOut } from './leadership.ts';
import { resignationFreesKey } from './resignation.ts';

/** Each scenario gets the code that takes part, which is found once for all scenarios of a lock. */
type Scenarios<Stage> = Readonly<Record<string, (stage: Stage) => Outcome[]>>;

const OF_HOLD: Scenarios<Hold> = {
  'the owner comes back in time': ownerEndsHold,
  'the owner comes back after B has taken the key': lateOwnerStaysOut,
};

const OF_LEADERSHIP: Scenarios<Leadership> = {
  'a process is refused': followerStaysOut,
  'B takes the key from the leader': deposedLeaderStops,
  'the leader resigns': resignationFreesKey,
};

const play = <Stage>(scenarios: Scenarios<Stage>, stage: Stage): Outcome[] =>
  Object.values(scenarios).flatMap((scenario) => scenario(stage));

export function playLife(path: Section): Outcome[] {
  if (path.lifetime === 'hold') return play(OF_HOLD, stageHold(path));
  // The file with the acquire plays a leadership, together with the files that use it.
  if (isAcquiredElsewhere(path.keyState)) return [];
  const leadership = stageLeadership(path);
  if (leadership) return play(OF_LEADERSHIP, leadership);
  // The campaign depends on a set-up that the run cannot make, so only the acquiring call is known.
  const isTold = runContended(path).changesBehaviour;
  return [{ basis: 'callerReleases', path }, ...(isTold ? [{ basis: 'callerStops' as const, path }] : [])];
}
