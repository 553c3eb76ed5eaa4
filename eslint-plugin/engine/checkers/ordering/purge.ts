/** Reports work that deletes every key of a pattern, such as `product:7:*`, which also matches its own lock. */
import { damageToCompetitor, hasEffect, scansKeys } from '../../explore/key-context.js';
import { localSite } from '../../explore/sites.js';
import type { Trace } from '../../explore/trace.js';
import { derivesFrom, type Value } from '../../interpreter/values.js';
import { globOf } from '../../models/redis/commands.js';
import { matchesGlob } from '../../models/redis/keys.js';
import type { Command } from '../../models/redis/server.js';
import { isUnderLock, type Section } from './section.js';

export function checkPurge(section: Section): void {
  const { baselineTrace, keyState, replay, report } = section;
  const scans = baselineTrace.commands.filter(
    (command) =>
      scansKeys(command) &&
      isUnderLock(section, command, command.eventIndex) &&
      matchesGlob(globOf(command), keyState.key),
  );
  for (const scan of scans) {
    const faultTrace = replay({ interleaving: { at: scan.number, when: 'expiredAndTaken' } });
    const purge = damageToCompetitor(faultTrace, scan.number, keyState).find(
      (use) => hasEffect(use, 'delete') && !isOwnRelease(use.command, section),
    )?.command;
    if (purge && !mayBeFilteredOut(keyState.key, scan, purge, faultTrace))
      report({ defect: 'blindDelete', site: localSite(purge), faultTrace });
  }
}

const isOwnRelease = ({ callStack }: Command, { uses }: Section): boolean =>
  uses.some(({ command }) => command.callStack.every((call, depth) => call === callStack[depth]));

/** True if a test of the key that could not be evaluated lies between the scan and the delete. */
const mayBeFilteredOut = (key: Value, scan: Command, purge: Command, { run }: Trace): boolean =>
  run.branches.some(
    ({ condition, eventIndex }) =>
      eventIndex > scan.eventIndex && eventIndex <= purge.eventIndex && derivesFrom(condition, key),
  );
