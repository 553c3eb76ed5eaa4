import { releaseLease, renewLease, tryAcquireLease, type RedisClient } from 'lockproof';
import { answerLockScripts, type AnswerOptions } from 'lockproof/testing';
import { expect, test, vi } from 'vitest';

type Answering = RedisClient & { eval: (...args: unknown[]) => Promise<unknown> };

const answering = <T extends object>(double: T, options?: AnswerOptions): T & Answering =>
  answerLockScripts(double, options);

const RELEASE = `
  if redis.call('get', KEYS[1]) == ARGV[1] then
    return redis.call('del', KEYS[1])
  end
  return 0`;

test('a release calls del once, and no other stub', async () => {
  const redis = answering({ get: vi.fn(), del: vi.fn(), multi: vi.fn(), exec: vi.fn() });
  expect(await releaseLease(redis, 'k', 'mine')).toEqual({ released: true });
  expect(redis.del.mock.calls).toEqual([['k']]);
  expect(redis.get).not.toHaveBeenCalled();
  expect(Object.keys(redis)).toEqual(['get', 'del', 'multi', 'exec']);
});

test('the reply and the error of del reach the caller', async () => {
  const redis = answering({ del: vi.fn().mockResolvedValueOnce(0).mockRejectedValue(new Error('down')) });
  expect(await releaseLease(redis, 'k', 'mine')).toEqual({ released: false, reason: 'absent' });
  await expect(releaseLease(redis, 'k', 'mine', { throws: true })).rejects.toThrow('down');
  expect(redis.del).toHaveBeenCalledTimes(2);
});

test('a renewal passes the TTL in the unit of the method', async () => {
  const [expire, pExpire] = [vi.fn(), vi.fn()];
  expect(await renewLease(answering({ expire }), 'k', 'mine', 30_000)).toBe(true);
  expect(await renewLease(answering({ pExpire }), 'k', 'mine', 500, { exact: true })).toBe(true);
  expect([expire.mock.calls, pExpire.mock.calls]).toEqual([[['k', 30]], [['k', 500]]]);
});

test("with checkOwner, each instance of a fake keeps another holder's key", async () => {
  class Fake {
    readonly #values = new Map([['k', 'mine']]);
    get = (key: string): string | undefined => this.#values.get(key);
    unlink(key: string): boolean {
      return this.#values.delete(key);
    }
  }
  answerLockScripts(Fake, { checkOwner: true });
  for (const redis of [new Fake(), new Fake()] as (Fake & Answering)[]) {
    expect(await releaseLease(redis, 'k', 'other')).toEqual({ released: false, reason: 'taken' });
    expect(await releaseLease(redis, 'k', 'mine')).toEqual({ released: true });
    expect(await releaseLease(redis, 'k', 'mine')).toEqual({ released: false, reason: 'absent' });
  }
});

test.each([
  ['ioredis', [1, 'k', 'mine']],
  ['node-redis', [{ keys: ['k'], arguments: ['mine'] }]],
  ['Upstash', [['k'], ['mine']]],
])('the script of a fix without the runtime is answered as %s sends it', async (_, operands) => {
  const redis = answering({ get: () => 'mine', del: vi.fn() }, { checkOwner: true });
  expect(await redis.eval(RELEASE, ...operands)).toBe(1);
  expect(redis.del.mock.calls).toEqual([['k']]);
});

test("other scripts go to the double's own eval, which stays a mock", async () => {
  const redis = { del: vi.fn(), eval: vi.fn<(script: string) => string>() };
  answerLockScripts(redis);
  redis.eval.mockReturnValueOnce('own');
  await releaseLease(redis, 'k', 'mine');
  expect(redis.eval('return 7')).toBe('own');
  expect(redis.eval).toHaveBeenCalledExactlyOnceWith('return 7');
});

test('a double without del goes on answering a release with its own eval', async () => {
  const redis = answerLockScripts({ expire: vi.fn(), eval: vi.fn().mockResolvedValue(1) });
  expect(await redis.eval(RELEASE, 1, 'k', 'mine')).toBe(1);
  await renewLease(redis, 'k', 'mine', 2_000);
  expect(redis.eval).toHaveBeenCalledExactlyOnceWith(RELEASE, 1, 'k', 'mine');
  expect(redis.expire.mock.calls).toEqual([['k', 2]]);
});

test('what a double cannot do is named', async () => {
  expect(() => answerLockScripts(undefined as never)).toThrow('double must be an object or a class');
  await expect(answering({}).eval(RELEASE, 1, 'k', 'mine')).rejects.toThrow('needs a del or unlink');
  await expect(tryAcquireLease(answering({}), 'k', { ttlMs: 1000 })).rejects.toThrow('use InMemoryRedis');
});

test('a copy of a double answers with its own methods', async () => {
  const original = answerLockScripts({ del: vi.fn(), expire: vi.fn() });
  const copy = { ...original, del: vi.fn(), expire: vi.fn() } as typeof original & Answering;
  await releaseLease(copy, 'k', 'mine');
  await renewLease(copy, 'k', 'mine', 2_000);
  expect([copy.del.mock.calls, copy.expire.mock.calls]).toEqual([[['k']], [['k', 2]]]);
  expect([original.del.mock.calls, original.expire.mock.calls]).toEqual([[], []]);
});

test('an eval that is replaced after the first use gets the next script', async () => {
  const redis = answering({ del: vi.fn() });
  await releaseLease(redis, 'k', 'mine');
  redis.eval = () => Promise.resolve(0);
  expect(await releaseLease(redis, 'k', 'mine')).toEqual({ released: false, reason: 'taken' });
  expect(redis.del).toHaveBeenCalledOnce();
});
