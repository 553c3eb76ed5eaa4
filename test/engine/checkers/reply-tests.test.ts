/** Two requests sell the last seat when the test of the reply lets both in. */
import { expect, test } from 'vitest';
import { expectMarked, judged, START } from './analyzed.ts';

const sell = (take: string): string => `${START}
  export async function sell(seat, pay) {
    const token = randomUUID();
    ${take}
    try {
      await pay(seat);
    } finally {
      if ((await redis.eval(UNLOCK, 1, seat, token)) !== 1) console.warn('lost');
    }
  }`;

expectMarked(['cannotFail', 'invertedReply', 'uncheckedAcquire'], {
  'SETNX answers 0 for a busy seat, not null': sell(
    'if ((await redis.setnx(seat, token)) === null) return; // ! cannotFail',
  ),
  'both answers are let in':
    sell(`const reply = await redis.set(seat, token, 'PX', 8000, 'NX'); // ! cannotFail
    if (reply !== 'OK' && reply !== null) return;`),
  'a function that is told the answer may throw': sell(
    "ensure(await redis.set(seat, token, 'PX', 8000, 'NX'));",
  ),
  'so may one that only a refused request calls': sell(
    "if (!(await redis.set(seat, token, 'PX', 8000, 'NX'))) errors.conflict(seat);",
  ),
  'an answer to the customer stops nobody': sell(
    "if (!(await redis.set(seat, token, 'PX', 8000, 'NX'))) res.status(409).json({}); // ! uncheckedAcquire",
  ),
  'a busy seat is only logged':
    sell(`const reply = await redis.set(seat, token, 'PX', 8000, 'NX'); // ! uncheckedAcquire
    if (reply !== 'OK') console.warn('busy');`),
  'who holds the seat decides, in a way that nobody can follow':
    sell(`const reply = await redis.set(seat, token, 'PX', 8000, 'NX');
    if (reply !== 'OK' && !isGone(await redis.get(seat))) return;`),
  'ioredis brings a pair for each command of a transaction, which is there for a busy seat, too':
    sell(`const [taken] = await redis.multi().set(seat, token, 'PX', 8000, 'NX').exec(); // ! uncheckedAcquire
    if (!taken) return;`),
  'the second of the pair tells':
    sell(`const [[, taken]] = await redis.multi().set(seat, token, 'PX', 8000, 'NX').exec();
    if (!taken) return;`),
  'a test that can fail': sell("if ((await redis.set(seat, token, 'PX', 8000, 'NX')) !== 'OK') return;"),
  'the answers are counted, whatever they are': `${START}
    const take = async (node, seat) => ({ node, taken: (await redis.set(seat, '1', 'PX', 8000, 'NX')) !== null });
    export async function sell(seat, pay, nodes) {
      const votes = await Promise.all(nodes.map((node) => take(node, seat))); // ! uncheckedAcquire
      await pay(votes.length);
      await redis.del(seat);
    }`,
  'with GET, only the request that did not get the seat sells it': `${START}
    export async function sell(seat, pay) {
      const token = randomUUID();
      if (await redis.set(seat, token, 'PX', 8000, 'NX', 'GET')) await pay(seat); // ! invertedReply
      await redis.eval(UNLOCK, 1, seat, token);
    }`,
  'with GET, null says that the seat was free': sell(
    "if ((await redis.set(seat, token, 'PX', 8000, 'NX', 'GET')) !== null) return;",
  ),
});

test('the reason can be told: what is compared, and what the reply can be', () => {
  const { findings } = judged(sell('if ((await redis.setnx(seat, token)) === null) return;'));
  const [finding] = findings.filter(({ defect }) => defect === 'cannotFail');
  expect(finding?.compared?.with).toEqual([null]);
  expect(finding?.compared?.replies).not.toContain(null);
});

const locked = (test: string): string => `
  import { createClient } from 'redis';
  const client = createClient();
  export async function sell(seat, pay) {
    if (${test}) return;
    try { await pay(seat); } finally { await client.del(seat); }
  }`;

const defects = (code: string, redis: number): string[] =>
  judged(code, { redis }).findings.flatMap(({ defect }) => (defect === 'cannotFail' ? [defect] : []));

test('versions of node-redis answer SETNX differently, so the same test is right in one and lets everybody in with the other', () => {
  const code = locked("(await client.setNX(seat, 'x')) === false");
  expect(defects(code, 4)).toEqual([]);
  expect(defects(code, 5)).toEqual(['cannotFail']);
});

test('redis 3 answers true before the server has said anything', () => {
  const code = locked("!(await client.set(seat, 'x', 'NX', 'PX', 8000))");
  expect(defects(code, 3)).toEqual(['cannotFail']);
  expect(defects(code, 4)).toEqual([]);
});

const TAKE = "const reply = await redis.set(seat, token, 'PX', 8000, 'NX');";

expectMarked(['uncheckedAcquire', 'leavesLocked'], {
  'a test that can be evaluated only for OK is still a test': sell(
    `${TAKE} if (String(reply).localeCompare('OK')) return;`,
  ),
  'the exit of a test that is not understood belongs to the refused request': sell(
    `${TAKE} const isTaken = isOk(reply); if (!isTaken) return;`,
  ),
  'a later exit does not': sell(`${TAKE} const isTaken = isOk(reply); if (!isTaken) return;
    if (await isSold(seat)) return; // ! leavesLocked`),
});

const UNLOCKED = 'await redis.eval(UNLOCK, 1, seat, token);';
const CHECKED = "if (!(await redis.eval(UNLOCK, 1, seat, token))) console.warn('lost');";
const holding = (body: string): string => `${START}
  export async function sell(seat, pay) {
    const token = randomUUID();
    if (!(await redis.set(seat, token, 'PX', 8000, 'NX'))) return;
    ${body}
  }`;

expectMarked(['uncheckedRelease'], {
  'a case backs out': holding(
    `switch (await stateOf(seat)) { case 'sold': ${UNLOCKED} return; } await pay(seat); ${CHECKED}`,
  ),
  'a branch without work backs out, though it does not exit': holding(
    `if (await redis.exists('free:' + seat)) { await pay(seat); ${CHECKED} } else { ${UNLOCKED} }`,
  ),
  'a branch with work does not': holding(`if (await redis.exists('free:' + seat)) { await pay(seat);
    ${UNLOCKED} // ! uncheckedRelease
    } else { ${UNLOCKED} }`),
});

test('an unknown test of a release counts, although the acquire has passed the same one', () => {
  const { findings, bases } = judged(`${START}
    const LOCK = "if redis.call('set', KEYS[1], ARGV[1], 'NX', 'PX', 8000) then return 1 end return 0";
    export async function sell(seat, pay, replies) {
      const token = randomUUID();
      const taken = await redis.eval(LOCK, 1, seat, token);
      if (!taken || taken === replies.refused) return;
      try { await pay(seat); }
      finally { if ((await redis.eval(UNLOCK, 1, seat, token)) === replies.refused) console.warn('lost'); }
    }`);
  expect(findings.map(({ defect }) => defect)).not.toContain('uncheckedRelease');
  expect(bases.map(({ name }) => name)).toContain('lossHandled');
});
