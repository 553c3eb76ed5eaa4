import { ruleNamed } from '../../support/hosts/eslint.ts';
import { tester } from './tester.ts';
import { COMPARE_AND_DELETE } from './snippets.ts';

const release = (body: string): string => `import { redis } from './redis';
const UNLOCK = ${COMPARE_AND_DELETE};
export async function releaseLock(key: string, token: string) {
${body}
}`;
const lost = (line: number) => [{ messageId: 'deleteAfterLost', line }];

tester.run('no-delete-after-lost', ruleNamed('no-delete-after-lost'), {
  valid: [
    { name: 'the release alone', code: release('  return (await redis.eval(UNLOCK, 1, key, token)) === 1;') },
    {
      name: 'another key after it',
      code: release('  await redis.eval(UNLOCK, 1, key, token);\n  await redis.del(`${key}:cache`);'),
    },
    {
      name: 'a DEL in another function',
      code: `${release('  return redis.eval(UNLOCK, 1, key, token);')}\nexport async function dropCache(key: string) { await redis.del(key); }`,
    },
    {
      name: 'unread code that gets the reply, and may throw before the DEL',
      code: release('  expectReleased(await redis.eval(UNLOCK, 1, key, token));\n  await redis.del(key);'),
    },
  ],
  invalid: [
    {
      name: 'unread code that learns of the loss only after the DEL',
      code: release(
        '  if (await redis.eval(UNLOCK, 1, key, token)) return;\n  const deleted = await redis.del(key);\n  if (deleted) notify(key);',
      ),
      errors: lost(5),
    },
    {
      name: 'because it answered 0',
      code: release(
        '  const released = await redis.eval(UNLOCK, 1, key, token);\n  if (released !== 1) {\n    // make sure\n    await redis.del(key);\n  }',
      ),
      output: release(
        '  const released = await redis.eval(UNLOCK, 1, key, token);\n  if (released !== 1) {\n    // make sure\n    /* a 0 means that the lock was lost: it is left to its next holder */\n  }',
      ),
      errors: lost(7),
    },
    {
      name: 'without braces',
      code: release('  if (!(await redis.eval(UNLOCK, 1, key, token))) await redis.del(key);'),
      output: release(
        '  if (!(await redis.eval(UNLOCK, 1, key, token))) { /* a 0 means that the lock was lost: it is left to its next holder */ }',
      ),
      errors: lost(4),
    },
    {
      name: 'after it, whatever it answered',
      code: release('  await redis.eval(UNLOCK, 1, key, token);\n  await redis.del(key);'),
      output: release(
        '  await redis.eval(UNLOCK, 1, key, token);\n  /* a 0 means that the lock was lost: it is left to its next holder */',
      ),
      errors: lost(5),
    },
    {
      name: 'as an answer: no fix',
      code: release(
        '  const n = Number(await redis.eval(UNLOCK, 1, key, token));\n  if (n === 0) return redis.del(key);\n  return n;',
      ),
      errors: lost(5),
    },
  ],
});
