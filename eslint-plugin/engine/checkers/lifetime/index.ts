/**
 * Decides whether a lock is a section, a hold or a leadership, from all paths of the request that acquires it. Where a lock has
 * several acquires, the outermost callers decide, and among them the longest lifetime.
 */
import { creationKind } from '../../explore/commands.ts';
import { joinLifetimes, type Lifetime } from '../../knowledge/lifetimes.ts';
import { describeCourse } from '../../lock/course.ts';
import { listAcquisitions, type KeyOnPath } from '../../lock/key-on-path.ts';
import { likenessOf } from '../../lock/key.ts';
import { findKeepingCourse, listRoles, type ReleaseRole } from '../../lock/releases.ts';
import { isSpecificPattern, sharedPattern } from '../../models/redis/keys.ts';
import { isAcquiredElsewhere, type KeyState } from '../../models/redis/server.ts';
import { isEndedLater, isKeptForLater } from './hold.ts';
import { isLeadership } from './leadership.ts';

export interface Life {
  readonly lifetime: Lifetime;
  /** True if the request keeps the key for a later one. That makes it a hold once a release is found, in whichever file. */
  readonly isKept: boolean;
  /** The request's own releases, on all of its paths. */
  readonly roles: readonly ReleaseRole[];
}

export type LifeOf = (key: KeyOnPath) => Life;

const LEADERSHIP: Life = { lifetime: 'leadership', isKept: false, roles: [] };

/** @param keys the file's classified keys, which include the paths with a failure and those with a second request */
export function decideLifetimes(keys: readonly KeyOnPath[]): LifeOf {
  const decided = new Map<string, Life>();
  const byLikeness = Map.groupBy(keys, ({ keyState }) => likenessOf(keyState.pattern));
  const listAlike = (pattern: string): KeyOnPath[] => byLikeness.get(likenessOf(pattern)) ?? [];
  const ofAcquire: LifeOf = (key) => {
    const id = idOfCaller(key.keyState);
    const life =
      decided.get(id) ?? (servesLeaders(key) ? LEADERSHIP : decide(key, listAlike(key.keyState.pattern)));
    decided.set(id, life);
    return life;
  };
  /** A helper that claims the key for a leader shows no renewal when it runs by itself. */
  const servesLeaders = ({ keyState: { acquire, pattern } }: KeyOnPath): boolean => {
    const callers = listAlike(pattern).filter(
      ({ keyState: other }) =>
        !isAcquiredElsewhere(other) &&
        other.pattern === pattern &&
        other.acquire.callStack.length > acquire.callStack.length &&
        acquire.callStack.every((call, depth) => call === other.acquire.callStack[depth]),
    );
    return callers.length > 0 && callers.every((caller) => ofAcquire(caller).lifetime === 'leadership');
  };
  /** A release or a renewal by itself has the lifetime of its acquires, in this file or another. */
  const ofRelease: LifeOf = ({ baselineTrace, keyState }) => {
    const acquires = listAlike(keyState.pattern)
      .filter((other) => !isAcquiredElsewhere(other.keyState) && isOfSameLock(other.keyState, keyState))
      .map((other) => ({ ...ofAcquire(other), depth: other.keyState.acquire.callStack.length }));
    const elsewhere = baselineTrace.context.crossFile?.lifetimes?.get(sharedPattern(keyState.pattern) ?? '');
    return { lifetime: elsewhere ?? joinLifetimes(acquires), isKept: false, roles: [] };
  };
  return (key) => (isAcquiredElsewhere(key.keyState) ? ofRelease(key) : ofAcquire(key));
}

/** Each caller of a helper has its own lifetime. */
export const idOfCaller = ({ acquire, pattern }: KeyState): string =>
  `${acquire.callStack.map(({ range }) => range.join()).join()} ${pattern}`;

/** For keys that are read alike. Two that are merely unknown are not one key, so a cache's plain SET says nothing about a mutex beside it. */
const isOfSameLock = (other: KeyState, lock: KeyState): boolean =>
  isSpecificPattern(lock.pattern) ||
  creationKind(other) !== 'write' ||
  other.acquire.site === lock.acquire.site;

function decide(key: KeyOnPath, alike: readonly KeyOnPath[]): Life {
  const onKey = alike.filter(({ keyState }) => isOfSameLock(keyState, key.keyState));
  const id = idOfCaller(key.keyState);
  const courses = [...listAcquisitions(key), ...onKey]
    .filter((path) => !isAcquiredElsewhere(path.keyState) && idOfCaller(path.keyState) === id)
    .map(describeCourse);
  const kept = findKeepingCourse(courses);
  if (isLeadership(key, { courses, kept, onKey })) return LEADERSHIP;
  const isKept = !!kept && isKeptForLater(kept, onKey);
  const lifetime = isKept && isEndedLater(kept, courses, onKey) ? 'hold' : 'section';
  return { lifetime, isKept, roles: listRoles(courses, kept) };
}
