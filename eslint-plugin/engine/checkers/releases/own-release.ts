/** Reports a release that cannot succeed, because it names another key or compares another value than the acquire has stored. */
import { isAcquiredElsewhere } from '../../classify/acquired-elsewhere.js';
import { isSameRequest } from '../../classify/behaviour.js';
import { isLock, type ClassifiedKey } from '../../classify/index.js';
import { keyOnPath } from '../../classify/key-on-path.js';
import { containsFreshRandom } from '../../classify/stored-value.js';
import { annotationOf, matchesSetting } from '../../explore/candidates.js';
import { readsValue } from '../../explore/control-dependence.js';
import {
  comparesToken,
  creationKind,
  hasEffect,
  usesOf,
  type KeyContext,
  type KeyUse,
  type Report,
} from '../../explore/key-context.js';
import { callerNames } from '../../explore/names.js';
import { localSite } from '../../explore/sites.js';
import type { Trace } from '../../explore/trace.js';
import { hasLockWord } from '../../knowledge/vocabulary.js';
import { patternOf } from '../../models/redis/keys.js';
import type { Command, KeyState } from '../../models/redis/server.js';
import { describeOtherKey, findMisdirectedRelease } from './other-key.js';
import {
  describeOtherValue,
  listGuardedReleases,
  offersStoredValue,
  type GuardedRelease,
} from './other-value.js';

interface Hold {
  readonly trace: Trace;
  readonly held: KeyState;
}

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
    .flatMap((trace) => trace.server.acquired.map((held) => ({ trace, held })))
    .filter((hold) => locks.has(hold.held) || mayBeLock(hold))
    .filter(({ held }) => !isAcquiredElsewhere(held));
  const succeeding = new Set(
    holds.flatMap((hold) =>
      listSuccessfulCommands(hold).flatMap((command) => [idOfRelease(hold, command), idOfAcquire(hold)]),
    ),
  );
  const patterns = new Set(holds.map(({ held }) => held.pattern));
  const added = new Map<string, ClassifiedKey>();
  const misdirected: Command[] = [];
  for (const hold of holds) {
    const { trace, held } = hold;
    const otherValue = findOtherValue(hold, succeeding, locks.has(held));
    const release = otherValue ? undefined : findMisdirectedRelease(held, trace, patterns);
    if (release) misdirected.push(release);
    const report = release ? describeOtherKey(release, held) : otherValue;
    const known = locks.get(held);
    if (!report) continue;
    const id = `${localSite(held.acquire).range[0]} ${held.pattern}`;
    if (!known && added.has(id)) continue;
    const lock = known ?? confirm(hold, traces);
    if (!known) added.set(id, lock);
    contextFor(lock).report(report);
  }
  return [...keys.filter((key) => !isNamedByMistake(key, misdirected)), ...added.values()];
}

/** Taken by itself, a guarded release of the wrong key would pass as the second half of another lock. */
const isNamedByMistake = ({ keyState, uses }: ClassifiedKey, releases: readonly Command[]): boolean =>
  isAcquiredElsewhere(keyState) &&
  releases.some(
    ({ site, effects }) =>
      effects.some(({ key }) => patternOf(key) === keyState.pattern) &&
      uses.some(({ command }) => command.site === site && comparesToken(command)),
  );

const mayBeLock = ({ held, trace }: Hold): boolean =>
  creationKind(held) === 'acquire' &&
  annotationOf(held.acquire, trace) !== 'not-a-lock' &&
  !matchesSetting(held.key, 'ignoreKeys', trace);

const confirm = ({ trace, held }: Hold, traces: readonly Trace[]): ClassifiedKey => ({
  ...keyOnPath(trace, held, traces),
  verdict: 'confirmed',
  evidence: [{ name: 'conditionalAcquire', site: localSite(held.acquire) }],
});

const idOfAcquire = ({ held }: Hold): string => String(held.acquire.site.range[0]);

/** Names the calls of an acquire and its release. For two entries, which no caller joins, it names the acquire alone. */
const idOfRelease = (hold: Hold, release: Command): string =>
  isSameRequest(release, hold.held.acquire, hold.trace)
    ? [...hold.held.acquire.callStack, ...release.callStack].map(({ range }) => range[0]).join()
    : idOfAcquire(hold);

/** The releases and owner checks that compare a value which can never match. */
const listFailingReleases = ({ trace, held }: Hold): GuardedRelease[] =>
  listGuardedReleases(trace, held).filter((release) => offersStoredValue(release, trace) === false);

/** The commands on the key, if the path has removed it without a comparison that can never match. */
function listSuccessfulCommands(hold: Hold): Command[] {
  const uses = usesOf(hold.trace, hold.held);
  const failing = listFailingReleases(hold).map(({ command }) => command);
  // The run may have guessed its way past a comparison in the client.
  const isFailingCheck = (use: KeyUse | undefined): boolean =>
    !!use && readsValue(use.command) && failing.includes(use.command);
  const isReleased = uses.some(
    (use, index) =>
      hasEffect(use, 'delete') && !failing.includes(use.command) && !isFailingCheck(uses[index - 1]),
  );
  return isReleased ? uses.map(({ command }) => command) : [];
}

/** A path may rest on a wrong guess, such as an empty token, so a release is reported only if it fails on every path. */
function findOtherValue(hold: Hold, succeeding: ReadonlySet<string>, isKnownLock: boolean): Report | null {
  const { held } = hold;
  const isLockLike =
    isKnownLock ||
    containsFreshRandom(held.value) ||
    hasLockWord([held.pattern, ...callerNames(held.acquire)].join(' '));
  const failing = isLockLike
    ? listFailingReleases(hold).find(({ command }) => !succeeding.has(idOfRelease(hold, command)))
    : undefined;
  return failing ? describeOtherValue(failing, held) : null;
}
