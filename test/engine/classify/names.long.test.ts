/** Behaviour ranks above names, and names match whole words. */
import { expect, test } from 'vitest';
import { hasLockWord, isMarkerWord } from '../../../eslint-plugin/engine/knowledge/vocabulary.ts';
import { isInShare } from '../../support/share.ts';
import { judged } from '../checkers/analyzed.ts';

/** Ordinary names, among them words that contain a heuristic's word and the heuristics' own words. */
const NAMES = `
  account address admin agenda album alert all archive article asset auction audit avatar backup badge balance banner basket batch beat
  bid billing block blog board bonus booking branch budget build bundle cache calendar campaign cancel captcha card cart catalog channel
  chat checkout claim cleanup clear clock close comment concert config contact contract cooldown counter coupon course credit customer dashboard debounce
  dedupe delivery deploy deposit destroy device digest discount document download draft driver drop election email employee enforce error event evict
  exam expired export extend failure feed file finish flight flock flush folder footprint force forecast form free game gift group
  heartbeat hold hotel hotpot idempotency image import inbox index install inventory invite invoice item job journal leaderboard leave ledger lesson
  license listing loan lockout login mail match media meeting member menu message metric migration nonce note notified offer once online
  order orphan otp owner package page parcel pattern payment payout payroll photo plan player please poll prefix presence preset price
  processed product profile purge queue quota quote rating receipt refresh refund release remove renew replay report resend reset retry review
  room route schedule seat seen session shipment sms stale stock sync takeover throttle ticket token touch unlock verification wallet window`
  .trim()
  .split(/\s+/);

const SHAPES = [
  {
    shape: 'a release in finally',
    body: `if (!(await redis.set(key, '1', 'EX', 9, 'NX'))) return;
      try { await save(id); } finally { await redis.del(key); }`,
    defects: ['fixedValue', 'blindDelete'],
  },
  {
    shape: 'an early return',
    body: `if (!(await redis.set(key, '1', 'EX', 9, 'NX'))) return;
      if (!(await load(id))) return;
      await save(id);
      await redis.del(key);`,
    defects: ['fixedValue', 'leavesLocked', 'blindDelete'],
  },
  {
    shape: 'an ignored reply',
    body: `await redis.set(key, '1', 'EX', 9, 'NX');
      try { await save(id); } finally { await redis.del(key); }`,
    defects: ['fixedValue', 'uncheckedAcquire', 'blindDelete'],
  },
  {
    shape: 'no NX',
    body: `if (await redis.get(key)) return;
      await redis.set(key, '1', 'EX', 9);
      try { await save(id); } finally { await redis.del(key); }`,
    defects: ['fixedValue', 'checkThenSet', 'blindDelete'],
  },
  {
    shape: 'a comparison in the client',
    body: `const mine = crypto.randomUUID();
      if (!(await redis.set(key, mine, 'EX', 9, 'NX'))) return;
      try { await save(id); } finally { if ((await redis.get(key)) === mine) await redis.del(key); }`,
    defects: ['compareInClient'],
  },
];

test.each(SHAPES)(
  'a lock with $shape has the same findings under other names',
  ({ shape, body, defects }) => {
    expect(new Set(NAMES).size).toBe(200);
    const expected = defects.map((defect) => `confirmed ${defect}`).join();
    const deviations = NAMES.filter((name) => isInShare(0.25, shape, name)).flatMap((name) => {
      const { findings } = judged(
        `exports.${name} = async (redis, id) => { const key = '${name}:' + id; ${body} };`,
      );
      const found = findings
        .filter(({ defect }) => defect !== 'unrenewedLease')
        .map(({ confidence, defect }) => `${confidence} ${defect}`)
        .join();
      return found === expected ? [] : `${name}: ${found}`;
    });
    expect(deviations).toEqual([]);
  },
);

test('lock words match whole words in any case style', () => {
  const locks = ['JobLock', 'JOB_LOCK', 'job:lock:7', 'DBLock', 'redislock', 'lockkey', 'unLock', 'lease2'];
  const others = ['block', 'Clock', 'sherlock', 'release', 'please', 'leaderBoard', 'lockOut', 'isLocked'];
  expect([...locks, ...others].filter(hasLockWord)).toEqual(locks);
});

test('marker words match whole words', () => {
  expect(['concert:', 'hotpot:', 'sendOnce', 'otp:7'].filter(isMarkerWord)).toEqual(['sendOnce', 'otp:7']);
});
