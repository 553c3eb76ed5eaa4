/** A TTL in the wrong unit: the lock is gone before the work begins, or stays for hours after a crash. */
import { expect, test } from 'vitest';
import { expectMarked, judged, START } from './analyzed.ts';

const locked = (take: string): string => `${START}
  const TTL = 30;
  export async function pay(orderId, ttlMs, charge) {
    const token = randomUUID();
    if (!(await ${take})) return;
    try { await charge(orderId); } finally { await redis.eval(UNLOCK, 1, orderId, token); }
  }`;

expectMarked(['wrongUnit'], {
  '30 ms: a second payment runs beside the first': locked(
    "redis.set(orderId, token, 'PX', 30, 'NX') // ! wrongUnit\n    ",
  ),
  'the same by a name': locked("redis.set(orderId, token, 'PX', TTL, 'NX') // ! wrongUnit\n    "),
  'after a crash the order stays locked for eight hours': locked(
    'redis.set(orderId, token, { EX: 30 * 1000, NX: true }) // ! wrongUnit\n    ',
  ),
  'to a lock library': `
    import Redlock from 'redlock';
    export async function pay(redlock: Redlock, orderId, charge) {
      const lock = await redlock.acquire([orderId], 30); // ! wrongUnit
      try { await charge(); } finally { await lock.release(); }
    }`,
  '30 seconds': locked("redis.set(orderId, token, 'EX', TTL, 'NX')"),
  'a length that the caller says': locked("redis.set(orderId, token, 'PX', ttlMs, 'NX')"),
});

const factsOf = (code: string) =>
  judged(code).locks.map(({ ttl, renewed }) => ({
    ms: ttl?.ms ?? null,
    at: ttl && code.slice(...ttl.site.range),
    renewed,
  }));

test('each lock tells its TTL, so that a rule can compare it with the measured time of the work', () => {
  expect(factsOf(locked("redis.set(orderId, token, 'EX', 60 * 60, 'NX')"))).toEqual([
    { ms: 3_600_000, at: '60 * 60', renewed: false },
  ]);
  expect(factsOf(locked("redis.set(orderId, token, 'PX', ttlMs, 'NX')"))).toEqual([
    { ms: null, at: null, renewed: false },
  ]);
  // Only the client's own code tells whether it counts seconds.
  expect(factsOf(locked('redis.setNX(orderId, token, 900_000)'))).toMatchObject([{ ms: null }]);
});

test('a long TTL that is renewed by another function is no lost hour', () => {
  const code = `${START}
    export class Leader {
      token = randomUUID();
      async lead() { return (await redis.set('leader', this.token, 'EX', 3600, 'NX')) === 'OK'; }
      async renew() { return (await redis.eval(EXTEND, 1, 'leader', this.token, 3600000)) === 1; }
      async resign() { return redis.eval(UNLOCK, 1, 'leader', this.token); }
    }`;
  const facts = factsOf(code).filter(({ ms }) => ms !== null);
  expect(facts.length).toBeGreaterThan(0);
  for (const { renewed } of facts) expect(renewed).toBe(true);
});
