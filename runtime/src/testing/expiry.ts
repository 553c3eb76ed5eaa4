/** Pauses a holder until its lease has expired. */
import { readTtl, writeTtl } from './observer.ts';
import type { RunOptions } from './run.ts';
import { awaitWithin, until, type Time } from './time.ts';
import type { Actor } from './timelines.ts';

/** How much longer than its TTL a key may live before the timeline gives up on it. */
const TIMEOUT_MS = 5_000;
/** The next holder's TTL while a late release is in progress. */
const LONG_MS = 60_000;

type KeyOptions = Pick<RunOptions<never>, 'observer' | 'key' | 'ttlMs' | 'early'>;

/**
 * Blocks the whole process, including its renewal timers, until the key expires.
 *
 * @returns false if the key did not expire
 */
export async function pauseUntilExpired(
  { observer, key, ttlMs, early }: KeyOptions,
  time: Time,
): Promise<boolean> {
  const left = (await readTtl(observer, key)) ?? ttlMs;
  if (early === true && left > 0) await writeTtl(observer, key, 1);
  else time.block(Math.max(0, left) + 1);
  const gone = async (): Promise<boolean | null> => {
    if ((await observer.get(key)) === null) return true;
    // A key without a TTL never expires.
    return (await readTtl(observer, key)) === -1 ? false : null;
  };
  return (await until(gone, TIMEOUT_MS, time)) ?? false;
}

/** Extends the next holder's lease, which a release that retries could outlast. */
export const keepAlive = ({ observer, key }: KeyOptions): Promise<void> => writeTtl(observer, key, LONG_MS);

export interface Overtaken<Handle> {
  /** The next holder's handle; null if it did not acquire the lock. */
  taken: Handle | null;
  /** What it stored. */
  value: unknown;
  /** The result of the release. */
  reply: unknown;
}

/**
 * Stops a release after its first command until the lock has expired and the next holder has taken it.
 *
 * @returns null when no command of the release came through the proxy
 */
export async function overtake<Handle>(
  options: RunOptions<Handle>,
  time: Time,
  release: () => Promise<unknown>,
  next: Actor,
): Promise<Overtaken<Handle> | null> {
  const { proxy, gate = proxy, lock, observer, key } = options;
  if (!gate) return null;
  gate.holdReplies();
  try {
    const replied = gate.nextReply().then(() => true);
    const ended = release();
    if (!(await Promise.race([replied, ended.then(() => false)]))) return null;
    await pauseUntilExpired(options, time);
    // Redis executes the next acquire now, while the replies to both actors are withheld.
    const acquiring = lock.acquire(next);
    const value = await until(() => observer.get(key), TIMEOUT_MS, time);
    if (value !== null) await keepAlive(options);
    gate.flow();
    const reply = await ended;
    return { taken: await awaitWithin(acquiring, TIMEOUT_MS, time), value, reply };
  } finally {
    gate.flow();
  }
}
