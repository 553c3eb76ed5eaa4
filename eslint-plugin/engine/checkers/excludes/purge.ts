/** Reports work that deletes every key of a pattern, such as `product:7:*`, which also matches its own lock. */
import { readsKey } from '../../explore/commands.ts';
import { localSite } from '../../explore/sites.ts';
import type { Trace } from '../../explore/trace.ts';
import { derivesFrom } from '../../interpreter/values.ts';
import { damageToCompetitor } from '../../lock/competitor.ts';
import { replayExpiry } from '../../lock/key-on-path.ts';
import { commandsWith } from '../../lock/uses.ts';
import { mayShareKeys } from '../../models/redis/connections.ts';
import { isListedByGlob } from '../../models/redis/keys.ts';
import type { Command, KeyState } from '../../models/redis/server.ts';
import { isUnderLock, reportOrder, type Section } from '../section/section.ts';

export function checkPurge(section: Section): void {
  const { baselineTrace, keyState } = section;
  const scans = baselineTrace.commands.filter(
    (command) =>
      command.globs?.some((glob) => isListedByGlob(glob, keyState.key)) &&
      isUnderLock(section, command, command.eventIndex) &&
      mayShareKeys(command.receiver, keyState.acquire.receiver),
  );
  for (const scan of scans) {
    // The model's scans list a lock's key only if B has just taken it over.
    const faultTrace = replayExpiry(section, scan.number);
    const damage = damageToCompetitor(faultTrace, scan.number, keyState);
    const purge = commandsWith(damage, 'delete').find((command) => !isOwnRelease(command, section));
    if (purge && !mayBeFilteredOut(keyState, scan, purge, faultTrace))
      reportOrder(section, { defect: 'purgedLock', site: localSite(purge) });
  }
}

const isOwnRelease = ({ callStack }: Command, { uses }: Section): boolean =>
  uses.some(({ command }) => command.callStack.every((call, depth) => call === callStack[depth]));

/** True if the work reads the key before the delete, or tests its name in a way that could not be evaluated. */
function mayBeFilteredOut(lock: KeyState, scan: Command, purge: Command, { run, commands }: Trace): boolean {
  // The branches of a script come after its event.
  const end = purge.eventIndex + (purge.name === 'eval' ? 1 : 0);
  return (
    commands.slice(scan.number, purge.number + 1).some((command) => readsKey(command, lock)) ||
    run.branches.some(
      ({ condition, eventIndex }) =>
        eventIndex > scan.eventIndex && eventIndex <= end && derivesFrom(condition, lock.key),
    )
  );
}
