import { ruleNamed } from '../../support/hosts/eslint.ts';
import { ioredis, tester } from './tester.ts';
import { COMPARE_AND_DELETE, locked } from './snippets.ts';

tester.run('prefer-runtime', ruleNamed('prefer-runtime'), {
  valid: [
    {
      name: 'a wrong lock has other reports',
      code: ioredis(
        "export const lock = (key: string) => redis.set(key, 'x', 'PX', 8000, 'NX');\nexport const unlock = (key: string) => redis.del(key);",
      ),
    },
  ],
  invalid: [
    { name: 'a correct one', code: locked('await work();'), errors: [{ messageId: 'handWritten', line: 5 }] },
    {
      name: 'a lease takes the place of token, script and import',
      code: `import { redis } from './redis';
import { randomUUID } from 'node:crypto';
const RELEASE = ${COMPARE_AND_DELETE};
export async function run(key: string, work: () => Promise<void>) {
  const token = randomUUID();
  if ((await redis.set(key, token, 'PX', 8000, 'NX')) !== 'OK') return;
  try {
    await work(); // the stock
  } finally {
    await redis.eval(RELEASE, 1, key, token);
  }
}`,
      errors: [
        {
          messageId: 'handWritten',
          line: 6,
          suggestions: [
            {
              messageId: 'installRuntime',
              output: `import { redis } from './redis';
import { releaseLease, tryAcquireLease } from 'lockproof';
export async function run(key: string, work: () => Promise<void>) {
  const lease = await tryAcquireLease(redis, key, { ttlMs: 8000 });
  if (!lease) return;
  try {
    await work(); // the stock
  } finally {
    await releaseLease(lease);
  }
}`,
            },
          ],
        },
      ],
    },
    {
      name: 'a token that is read elsewhere stays with its owner',
      code: `import { redis } from './redis';
export async function run(key: string, work: (token: string) => Promise<void>) {
  const token = crypto.randomUUID();
  if ((await redis.set(key, token, 'PX', 8000, 'NX')) !== 'OK') return;
  try { await work(token); } finally { await redis.eval(${COMPARE_AND_DELETE}, 1, key, token); }
}`,
      errors: [{ messageId: 'handWritten', line: 4 }],
    },
  ],
});
