/** Decides whether a command is meant to remove a lock whoever holds it. Such a command needs no owner check. */
import { comparesToken, creationKind, scansKeys, shareKey } from '../explore/commands.ts';
import { guardsCommand } from '../explore/control-dependence.ts';
import { callerNames } from '../explore/names.ts';
import { isAfterScan, stepIndexOf } from '../explore/trace-queries.ts';
import type { Trace } from '../explore/trace.ts';
import {
  isBreakName,
  isBulkReleaseName,
  isForcedName,
  isGenericName,
  isReleaseName,
  isRemovalName,
  isShutdownName,
  isSweepName,
  isTakeoverName,
  namesLockKey,
  withoutWordsOf,
} from '../knowledge/vocabulary.ts';
import { isForcedOnRequest } from '../lock/competitor.ts';
import { listAcquisitions, type KeyOnPath } from '../lock/key-on-path.ts';
import { sweepsKeys } from '../lock/sweeps.ts';
import { isTakeoverOnRequest } from '../lock/takeovers.ts';
import { commandsWith, hasEffect, listUses, triesToRelease } from '../lock/uses.ts';
import { patternOf } from '../models/redis/keys.ts';
import { isAcquiredElsewhere, type Command } from '../models/redis/server.ts';
import { contains } from '../syntax.ts';
import { hasCall, isOfRefusedCall } from './behaviour.ts';
import type { Facts } from './facts.ts';
import { releaserName } from './names.ts';
import { isOperatorScript } from './operator-script.ts';

/** @param traces the file's other paths, which show how the lock is normally released */
export function isDeliberateRelease(command: Command, trace: Trace, traces: readonly Trace[]): boolean {
  if (isForcedOnRequest(command, trace)) return true;
  if (isSentByHolder(command, trace) || followsOwnerCheck(command, trace)) return false;
  if (sweepsKeys(command, trace)) return true;
  const names = callerNames(command).map((name) => nameOfAction(name, command, traces));
  if (names.some(isTakeoverName) || isOperatorScript(command, trace, traces)) return true;
  if (trace.commands.some((read) => guardsCommand(read, command, trace))) return false;
  // Deleting every key of a scan hits live locks, so only an explicit `releaseAll` counts.
  if (isAfterScan(command, trace)) return isBulkReleaseName(names.at(-1));
  return (
    names.some((name) => isSweepName(name) && !isShutdown(name, command)) ||
    (new Set(command.effects.map(({ key }) => key.id)).size > 1 &&
      names.some((name) => isRemovalName(name) && !isGenericName(name))) ||
    (isBreakName(names.at(-1)) && hasOtherGuardedRelease(command, traces))
  );
}

/** A key's only release is its ordinary one, so a word that its name shares with the acquire says nothing about what it does. */
export function nameOfAction(name: string, release: Command, traces: readonly Trace[]): string {
  if (!isForcedName(name) || traces[0]?.context.hasThreads) return name;
  const patterns = release.effects.map(({ key }) => patternOf(key));
  const onKey = traces.flatMap(({ commands }) =>
    commands.flatMap(listUses).filter(({ effect }) => patterns.includes(patternOf(effect.key))),
  );
  const acquire = onKey.find((use) => hasEffect(use, 'acquire'));
  const isOnlyRelease = onKey.filter(triesToRelease).every(({ command }) => command.site === release.site);
  return acquire && isOnlyRelease
    ? withoutWordsOf(`${releaserName(acquire)} ${patterns.join(' ')}`, name)
    : name;
}

/** True if the same call has sent its token to a release of the key. It then means to remove only its own lock, whatever its name. */
const followsOwnerCheck = (command: Command, trace: Trace): boolean =>
  trace.commands.some(
    (other) =>
      other.number < command.number &&
      other.activation === command.activation &&
      comparesToken(other) &&
      shareKey(other, command, 'read', 'delete', 'extend', 'write', 'miss', 'refused'),
  );

/** True if a function such as `forceLock` overwrites the key, or a caller asks for that. A request that goes on to release it is an ordinary holder. */
export const isDeliberateTakeover = ({ keyState, uses, baselineTrace }: KeyOnPath): boolean =>
  creationKind(keyState) === 'write' &&
  (callerNames(keyState.acquire).some(isTakeoverName) ||
    isTakeoverOnRequest(keyState.acquire, baselineTrace)) &&
  !commandsWith(uses, 'delete').some((release) => isSentByHolder(release, baselineTrace));

/** True if only forced releases and general-purpose functions such as `del(key)` change the key. */
export const hasOnlyDeliberateDeletes = (facts: Facts): boolean =>
  !facts.comparesOwner &&
  facts.mutations.every((use) => {
    const { command, effect } = use;
    const name = nameOfAction(releaserName(use), command, facts.traces);
    if (isSentByHolder(command, facts.baselineTrace) || isShutdown(name, command)) return false;
    if (sweepsKeys(command, facts.baselineTrace)) return true;
    // A `setTtl(name)` that builds `lock:${name}` serves only locks.
    return isSweepName(name) || (isGenericName(name) && !namesLockKey(patternOf(effect.key)));
  });

/** For a key acquired elsewhere, also counts removing its entity, and a reset at start-up. */
export function isClearedByNonHolder(facts: Facts): boolean {
  const { mutations, keyState, baselineTrace, traces, names } = facts;
  const isSetHere = listAcquisitions(facts).length > 0;
  const isReset = ({ number, eventIndex }: Command): boolean =>
    baselineTrace.commands.slice(0, number).some(scansKeys) ||
    (keyState.key.kind === 'constant' &&
      !names.release &&
      !hasCall(baselineTrace.events.slice(0, eventIndex)));
  return mutations.every(
    ({ command }) =>
      isDeliberateRelease(command, baselineTrace, traces) ||
      callerNames(command).some(
        (name) => isForcedName(name) || (isRemovalName(name) && !isGenericName(name) && !isReleaseName(name)),
      ) ||
      (!isSetHere && isReset(command)),
  );
}

/** True if the request that acquired the key sends the command, or a closure of the acquiring function does. */
const isSentByHolder = (command: Command, trace: Trace): boolean =>
  command.effects.some(({ keyState }) => {
    if (!keyState || isAcquiredElsewhere(keyState) || isOfRefusedCall(command, keyState, trace)) return false;
    const { acquire } = keyState;
    const { fn } = acquire.activation;
    return (
      stepIndexOf(trace, acquire) === stepIndexOf(trace, command) || (!!fn && contains(fn, command.site))
    );
  });

/** The `cleanup()` of a service with one fixed key releases that service's own lock. */
const isShutdown = (name: string, { effects }: Command): boolean =>
  isShutdownName(name) && effects.every(({ key }) => !patternOf(key).includes('*'));

/** False for a `clearLock(key, token?)` that compares the token itself, because that is the ordinary release. */
function hasOtherGuardedRelease(command: Command, traces: readonly Trace[]): boolean {
  const patterns = command.effects.map(({ key }) => patternOf(key));
  const guarded = traces
    .flatMap(({ commands }) => commands)
    .filter(
      (other) =>
        other.site !== command.site &&
        comparesToken(other) &&
        other.effects.some(({ key, kind }) => kind !== 'acquire' && patterns.includes(patternOf(key))),
    );
  const releaser = callerNames(command).at(-1);
  return guarded.length > 0 && !guarded.flatMap(callerNames).some((name) => name === releaser);
}
