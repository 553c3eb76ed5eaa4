/** Reports a lock that its own request cannot free: the release names another key, compares another value, deletes nothing or is never sent. */
import { isOfRefusedCall } from '../../classify/behaviour.ts';
import { isDeclaredNoLock, isLock, type ClassifiedKey } from '../../classify/index.ts';
import { comparesToken, creationKind, readsKey } from '../../explore/commands.ts';
import { readsValue } from '../../explore/control-dependence.ts';
import { callerNames } from '../../explore/names.ts';
import { localSite } from '../../explore/sites.ts';
import type { Trace } from '../../explore/trace.ts';
import type { Value } from '../../interpreter/values.ts';
import { hasLockWord } from '../../knowledge/vocabulary.ts';
import { isOfHolder, keyOnPath, type KeyOnPath } from '../../lock/key-on-path.ts';
import { containsFreshRandom } from '../../lock/stored-value.ts';
import { hasEffect, triesToRelease, type KeyUse } from '../../lock/uses.ts';
import { patternOf } from '../../models/redis/keys.ts';
import { isAcquiredElsewhere, type Command, type KeyState } from '../../models/redis/server.ts';
import type { KeyContext, Report } from '../context.ts';
import { findUnusedToken } from '../exits/unused-token.ts';
import { idOfCaller } from '../lifetime/index.ts';
import { findHomeOfRelease } from '../result/homes.ts';
import { describeIdleRelease, findIdleRelease } from './idle-release.ts';
import { describeOtherKey, findMisdirectedRelease } from './other-key.ts';
import {
  describeOtherValue,
  listGuardedReleases,
  offersStoredValue,
  type GuardedRelease,
} from './other-value.ts';

/**
 * A release that misses its key pairs with no acquire, so the classifier may not have confirmed the lock. This therefore looks at
 * every key that a path acquires.
 * @returns `keys` with the further locks that have a finding, and without the keys that a release names by mistake
 */
export function checkOwnReleases(
  traces: readonly Trace[],
  keys: readonly ClassifiedKey[],
  contextFor: (key: ClassifiedKey) => KeyContext,
): ClassifiedKey[] {
  const locks = new Map(keys.filter(isLock).map((key) => [key.keyState, key]));
  const holds = [...new Set([...traces, ...keys.map(({ baselineTrace }) => baselineTrace)])]
    .filter(({ context }) => !context.hasThreads)
    .flatMap((trace) =>
      trace.server.acquired
        .filter((held) => locks.has(held) || (isSetIfFree(held) && !isDeclaredNoLock(held, trace)))
        .flatMap((held) => (isAcquiredElsewhere(held) ? [] : keyOnPath(trace, held, traces))),
    );
  const succeeding = new Set(
    holds.flatMap((hold) =>
      listSuccessfulCommands(hold).flatMap((command) => [idOfRelease(hold, command), idOfAcquire(hold)]),
    ),
  );
  const patterns = new Set(holds.map(({ keyState }) => keyState.pattern));
  const rejected = new Set(
    keys.flatMap(({ verdict, evidence, keyState }) =>
      verdict === 'notALock' && evidence[0]?.name !== 'leftToExpire' ? idOfCaller(keyState) : [],
    ),
  );
  const released = new Set(
    holds
      .filter((hold) => hold.uses.some((use) => triesToRelease(use) && isOfHolder(use.command, hold)))
      .map(idOfCalls),
  );
  const added = new Map<string, ClassifiedKey>();
  const misdirected: Command[] = [];
  for (const hold of holds) {
    const held = hold.keyState;
    const otherValue = findOtherValue(hold, succeeding, locks.has(held));
    const otherKey = otherValue ? undefined : findMisdirectedRelease(hold, patterns);
    const idle = (otherValue ?? otherKey) ? undefined : findIdleRelease(hold);
    const release = otherKey ?? (idle && !succeeding.has(idOfRelease(hold, idle)) ? idle : undefined);
    if (release) misdirected.push(release);
    const describe = otherKey ? describeOtherKey : describeIdleRelease;
    const report = release
      ? describe(release, held)
      : (otherValue ??
        (rejected.has(idOfCaller(held)) || released.has(idOfCalls(hold)) ? null : findUnusedToken(hold)));
    const known = locks.get(held);
    if (!report) continue;
    const id = `${localSite(held.acquire).range[0]} ${held.pattern}`;
    if (!known && added.has(id)) continue;
    const lock = known ?? confirm(hold);
    if (!known) added.set(id, lock);
    const failing = release ? [{ command: release, checks: [] }] : listFailingReleases(hold);
    const home = failing[0] && findHomeOfRelease(failing[0].command, hold);
    contextFor(lock).report(
      { home, ...report },
      { operands: failing.flatMap((each) => pairOperands(each, held)) },
    );
  }
  return [...keys.filter((key) => !isNamedByMistake(key, misdirected)), ...added.values()];
}

/** True for SET NX, and for a script that looks at the key before it stores a token there. */
const isSetIfFree = (held: KeyState): boolean =>
  creationKind(held) === 'acquire' || (readsKey(held.acquire, held) && containsFreshRandom(held.value));

export const pairOperands = (
  { command, checks }: Pick<GuardedRelease, 'checks' | 'command'>,
  held: KeyState,
): [Value, Value][] => [
  ...command.effects.map(({ key }): [Value, Value] => [held.key, key]),
  ...checks.map(({ stored, offered }): [Value, Value] => [stored, offered]),
];

/** Taken by itself, a guarded release of the wrong key would pass as the second half of another lock. */
const isNamedByMistake = ({ keyState, uses }: ClassifiedKey, releases: readonly Command[]): boolean =>
  isAcquiredElsewhere(keyState) &&
  releases.some(
    ({ site, effects }) =>
      effects.some(({ key }) => patternOf(key) === keyState.pattern) &&
      uses.some(({ command }) => command.site === site && comparesToken(command)),
  );

const confirm = (hold: KeyOnPath): ClassifiedKey => ({
  ...hold,
  row: 'checkOwnReleases',
  verdict: 'confirmed',
  evidence: [{ name: 'conditionalAcquire', site: localSite(hold.keyState.acquire) }],
});

const idOfCalls = ({ keyState }: KeyOnPath): string =>
  keyState.acquire.callStack.map(({ range }) => range[0]).join();

const idOfAcquire = ({ keyState }: KeyOnPath): string => String(keyState.acquire.site.range[0]);

/** Names the calls of an acquire and its release. For two entries, which no caller joins, it names the acquire alone. */
const idOfRelease = (hold: KeyOnPath, release: Command): string =>
  isOfHolder(release, hold)
    ? [...hold.keyState.acquire.callStack, ...release.callStack].map(({ range }) => range[0]).join()
    : idOfAcquire(hold);

/** The releases and owner checks that compare a value which can never match. */
export const listFailingReleases = (hold: KeyOnPath): GuardedRelease[] =>
  listGuardedReleases(hold).filter(
    (release) =>
      offersStoredValue(release, hold.baselineTrace) === false &&
      !isOfRefusedCall(release.command, hold.keyState, hold.baselineTrace),
  );

/** The commands on the key, if the path has removed it without a comparison that can never match. */
function listSuccessfulCommands(hold: KeyOnPath): Command[] {
  const { uses } = hold;
  const failing = listFailingReleases(hold).map(({ command }) => command);
  // The run may have guessed its way past a comparison in the client.
  const isFailingCheck = (use: KeyUse | undefined): boolean =>
    !!use && readsValue(use.command) && failing.includes(use.command);
  const release = uses.find(
    (use, index) =>
      hasEffect(use, 'delete') && !failing.includes(use.command) && !isFailingCheck(uses[index - 1]),
  );
  if (!release) return [];
  // That a later entry frees the key does not mend the holder's own release.
  const isMended = isOfHolder(release.command, hold);
  return uses.flatMap(({ command }) => (isMended || !failing.includes(command) ? command : []));
}

/** A path may rest on a wrong guess, such as an empty token, so a release is reported only if it fails on every path. */
function findOtherValue(hold: KeyOnPath, succeeding: Set<string>, isKnownLock: boolean): Report | null {
  const held = hold.keyState;
  const isLockLike =
    isKnownLock ||
    containsFreshRandom(held.value) ||
    hasLockWord([held.pattern, ...callerNames(held.acquire)].join(' '));
  const failing = isLockLike
    ? listFailingReleases(hold).find(({ command }) => !succeeding.has(idOfRelease(hold, command)))
    : undefined;
  return failing ? describeOtherValue(failing, held) : null;
}
