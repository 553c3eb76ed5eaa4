import { ruleNamed } from '../../support/hosts/eslint.ts';
import { ioredis, tester } from './tester.ts';
import { COMPARE_AND_DELETE, locked } from './snippets.ts';

tester.run('require-release', ruleNamed('require-release'), {
  valid: [
    {
      name: 'in a finally',
      code: ioredis(
        "export async function run(key: string, work: () => Promise<void>) {\n  if (!(await redis.set(key, 'x', 'PX', 8000, 'NX'))) return;\n  try { await work(); } finally { await redis.del(key); }\n}",
      ),
    },
    {
      name: 'released elsewhere',
      code: "import { redis } from './redis';\nexport async function acquireLock(key: string) { return redis.set(key, crypto.randomUUID(), 'PX', 8000, 'NX'); }",
    },
  ],
  invalid: [
    {
      name: 'a return in between',
      code: locked('if (!db) return;\n  await work();'),
      errors: [{ messageId: 'leavesLocked', line: 6 }],
    },
    {
      name: 'a name of the work is read behind the release',
      code: `import { redis } from './redis';
export async function run(key: string, work: (sql: string) => Promise<void>) {
  const token = crypto.randomUUID();
  if ((await redis.set(key, token, 'PX', 8000, 'NX')) !== 'OK') return;
  // the work
  const sql = \`a
b\`;

  await work(sql);
  await redis.eval(${COMPARE_AND_DELETE}, 1, key, token);
  return sql.length;
}`,
      errors: [
        {
          messageId: 'throwsLocked',
          line: 4,
          suggestions: [
            {
              messageId: 'releaseInFinally',
              output: `import { redis } from './redis';
export async function run(key: string, work: (sql: string) => Promise<void>) {
  const token = crypto.randomUUID();
  if ((await redis.set(key, token, 'PX', 8000, 'NX')) !== 'OK') return;
  try {
    // the work
    const sql = \`a
b\`;

    await work(sql);
    return sql.length;
  } finally {
    await redis.eval(
      ${COMPARE_AND_DELETE},
      1,
      key,
      token,
    );
  }
}`,
            },
          ],
        },
      ],
    },
    {
      name: 'repaired by a `finally`; templates keep their text',
      code: `import { redis } from './redis';
export async function run(key: string, work: (sql: string) => Promise<void>) {
  const token = crypto.randomUUID();
  if ((await redis.set(key, token, 'PX', 8000, 'NX')) !== 'OK') return;
  // the work
  const sql = \`a
b\`;

  await work(sql);
  await redis.eval(${COMPARE_AND_DELETE}, 1, key, token);
}`,
      errors: [
        {
          messageId: 'throwsLocked',
          line: 4,
          suggestions: [
            {
              messageId: 'releaseInFinally',
              data: { key: '`key`' },
              output: `import { redis } from './redis';
export async function run(key: string, work: (sql: string) => Promise<void>) {
  const token = crypto.randomUUID();
  if ((await redis.set(key, token, 'PX', 8000, 'NX')) !== 'OK') return;
  try {
    // the work
    const sql = \`a
b\`;

    await work(sql);
  } finally {
    await redis.eval(${COMPARE_AND_DELETE}, 1, key, token);
  }
}`,
            },
          ],
        },
      ],
    },
    {
      name: 'nothing catches',
      code: locked('await work();'),
      errors: [{ messageId: 'throwsLocked', line: 5 }],
    },
  ],
});
