import { ruleNamed } from '../../support/hosts/eslint.ts';
import { ioredis, nodeRedis, tester } from './tester.ts';
import { inProject } from './projects.ts';
import { acquiring } from './snippets.ts';

tester.run('no-unchecked-acquire', ruleNamed('no-unchecked-acquire'), {
  valid: [
    {
      name: 'tested',
      code: acquiring("if ((await redis.set(key, token, 'PX', 8000, 'NX')) !== 'OK') return;"),
    },
    {
      name: 'stored and tested',
      code: acquiring("const ok = await redis.set(key, token, 'PX', 8000, 'NX');\n  if (!ok) return;"),
    },
    {
      name: 'asked again until it is free',
      code: acquiring("while ((await redis.set(key, token, 'PX', 8000, 'NX')) !== 'OK') await sleep(50);"),
    },
    { name: 'SETNX compared with 1', code: acquiring('if ((await redis.setnx(key, token)) !== 1) return;') },
    {
      name: 'GET, negated',
      code: acquiring(
        "const holder = await redis.set(key, token, 'NX', 'GET');\n  if (holder !== null) return;",
      ),
    },
    {
      name: "somebody's own set, which answers true",
      code: acquiring("if ((await redis.set(key, token, 'PX', 8000, 'NX')) !== true) return;"),
    },
    {
      name: 'a first-writer-wins record',
      code: "import { redis } from './redis';\nexport async function epoch(id: string) { await redis.set('epoch', id, 'NX'); return redis.get('epoch'); }",
    },
    {
      name: 'setNX of node-redis 5 compared with 1',
      filename: inProject({ redis: '^5.0.0' }),
      code: nodeRedis(
        "export async function lock(key: string) { return (await client.setNX(key, 'x')) === 1; }\nexport async function unlock(key: string) { await client.del(key); }",
      ),
    },
  ],
  invalid: [
    {
      name: 'dropped',
      code: acquiring("await redis.set(key, token, 'PX', 8000, 'NX');"),
      errors: [
        {
          messageId: 'uncheckedAcquire',
          line: 3,
          suggestions: [
            {
              messageId: 'throwWhenBusy',
              output: acquiring(
                "if (!(await redis.set(key, token, 'PX', 8000, 'NX'))) throw new Error('the lock is busy');",
              ),
            },
          ],
        },
      ],
    },
    {
      name: 'stored and never read',
      code: acquiring("const ok = await redis.set(key, token, 'PX', 8000, 'NX');"),
      errors: [{ messageId: 'uncheckedAcquire', line: 3 }],
    },
    {
      name: 'SETNX is never null',
      code: acquiring('const ok = await redis.setnx(key, token);\n  if (ok === null) return;'),
      errors: [{ messageId: 'cannotFail', line: 3 }],
    },
    ...['true', 'false', '0'].map((value) => ({
      name: `SET is never ${value}`,
      code: ioredis(
        `export async function lock(key: string, token: string) { const ok = await redis.set(key, token, 'PX', 8000, 'NX');\n  return ok !== ${value}; }\nexport async function unlock(key: string) { await redis.del(key); }`,
      ),
      errors: [{ messageId: 'cannotFail', line: 3 }],
    })),
    {
      name: 'both answers accepted',
      code: acquiring(
        "const ok = await redis.set(key, token, 'PX', 8000, 'NX');\n  if (!(ok === 'OK' || ok === null)) return;",
      ),
      errors: [{ messageId: 'cannotFail', line: 3 }],
    },
    {
      name: 'inverted by GET',
      code: acquiring("if (await redis.set(key, token, 'PX', 8000, 'NX', 'GET')) {\n  await work();\n  }"),
      errors: [{ messageId: 'invertedReply', line: 3 }],
    },
    {
      name: 'setNX of node-redis 5 compared with true',
      filename: inProject({ redis: '^5.0.0' }),
      code: nodeRedis(
        "export async function lock(key: string) { const ok = await client.setNX(key, 'x');\n  if (ok === true) return true; }\nexport async function unlock(key: string) { await client.del(key); }",
      ),
      errors: [{ messageId: 'cannotFail', line: 3 }],
    },
    {
      name: 'redis 3 answers true without a callback',
      filename: inProject({ redis: '^3.1.2' }),
      code: nodeRedis(
        "export async function lock(key: string) { const ok = await client.set(key, 'x', 'NX', 'PX', 8000);\n  if (!ok) return false; }\nexport async function unlock(key: string) { await client.del(key); }",
      ),
      errors: [{ messageId: 'cannotFail', line: 3 }],
    },
    {
      name: 'looked first, then set without NX: two can see the key free',
      code: ioredis(
        "export async function run(work: () => Promise<void>) {\n  if (await redis.get('lock:run')) return;\n  const token = crypto.randomUUID();\n  await redis.set('lock:run', token, 'EX', 30);\n  try { await work(); } finally { await redis.delifeq('lock:run', token); } }",
      ),
      output: ioredis(
        "export async function run(work: () => Promise<void>) {\n  const token = crypto.randomUUID();\n  const acquired = await redis.set('lock:run', token, 'EX', 30, 'NX');\n  if (!acquired) return;\n  try { await work(); } finally { await redis.delifeq('lock:run', token); } }",
      ),
      errors: [{ messageId: 'checkThenSet', line: 6 }],
    },
    {
      name: 'looked first, and left to its TTL',
      settings: { lockproof: { minConfidence: 'likely' } },
      code: ioredis(
        "export async function send(user: string) {\n  if (await redis.exists('lock:mail:' + user)) return;\n  await redis.set('lock:mail:' + user, '1', 'EX', 60);\n  await mail(user); }",
      ),
      output: ioredis(
        "export async function send(user: string) {\n  const acquired = await redis.set('lock:mail:' + user, '1', 'EX', 60, 'NX');\n  if (!acquired) return;\n  await mail(user); }",
      ),
      errors: [{ messageId: 'checkThenSet', line: 5 }],
    },
    {
      name: 'looked first, and then nobody reads what NX says',
      code: ioredis(
        "export async function take(seat: string, user: string) {\n  if (await redis.get('lock:' + seat)) return false;\n  const ok = await redis.set('lock:' + seat, user, 'EX', 60, 'NX');\n  await mail(user); }\nexport async function free(seat: string) { await redis.del('lock:' + seat); }",
      ),
      errors: [{ messageId: 'uncheckedAcquire', line: 5 }],
    },
    ...[
      { client: ioredis, name: 'redis', now: "'PX', 8000", then: "'PX', 8000, 'NX'" },
      { client: nodeRedis, name: 'client', now: '{ PX: 8000 }', then: '{ PX: 8000, NX: true }' },
    ].map(({ client, name, now, then }) => {
      const code = (options: string): string =>
        client(
          `export async function run(job: string, work: () => Promise<void>) {\n  const token = randomUUID();\n  if (!(await ${name}.set('lock:' + job, token, ${options}))) return;\n  try { await work(); } finally { if ((await ${name}.get('lock:' + job)) === token) await ${name}.del('lock:' + job); } }`,
        );
      return {
        name: `a SET without NX lets everybody in, ${name}`,
        code: code(now),
        errors: [
          {
            messageId: 'setWithoutNx' as const,
            line: 5,
            suggestions: [{ desc: 'Add NX, so that only one request gets the lock', output: code(then) }],
          },
        ],
      };
    }),
  ],
});
