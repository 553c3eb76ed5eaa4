/** A call that cannot have a TTL always throws, so it does not compile. Every call that may have one does. */
import { expect, test } from 'vitest';
import type { Block } from './pages/page.ts';
import { typeErrors } from './pages/types.ts';

const GIVEN = `
import { acquireLease, createLocks, tryAcquireLease, withLock } from 'lockproof';
import type { AcquireOptions, Locks, OptionsInput } from 'lockproof';
declare const options: AcquireOptions;
declare const untyped: any;
const bare = createLocks(redis);
const patient = createLocks(redis, { waitMs: 500 });
const timed = createLocks(redis, { ttlMs: 500 });
const job = async () => 7;
`;

const WRONG = [
  "withLock(redis, 'k', {}, job)",
  "withLock(redis, 'k', { waitMs: 500 }, job)",
  "acquireLease(redis, 'k', {})",
  "tryAcquireLease(redis, 'k', { renew: true })",
  "bare.withLock('k', job)",
  "bare.withLock('k', { waitMs: 500 }, job)",
  "bare.acquire('k')",
  "bare.resume('k', 'token')",
  "bare.resume('k', 'token', { rotate: false })",
  "patient.tryAcquire('k', { fair: false })",
  "createLocks(redis, {}).acquire('k')",
];

const MISSPELT = [
  "acquireLease(redis, 'k', { ttlMs: 500, wait: 500 })",
  "bare.acquire('k', { ttlMs: 500, wait: 500 })",
  "timed.acquire('k', { wait: 500 })",
  'createLocks(redis, { ttlMs: 500, wait: 500 })',
];

const RIGHT = [
  "const n: number = await withLock(redis, 'k', { ttlMs: '500' }, async (lease) => lease.ttlMs)",
  "withLock<number>(redis, 'k', { ttlMs: 500, waitMs: 500 }, job)",
  "acquireLease(redis, 'k', options); acquireLease(redis, 'k', { ...options, fair: false })",
  "acquireLease(redis, 'k', untyped); createLocks(redis, untyped).acquire('k')",
  "const wider = { ttlMs: 500, name: 'k' }; acquireLease(redis, 'k', wider); createLocks(redis, wider).acquire('k')",
  "<O extends AcquireOptions>(own: O) => [acquireLease(redis, 'k', own), createLocks(redis, own).acquire('k')]",
  "(own?: OptionsInput) => [createLocks(redis, own).acquire('k'), bare.acquire('k', own), timed.acquire('k', own)]",
  "(own: AcquireOptions = {}) => [withLock(redis, 'k', own, job), bare.withLock('k', own, job)]",
  "(own: Parameters<typeof acquireLease>[2]) => acquireLease(redis, 'k', own)",
  "bare.withLock('k', { ttlMs: 500 }, job); bare.withLock<number>('k', { ttlMs: 500, waitMs: 1 }, job)",
  "bare.acquire('k', options); bare.resume('k', 'token', { ttlMs: 500, rotate: false }); bare.inspect('k')",
  "const n: number = await timed.withLock('k', async (lease) => lease.ttlMs)",
  "timed.withLock('k', { waitMs: 500 }, job); timed.tryAcquire('k'); timed.resume('k', 'token')",
  "const all: Locks[] = [bare, patient, timed]; all[0]?.acquire('k')",
  "const made: ReturnType<typeof createLocks> = bare; made.acquire('k')",
  'let one = timed; one = locks; one = createLocks(redis, { ttlMs: 500, fence: true })',
  "[bare, timed][id]?.acquire('k', { ttlMs: 500 }); (id ? bare : timed).withLock('k', { ttlMs: 500 }, job)",
  "(given?: Locks) => (given ?? createLocks(redis)).withLock('k', job)",
  "(id ? timed : createLocks(redis, { ttlMs: 500, fence: true })).withLock('k', job)",
  'let one = bare; one = timed',
  "const fake: Pick<Locks, 'tryAcquire'> = { tryAcquire: async (_key, _options) => null }",
];

const blocks = [...WRONG, ...MISSPELT, ...RIGHT].map((name) => ({ name, code: GIVEN + name }) as Block);
const errors = new Map([...typeErrors(blocks)].map(([{ name }, found]) => [name, found.join('\n')]));

test.each(WRONG)('%s does not compile', (call) => {
  expect(errors.get(call)).toMatch(/ttlMs|Expected \d arguments/);
});

test.each(MISSPELT)('%s names the unknown option', (call) => {
  expect(errors.get(call)).toContain("'wait'");
});

test.each(RIGHT)('%s compiles', (call) => {
  expect(errors.get(call)).toBe('');
});
