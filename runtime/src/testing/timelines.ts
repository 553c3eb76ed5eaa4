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

const A_TAKES: Step = { who: 'A', what: 'acquire', expected: 'taken' };
const A_PAUSES: Step = { who: 'A', what: 'pause', expected: 'expired' };
const A_RELEASES: Step = { who: 'A', what: 'release', expected: 'ended' };
const A_HOLDS: Step = { who: 'redis', what: 'check', expected: 'A' };
const B_TAKES: Step = { who: 'B', what: 'acquire', expected: 'taken' };
const B_RELEASES: Step = { who: 'B', what: 'release', expected: 'ended' };
const B_HOLDS: Step = { who: 'redis', what: 'check', expected: 'B' };
const NOBODY_HOLDS: Step = { who: 'redis', what: 'check', expected: 'nobody' };

/** A acquires and stops past its TTL, B acquires, A resumes and releases: the key must still be B's. */
export const lateReleaseTimeline: Timeline = {
  // Reports and `--only` use this name; `late-release` is the timeline that checks the release's result.
  name: 'founding',
  title: "A holder that pauses past its TTL does not delete the next holder's lock",
  steps: [A_TAKES, A_PAUSES, B_TAKES, B_HOLDS, A_RELEASES, B_HOLDS, B_RELEASES, NOBODY_HOLDS],
};

/** The timelines that `proveLock` runs by default. */
export const timelines: readonly Timeline[] = [
  lateReleaseTimeline,
  {
    name: 'own-release',
    title: 'After a release the key is free',
    steps: [A_TAKES, A_HOLDS, A_RELEASES, NOBODY_HOLDS],
  },
  {
    name: 'busy',
    title: 'A held lock cannot be acquired',
    steps: [A_TAKES, { who: 'B', what: 'acquire', expected: 'busy' }, A_HOLDS],
  },
  {
    name: 'two-at-once',
    title: 'Of two simultaneous acquires, only one succeeds',
    steps: [{ who: 'redis', what: 'race', expected: 'one' }],
  },
  {
    name: 'own-value',
    title: 'Each acquisition stores a new value',
    steps: [A_TAKES, A_RELEASES, B_TAKES, { who: 'redis', what: 'values', expected: 'different' }],
  },
  {
    name: 'late-release',
    title: 'A release that comes too late does not report success',
    steps: [A_TAKES, A_PAUSES, B_TAKES, { who: 'A', what: 'release', expected: 'refused' }, B_HOLDS],
  },
  {
    name: 'overtaken-release',
    title: "A release that is overtaken between two commands does not delete the next holder's lock",
    needs: ['proxy'],
    steps: [A_TAKES, { who: 'A', what: 'overtaken', expected: 'ended' }, B_HOLDS],
  },
  {
    name: 'ttl',
    title: 'The lock expires if its holder crashes',
    needs: ['pttl'],
    steps: [A_TAKES, { who: 'redis', what: 'ttl', expected: 'limited' }],
  },
  {
    name: 'own-renewal',
    title: 'A renewal by the holder extends the lock',
    needs: ['renew', 'pttl'],
    steps: [A_TAKES, { who: 'A', what: 'renew', expected: 'extended' }, A_HOLDS],
  },
  {
    name: 'late-renewal',
    title: "A renewal that comes too late does not extend the next holder's lock",
    needs: ['renew', 'pttl'],
    steps: [A_TAKES, A_PAUSES, B_TAKES, { who: 'A', what: 'renew', expected: 'refused' }, B_HOLDS],
  },
  {
    name: 'revival',
    title: 'A renewal does not bring an expired lock back',
    needs: ['renew', 'pttl'],
    steps: [A_TAKES, A_PAUSES, { who: 'A', what: 'renew', expected: 'refused' }, NOBODY_HOLDS],
  },
];
