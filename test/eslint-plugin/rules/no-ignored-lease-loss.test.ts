import { ruleNamed } from '../../support/hosts/eslint.ts';
import { tester } from './tester.ts';
import { COMPARE_AND_EXTEND, locked } from './snippets.ts';

const returned = (work: string): string => `import Redlock from 'redlock';
export async function pay(redlock: Redlock, id: string) {
  const lock = await redlock.acquire([id], 8000);
  try {
    return ${work};
  } finally { await lock.release(); }
}`;

const releasedTwice = (work: string): string =>
  returned(work).replace('await lock.release()', 'if (id) await lock.release(); else await lock.release()');

tester.run('no-ignored-lease-loss', ruleNamed('no-ignored-lease-loss'), {
  valid: [
    {
      name: 'the work is aborted',
      code: locked(
        `const abort = new AbortController();\n  const timer = setInterval(async () => { if ((await redis.eval(${COMPARE_AND_EXTEND}, 1, key, token, 8000)) !== 1) abort.abort(); }, 2000);\n  await work(); clearInterval(timer);`,
      ),
    },
    {
      name: 'redlock, the new lock kept and the error acted on',
      code: "import Redlock from 'redlock';\nexport class Leader {\n  lock: any;\n  async renew() { try { this.lock = await this.lock.extend(8000); } catch { this.stop(); } }\n  stop() {}\n}",
    },
    {
      name: 'extend of something else',
      code: "import { z } from './z';\nsetInterval(() => { void schema.extend({}); }, 1000);\n// redlock",
    },
    {
      name: 'a loop that asks',
      options: [{ checkLoops: true }],
      code: "import { withLock } from 'lockproof';\nawait withLock(redis, 'k', { ttlMs: 1000 }, async (lease) => { for (const row of rows) {\n  lease.throwIfLost();\n  await save(row);\n} });",
    },
    {
      name: 'a loop, by default',
      code: "import { withLock } from 'lockproof';\nawait withLock(redis, 'k', { ttlMs: 1000 }, async () => { for (const row of rows) await save(row); });",
    },
    {
      name: 'a release that waits for the work',
      code: returned('await db.transaction(async (rows) => rows.pay(id))'),
    },
    {
      name: 'a release after something that takes no time',
      code: returned('format(id)'),
    },
  ],
  invalid: [
    {
      name: "the message names the key's pattern",
      code: `import Redlock from 'redlock';
export async function pay(redlock: Redlock, id: string) {
  const key = 'pay:' + id;
  const lock = await redlock.acquire([key], 8000);
  const timer = setInterval(() => { lock.extend(8000).catch(() => {}); }, 2000);
  try { await charge(id); } finally { clearInterval(timer); await lock.release(); }
}`,
      errors: [{ message: /^A failed renewal of `pay:\*` does not stop the work/, suggestions: 0 }],
    },
    {
      name: 'a release that does not wait for the work',
      code: returned('db.transaction(async (rows) => rows.pay(id))'),
      errors: [
        {
          messageId: 'earlyRelease',
          line: 5,
          suggestions: [
            {
              messageId: 'awaitWork',
              output: returned('await db.transaction(async (rows) => rows.pay(id))'),
            },
          ],
        },
      ],
    },
    {
      name: 'work that two releases in one finally do not wait for is told once',
      code: releasedTwice('db.transaction(async (rows) => rows.pay(id))'),
      errors: [
        {
          messageId: 'earlyRelease',
          line: 5,
          suggestions: [
            {
              messageId: 'awaitWork',
              output: releasedTwice('await db.transaction(async (rows) => rows.pay(id))'),
            },
          ],
        },
      ],
    },
    {
      name: 'only errors are heard',
      code: locked(
        `const timer = setInterval(() => { void redis.eval(${COMPARE_AND_EXTEND}, 1, key, token, 8000).catch(console.error); }, 2000);\n  await work(); clearInterval(timer);`,
      ),
      errors: [{ messageId: 'droppedRenewal', line: 6 }],
    },
    {
      name: 'a helper that answers, called on a timer',
      code: `import { redis } from './redis';\nconst extendLock = async (key: string, token: string) => (await redis.eval(${COMPARE_AND_EXTEND}, 1, key, token, 8000)) === 1;\nexport const keep = (key: string, token: string) => setInterval(() => { void extendLock(key, token); }, 2000);`,
      errors: [{ messageId: 'droppedRenewal', line: 3 }],
    },
    {
      name: 'redlock on a timer',
      code: "import Redlock from 'redlock';\nexport async function run(redlock: Redlock) {\n  const lock = await redlock.acquire(['a'], 8000);\n  const t = setInterval(() => { void lock.extend(8000); }, 4000);\n  await work(); clearInterval(t); await lock.release();\n}",
      errors: [{ messageId: 'droppedRenewal', line: 4 }],
    },
    {
      name: 'redlock, the error in a log',
      code: "import Redlock from 'redlock';\nexport async function run(redlock: Redlock) {\n  const lock = await redlock.acquire(['a'], 8000);\n  setInterval(async () => { try { await lock.extend(8000); } catch (error) { console.error(error); } }, 4000);\n}",
      errors: [{ messageId: 'swallowedLoss', line: 4 }],
    },
    {
      name: 'a timer that nothing stops',
      code: locked(
        `const lost = new AbortController();\n  setInterval(async () => { if ((await redis.eval(${COMPARE_AND_EXTEND}, 1, key, token, 8000)) !== 1) lost.abort(); }, 2000);\n  await work();`,
      ),
      errors: [
        {
          messageId: 'endlessRenewal',
          line: 7,
          suggestions: [
            {
              messageId: 'stopRenewal',
              output: locked(
                `const lost = new AbortController();\n  const renewal = setInterval(async () => { if ((await redis.eval(${COMPARE_AND_EXTEND}, 1, key, token, 8000)) !== 1) lost.abort(); }, 2000);\n  await work();`,
              ).replace('const freed', 'clearInterval(renewal);\n  const freed'),
            },
          ],
        },
      ],
    },
    {
      name: 'a deaf loop, when asked for',
      options: [{ checkLoops: true }],
      code: "import { withLock } from 'lockproof';\nawait withLock(redis, 'k', { ttlMs: 1000 }, async () => { for (const row of rows) await save(row); });",
      errors: [
        {
          messageId: 'deafLoop',
          line: 2,
          suggestions: [
            {
              messageId: 'stopWhenLost',
              output:
                "import { withLock } from 'lockproof';\nawait withLock(redis, 'k', { ttlMs: 1000 }, async (lease) => {\n  for (const row of rows) {\n    lease.throwIfLost();\n    await save(row);\n  }\n});",
            },
          ],
        },
      ],
    },
    {
      name: 'redlock.using, when asked for',
      options: [{ checkLoops: true }],
      code: "import Redlock from 'redlock';\nawait redlock.using(['k'], 1000, async () => {\n  while (await next()) {\n    await save();\n  }\n});",
      errors: [
        {
          messageId: 'deafLoop',
          line: 2,
          suggestions: [
            {
              messageId: 'stopWhenLost',
              output:
                "import Redlock from 'redlock';\nawait redlock.using(['k'], 1000, async (signal) => {\n  while (await next()) {\n    if (signal.aborted) {\n      throw signal.error;\n    }\n    await save();\n  }\n});",
            },
          ],
        },
      ],
    },
    {
      name: 'an awaited renewal in the work itself',
      code: locked(
        `await work();\n  await redis.eval(${COMPARE_AND_EXTEND}, 1, key, token, 8000);\n  await work();`,
      ),
      errors: [
        {
          messageId: 'droppedRenewal',
          line: 7,
          suggestions: [
            {
              messageId: 'stopWhenLost',
              output: locked(
                `await work();\n  const renewed = await redis.eval(${COMPARE_AND_EXTEND}, 1, key, token, 8000);\n  if (!renewed) throw new Error('the lock was lost');\n  await work();`,
              ),
            },
          ],
        },
      ],
    },
    {
      name: 'redlock, a logged loss in the work itself',
      code: "import Redlock from 'redlock';\nexport async function run(redlock: Redlock) {\n  const lock = await redlock.acquire(['a'], 8000);\n  try {\n    await lock.extend(8000);\n  } catch (error) {\n    console.error(error);\n  }\n}",
      errors: [
        {
          messageId: 'swallowedLoss',
          line: 5,
          suggestions: [
            {
              messageId: 'stopWhenLost',
              output:
                "import Redlock from 'redlock';\nexport async function run(redlock: Redlock) {\n  const lock = await redlock.acquire(['a'], 8000);\n  try {\n    await lock.extend(8000);\n  } catch (error) {\n    console.error(error);\n    throw error;\n  }\n}",
            },
          ],
        },
      ],
    },
  ],
});
