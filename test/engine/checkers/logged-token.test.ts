/** Whoever can read the log can end the lock of a request that is still at work. */
import { expect, test } from 'vitest';
import { expectMarked, judged, START } from './analyzed.ts';

const locked = (log: string): string => `${START}
  export async function pay(orderId, charge) {
    const token = randomUUID();
    if (!(await redis.set(orderId, token, 'PX', 30000, 'NX'))) return;
    ${log}
    try { await charge(orderId); } finally { await redis.eval(UNLOCK, 1, orderId, token); }
  }`;

expectMarked(['loggedToken'], {
  'as an argument': locked("console.log('took', token); // ! loggedToken"),
  'in the middle of a text': locked('console.log(`${orderId} is held by ${token} now`); // ! loggedToken'),
  'in an object that is written as JSON': locked(
    'this.logger.info(JSON.stringify({ orderId, owner: { token } })); // ! loggedToken',
  ),
  'its hash opens nothing': locked("console.log('took', hashToken(token));"),
  'nor do its first letters': locked("console.log('took', token.slice(0, 8));"),
  'the key is no secret': locked("console.log('took', orderId);"),
  'an id that the process made once tells the instances apart': `${START}
    const INSTANCE = randomUUID();
    export async function lead() {
      if (!(await redis.set('leader', INSTANCE, 'PX', 30000, 'NX'))) return;
      console.log('led by', INSTANCE);
      await redis.eval(UNLOCK, 1, 'leader', INSTANCE);
    }`,
  'the token of a lease': `
    import { releaseLease, tryAcquireLease } from 'lockproof';
    export async function pay(redis, orderId, charge) {
      const lease = await tryAcquireLease(redis, orderId, { ttlMs: 8000 });
      if (!lease) return;
      console.log(lease.key, lease);
      console.log(lease.token); // ! loggedToken
      try { await charge(); } finally { await releaseLease(lease); }
    }`,
});

test('the place is the token itself, so that a repair can put its hash there', () => {
  const code = locked('console.log({ token: orderId, owner: token });');
  const [finding] = judged(code).findings.filter(({ defect }) => defect === 'loggedToken');
  expect(code.slice(...(finding?.site.range ?? [0, 0]))).toBe('token');
  expect(code.slice(0, finding?.site.range[0])).toMatch(/owner: $/);
});
