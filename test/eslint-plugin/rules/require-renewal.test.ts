import tsParser from '@typescript-eslint/parser';
import { Linter } from 'eslint';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { plugin } from '../../support/hosts/eslint.ts';
import { root } from '../../support/project.ts';
import { COMPARE_AND_DELETE } from './snippets.ts';

const linter = new Linter({ cwd: root });
const config = {
  files: ['**/*.ts'],
  languageOptions: { parser: tsParser },
  plugins: { lockproof: plugin },
  rules: { 'lockproof/require-renewal': 'warn' },
} as Linter.Config;

const lint = (code: string): Linter.LintMessage[] => linter.verify(code, config, join(root, 'stock.ts'));

const service = (body: string): string => `import { randomUUID } from 'node:crypto';
import { Redis } from 'ioredis';
import { acquireLease, releaseLease } from 'lockproof';

const redis = new Redis();
const UNLOCK = ${COMPARE_AND_DELETE};

export async function sell(key: string) {${body}
}
`;

const ACQUIRE = "await redis.set(key, token, 'PX', 1000, 'NX')";
const WORK = `const stock = await db.getStock(key);
    await db.setStock(key, stock - 1);`;

const section = (work = WORK, release = 'await releaseLease(redis, key, token);', between = ''): string => `
  const token = randomUUID();
  if (!(${ACQUIRE})) return;${between}
  try {
    ${work}
  } finally {
    ${release}
  }`;

test.each<[name: string, body: string, left?: string[]]>([
  [
    'a fixed value and a DEL',
    `
  const reply = await redis.set(key, '1', 'EX', 1, 'NX');
  if (reply !== 'OK') return;
  try {
    ${WORK}
  } finally {
    await redis.del(key);
  }`,
  ],
  [
    'a script whose result is tested',
    section(
      WORK,
      `const freed = await redis.eval(UNLOCK, 1, key, token);
    if (freed !== 1) console.warn('lost');`,
    ),
  ],
  [
    'a loop that waits for the lock',
    section().replace(`if (!(${ACQUIRE})) return;`, `while (!(${ACQUIRE})) await sleep(50);`),
  ],
  [
    'an acquire inside the try',
    `
  const token = randomUUID();
  let acquired = false;
  try {
    acquired = (${ACQUIRE}) === 'OK';
    if (!acquired) return;
    ${WORK}
  } finally {
    if (acquired) await redis.eval(UNLOCK, 1, key, token);
  }`,
  ],
  [
    'a loop that further writes follow, without a check between them',
    section(`for (const item of await db.listItems(key)) await db.update(item);
    await db.transaction(async (tx) => {
      const row = await tx.findOne(key);
      if (row) await tx.save(row);
    });
    setTimeout(async () => { await db.save(key); }, 10);
    try {
      shelf.count -= 1;
    } catch {
      await db.update(key);
    }`),
    ['uncheckedWrite'],
  ],
  [
    'a lease of the runtime',
    `
  await using lease = await acquireLease(redis, key, { ttlMs: 1000 });
  const stock = await db.getStock(key);
  await db.setStock(key, stock - 1);`,
  ],
  [
    'a release behind another condition',
    section(WORK, 'if (redis.status === "ready") await releaseLease(redis, key, token);'),
  ],
  [
    'clean-up that may throw before the release',
    section(WORK, 'scanner.close();\n    await releaseLease(redis, key, token);'),
  ],
  ['work before the try', section(WORK, undefined, '\n  await loadPrices();')],
  ['a token that the work uses', section('await db.setStock(key, token);')],
])('renews %s', (_, body, left = []) => {
  const code = service(body);
  const [report, ...others] = lint(code);
  const { range, text } = report?.suggestions?.[0]?.fix ?? expect.fail(report?.message ?? 'no report');
  const fixed = code.slice(0, range[0]) + text + code.slice(range[1]);
  expect(others).toEqual([]);
  expect(fixed.slice(fixed.indexOf('export'))).toMatchSnapshot();
  expect(lint(fixed).map(({ messageId }) => messageId)).toEqual(left);
});

test.each([
  [
    'a SET behind a condition',
    section(WORK, undefined, '\n  await warmUp();').replace('if (!(', 'if (!redis || !('),
    'Repair by hand',
  ],
  ['a TTL that the runtime rejects', section().replace('1000', '50'), 'how long the work may take'],
])('declines %s', (_, body, reason) => {
  const [report] = lint(service(body));
  expect(report?.message).toContain(reason);
  expect(report?.suggestions).toBeUndefined();
});

test('takes a call that tests and does more for a write', () => {
  expect(lint(service(section('await db.checkAndSettle(key);')))).toHaveLength(1);
});

test.each([
  ['only reads', 'return await db.getStock(key);'],
  ['only calculates', 'return await pricing.computeTotal(key);'],
  ['checks the owner before it writes', `if ((await redis.get(key)) !== token) return;\n${WORK}`],
  ['renews', `await redis.pexpire(key, 1000);\n${WORK}`],
])('does not report work that %s', (_, work) => {
  expect(lint(service(section(work)))).toEqual([]);
});
