/** Runs every applicable timeline against the user's lock functions. */
import { randomUUID } from 'node:crypto';
import { checkTtl, show, wrongType } from '../arguments.ts';
import {
  runTimeline,
  UNSEEN,
  wasStalled,
  type LockUnderTest,
  type ObservedStep,
  type RunOptions,
  type TimelineReport,
} from './run.ts';
import { timelines, type Timeline } from './timelines.ts';

/** The functions under test. Each is called as the code that uses the lock calls it. */
export interface LockFunctions<Handle = unknown> {
  /**
   * Tries to acquire. It may wait for the lock or return at once.
   *
   * @returns what release and renew need, such as the token; null, undefined or false when the lock is busy. An error counts
   *   as busy, too
   */
  acquire(key: string): Promise<Handle | null | undefined | false>;
  /**
   * Releases the lock.
   *
   * @returns whether it did: `true`, a number above 0, `'OK'` or `{ released: true }`. An error counts as a refusal
   */
  release(key: string, handle: Handle): Promise<unknown>;
  /**
   * Extends the lock by its TTL.
   *
   * @returns whether it did, as `release`
   */
  renew?(key: string, handle: Handle): Promise<unknown>;
}

export interface ProofOptions extends Omit<RunOptions<unknown>, 'key' | 'lock'> {
  /** The TTL that the functions set, in milliseconds. Each timeline with a pause lasts that long; 500 is a good one. */
  ttlMs: number;
  /** What the names of the keys begin with; `lockproof:` by default. */
  prefix?: string;
  /** Maps a name to its Redis key, for functions that add a prefix. */
  redisKey?: (key: string) => string;
  /** Which timelines to run; all by default. */
  timelines?: readonly Timeline[];
}

/** The result of one timeline. */
export type TimelineProof =
  | { verdict: 'held'; timeline: Timeline; report: TimelineReport }
  | {
      verdict: 'broken';
      timeline: Timeline;
      report: TimelineReport;
      /** The steps with an unexpected outcome. */
      brokenBy: readonly ObservedStep[];
      /** What the functions threw meanwhile. */
      errors: readonly unknown[];
    }
  | { verdict: 'not applicable'; timeline: Timeline; code: NotApplicable; reason: string };

const REASONS = {
  'no-renew': 'no renew was given',
  'no-pttl': 'the observer has no pttl to read the TTL',
  'no-proxy':
    'the release awaited no reply through a fault proxy, so it could not be paused between two commands',
  'mute-release': 'release returns nothing, so its caller cannot detect a lost lock',
} as const;

/** Why a timeline could not check a lock. */
export type NotApplicable = keyof typeof REASONS;

const notApplicable = (timeline: Timeline, code: NotApplicable): TimelineProof => ({
  verdict: 'not applicable',
  timeline,
  code,
  reason: REASONS[code],
});

export interface ProofReport {
  /** True if no timeline was broken. */
  held: boolean;
  timelines: readonly TimelineProof[];
}

/**
 * Proves lock functions: runs each timeline on a key of its own, one after the other, and releases what is held at its end.
 * Without a `proxy`, functions run uninterrupted, so the gap in a release that reads, compares and then deletes
 * is not reached.
 *
 * @throws TypeError when a function or an option is missing; what the observer throws
 */
export async function proveLock<Handle>(
  lock: LockFunctions<Handle>,
  options: ProofOptions,
): Promise<ProofReport> {
  check(lock, options);
  const proofs: TimelineProof[] = [];
  for (const timeline of options.timelines ?? timelines) {
    const reason = findMissingRequirement(timeline, lock.renew !== undefined, options);
    proofs.push(
      reason === null ? await proveWithRetries(timeline, lock, options) : notApplicable(timeline, reason),
    );
  }
  return { held: proofs.every(({ verdict }) => verdict !== 'broken'), timelines: proofs };
}

function check(lock: unknown, options: unknown): void {
  for (const name of ['acquire', 'release'] as const) {
    const given = (lock as Partial<LockFunctions> | null | undefined)?.[name];
    if (typeof given !== 'function') wrongType(`${name} must be a function, got ${show(given)}`);
  }
  const { observer, ttlMs } = (options ?? {}) as Partial<ProofOptions>;
  if (typeof observer?.get !== 'function') {
    wrongType(`observer must be a client with get, such as new Redis(), got ${show(observer)}`);
  }
  checkTtl(ttlMs);
}

function findMissingRequirement(
  timeline: Timeline,
  renews: boolean,
  { observer, proxy, gate = proxy }: ProofOptions,
): NotApplicable | null {
  if (timeline.needs?.includes('renew') && !renews) return 'no-renew';
  if (timeline.needs?.includes('proxy') && !gate) return 'no-proxy';
  return timeline.needs?.includes('pttl') && !observer.pttl && !observer.pTTL ? 'no-pttl' : null;
}

/** The maximum number of runs per timeline on a stalled machine. */
const MAX_RUNS = 5;

/** Runs a timeline again when the machine, and not the lock, may have broken it. */
async function proveWithRetries<Handle>(
  timeline: Timeline,
  lock: LockFunctions<Handle>,
  options: ProofOptions,
): Promise<TimelineProof> {
  for (let runs = 1; ; runs += 1) {
    const proof = await prove(timeline, lock, options);
    if (proof.verdict !== 'broken' || !wasStalled(proof.report) || runs === MAX_RUNS) return proof;
  }
}

async function prove<Handle>(
  timeline: Timeline,
  lock: LockFunctions<Handle>,
  options: ProofOptions,
): Promise<TimelineProof> {
  const { prefix = 'lockproof:', redisKey } = options;
  const name = `${prefix}${randomUUID().slice(0, 8)}`;
  const key = redisKey?.(name) ?? name;
  const errors: unknown[] = [];
  const { underTest, end } = bindToKey(lock, name, errors);
  const report = await runTimeline(timeline, { ...options, key, lock: underTest });
  await end();
  if (report.steps.some(({ observed }) => observed === UNSEEN)) return notApplicable(timeline, 'no-proxy');
  const brokenBy = report.steps.filter(({ ok }) => !ok);
  if (brokenBy.length > 0) return { verdict: 'broken', timeline, report, brokenBy, errors };
  const mute = report.steps.some(
    ({ step, reply }) => step.what === 'release' && step.expected === 'refused' && reply === undefined,
  );
  return mute ? notApplicable(timeline, 'mute-release') : { verdict: 'held', timeline, report };
}

/** Binds the functions to a key, turns their errors into results, and releases what is still held at the end. */
function bindToKey<Handle>(
  lock: LockFunctions<Handle>,
  key: string,
  errors: unknown[],
): { underTest: LockUnderTest<Handle>; end: () => Promise<void> } {
  const held = new Set<Handle>();
  const captureError = async <T>(act: () => Promise<T>): Promise<T | Error> => {
    try {
      return await act();
    } catch (error) {
      errors.push(error);
      return error instanceof Error ? error : new Error(String(error));
    }
  };
  const release = (handle: Handle): Promise<unknown> => {
    held.delete(handle);
    return captureError(() => lock.release(key, handle));
  };
  const attempts = new Set<Promise<unknown>>();
  const acquire = async (): Promise<Handle | null> => {
    const handle = await captureError(() => lock.acquire(key));
    if (handle === null || handle === undefined || handle === false || handle instanceof Error) return null;
    held.add(handle);
    return handle;
  };
  const underTest: LockUnderTest<Handle> = {
    acquire() {
      const result = acquire();
      attempts.add(result);
      return result;
    },
    release,
    renew: (handle) => captureError(async () => lock.renew?.(key, handle)),
  };
  const end = async (): Promise<void> => {
    for (const handle of held) await release(handle);
    // A blocked acquire succeeds now.
    await Promise.all(attempts);
    for (const handle of held) await release(handle);
  };
  return { underTest, end };
}
