/** One lock, wrong and right, for tests that vary the project around it. */

export const CLIENT = "import { Redis } from 'ioredis'; const redis = new Redis();\n";

/** Acquires on its line 3 and deletes without a comparison on its line 4. */
export const blindLock = (key = '`dock:lock:${id}`'): string => `export async function load(id, work) {
  const key = ${key}, token = crypto.randomUUID();
  if (!(await redis.set(key, token, 'PX', 8000, 'NX'))) return;
  try { await work(); } finally { await redis.del(key); }
}
`;

export const WRONG = CLIENT + blindLock();

export const CORRECT = WRONG.replace(
  'await redis.del(key);',
  `if (!(await redis.eval("if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1]) end return 0", 1, key, token))) console.warn('lost', key);`,
);
