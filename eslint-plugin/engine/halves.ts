/** Keys that this file only takes, or only deletes: together with another file they may be a lock. */
import type { Halves, Lock } from './findings.js';
import { does, isPartOfTaking, type Act } from './moments/case.js';
import { timeToLive } from './moments/time-to-live.js';
import { isCalledLock } from './purpose/names.js';
import type { Node } from './syntax.js';
import { blameOf, type Trace } from './trace.js';
import type { Command, Hold } from './world/redis/server.js';

export function halvesOf(traces: readonly Trace[], locks: readonly Lock[]): Halves {
  const known = new Set<Node>(
    locks.flatMap(({ hold, acts }) => [hold.taken.site, ...acts.map(({ command }) => command.site)]),
  );
  const taken = new Map<Node, Lock>();
  const ended = new Map<Node, Command>();
  for (const trace of traces) {
    for (const command of trace.commands) {
      if (known.has(command.site)) continue;
      for (const { deed, hold } of command.effects) {
        if (!hold && deed === 'misses') ended.set(command.site, command);
        if (!hold || !(deed === 'takes' || (deed === 'counts' && isCalledLock(hold)))) continue;
        // Several functions may take their locks with the same helper.
        const place = blameOf(command, hold.key);
        if (!taken.has(place)) taken.set(place, lockOf(trace, hold, []));
      }
    }
  }
  return { taken: [...taken.values()], ended: [...ended.values()] };
}

export const lockOf = (alone: Trace, hold: Hold, acts: readonly Act[]): Lock => ({
  hold,
  acts,
  alone,
  ttl: timeToLive(alone, hold),
  renewed: hold.renews || acts.some((act) => does(act, 'extends') && !isPartOfTaking(act, hold)),
});
