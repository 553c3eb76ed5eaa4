import { ruleNamed } from '../../support/hosts/eslint.ts';
import { tester } from './tester.ts';
import { COMPARE_AND_DELETE } from './snippets.ts';

const unchecked = (line: number) => [{ messageId: 'uncheckedRelease', line }];

/** A release whose client's origin is not seen, so that the reports stand alone. */
const release = (body: string): string => `import { redis } from './redis';
const UNLOCK = ${COMPARE_AND_DELETE};
export async function releaseLock(key: string, token: string) {
  ${body}
}`;

/** A holder that ignores the result of its release. */
const request = ({ before = '', work = '' }): string => `import { redis } from './redis';
const UNLOCK = ${COMPARE_AND_DELETE};
export async function rebuild(id: string) {
  const token = crypto.randomUUID();
  ${before}
  if (!(await redis.set(\`lock:\${id}\`, token, 'PX', 9000, 'NX'))) return;
  try {
    await render(id);
    ${work}
  } finally {
    await redis.eval(UNLOCK, 1, \`lock:\${id}\`, token);
  }
}`;

tester.run('no-unchecked-release', ruleNamed('no-unchecked-release'), {
  valid: [
    { name: 'returned', code: release('return redis.eval(UNLOCK, 1, key, token);') },
    {
      name: 'compared',
      code: release("if ((await redis.eval(UNLOCK, 1, key, token)) !== 1) console.warn('lost', key);"),
    },
    {
      name: 'stored and read',
      code: release('const freed = await redis.eval(UNLOCK, 1, key, token);\n  return freed === 1;'),
    },
    {
      name: 'looked at in then',
      code: release(
        "await redis.eval(UNLOCK, 1, key, token).then((freed) => { if (freed !== 1) console.warn('lost'); });",
      ),
    },
    { name: 'handed to a helper', code: release('report(await redis.eval(UNLOCK, 1, key, token));') },
    {
      name: 'looked at in a callback',
      code: release(
        "redis.eval(UNLOCK, 1, key, token, (error, freed) => { if (freed !== 1) console.warn('lost', error); });",
      ),
    },
    {
      name: 'a one-time code',
      code: `import { redis } from './redis';
export async function clearCode(phone: string, code: string) {
  await redis.eval(${COMPARE_AND_DELETE}, 1, \`otp:\${phone}\`, code);
}`,
    },
    {
      name: 'another script',
      code: release('await redis.eval(\'return redis.call("INCR", KEYS[1])\', 1, key);'),
    },
    {
      name: 'queued in a pipeline',
      code: release('const p = redis.pipeline();\n  p.eval(UNLOCK, 1, key, token);\n  return p.exec();'),
    },
    {
      name: 'a sweep of the keys that an owner may still hold',
      code: `import { redis } from './redis';
const UNLOCK = ${COMPARE_AND_DELETE};
export async function releaseLocksOf(owner: string) {
  for (const key of await redis.keys('lock:*')) await redis.eval(UNLOCK, 1, key, owner);
}`,
    },
  ],
  invalid: [
    ...Object.entries({
      'KEYS in the work': { work: "report(await redis.keys('page:*'));" },
      'SCAN in the work': { work: "report(await redis.scan(0, 'MATCH', 'page:*'));" },
      'KEYS before the acquire': { before: "report(await redis.keys('lock:*'));" },
    }).map(([name, parts]) => ({
      name,
      code: request(parts),
      errors: [{ ...unchecked(11)[0], suggestions: 2 }],
    })),
    {
      name: 'a statement',
      code: release('await redis.eval(UNLOCK, 1, key, token);'),
      errors: [{ ...unchecked(4)[0], suggestions: 2 }],
    },
    {
      name: 'void',
      code: release('void redis.eval(UNLOCK, 1, key, token);'),
      errors: [{ ...unchecked(4)[0], suggestions: 2 }],
    },
    {
      name: 'errors only',
      code: release('await redis.eval(UNLOCK, 1, key, token).catch(() => undefined);'),
      errors: [{ ...unchecked(4)[0], suggestions: 2 }],
    },
    {
      name: 'in a promise finally',
      code: release('await work().finally(() => redis.eval(UNLOCK, 1, key, token));'),
      errors: [{ ...unchecked(4)[0], suggestions: 2 }],
    },
    {
      name: 'stored and never read',
      code: release('const freed = await redis.eval(UNLOCK, 1, key, token);'),
      errors: [{ ...unchecked(4)[0], suggestions: 2 }],
    },
    {
      name: 'node-redis',
      code: release('await redis.eval(UNLOCK, { keys: [key], arguments: [token] });'),
      errors: [{ ...unchecked(4)[0], suggestions: 2 }],
    },
    {
      name: 'Upstash',
      code: release('await redis.eval(UNLOCK, [key], [token]);'),
      errors: [{ ...unchecked(4)[0], suggestions: 2 }],
    },
    {
      name: 'a loaded script',
      code: `import { redis } from './redis';
export async function releaseLock(key: string, token: string) {
  const sha = await redis.scriptLoad(${COMPARE_AND_DELETE});
  await redis.evalSha(sha, { keys: [key], arguments: [token] });
}`,
      errors: [{ ...unchecked(4)[0], suggestions: 2 }],
    },
    {
      name: 'a custom command',
      code: `import { redis } from './redis';
redis.defineCommand('unlockIt', { numberOfKeys: 1, lua: ${COMPARE_AND_DELETE} });
export async function releaseLock(key: string, token: string) {
  await redis.unlockIt(key, token);
}`,
      errors: [{ ...unchecked(4)[0], suggestions: 2 }],
    },
    {
      name: 'a custom command, whose key is a constant of its own: the repair keeps it',
      code: `import { Redis } from 'ioredis';
const redis = new Redis();
redis.defineCommand('unlockIt', { numberOfKeys: 1, lua: ${COMPARE_AND_DELETE} });
export async function releaseLock(id: string, token: string) {
  const key = \`order:lock:\${id}\`;
  await redis.unlockIt(key, token);
}`,
      errors: [
        {
          ...unchecked(6)[0],
          suggestions: [
            {
              messageId: 'warnWhenLost',
              output: `import { Redis } from 'ioredis';
const redis = new Redis();
redis.defineCommand('unlockIt', { numberOfKeys: 1, lua: ${COMPARE_AND_DELETE} });
export async function releaseLock(id: string, token: string) {
  const key = \`order:lock:\${id}\`;
  const released = await redis.unlockIt(key, token);
  if (!released) {
    console.warn(\`Lock \${key} expired before release\`);
  }
}`,
            },
            {
              messageId: 'installRuntime',
              output: `import { Redis } from 'ioredis';
import { releaseLease } from 'lockproof';
const redis = new Redis();
export async function releaseLock(id: string, token: string) {
  const key = \`order:lock:\${id}\`;
  await releaseLease(redis, key, token, { throws: true });
}`,
            },
          ],
        },
      ],
    },
    {
      name: 'DELEX: the runtime has no form of it, but a loss can be logged',
      code: release("await redis.call('DELEX', key, 'IFEQ', token);"),
      errors: [
        {
          ...unchecked(4)[0],
          suggestions: [
            {
              messageId: 'warnWhenLost',
              output: release(
                "const released = await redis.call('DELEX', key, 'IFEQ', token);\n  if (!released) {\n    console.warn(`Lock ${key} expired before release`);\n  }",
              ),
            },
          ],
        },
      ],
    },
  ].map((one) => ({ ...one, settings: { lockproof: { fixes: 'suggest-only' } } })),
});
