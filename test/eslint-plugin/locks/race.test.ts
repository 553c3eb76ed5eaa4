/** What a hover and a picture tell of a finding: who does what, on which line, and whose lock it is then. */
import { expect, it } from 'vitest';
import { findingOf } from '../../support/hosts/api.ts';

const HEAD = `import { Redis } from 'ioredis';
import { randomUUID } from 'node:crypto';
const redis = new Redis();
const UNLOCK = "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1]) end return 0";
`;

/** The race behind the first report of a rule: `who deed: code`, the holder after it, and a mark for the step that does the harm. */
async function raceOf(rule: string, code: string) {
  const text = HEAD + code;
  const { race } = await findingOf(rule, text);
  return (
    race && {
      ...race,
      steps: race.steps.map(
        ({ who, deed, range, holder, isHarm }) =>
          `${who} ${deed}${range ? `: ${text.slice(...range)}` : ''} | ${holder ?? 'free'}${isHarm ? ' !' : ''}`,
      ),
    }
  );
}

const SET = "redis.set(key, token, 'PX', 8000, 'NX')";

const locked = (release: string, { acquire = SET, work = 'await work();' } = {}) =>
  `export async function run(key, work) {
  const token = randomUUID();
  if (!(await ${acquire})) return;
  try {
    ${work}
  } finally {
    ${release}
  }
}`;

it('a blind DEL: A outlives its lock, and deletes that of B', async () => {
  expect(await raceOf('no-blind-release', locked('await redis.del(key);'))).toEqual({
    key: 'key',
    ttlMs: 8000,
    steps: [
      `A takes: ${SET} | A`,
      'A outlives: work() | free',
      `B takes: ${SET} | B`,
      'A deletes: redis.del(key) | free !',
    ],
    cost: 'thirdEnters',
  });
});

it('a stale lock that is removed ahead of the acquire: A has read it, and was not refused', async () => {
  const code = locked('await redis.eval(UNLOCK, 1, key, token);').replace(
    'const token',
    'if (Number(await redis.get(key)) < Date.now() - 9000) await redis.del(key);\n  const token',
  );
  expect((await raceOf('no-get-then-del', code))?.steps).toEqual([
    `B takes: ${SET} | B`,
    'A reads: redis.get(key) | B',
    'A deletes: redis.del(key) | free !',
  ]);
});

it('a shutdown hook deletes the key of a request that has outlived its lock', async () => {
  const code = `const held = new Set();
process.on('SIGTERM', async () => { for (const each of held) await redis.del(each); });
${locked('await redis.eval(UNLOCK, 1, key, token);', { work: 'held.add(key); await work();' })}`;
  expect((await raceOf('no-blind-release', code))?.steps).toEqual([
    `A takes: ${SET} | A`,
    'A outlives: work() | free',
    `B takes: ${SET} | B`,
    'A deletes: redis.del(each) | free !',
  ]);
});

it('GET, then DEL: the lock changes hands between the look and the act', async () => {
  const release = 'if ((await redis.get(key)) === token) await redis.del(key);';
  expect((await raceOf('no-get-then-del', locked(release)))?.steps).toEqual([
    `A takes: ${SET} | A`,
    'A reads: redis.get(key) | A',
    'A outlives | free',
    `B takes: ${SET} | B`,
    'A deletes: redis.del(key) | free !',
  ]);
});

it('no TTL: A crashes before its release, and nobody gets the lock again', async () => {
  const acquire = "redis.set(key, token, 'NX')";
  expect(await raceOf('require-expiry', locked('await redis.del(key);', { acquire }))).toEqual({
    key: 'key',
    ttlMs: null,
    steps: [`A takesForever: ${acquire} | A`, 'A dies: redis.del(key) | A !', `B isRefused: ${acquire} | A`],
    cost: 'lockedForever',
  });
});

it('a TTL in a second command: A crashes before it', async () => {
  const code = locked('await redis.del(key);', {
    acquire: 'redis.setnx(key, token)',
    work: 'await redis.expire(key, 8);\n    await work();',
  });
  expect((await raceOf('require-expiry', code))?.steps[1]).toBe('A dies: redis.expire(key, 8) | A !');
});

it('a fixed value: the release of A takes the lock of B for its own', async () => {
  const acquire = "redis.set(key, 'locked', 'PX', 8000, 'NX')";
  const release = "await redis.eval(UNLOCK, 1, key, 'locked');";
  expect((await raceOf('require-unique-token', locked(release, { acquire })))?.steps.slice(2)).toEqual([
    `B takesAlike: ${acquire} | B`,
    `A deletes: redis.eval(UNLOCK, 1, key, 'locked') | free !`,
  ]);
});

it('an acquire whose answer nobody reads: A works beside B', async () => {
  const acquire = "redis.set('stock:lock', randomUUID(), 'PX', 8000, 'NX')";
  const code = `export async function run(work) {
  await ${acquire};
  await work();
  await redis.del('stock:lock');
}`;
  expect(await raceOf('no-unchecked-acquire', code)).toMatchObject({
    steps: [`B takes: ${acquire} | B`, `A ignoresRefusal: ${acquire} | B !`],
    cost: 'bothWork',
  });
});

it('a release whose answer nobody reads: A does not learn that it was alone no longer', async () => {
  expect(
    (await raceOf('no-unchecked-release', locked('await redis.eval(UNLOCK, 1, key, token);')))?.steps,
  ).toEqual([
    `A takes: ${SET} | A`,
    'A outlives: work() | free',
    `B takes: ${SET} | B`,
    'A ignoresLoss: redis.eval(UNLOCK, 1, key, token) | B !',
  ]);
});

it('a renewal that asks nobody: A keeps the lock of B alive', async () => {
  const work = 'await work();\n    await redis.pexpire(key, 8000);\n    await work();';
  const code = locked('await redis.eval(UNLOCK, 1, key, token);', { work });
  expect((await raceOf('no-blind-renew', code))?.steps.at(-1)).toBe(
    'A extends: redis.pexpire(key, 8000) | B !',
  );
});

it('a way out without a release: B waits', async () => {
  const code = `export async function run(key, work) {
  const token = randomUUID();
  if (!(await ${SET})) return;
  await work();
  await redis.eval(UNLOCK, 1, key, token);
}`;
  expect(await raceOf('require-release', code)).toMatchObject({
    steps: [`A takes: ${SET} | A`, 'A throws: work() | A !', `B isRefused: ${SET} | A`],
    cost: 'lockedUntilExpiry',
  });
});

it('names the function and what Redis answers', async () => {
  const { race } = await findingOf('no-blind-release', HEAD + locked('await redis.del(key);'));
  expect(race?.steps.at(-1)).toMatchObject({ within: 'run', redis: { command: 'DEL', reply: '1' } });
});

it('has nothing to draw where two requests do not meet', async () => {
  const code = locked('await redis.eval(UNLOCK, 1, key, token);', {
    work: 'console.log(token);\n    await work();',
  });
  expect(await raceOf('no-token-in-logs', code)).toBeNull();
});

const inLease = (before: string, work: string, options = '{ ttlMs: 3000 }') => `
import { PrismaClient } from '@prisma/client';
import { createLocks } from 'lockproof';
const locks = createLocks(redis), prisma = new PrismaClient();
export async function sell(id) {
  ${before}
  await locks.withLock('item:' + id, ${options}, async () => { ${work} });
}`;

const deedsOf = async (rule: string, code: string) =>
  (await raceOf(rule, code))?.steps.map((step) => step.replace(/:.*\|/s, ' |'));

it('a stale read: B is run between the read and the acquire', async () => {
  const code = inLease(
    'const item = await prisma.item.findUnique({ where: { id } });',
    'await prisma.item.update({ where: { id }, data: { stock: item.stock - 1 } });',
  );
  expect(await deedsOf('no-stale-read', code)).toEqual([
    'A reads | free',
    'B takes | B',
    'B deletes | free',
    'A takes | A',
    'A writes | A !',
  ]);
});

it('a wait beyond the TTL: B is run once the lock has expired', async () => {
  const code = inLease('', 'await sleep(9000); await send(id);', '{ ttlMs: 3000, renew: false }');
  expect(await deedsOf('no-guessed-ttl', code)).toEqual([
    'A takes | A',
    'A outlives | free !',
    'B takes | B',
  ]);
});

it('shows no step of B if the program keeps it from Redis', async () => {
  const code = `let hasRun = false;
export async function run(key, work) {
  if (hasRun) return;
  hasRun = true;
  const token = randomUUID();
  if (!(await ${SET})) return;
  await work();
  await redis.eval(UNLOCK, 1, key, token);
}`;
  expect(await deedsOf('require-release', code)).toEqual(['A takes | A', 'A throws | A !']);
});

it('a hold that has expired: B takes it, and A still pays', async () => {
  const hold = "redis.set(`seat:hold:${seat}`, userId, 'EX', 300, 'NX')";
  const code = `export const hold = (seat, userId) => ${hold};
export async function pay(seat, userId) {
  await charge(seat, userId);
  await redis.eval(UNLOCK, 1, \`seat:hold:\${seat}\`, userId);
}`;
  expect((await raceOf('no-ignored-lease-loss', code))?.steps).toEqual([
    `A takes: ${hold} | A`,
    'A outlives | free',
    `B takes: ${hold} | B`,
    'A writes: charge(seat, userId) | B !',
  ]);
});

it("a follower: B leads, and A's timer works all the same", async () => {
  const campaign = "redis.set('mail:leader', id, 'PX', 9000, 'NX')";
  const code = `const id = randomUUID();
let leads = false;
export async function start() {
  leads = !!(await ${campaign});
  setInterval(async () => (leads = !!(await redis.set('mail:leader', id, 'IFEQ', id, 'PX', 9000))), 3000);
  setInterval(async () => {
    if (!leads) console.info('following');
    await sendMail();
  }, 1000);
}`;
  expect((await raceOf('no-unchecked-acquire', code))?.steps).toEqual([
    `B takes: ${campaign} | B`,
    `A isRefused: ${campaign} | B`,
    'A writes: sendMail() | B !',
  ]);
});
