/** Races as data: the steps in order, with the outcome expected of a correct lock. */

export type Actor = 'A' | 'B';

export type Step =
  /** The actor tries to acquire. */
  | { who: Actor; what: 'acquire'; expected: 'taken' | 'busy' }
  /** The actor pauses past its TTL, and the key expires in Redis. */
  | { who: Actor; what: 'pause'; expected: 'expired' }
  /** The actor releases. `ended` accepts any result; `refused` requires that it does not report success. */
  | { who: Actor; what: 'release'; expected: 'ended' | 'refused' }
  /**
   * The actor releases. After the first command of its release the lock expires and the other actor takes it; then
   * the release goes on.
   */
  | { who: Actor; what: 'overtaken'; expected: 'ended' }
  /** The actor renews after part of the TTL. `refused`: the key is not extended, and no success is reported. */
  | { who: Actor; what: 'renew'; expected: 'extended' | 'refused' }
  /** A and B try to acquire at the same moment. */
  | { who: 'redis'; what: 'race'; expected: 'one' }
  /** Inspects the key's TTL. */
  | { who: 'redis'; what: 'ttl'; expected: 'limited' }
  /** Compares the values that A and B stored. */
  | { who: 'redis'; what: 'values'; expected: 'different' }
  /** Inspects whose value the key holds. */
  | { who: 'redis'; what: 'check'; expected: Actor | 'nobody' };

export interface Timeline {
  name: string;
  title: string;
  /** What it requires of the lock and the observer, besides acquire, release and `get`. */
  needs?: readonly ('renew' | 'pttl' | 'proxy')[];
  steps: readonly Step[];
}

/** A acquires and stops past its TTL, B acquires, A resumes and releases: the key must still be B's. */
export const lateReleaseTimeline: Timeline = {
  // Reports and `--only` use this name; `late-release` is the timeline that checks the release's result.
  name: 'founding',
  title: "A holder that pauses past its TTL does not delete the next holder's lock",
  steps: [
    { who: 'A', what: 'acquire', expected: 'taken' },
    { who: 'A', what: 'pause', expected: 'expired' },
    { who: 'B', what: 'acquire', expected: 'taken' },
    { who: 'redis', what: 'check', expected: 'B' },
    { who: 'A', what: 'release', expected: 'ended' },
    { who: 'redis', what: 'check', expected: 'B' },
    { who: 'B', what: 'release', expected: 'ended' },
    { who: 'redis', what: 'check', expected: 'nobody' },
  ],
};

const A_EXPIRES: readonly Step[] = [
  { who: 'A', what: 'acquire', expected: 'taken' },
  { who: 'A', what: 'pause', expected: 'expired' },
];
const B_TAKES: Step = { who: 'B', what: 'acquire', expected: 'taken' };
const B_HOLDS: Step = { who: 'redis', what: 'check', expected: 'B' };
const NOBODY_HOLDS: Step = { who: 'redis', what: 'check', expected: 'nobody' };

/** The timelines that `proveLock` runs by default. */
export const timelines: readonly Timeline[] = [
  lateReleaseTimeline,
  {
    name: 'own-release',
    title: 'After a release the key is free',
    steps: [
      { who: 'A', what: 'acquire', expected: 'taken' },
      { who: 'redis', what: 'check', expected: 'A' },
      { who: 'A', what: 'release', expected: 'ended' },
      NOBODY_HOLDS,
    ],
  },
  {
    name: 'busy',
    title: 'A held lock cannot be acquired',
    steps: [
      { who: 'A', what: 'acquire', expected: 'taken' },
      { who: 'B', what: 'acquire', expected: 'busy' },
      { who: 'redis', what: 'check', expected: 'A' },
    ],
  },
  {
    name: 'two-at-once',
    title: 'Of two simultaneous acquires, only one succeeds',
    steps: [{ who: 'redis', what: 'race', expected: 'one' }],
  },
  {
    name: 'own-value',
    title: 'Each acquisition stores a new value',
    steps: [
      { who: 'A', what: 'acquire', expected: 'taken' },
      { who: 'A', what: 'release', expected: 'ended' },
      B_TAKES,
      { who: 'redis', what: 'values', expected: 'different' },
    ],
  },
  {
    name: 'late-release',
    title: 'A release that comes too late does not report success',
    steps: [...A_EXPIRES, B_TAKES, { who: 'A', what: 'release', expected: 'refused' }, B_HOLDS],
  },
  {
    name: 'overtaken-release',
    title: "A release that is overtaken between two commands does not delete the next holder's lock",
    needs: ['proxy'],
    steps: [
      { who: 'A', what: 'acquire', expected: 'taken' },
      { who: 'A', what: 'overtaken', expected: 'ended' },
      B_HOLDS,
    ],
  },
  {
    name: 'ttl',
    title: 'The lock expires if its holder crashes',
    needs: ['pttl'],
    steps: [
      { who: 'A', what: 'acquire', expected: 'taken' },
      { who: 'redis', what: 'ttl', expected: 'limited' },
    ],
  },
  {
    name: 'own-renewal',
    title: 'A renewal by the holder extends the lock',
    needs: ['renew', 'pttl'],
    steps: [
      { who: 'A', what: 'acquire', expected: 'taken' },
      { who: 'A', what: 'renew', expected: 'extended' },
      { who: 'redis', what: 'check', expected: 'A' },
    ],
  },
  {
    name: 'late-renewal',
    title: "A renewal that comes too late does not extend the next holder's lock",
    needs: ['renew', 'pttl'],
    steps: [...A_EXPIRES, B_TAKES, { who: 'A', what: 'renew', expected: 'refused' }, B_HOLDS],
  },
  {
    name: 'revival',
    title: 'A renewal does not bring an expired lock back',
    needs: ['renew', 'pttl'],
    steps: [...A_EXPIRES, { who: 'A', what: 'renew', expected: 'refused' }, NOBODY_HOLDS],
  },
];
