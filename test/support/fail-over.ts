/** A fail-over on demand: with everything that the primary knew, or without what it heard last. */
import type { Redis } from 'ioredis';

/** From now on the replica hears nothing of its primary. */
export async function stopReplication(primary: Redis, replica: Redis): Promise<void> {
  // It tries again and again, under a name that the primary does not know.
  await replica.config('SET', 'masteruser', 'nobody', 'masterauth', 'none');
  await primary.client('KILL', 'TYPE', 'REPLICA');
}

/**
 * Waits until the replica knows all that the primary does now.
 *
 * @param key one that the primary may write, which nobody uses
 */
export async function replicate(primary: Redis, key: string): Promise<void> {
  await primary.set(key, 'known', 'PX', 1_000);
  await primary.wait(1, 10_000);
}
