/** A lock helper and its callers, for the tests of baselines. */
const CLIENT = "import { Redis } from 'ioredis';\nconst redis = new Redis();\n";

export const PLAIN = `${CLIENT}export async function lock(key) {
  return (await redis.set(key, 'held', 'EX', 600, 'NX')) === 'OK';
}
export async function unlock(key) {
  await redis.del(key);
}
`;

/** As a fix leaves it if a caller cannot pass a token. */
export const OPTIONAL = `import { releaseLease } from 'lockproof';
${CLIENT}export async function lock(key, token = 'held') {
  return (await redis.set(key, token, 'EX', 600, 'NX')) === 'OK';
}
export async function unlock(key, token) {
  if (token === undefined) {
    await redis.del(key);
  } else {
    await releaseLease(redis, key, token, { throws: true });
  }
}
`;

export const IMPORT = "import { lock, unlock } from './locks.js';\n";

export const section = (name: string, prefix = name): string => `export async function ${name}(id, db) {
  const key = 'lock:${prefix}:' + id;
  if (!(await lock(key))) return;
  try {
    await db.save(id);
  } finally {
    await unlock(key);
  }
}
`;

/** `--fix` repairs `ship`, but not the lock that another request releases. */
export const CALLERS = {
  'ship.js': IMPORT + section('ship'),
  'jobs.js': `${IMPORT}export async function begin(id, queue) {
  if (await lock('lock:job:' + id)) await queue.add('pack', { id });
}
export async function end(job, db) {
  try {
    await db.save(job.id);
  } finally {
    await unlock('lock:job:' + job.id);
  }
}
`,
};
