/** Locks that are right, and written by hand. */
import { isAcquiredElsewhere } from '../classify/acquired-elsewhere.js';
import { comparesToken, hasEffect, isPartOfAcquire } from '../explore/key-context.js';
import type { Defect } from '../knowledge/defects.js';
import type { Finding, LockOnPath } from './findings.js';
import { isUnique, tokenSourcesOf } from './unique-token.js';

/** What is worth mending, but lets nobody else in. */
const ADVICE: ReadonlySet<Defect> = new Set([
  'deafLoop',
  'leavesLocked',
  'loggedToken',
  'throwsLocked',
  'uncheckedRelease',
  'unguardedWrite',
  'wrongUnit',
]);

export function findHandWrittenLocks(locks: readonly LockOnPath[], findings: Iterable<Finding>): Finding[] {
  const wrong = new Set(
    [...findings].flatMap(({ defect, keyState }) => (ADVICE.has(defect) ? [] : [keyState.acquire.site])),
  );
  const right = new Map(
    locks
      .filter((lock) => !wrong.has(lock.keyState.acquire.site) && isRight(lock))
      .map((lock) => [lock.keyState.acquire.site, lock]),
  );
  return [...right].map(([site, { keyState, baselineTrace }]) => ({
    defect: 'handWritten',
    site,
    part: null,
    range: null,
    keyState,
    related: null,
    compared: null,
    baselineTrace,
    faultTrace: null,
  }));
}

/** Taken with a time to live and a token of its own, and given back by comparing it. */
const isRight = ({ keyState, uses }: LockOnPath): boolean =>
  keyState.acquire.library === null &&
  !isAcquiredElsewhere(keyState) &&
  keyState.expiry === keyState.acquire &&
  isUnique(tokenSourcesOf(keyState)) &&
  uses.some(
    (use) =>
      hasEffect(use, 'delete') &&
      !isPartOfAcquire(use, keyState) &&
      comparesToken(use.command) &&
      use.command.library === null,
  );
