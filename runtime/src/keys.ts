/** The Redis keys of a lock. Names exclude the client's key prefix, which the client adds. */
import { wrongType } from './arguments.ts';
import { membersOf, type RedisAdapter, type ScriptArgument } from './clients/adapter.ts';
import { companionStem, hashedPart, RESERVED_INFIX } from './companion.ts';
import { showKey } from './show-key.ts';

/** Stored formats: see docs/compatibility.md before changing one. */
const QUEUE_SUFFIX = `${RESERVED_INFIX}v3:queue`;
const FENCE_SUFFIX = ':fence';
export const RECEIPT_INFIX = `${RESERVED_INFIX}released:`;

export interface LockTarget {
  redis: RedisAdapter;
  /** The name in events and errors: all lock keys, joined with commas. */
  key: string;
  locks: readonly string[];
  /** The waiting queue of each lock. Empty if they cannot share the lock's slot. */
  queues: readonly string[];
  /** The fence hash of each lock. Empty without `fence: true`. */
  fences: readonly string[];
}

/** A lock with the value that its holder has stored, which need not be text if the application has acquired it. */
export interface StoredLock extends LockTarget {
  token: ScriptArgument;
}

export interface OwnedLock extends StoredLock {
  token: string;
}

/** @throws TypeError if the keys cannot be locked together, or cannot have a fencing token */
export function resolveTarget(redis: RedisAdapter, locks: readonly string[], fence = false): LockTarget {
  const { keyPrefix } = redis;
  const [only = ''] = locks;
  const onlyStem = locks.length === 1 && !redis.isOpaque ? companionStem(only, keyPrefix) : null;
  // The usual lock, without the cost of loops and growing arrays.
  if (onlyStem !== null) {
    const queues = [onlyStem + QUEUE_SUFFIX];
    return { redis, key: only, locks, queues, fences: fence ? [onlyStem + FENCE_SUFFIX] : [] };
  }
  if (redis.isCluster) checkSameSlot(locks, keyPrefix);
  const stems: string[] = [];
  for (const lock of locks) {
    const stem = companionStem(lock, keyPrefix);
    if (stem !== null) stems.push(stem);
    else if (fence) rejectStrayBrace(keyPrefix + lock);
  }
  const hasQueues = stems.length === locks.length && !redis.isOpaque;
  const queues = hasQueues ? stems.map((stem) => stem + QUEUE_SUFFIX) : [];
  const fences = fence ? stems.map((stem) => stem + FENCE_SUFFIX) : [];
  return { redis, key: locks.join(', '), locks, queues, fences };
}

/** Returns the key of a release's receipt, or none if it cannot share the lock's slot. */
export function receiptKeysOf({ redis, locks: [lock = ''] }: LockTarget, id: string): string[] {
  const isOpaque = membersOf(redis).some((client) => client.isOpaque);
  const stem = isOpaque ? null : companionStem(lock, redis.keyPrefix);
  return stem === null ? [] : [stem + RECEIPT_INFIX + id];
}

const rejectStrayBrace = (key: string): never =>
  wrongType(
    `key "${showKey(key)}" has a brace that forms no hash tag, so its fence key cannot share its Cluster slot: ` +
      'use a key without braces or with a whole {tag}, or leave out fence: true',
  );

export const SAME_TAG_HINT = 'give all the same hash tag, such as "{order}:a" and "{order}:b"';

function checkSameSlot(locks: readonly string[], keyPrefix: string): void {
  const [first = '', ...others] = locks;
  const other = others.find((lock) => hashedPart(keyPrefix + lock) !== hashedPart(keyPrefix + first));
  if (other === undefined) return;
  wrongType(
    `keys "${showKey(first)}" and "${showKey(other)}" may be in different slots of the Cluster, ` +
      `which cannot lock them atomically: ${SAME_TAG_HINT}`,
  );
}
