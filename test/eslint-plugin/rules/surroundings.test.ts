/** The same lines get the same reports in a route, a job, a timer and a resolver: each team has its locks in one of these. */
import tsParser from '@typescript-eslint/parser';
import { Linter } from 'eslint';
import { describe, expect, test } from 'vitest';
import { START } from '../../engine/checkers/analyzed.ts';
import { plugin } from '../../support/hosts/eslint.ts';

const SURROUNDINGS: Readonly<Record<string, (lines: string) => string>> = {
  'a route': (lines) => `router.post('/pay', signedIn, async ({ params: { id } }) => { ${lines} });`,
  'a worker': (lines) => `new Worker('pay', async ({ data: { id } }) => { ${lines} });`,
  'a timer': (lines) => `export const start = (id) => setInterval(async () => { ${lines} }, 1000);`,
  'an event within an event': (lines) =>
    `bot.on('ready', () => { bot.on('message', async ({ id }) => { ${lines} }); });`,
  'many at once': (lines) =>
    `export const payAll = (ids) => Promise.all(ids.map(async (id) => { ${lines} }));`,
  'a transaction': (lines) =>
    `export class Till { pay = (id) => this.db.transaction(async () => { ${lines} }); }`,
  'a resolver': (lines) =>
    `export default serve({ resolvers: { Mutation: { pay: async (_, { id }) => { ${lines} } } } });`,
};

const TAKE = "await redis.set(key, token, 'EX', 9, 'NX')";
const RELEASE = "if (!(await redis.eval(UNLOCK, 1, key, token))) log.warn('lost');";
const WORK = `try { await pay(id); } finally { ${RELEASE} }`;

const renewing = (renewal: string): string => `
  if (!(${TAKE})) return;
  const timer = setInterval(async () => { ${renewal} }, 3000);
  try { await pay(id); } finally { clearInterval(timer); ${RELEASE} }`;

const CASES: readonly (readonly [name: string, lines: string, rules: readonly string[]])[] = [
  ['a right lock', `if (!(${TAKE})) return; ${WORK}`, []],
  ['a right renewal', renewing('if (!(await redis.eval(EXTEND, 1, key, token, 9000))) abort();'), []],
  ['a blind renewal', renewing('await redis.expire(key, 9);'), ['no-blind-renew', 'no-ignored-lease-loss']],
  ['a refusal that is only logged', `if (!(${TAKE})) log.warn('busy'); ${WORK}`, ['no-unchecked-acquire']],
  [
    'work after the last try',
    `for (let tries = 0; tries < 3; tries++) if (${TAKE}) break; ${WORK}`,
    ['no-unchecked-acquire'],
  ],
  [
    'a script that compares nothing',
    `if (!(${TAKE})) return; await pay(id); return redis.eval("return redis.call('del', KEYS[1])", 1, key, token);`,
    ['require-release', 'no-unguarded-script'],
  ],
  [
    'a claim that is given back after a failure',
    `if (!(${TAKE})) return; try { await pay(id); } catch { await redis.del(key); }`,
    [],
  ],
  [
    'an account that is locked out',
    "await redis.set('account:lock:' + id, 1, 'EX', 900, 'NX'); await mail(id);",
    [],
  ],
];

const CONFIG = {
  ...plugin.configs.recommended,
  languageOptions: { parser: tsParser },
  settings: { lockproof: { fixes: 'none' } },
};

describe.each(Object.entries(SURROUNDINGS))('in %s', (_, around) => {
  test.each(CASES)('%s', (_, lines, rules) => {
    const code = START + around(`const key = 'order:' + id; const token = randomUUID(); ${lines}`);
    const messages = new Linter().verify(code, CONFIG, { filename: 'pay.js' });
    expect(messages.map(({ ruleId }) => ruleId?.replace('lockproof/', ''))).toEqual(rules);
  });
});
