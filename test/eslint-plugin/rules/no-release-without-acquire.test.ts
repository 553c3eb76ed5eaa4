import { ruleNamed } from '../../support/hosts/eslint.ts';
import { ioredis, tester } from './tester.ts';

tester.run('no-release-without-acquire', ruleNamed('no-release-without-acquire'), {
  valid: [
    {
      name: 'the acquire before the try',
      code: ioredis(
        "export async function run(key: string, work: () => Promise<void>) {\n  if (!(await redis.set(key, 'x', 'PX', 8000, 'NX'))) return;\n  try { await work(); } finally { await redis.del(key); }\n}",
      ),
    },
    {
      name: 'guarded by a flag',
      code: ioredis(
        "export async function run(key: string, work: () => Promise<void>) {\n  let got: unknown;\n  try { got = await redis.set(key, 'x', 'PX', 8000, 'NX'); if (!got) return; await work(); } finally { if (got) await redis.del(key); }\n}",
      ),
    },
  ],
  invalid: [
    {
      name: 'the refused request runs the finally, too',
      code: ioredis(
        "export async function run(key: string, work: () => Promise<void>) {\n  try {\n    const got = await redis.set(key, 'x', 'PX', 8000, 'NX');\n    if (!got) return;\n    await work();\n  } finally {\n    await redis.del(key);\n  }\n}",
      ),
      settings: { lockproof: { fixes: 'suggest-only' } },
      errors: [{ messageId: 'releaseWithoutAcquire', line: 9, suggestions: 1 }],
    },
  ],
});
