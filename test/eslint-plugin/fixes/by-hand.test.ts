/** A finding without a fix names its repair, in the language of the user, and leads to the page that shows how. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { lint } from '../../support/hosts/eslint.ts';
import { root } from '../../support/project.ts';
import { locked } from '../rules/snippets.ts';

const IOREDIS =
  "import { Redis } from 'ioredis';\nimport { randomUUID } from 'node:crypto';\nconst redis = new Redis();\n";
/** The value is right, and the release is blind. */
const releasing = (release: string): string => `${IOREDIS}
export async function run(key: string, work: () => Promise<void>) {
  const token = randomUUID();
  if ((await redis.set(key, token, 'PX', 8000, 'NX')) !== 'OK') return;
  try { await work(); } finally { ${release} }
}`;

const RENEWED = `const beat = setInterval(async () => {
    await redis.eval("if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('pexpire', KEYS[1], 8000) end return 0", 1, key, token);
  }, 1000);
  await work();
  clearInterval(beat);`;

const COMPARE = 'compare the stored token and change the key in one atomic step';

const CASES: readonly [advice: string, rule: string, code: string][] = [
  [COMPARE, 'no-blind-release', releasing('await redis.multi().del(key, `${key}:state`).exec();')],
  [
    COMPARE,
    'no-blind-release',
    releasing('redis.del(key, (error) => { if (error) console.error(error); });')
      .replace("{ Redis } from 'ioredis'", "{ createClient } from 'redis'")
      .replace('new Redis()', 'createClient()'),
  ],
  [
    'acquire with one SET that has NX and a TTL; only you know how long the work may take',
    'require-expiry',
    releasing('await redis.del(key);').replace(
      "redis.set(key, token, 'PX', 8000, 'NX')",
      "redis.eval(\"return redis.call('set', KEYS[1], ARGV[1], 'NX')\", 1, key, token)",
    ),
  ],
  ['stop the work when a renewal fails', 'no-ignored-lease-loss', locked(RENEWED)],
  [
    'write only if the version that was read or a fencing token still matches, and stop if nothing was written; the right condition depends on your data',
    'require-write-guard',
    locked('await db.stock.update({ where: { id: key }, data: { units: 1 } });'),
  ],
  [
    'save a random token with the record or the job, and compare it when a later request releases the lock; other code reads the value of the lock (line 9)',
    'no-blind-release',
    `${IOREDIS}
export async function lock(id: string, userId: string) {
  if (!(await redis.set(\`desk:lock:\${id}\`, 'guest', 'PX', 8000, 'NX'))) throw new Error('taken');
  await db.desk.create({ data: { id, userId } });
}
export const isGuest = async (id: string) => (await redis.get(\`desk:lock:\${id}\`)) === 'guest';
export async function unlock(id: string) {
  await redis.del(\`desk:lock:\${id}\`);
}`,
  ],
  [
    'store a new random token at each acquire, and change the key only while it holds that token; other code reads the value of the lock (line 6)',
    'no-blind-release',
    `${IOREDIS}
export async function payOut(work: () => Promise<void>) {
  if ((await redis.get('payout:lock')) === 'busy') return;
  await redis.set('payout:lock', 'busy');
  try {
    await work();
  } finally {
    await redis.del('payout:lock');
  }
}`,
  ],
];

async function byHand(code: string, rule: string, language: 'en' | 'zh-CN') {
  const { messages } = await lint(code, join(root, 'order.ts'), { config: 'strict', settings: { language } });
  const found = messages.find(({ ruleId }) => ruleId === `lockproof/${rule}`);
  if (!found) throw new Error(`no report: ${messages.map(({ message }) => message).join('\n')}`);
  return found.message;
}

test.each(CASES)('%#: %s', async (advice, rule, code) => {
  const [english, chinese] = [await byHand(code, rule, 'en'), await byHand(code, rule, 'zh-CN')];
  expect(english.split(' Repair by hand: ')[1]).toBe(`${advice}.`);
  expect(chinese).toMatch(/手动修复：\P{ASCII}[^：]*$/u);
  expect(english + chinese).not.toContain('https:');
  for (const page of [`${rule}.md`, `${rule}.zh-CN.md`])
    expect(readFileSync(join(root, 'eslint-plugin/docs/rules', page), 'utf8')).toMatch(
      /^## By hand$|<a id="by-hand">/m,
    );
});

test('a finding with a repair, and an editor that asks for none, hear of no other way', async () => {
  const code = releasing('await redis.del(key);');
  expect(await byHand(code, 'no-blind-release', 'en')).toMatch(/deletes B's lock here\.$/);
  const settings = { fixes: 'none' };
  const { messages } = await lint(CASES[0]?.[2] ?? '', join(root, 'order.ts'), { settings });
  expect(messages[0]?.message).toMatch(/deletes B's lock here\.$/);
});
