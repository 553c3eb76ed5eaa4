/** Decides whether a lock is a section, a hold or a leadership, from all paths of the request that acquires it. */
import { isAcquiredElsewhere } from '../../classify/acquired-elsewhere.js';
import { listAcquisitions, type KeyOnPath } from '../../classify/key-on-path.js';
import { isSamePattern } from '../../classify/trace-index.js';
import { joinLifetimes, type Lifetime } from '../../knowledge/lifetimes.js';
import { sharedPattern } from '../../models/redis/keys.js';
import type { KeyState } from '../../models/redis/server.js';
import { describeCourse, findKeepingCourse } from './course.js';
import { isEndedLater, isKeptForLater } from './hold.js';
import { isLeadership } from './leadership.js';

export interface Life {
  readonly lifetime: Lifetime;
  /** True if the request keeps the key for a later one. That makes it a hold once a release is found, in whichever file. */
  readonly isKept: boolean;
}

export type LifeOf = (key: KeyOnPath) => Life;

/** @param keys the file's classified keys, which include the paths with a failure and those with a second request */
export function decideLifetimes(keys: readonly KeyOnPath[]): LifeOf {
  const decided = new Map<string, Life>();
  const ofAcquire: LifeOf = (key) => {
    const id = idOfCaller(key.keyState);
    const life = decided.get(id) ?? decide(key, keys);
    decided.set(id, life);
    return life;
  };
  /** A release or a renewal by itself has the lifetime of its acquires, in this file or another. */
  const ofRelease: LifeOf = ({ baselineTrace, keyState }) => {
    const acquires = keys
      .filter(
        (other) =>
          !isAcquiredElsewhere(other.keyState) && isSamePattern(other.keyState.pattern, keyState.pattern),
      )
      .map((other) => ({ ...ofAcquire(other), depth: other.keyState.acquire.callStack.length }));
    const elsewhere = baselineTrace.context.crossFile?.lifetimes?.get(sharedPattern(keyState.pattern) ?? '');
    return { lifetime: elsewhere ?? joinLifetimes(acquires), isKept: false };
  };
  return (key) => (isAcquiredElsewhere(key.keyState) ? ofRelease(key) : ofAcquire(key));
}

/** Each caller of a helper has its own lifetime. */
export const idOfCaller = ({ acquire, pattern }: KeyState): string =>
  `${acquire.callStack.map(({ range }) => range.join()).join()} ${pattern}`;

function decide(key: KeyOnPath, keys: readonly KeyOnPath[]): Life {
  const onKey = keys.filter(({ keyState }) => isSamePattern(keyState.pattern, key.keyState.pattern));
  const id = idOfCaller(key.keyState);
  const courses = [...listAcquisitions(key), ...onKey]
    .filter((path) => !isAcquiredElsewhere(path.keyState) && idOfCaller(path.keyState) === id)
    .map(describeCourse);
  const kept = findKeepingCourse(courses);
  if (isLeadership(key, { courses, kept, onKey })) return { lifetime: 'leadership', isKept: false };
  const isKept = !!kept && isKeptForLater(kept, onKey);
  return { lifetime: isKept && isEndedLater(kept, courses, onKey) ? 'hold' : 'section', isKept };
}
