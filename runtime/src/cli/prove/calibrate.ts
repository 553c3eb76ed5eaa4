/** Acquires and releases once, to learn the lock's key, TTL and calling convention. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { LockFunctions } from '../../testing/prove.ts';
import { messageOf, Problem } from '../shared.ts';
import type { Texts } from '../texts.ts';
import { bindAcquire, bindFunctions, isRefusal, bindSection, type SharedArguments } from './calls.ts';
import { listDoubtfulParameters, formatSignatures, type Found } from './functions.ts';
import { probe, type Probe } from './probe.ts';
import type { Target } from './target.ts';

/** A lock that is ready for the timelines. */
export interface Subject extends Probe {
  readonly lock: LockFunctions;
}

/** Clients retry an unreachable server for much longer than this. */
const TIMEOUT_MS = 20_000;
/** How long to retry while a module may still be connecting. */
const CONNECTING_MS = 5_000;
const RETRY_MS = 50;
/** How long a release may continue after it has returned. */
const RELEASE_GRACE_MS = 100;

/** The text that a missing value leaves in a template string. */
const MISSING_VALUE = /undefined|NaN|\[object/;

/**
 * @param name the key to acquire
 * @throws Problem if the trial fails or the functions seem to have been called wrongly, since no verdict would be valid
 */
export async function calibrate(
  found: Found,
  given: SharedArguments,
  { keys, where, started }: Target,
  name: string,
  { prove }: Texts,
): Promise<Subject> {
  const called = [formatSignatures(found), listDoubtfulParameters(found)] as const;
  const isTaken = async (): Promise<boolean> => (await keys.find(name)).length > 0;
  const asked = acquireWhenReady(() => acquireOnce(found, given, name), isTaken);
  const { first, calledAt } = await withTimeout(TIMEOUT_MS, asked).catch((error: unknown) => {
    throw new Problem(prove.refused(messageOf(error)));
  });
  const seen = await probe(keys, name, calledAt, given.ttlMs);
  if (!seen) {
    if (first.refused) throw new Problem(prove.refused(null));
    // A temporary server has no other writers.
    const [other] = started ? await keys.find('') : [];
    // The final clean-up cannot find this key, and the user's program may need it.
    const releasing = first.lockWith(given.ttlMs)?.release(name, first.handle);
    if (releasing) await withTimeout(CONNECTING_MS, releasing).catch(() => undefined);
    if (other !== undefined) throw new Problem(prove.otherKey(other, ...called));
    throw new Problem(prove.elsewhere(where ?? prove.inMemory));
  }
  const key = seen.redisKey(name);
  if (MISSING_VALUE.test(key.replaceAll(name, ''))) throw new Problem(prove.otherKey(key, ...called));
  const lock = first.lockWith(seen.ttlMs ?? given.ttlMs);
  if (!lock) throw new Problem(prove.noRelease);
  // The timelines check the result.
  await lock.release(name, first.handle).catch(() => undefined);
  if (isGuessed(found, given)) {
    const isThere = async (): Promise<boolean> => (await keys.get(key)) !== null;
    if (await isThere()) await sleep(RELEASE_GRACE_MS);
    if (await isThere()) throw new Problem(prove.keptKey(...called));
  }
  return { ...seen, lock };
}

/** True if an argument of the release was guessed or passed by the user. */
const isGuessed = (found: Found, { args }: SharedArguments): boolean =>
  found.release?.parameters.some(({ name, guessed }) => guessed || Object.hasOwn(args, name)) ?? false;

interface FirstAcquire {
  /** Returns null if there is no way to release. */
  lockWith: (ttlMs: number) => LockFunctions | null;
  handle: unknown;
  /** The acquire reported failure. */
  refused: boolean;
}

/** Retries while a free lock is refused: a module that was just loaded may still be connecting. */
async function acquireWhenReady(
  acquire: () => Promise<FirstAcquire>,
  isTaken: () => Promise<boolean>,
): Promise<{ first: FirstAcquire; calledAt: number }> {
  const until = performance.now() + CONNECTING_MS;
  for (;;) {
    const calledAt = performance.now();
    const [result] = await Promise.allSettled([acquire()]);
    const isRefused = result.status === 'rejected' || result.value.refused;
    if (!isRefused || performance.now() > until || (await isTaken())) {
      if (result.status === 'rejected') throw result.reason;
      return { first: result.value, calledAt };
    }
    await sleep(RETRY_MS);
  }
}

async function acquireOnce(found: Found, given: SharedArguments, name: string): Promise<FirstAcquire> {
  if (found.isSection) {
    const lock = bindSection(found, given);
    const handle = await lock.acquire(name);
    return { lockWith: () => lock, handle, refused: !handle };
  }
  const handle = await bindAcquire(found, given)(name);
  const lockWith = (ttlMs: number) => bindFunctions(found, given, handle.result, ttlMs);
  return { lockWith, handle, refused: isRefusal(handle.result) };
}

/** The timer need not be cleared, because the process exits when the command ends. */
function withTimeout<T>(ms: number, result: Promise<T>): Promise<T> {
  const timeout = sleep(ms).then(() => Promise.reject(new Error(`no result within ${ms / 1_000} s`)));
  return Promise.race([result, timeout]);
}
