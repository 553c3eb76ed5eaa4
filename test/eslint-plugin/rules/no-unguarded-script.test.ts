import { ruleNamed } from '../../support/hosts/eslint.ts';
import { ioredis, tester } from './tester.ts';
import { locked } from './snippets.ts';

tester.run('no-unguarded-script', ruleNamed('no-unguarded-script'), {
  valid: [
    { name: 'compare and delete', code: locked('await work();') },
    {
      name: 'a rate limiter',
      code: ioredis(
        "export const hit = (ip: string) => redis.eval(\"local n = redis.call('INCR', KEYS[1]) if n == 1 then redis.call('PEXPIRE', KEYS[1], ARGV[1]) end return n\", 1, `rate:${ip}`, 1000);",
      ),
    },
    {
      name: 'a cache',
      code: ioredis(
        'export const drop = (id: string) => redis.eval("return redis.call(\'DEL\', KEYS[1])", 1, `cache:${id}`);',
      ),
    },
  ],
  invalid: [
    {
      name: 'the TTL is renewed by the loser, too',
      code: "import { redis } from './redis';\nconst ACQUIRE = `\nlocal ok = redis.call('SETNX', KEYS[1], ARGV[1])\nredis.call('PEXPIRE', KEYS[1], ARGV[2])\nreturn ok`;\nexport const lock = (key: string, token: string) => redis.eval(ACQUIRE, 1, key, token, 8000);",
      errors: [{ messageId: 'unguardedScript', line: 4, column: 1, endColumn: 40 }],
    },
    {
      name: 'a release that knows the token',
      settings: { lockproof: { addsRuntime: true } },
      code: `import { redis } from './redis';
export async function run(id: string, work: () => Promise<void>) {
  const lockKey = \`lock:\${id}\`;
  const token = crypto.randomUUID();
  if (!(await redis.set(lockKey, token, 'PX', 8000, 'NX'))) return;
  try {
    await work();
  } finally {
    await redis.eval("return redis.call('del', KEYS[1])", 1, lockKey);
  }
}`,
      errors: [
        {
          messageId: 'unguardedScript',
          line: 9,
          suggestions: [
            {
              messageId: 'installRuntime',
              output: `import { releaseLease } from 'lockproof';

import { redis } from './redis';
export async function run(id: string, work: () => Promise<void>) {
  const lockKey = \`lock:\${id}\`;
  const token = crypto.randomUUID();
  if (!(await redis.set(lockKey, token, 'PX', 8000, 'NX'))) return;
  try {
    await work();
  } finally {
    await releaseLease(redis, lockKey, token);
  }
}`,
            },
          ],
        },
      ],
    },
  ],
});
