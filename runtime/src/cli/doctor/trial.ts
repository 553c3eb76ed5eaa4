/** Runs the real runtime over the doctor's connection, so that the two cannot disagree about the commands that a lock needs. */
import { setTimeout as sleep } from 'node:timers/promises';
import { ADAPTER, byCommand, type ClientAdapter } from '../../clients/adapter.ts';
import { systemClock } from '../../clock.ts';
import { createLocks } from '../../index.ts';
import { messageOf } from '../shared.ts';
import type { RedisConnection } from '../redis/connection.ts';
import { ReplyError } from '../redis/resp.ts';

const TTL_MS = 10_000;
/** A renewal sends PEXPIRE only after some of the TTL has elapsed. */
const RENEW_AFTER_MS = 5;
/** Under the prefix of the runtime's wake-up channels. */
const CHANNEL = 'lockproof:doctor';

/** The first error of each feature, or null if it works. */
export type Trial = Readonly<Record<'lock' | 'fence' | 'wakeUp', string | null>>;

export async function runTrial(connection: RedisConnection, key: string): Promise<Trial> {
  const lock = await tryLock(connection, key, { fence: false });
  if (lock !== null) return { lock, fence: null, wakeUp: null };
  return {
    lock,
    fence: await tryLock(connection, key, { fence: true }),
    wakeUp: await tryWakeUp(connection, key),
  };
}

async function tryLock(
  connection: RedisConnection,
  key: string,
  { fence }: { fence: boolean },
): Promise<string | null> {
  const usedKeys = new Set([key]);
  const errors: string[] = [];
  const adapter = createAdapter(async (command, args) => {
    const success = [args.at(-1), 1];
    if (errors.length > 0) return success;
    for (const used of args.slice(2, 2 + Number(args[1]))) usedKeys.add(used);
    const reply = await connection.trySend(command, ...args);
    if (!(reply instanceof ReplyError)) return reply;
    if (reply.kind === 'NOSCRIPT') throw reply;
    // The error is the trial's result. Passed on, it would make the runtime retry and print warnings.
    errors.push(reply.message);
    return success;
  });
  const locks = createLocks({ [ADAPTER]: adapter }, { ttlMs: TTL_MS, renew: false, fence });
  try {
    const lease = await locks.acquire(key);
    await sleep(RENEW_AFTER_MS);
    await lease.renew();
    await lease.release();
    await locks.inspect(key);
  } catch (error) {
    if (errors.length === 0) errors.push(messageOf(error));
  }
  // Throws if the connection was lost, which makes the server unchecked rather than faulty.
  for (const used of usedKeys) await connection.trySend('DEL', used);
  return errors[0] ?? null;
}

const createAdapter = (send: (command: string, args: string[]) => Promise<unknown>): ClientAdapter => ({
  library: 'doctor',
  clock: systemClock,
  keyPrefix: '',
  isClosed: () => false,
  isDirect: true,
  ...byCommand((command, args) => send(command, args.map(String))),
});

/** The scripts silently fall back to polling when one of these commands is denied, so they are sent directly. None creates a key. */
async function tryWakeUp(connection: RedisConnection, key: string): Promise<string | null> {
  const commands = [
    ['TIME'],
    ['ZADD', key, 'XX', '0', CHANNEL],
    ['ZPOPMIN', key],
    ['ZREM', key, CHANNEL],
    ['PUBLISH', `${CHANNEL}:publish`, ''],
    // Last: a subscribed connection accepts no other commands.
    ['SUBSCRIBE', CHANNEL],
  ];
  for (const command of commands) {
    const reply = await connection.probe(...command);
    if (reply instanceof ReplyError) return reply.message;
  }
  return null;
}
