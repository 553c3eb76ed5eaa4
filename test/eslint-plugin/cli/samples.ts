/** The lock that most tests of the commands start from. */

/** A file with a fixed value on line 4 and a blind DEL on line 6. */
export const WRONG = `import { Redis } from 'ioredis';
const redis = new Redis();
export async function run(key, work) {
  const ok = await redis.set(key, 'locked', 'PX', 8000, 'NX');
  if (!ok) return;
  try { await work(); } finally { await redis.del(key); }
}
`;
