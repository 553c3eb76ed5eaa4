/** What editors draw of a lock: each report leads to the other half of its bug. */
import { expect, it } from 'vitest';
import { findingOf } from '../../support/hosts/api.ts';

const UNLOCK = `const UNLOCK = "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1]) end return 0";`;

/** The steps of the lock behind the first report of a rule, as `role: text`. */
async function outlineOf(rule: string, code: string) {
  const text = `import { Redis } from 'ioredis';\nimport { randomUUID } from 'node:crypto';\nconst redis = new Redis();\n${code}\n`;
  const { outline } = await findingOf(rule, text);
  return (
    outline && { ...outline, steps: outline.steps.map(({ role, range }) => [role, text.slice(...range)]) }
  );
}

const locked = (acquire: string, release: string, work = 'await work();') =>
  `export async function run(key, work) {\n  if (!(await ${acquire})) return;\n  try {\n    ${work}\n  } finally {\n    ${release}\n  }\n}`;

const FIXED = "redis.set(key, 'locked', 'PX', 8000, 'NX')";

it.each(['require-unique-token', 'no-blind-release'])('%s: the acquire and the release', async (rule) => {
  expect(await outlineOf(rule, locked(FIXED, 'await redis.del(key);'))).toMatchObject({
    key: 'key',
    ttlMs: 8000,
    steps: [
      ['acquire', FIXED],
      ['release', 'redis.del(key)'],
    ],
  });
});

it('no-get-then-del: the GET as well', async () => {
  const release = 'if ((await redis.get(key)) === token) await redis.del(key);';
  const code = `const token = randomUUID();\n${locked("redis.set(key, token, 'EX', 8, 'NX')", release)}`;
  expect(await outlineOf('no-get-then-del', code)).toMatchObject({
    key: 'key',
    ttlMs: 8000,
    steps: [
      ['acquire', "redis.set(key, token, 'EX', 8, 'NX')"],
      ['check', 'redis.get(key)'],
      ['release', 'redis.del(key)'],
    ],
  });
});

it('no-unchecked-release: the Lua text, once for all its calls', async () => {
  const release = 'await redis.eval(UNLOCK, 1, key, token);';
  const code = `${UNLOCK}\nconst token = randomUUID();\n${locked("redis.set(key, token, 'EX', 8, 'NX')", release)}`;
  expect((await outlineOf('no-unchecked-release', code))?.steps).toEqual([
    ['script', UNLOCK.slice('const UNLOCK = '.length, -1)],
    ['acquire', "redis.set(key, token, 'EX', 8, 'NX')"],
    ['release', 'redis.eval(UNLOCK, 1, key, token)'],
  ]);
});

it('no-unguarded-script: the call that runs it, and the acquire of its key', async () => {
  const script = `"return redis.call('del', KEYS[1])"`;
  const code = `const UNLOCK = ${script};\n${locked(FIXED, 'await redis.eval(UNLOCK, 1, key);')}`;
  expect(await outlineOf('no-unguarded-script', code.replaceAll('key', 'lockKey'))).toMatchObject({
    key: 'lockKey',
    ttlMs: 8000,
    steps: [
      ['script', script],
      ['acquire', FIXED.replace('key', 'lockKey')],
      ['release', 'redis.eval(UNLOCK, 1, lockKey)'],
    ],
  });
});

it('no-ignored-lease-loss: the renewal on its timer', async () => {
  const work = 'setInterval(() => redis.pexpire(key, 8000), 2000);\n    await work();';
  expect(
    (await outlineOf('no-ignored-lease-loss', locked(FIXED, 'await redis.del(key);', work)))?.steps,
  ).toEqual([
    ['acquire', FIXED],
    ['renewal', 'redis.pexpire(key, 8000)'],
    ['release', 'redis.del(key)'],
  ]);
});

it.each([
  ['require-write-guard', `await db.query("update stock set units = 1 where sku = '42'");`],
  ['no-token-in-logs', 'console.log(token); await work();'],
])('%s: the lock around a place that is no part of it', async (rule, work) => {
  const code = `export async function run(key, work, db) {
  const token = randomUUID();
  if (!(await redis.set(key, token, 'PX', 8000, 'NX'))) return;
  ${work}
  await redis.del(key);
}`;
  expect((await outlineOf(rule, code))?.steps).toEqual([
    ['acquire', "redis.set(key, token, 'PX', 8000, 'NX')"],
    ['release', 'redis.del(key)'],
  ]);
});
