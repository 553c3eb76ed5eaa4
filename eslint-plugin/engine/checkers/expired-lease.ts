/** The lock runs out while A works, and B takes it. What does A do to B's lock? */
import { containsFreshRandom } from '../classify/stored-value.js';
import { guardsCommand, readsValue } from '../explore/control-dependence.js';
import {
  comparesToken,
  damageToCompetitor,
  earlierRefusedRelease,
  entryOf,
  hasEffect,
  isPartOfAcquire,
  scansKeys,
  stepIndexOf,
  type KeyContext,
  type KeyUse,
} from '../explore/key-context.js';
import { callerNames } from '../explore/names.js';
import { blameSite } from '../explore/sites.js';
import type { Trace } from '../explore/trace.js';
import {
  hasLockWord,
  isAcquireName,
  isGenericName,
  isSweepName,
  isTakeoverName,
} from '../knowledge/vocabulary.js';
import { patternOf, symbolicKeyOf } from '../models/redis/keys.js';
import type { Command, KeyState } from '../models/redis/server.js';
import type { Node } from '../syntax.js';
import { isGuardedByDeadline } from './deadline-guard.js';

export function checkExpiredLease(lock: KeyContext): void {
  const { keyState, uses, traces, replay, report } = lock;
  const later = uses.filter((use) => !isPartOfAcquire(use, keyState) && !followsAtOnce(use, lock));
  const [next] = later;
  if (!next) return;
  const from = next.command.number;
  const early = replay({ interleaving: { at: from, when: 'expiredAndTaken' } });
  const harmful = damageToCompetitor(early, from, keyState);
  for (const use of harmful)
    if (
      !isAcquiring(use, keyState) &&
      !isGenericDelete(use, keyState, traces) &&
      !isForcedUnlock(use, keyState, traces) &&
      !isGuardedByDeadline(use, keyState, early)
    )
      blame(use, early, from, lock);

  // Who deletes a key that was given back before deletes the lock of the next one.
  for (const use of later) {
    const { name, number } = use.command;
    if (use.effect.kind !== 'miss' || comparesToken(use.command) || !/^(?:del|unlink)$/.test(name)) continue;
    if (entryOf(use.command) !== entryOf(keyState.acquire) && callerNames(use.command).some(isSweepName))
      continue;
    const next = replay({ interleaving: { at: number, when: 'takenAfterRelease' } });
    const [harm] = damageToCompetitor(next, number, keyState);
    if (harm) blame(harm, next, number, lock);
  }

  // Whoever looked first and did no harm may still be too late: B takes the lock between the look and the act.
  const places = new Set(harmful.map(({ command }) => command.site));
  for (const use of later) {
    if (isAcquiring(use, keyState) || isForEver(use, later)) continue;
    const { command, effect } = use;
    if (
      command === next.command ||
      places.has(command.site) ||
      effect.range ||
      !hasEffect(use, 'delete', 'extend', 'write')
    )
      continue;
    const late = replay({ interleaving: { at: command.number, when: 'expiredAndTaken' } });
    const [harm] = damageToCompetitor(late, command.number, keyState);
    if (harm?.command.site !== command.site) continue;
    const stage = stepIndexOf(late, command);
    // What was read before the key was set asked whether it is free.
    const written = later.findLast(
      (other) => hasEffect(other, 'write') && other.command.number < command.number,
    );
    const look = later.find(
      (other) =>
        other.command.number > (written?.command.number ?? -1) &&
        other.command.number < command.number &&
        stepIndexOf(late, other.command) === stage &&
        hasEffect(other, 'read') &&
        readsValue(other.command),
    );
    if (!look) {
      blame(harm, late, command.number, lock);
      continue;
    }
    report({
      defect: hasEffect(harm, 'delete') ? 'compareInClient' : 'compareThenRenew',
      site: blameSite(command, effect.key),
      related: look.command,
      faultTrace: late,
    });
  }
}

/** An EXPIRE right behind the SET: nothing in between could have taken long. */
const followsAtOnce = (use: KeyUse, { keyState: { acquire } }: KeyContext): boolean =>
  hasEffect(use, 'extend') &&
  acquire.number >= 0 &&
  use.command.activation === acquire.activation &&
  use.command.eventIndex === acquire.eventIndex + 1 &&
  !isInLoop(use.command.site);

const isInLoop = ({ parent }: Node): boolean =>
  !!parent && (/^(?:For|While|Do)/.test(parent.type) || isInLoop(parent));

/** `if (ttl < 0) await redis.expire(key, 8)`: a lock without a time to live does not run out in between. */
const isForEver = (use: KeyUse, later: readonly KeyUse[]): boolean =>
  hasEffect(use, 'extend') &&
  later.some(
    ({ command: { name, number, reply } }) =>
      /^p?ttl$/.test(name) &&
      number < use.command.number &&
      reply?.kind === 'reply' &&
      reply.variants.includes(-1),
  );

/** The command that takes the lock does so again, or an administrator's function takes it from its holder on purpose. */
const isAcquiring = (use: KeyUse, { acquire, key }: KeyState): boolean =>
  (acquire.number >= 0 &&
    use.command.site === acquire.site &&
    blameSite(use.command, use.effect.key) === blameSite(acquire, key)) ||
  (isTakeoverName(callerNames(use.command)[0]) &&
    (hasEffect(use, 'write') || acquire.number < 0 || entryOf(use.command) !== entryOf(acquire)));

/**
 * Locks are given back by a library, or by a function that compares: `del(key)` beside it serves callers in other files, who
 * know what the key is.
 */
const isGenericDelete = (
  { command, effect }: KeyUse,
  { acquire, symbolicKey }: KeyState,
  traces: readonly Trace[],
): boolean =>
  entryOf(command) !== entryOf(acquire) &&
  callerNames(command).length > 0 &&
  callerNames(command).every(isGenericName) &&
  !hasLockWord(patternOf(effect.key)) &&
  traces.some(({ commands }) =>
    commands.some(
      (other) => comparesToken(other) && other.effects.some(({ key }) => symbolicKeyOf(key) === symbolicKey),
    ),
  );

/** `releaseAllLocks()` after a search, and `clearLock(id)` beside a release that compares, are there to take locks from their holders. */
function isForcedUnlock({ command }: KeyUse, keyState: KeyState, traces: readonly Trace[]): boolean {
  const name = callerNames(command).at(-1) ?? '';
  const sent = traces.flatMap(({ commands }) => commands);
  if (/^(?:clear|release|remove|delete)_?all/i.test(name))
    return sent.some((other) => scansKeys(other) && entryOf(other) === entryOf(command));
  const isRelease = (other: Command): boolean =>
    comparesToken(other) && other.effects.some(({ key }) => patternOf(key) === keyState.pattern);
  return /^(?:clear|break)/i.test(name) && !sent.some(scansKeys) && sent.some(isRelease);
}

function blame(use: KeyUse, faultTrace: Trace, from: number, { uses, report }: KeyContext): void {
  const { command, effect } = use;
  const site = blameSite(command, effect.key);
  // A script that compares with what was read a moment before compares nothing.
  if (effect.range && !isGivenWhatWasRead(command, faultTrace)) {
    report({ defect: 'unguardedScript', site, range: effect.range, faultTrace });
    return;
  }
  const read = faultTrace.commands.find(
    (other) =>
      stepIndexOf(faultTrace, other) === stepIndexOf(faultTrace, command) &&
      guardsCommand(other, command, faultTrace),
  );
  if (read) {
    // The client has checked the value, and the script makes sure that it is still there.
    if (effect.range) return;
    report({
      defect: hasEffect(use, 'delete') ? 'compareInClient' : 'compareThenRenew',
      site,
      related: read,
      faultTrace,
    });
    return;
  }
  const told = earlierRefusedRelease(faultTrace, from, use, uses);
  // `lock(key)` that stores a new token over whatever is there is no renewal.
  const isTakingAgain =
    hasEffect(use, 'write') &&
    command.args.some(containsFreshRandom) &&
    isAcquireName(callerNames(command)[0]);
  if (isTakingAgain) report({ defect: 'setWithoutNx', site, faultTrace });
  else if (!hasEffect(use, 'delete')) report({ defect: 'blindRenew', site, faultTrace });
  else report({ defect: told ? 'deleteAfterLost' : 'blindDelete', site, related: told, faultTrace });
}

const isGivenWhatWasRead = ({ args, number }: Command, { commands }: Trace): boolean =>
  commands.some(
    ({ name, reply, number: before }) =>
      name === 'get' && before < number && reply !== null && args.some(({ id }) => id === reply.id),
  );
