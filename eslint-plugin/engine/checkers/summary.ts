/** Keys that this file only takes, or only deletes: together with another file they may be a lock. */
import { isCalledLock } from '../classify/names.js';
import { hasEffect, isPartOfAcquire, type KeyUse } from '../explore/key-context.js';
import { blameSite } from '../explore/sites.js';
import type { Trace } from '../explore/trace.js';
import type { Command, KeyState } from '../models/redis/server.js';
import type { Node } from '../syntax.js';
import type { FileSummary, LockOnPath } from './findings.js';
import { timeToLive } from './time-to-live.js';

export function summarizeFile(traces: readonly Trace[], locks: readonly LockOnPath[]): FileSummary {
  const known = new Set<Node>(
    locks.flatMap(({ keyState, uses }) => [
      keyState.acquire.site,
      ...uses.map(({ command }) => command.site),
    ]),
  );
  const taken = new Map<Node, LockOnPath>();
  const ended = new Map<Node, Command>();
  for (const trace of traces) {
    for (const command of trace.commands) {
      if (known.has(command.site)) continue;
      for (const { kind, keyState } of command.effects) {
        if (!keyState && kind === 'miss') ended.set(command.site, command);
        if (!keyState || !(kind === 'acquire' || (kind === 'increment' && isCalledLock(keyState)))) continue;
        // Several functions may take their locks with the same helper.
        const place = blameSite(command, keyState.key);
        if (!taken.has(place)) taken.set(place, describeLock(trace, keyState, []));
      }
    }
  }
  return { acquiredOnly: [...taken.values()], deletedOnly: [...ended.values()] };
}

export const describeLock = (
  baselineTrace: Trace,
  keyState: KeyState,
  uses: readonly KeyUse[],
): LockOnPath => ({
  keyState,
  uses,
  baselineTrace,
  ttl: timeToLive(baselineTrace, keyState),
  renewed: keyState.renews || uses.some((use) => hasEffect(use, 'extend') && !isPartOfAcquire(use, keyState)),
});
