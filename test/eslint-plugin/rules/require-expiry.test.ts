import { ruleNamed } from '../../support/hosts/eslint.ts';
import { ioredis, nodeRedis, tester } from './tester.ts';
import { acquiring } from './snippets.ts';

/** @param late what is asked once the time in the value is over */
const endingBy = (late: string): string =>
  ioredis(`export async function run(key: string, work: () => Promise<void>) {
  const end = String(Date.now() + 8000);
  if ((await redis.setnx(key, end)) === 0) {
    const before = await redis.get(key);
    if (Number(before) > Date.now() || (await redis.${late}) !== before) return;
  }
  await work();
  await redis.del(key);
}`);

/** @param refused what is done where somebody else has the lock */
const secondCommand = (refused: string): string =>
  ioredis(`export async function run(key: string, token: string, work: () => Promise<void>) {
  if ((await redis.setnx(key, token)) === 0) {
    ${refused}
    return;
  }
  await redis.expire(key, 8);
  await work();
  await redis.del(key);
}`);

tester.run('require-expiry', ruleNamed('require-expiry'), {
  valid: [
    { name: 'PX', code: acquiring("if (!(await redis.set(key, token, 'PX', 8000, 'NX'))) return;") },
    {
      name: 'a persistent first-seen mark',
      code: ioredis('export const seen = (id: string) => redis.setnx(`seen:${id}`, Date.now());'),
    },
    {
      name: 'expiration of node-redis 5',
      code: nodeRedis(
        "export const lock = (key: string, t: string) => client.set(key, t, { condition: 'NX', expiration: { type: 'EX', value: 8 } });\nexport const unlock = (key: string) => client.del(key);",
      ),
    },
    {
      name: 'options from elsewhere',
      code: nodeRedis(
        'export const lock = (key: string, t: string, ttl: object) => client.set(key, t, { NX: true, ...(ttl ? { PX: 8000 } : {}) });\nexport const unlock = (key: string) => client.del(key);',
      ),
    },
    { name: 'the value says when it ends, and GETSET takes it over', code: endingBy('getset(key, end)') },
    {
      name: 'whoever is refused gives a TTL to a lock that has none',
      code: secondCommand('if ((await redis.ttl(key)) < 0) await redis.expire(key, 8);'),
    },
  ],
  invalid: [
    {
      name: 'whoever is refused gives a new TTL to any lock',
      code: secondCommand('await redis.expire(key, 8);'),
      output: secondCommand('await redis.expire(key, 8);')
        .replace('(await redis.setnx(key, token)) === 0', "!(await redis.set(key, token, 'EX', 8, 'NX'))")
        .replace('  }\n  await redis.expire(key, 8);', '  }'),
      errors: [{ messageId: 'nonAtomicExpiry', line: 4 }],
    },
    {
      name: 'the value says when it ends, and nobody takes it over',
      code: endingBy('get(key)'),
      errors: [{ messageId: 'missingExpiry', line: 5, suggestions: 1 }],
    },
    {
      name: 'no TTL',
      code: acquiring("if (!(await redis.set(key, token, 'NX'))) return;"),
      errors: [
        {
          messageId: 'missingExpiry',
          line: 3,
          suggestions: [
            {
              messageId: 'setWithLimit',
              output: acquiring("if (!(await redis.set(key, token, 'EX', 600, 'NX'))) return;"),
            },
          ],
        },
      ],
    },
    {
      name: 'SETNX alone',
      code: acquiring('if ((await redis.setnx(key, token)) === 0) return;'),
      errors: [
        {
          messageId: 'missingExpiry',
          line: 3,
          suggestions: [
            {
              messageId: 'setWithLimit',
              output: acquiring("if (!(await redis.set(key, token, 'EX', 600, 'NX'))) return;"),
            },
          ],
        },
      ],
    },
    {
      name: 'a TTL that is undefined',
      code: nodeRedis(
        'export const lock = (key: string, t: string) => client.set(key, t, { NX: true, PX: undefined });\nexport const unlock = (key: string) => client.del(key);',
      ),
      errors: [{ messageId: 'missingExpiry', line: 3, suggestions: 1 }],
    },
    {
      name: 'SETNX, then EXPIRE',
      code: ioredis(
        'export async function acquireLock(key: string, token: string) {\n  if (await redis.setnx(key, token)) {\n    await redis.expire(key, 30);\n    return true;\n  }\n  return false;\n}\nexport const releaseLock = (key: string) => redis.del(key);',
      ),
      output: ioredis(
        "export async function acquireLock(key: string, token: string) {\n  if (await redis.set(key, token, 'EX', 30, 'NX')) {\n    return true;\n  }\n  return false;\n}\nexport const releaseLock = (key: string) => redis.del(key);",
      ),
      errors: [{ messageId: 'nonAtomicExpiry', line: 4 }],
    },
    {
      name: 'setNX === 1, then pExpire, node-redis',
      code: nodeRedis(
        'export async function acquireLock(key: string, token: string) {\n  if ((await client.setNX(key, token)) === 1) {\n    await client.pExpire(key, 30000);\n    return true;\n  }\n  return false;\n}\nexport const releaseLock = (key: string) => client.del(key);',
      ),
      output: nodeRedis(
        "export async function acquireLock(key: string, token: string) {\n  if ((await client.set(key, token, { NX: true, PX: 30000 })) === 'OK') {\n    return true;\n  }\n  return false;\n}\nexport const releaseLock = (key: string) => client.del(key);",
      ),
      errors: [{ messageId: 'nonAtomicExpiry', line: 4 }],
    },
    {
      name: 'EXPIRE after a way out',
      code: ioredis(
        'export async function acquireLock(key: string, token: string) {\n  if (!(await redis.setnx(key, token))) return false;\n  await redis.expire(key, 30);\n  return true;\n}\nexport const releaseLock = (key: string) => redis.del(key);',
      ),
      errors: [{ messageId: 'nonAtomicExpiry', line: 4 }],
      output: ioredis(
        "export async function acquireLock(key: string, token: string) {\n  if (!(await redis.set(key, token, 'EX', 30, 'NX'))) return false;\n  return true;\n}\nexport const releaseLock = (key: string) => redis.del(key);",
      ),
    },
    {
      name: 'EXPIRE some statements later',
      code: ioredis(
        'export async function acquireLock(key: string, token: string) {\n  const ok = await redis.setnx(key, token);\n  if (!ok) return false;\n  await redis.expire(key, 30);\n  return true;\n}\nexport const releaseLock = (key: string) => redis.del(key);',
      ),
      errors: [{ messageId: 'nonAtomicExpiry', line: 4 }],
      output: ioredis(
        "export async function acquireLock(key: string, token: string) {\n  const ok = await redis.set(key, token, 'EX', 30, 'NX');\n  if (!ok) return false;\n  return true;\n}\nexport const releaseLock = (key: string) => redis.del(key);",
      ),
    },
  ],
});
