/** TTLs that Redis refuses, and TTLs beside the time limit of a serverless route. */
import { describe, expect, test } from 'vitest';
import { setUp } from '../../../support/hosts/api.ts';
import { CLIENT } from '../../project/samples.ts';
import { expectReports } from './support.ts';

const REFUSED = '// ! refusedTtl';

const withTtl = (ttl: string, marker = ''): string => `
  const token = randomUUID();
  if (!(await redis.set(key, token, ${ttl}, 'NX'))) return; ${marker}
  try { await wallets.charge(id); } finally { await redis.eval(UNLOCK, 1, key, token); }`;

const each = (ttls: readonly string[], marker?: string): Record<string, string> =>
  Object.fromEntries(ttls.map((ttl) => [ttl, withTtl(ttl, marker)]));

expectReports('no-guessed-ttl', {
  'a share of a length': `
    await locked(key, 8000 + amount.length / 30, () => wallets.charge(id)); ${REFUSED}`,
  'a rounded share of a length': `
    await locked(key, 8000 + Math.ceil(amount.length / 30), () => wallets.charge(id));`,
  'a renewal': `
    const lock = await redlock.acquire([key], 8000), token = randomUUID();
    if (!(await redis.set(id, token, 'EX', 20, 'NX'))) return lock.release();
    try {
      await wallets.charge(id);
      await redis.expire(id, 2.5); ${REFUSED}
    } finally { await redis.del(id); await lock.release(); }`,
  'a default that a branch replaces': `let seconds = 0; if (amount) seconds = 20; ${withTtl("'EX', seconds")}`,
  'a time that cancels out': `const end = Date.now() + amount; ${withTtl("'EX', (end - Date.now()) / 1000")}`,
  'a tested number': `const s = amount.length / 30; ${withTtl("'EX', Number.isInteger(s) ? s : Math.ceil(s)")}`,
  ...each(
    [
      "'EX', 2500 / 1000",
      "'EX', 0",
      "'EX', '20s'",
      "'EX', Math.max(20, amount.size * 0.1)",
      "'EX', (amount.endsAt - Date.now()) / 1000",
      "'EXAT', Date.now() / 1000 + 20",
      "'PX', amount * (1 + Math.random() / 10)",
    ],
    REFUSED,
  ),
  ...each([
    "'EX', amount / 1000",
    "'EX', amount.length / 2",
    "'EX', 5 + (amount.length / 30 | 0)",
    "'EX', (amount.length - (amount.length % 10)) / 10",
    "'PX', (20 + amount.length / 50) * 1000",
    "'PX', amount * 1.5",
  ]),
});

const TIMESTAMP = '// ! timestampTtl';

expectReports('no-guessed-ttl', {
  'a deadline that a wrapper passes on': `
    await locked(key, Date.now() + 8000, () => wallets.charge(id)); ${TIMESTAMP}`,
  'a deadline in a renewal': `
    const token = randomUUID();
    if (!(await redis.set(key, token, 'EX', 20, 'NX'))) return;
    try {
      await wallets.charge(id);
      await redis.pexpire(key, Date.now() + 20_000); ${TIMESTAMP}
    } finally { await redis.eval(UNLOCK, 1, key, token); }`,
  ...each(
    [
      "'PX', Date.now() + amount",
      "'PX', new Date().getTime() + 8000",
      "'PX', +new Date() + 8000",
      "'PX', new Date(Date.now() + 8000).getTime()",
      "'EX', Math.ceil((Date.now() + amount) / 1000)",
      "'EX', String(Math.round(Date.now() / 1000) + amount + 1)",
    ],
    TIMESTAMP,
  ),
  ...each([
    "'PXAT', Date.now() + amount",
    "'EXAT', Math.floor(Date.now() / 1000) + 20",
    "'PX', amount.endsAt - Date.now()",
    "'PX', Date.now() + 8000 - amount.startedAt",
    "'PX', Date.now() + 8000 + -amount.startedAt",
    "'PX', 8000 + (Date.now() % 1000)",
    "'PX', Math.min(Date.now() + amount, 8000)",
    "'PX', Math.ceil(performance.now()) + 8000",
    "'PX', (await redis.pttl(id)) + 8000",
    "'EX', (Math.floor(Date.now() / 60_000) + 1) * 60 - Math.floor(Date.now() / 1000)",
  ]),
});

expectReports('no-guessed-ttl', {
  ...each(
    ["'EX', Math.max((await wallets.countEntries(id)) / 1000, 90)", "'EX', 20 + (await redis.llen(id)) / 50"],
    REFUSED,
  ),
  ...each([
    "'EX', Math.ceil((await wallets.countEntries(id)) / 1000)",
    "'EX', (await wallets.leaseMs(id)) / 1000",
    "'EX', amount.batchSize / 10",
  ]),
});

expectReports('no-guessed-ttl', {
  'the lifetime of a sandbox': `await locked(key, 8000, () => pool.sandboxes.create(id, { timeoutMs: 600_000 }));`,
  'the lifetime of a session': `await locked(key, 8000, () => pool.startSession({ timeout: 600_000 }));`,
  'the limit of a request that is named create': `import OpenAI from 'openai';
    const ai = new OpenAI();
    export async function answer(key, input) {
      await locked(key, 8000, () => ai.responses.create({ input }, { timeout: 600_000 })); // ! waitExceedsTtl
    }`,
});

const withOptions = (options: string, marker = ''): string =>
  withTtl('TTL', marker).replace(
    "redis.set(key, token, TTL, 'NX')",
    `pool.redis.set(key, token, ${options})`,
  );

expectReports('no-guessed-ttl', {
  'a deadline in the option PX': withOptions('{ NX: true, PX: Date.now() + 8000 }', TIMESTAMP),
  'a deadline of the type PX': withOptions(
    "{ condition: 'NX', expiration: { type: 'PX', value: Date.now() + 8000 } }",
    TIMESTAMP,
  ),
  'a deadline of the type PXAT': withOptions(
    "{ condition: 'NX', expiration: { type: 'PXAT', value: Date.now() + 8000 } }",
  ),
  "a deadline in a wrapper's own option": withOptions('{ nx: true, expiresAt: Date.now() + 8000 }'),
});

const HELPER = `${CLIENT}
export async function enter(key, ms = 20_000) {
  const token = crypto.randomUUID();
  return (await redis.set(key, token, 'EX', ms / 1000, 'NX')) && token;
}
export const leave = (key, token) => redis.delifeq(key, token);`;

const route = (head: string, ttl: string): string => `import { enter, leave } from '../lock.js';
${head}
export async function POST(rows) {
  const token = await enter('lock:ledger'${ttl && `, ${ttl}`});
  if (!token) return;
  try { await ledger.close(); } finally { if (!(await leave('lock:ledger', token))) console.warn('lost'); }
}`;

async function ttlFindings(code: string, preset: 'recommended' | 'strict', vercel = {}): Promise<string[]> {
  const { summarize } = setUp(
    { 'lock.ts': HELPER, 'api/close.ts': code, 'vercel.json': JSON.stringify(vercel) },
    { preset },
  );
  const { findings } = await summarize('api/close.ts');
  return findings.flatMap(({ rule, messageId }) => (rule.endsWith('no-guessed-ttl') ? messageId : []));
}

test('the caller is reported for an amount that its helper cannot divide', async () => {
  expect(await ttlFindings(route('', '2500'), 'recommended')).toEqual(['refusedTtl']);
  expect(await ttlFindings(route('', '3000'), 'recommended')).toEqual([]);
});

test('only strict reports a TTL that is often whole', async () => {
  expect(await ttlFindings(route('', 'rows.length * 500'), 'recommended')).toEqual([]);
  expect(await ttlFindings(route('', 'rows.length * 500'), 'strict')).toEqual(['refusedTtl']);
});

describe('a route that may run for 400 s', () => {
  const EXPORTED = 'export const maxDuration = 400;';
  const limitOf = (glob: string, maxDuration = 400) => ({ [glob]: { maxDuration } });

  test.each([
    [EXPORTED, limitOf('api/close.ts', 10)],
    ['export const config = { maxDuration: 400 };', {}],
    ['', { ...limitOf('jobs/*.ts', 10), ...limitOf('api/**/*.{js,ts}'), ...limitOf('api/*.ts', 10) }],
  ])('%s %j', async (head, functions) => {
    expect(await ttlFindings(route(head, '90_000'), 'strict', { functions })).toEqual(['shorterThanLimit']);
    expect(await ttlFindings(route(head, '420_000'), 'strict', { functions })).toEqual([]);
  });

  test("a helper's default is too short", async () => {
    expect(await ttlFindings(route(EXPORTED, ''), 'strict')).toEqual(['shorterThanLimit']);
  });

  test('a day is still too long', async () => {
    expect(await ttlFindings(route(EXPORTED, '24 * 3600 * 1000'), 'strict')).toEqual(['tooLong']);
  });

  test('recommended accepts a short TTL', async () => {
    expect(await ttlFindings(route(EXPORTED, '90_000'), 'recommended')).toEqual([]);
  });
});
