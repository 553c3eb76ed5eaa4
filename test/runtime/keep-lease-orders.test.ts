/** Callers that share one token acquire, are refused, lose their locks and release them, in random orders. SEED picks others. */
import { randomUUID } from 'node:crypto';
import * as fc from 'fast-check';
import { keepLease, releaseLease, trackLease, type LockLease } from 'lockproof';
import { InMemoryRedis } from 'lockproof/testing';
import { expect, onTestFinished, test, vi } from 'vitest';
import { IS_DEEP } from '../support/depth.ts';
import { hear } from '../support/hear.ts';

const TTL_MS = 30_000;
const KEYS = ['a', 'b', 'c', 'd'];
const RUNS = { seed: Number(process.env.SEED ?? 1), numRuns: IS_DEEP ? 20_000 : 1_000 };

interface Caller {
  /** Whether it calls `keepLease`. */
  keeps: boolean;
  phase: 'tracked' | 'granted' | 'working';
  lease?: LockLease | null;
}

/** Each key has one caller at a time, as `trackLease` demands. */
class Run {
  readonly store = new InMemoryRedis();
  readonly token = randomUUID();
  readonly callers = new Map<string, Caller>();
  releaseCount = 0;

  /** Takes the key's caller one step further, so that the SETs of several callers overlap. */
  async proceed(key: string, keeps: Caller['keeps']): Promise<void> {
    const { store, token, callers } = this;
    const caller = callers.get(key);
    if (!caller) {
      // A key that still has the token was left to expire by its last caller.
      if ((await store.get(key)) === token) return;
      trackLease(store, key, token, TTL_MS);
      callers.set(key, { keeps, phase: 'tracked' });
    } else if (caller.phase === 'tracked') {
      caller.phase = 'granted';
      if (await store.get(key)) callers.delete(key);
      else await store.set(key, token, TTL_MS);
    } else if (caller.phase === 'granted') {
      caller.phase = 'working';
      if (caller.keeps) caller.lease = keepLease(token, key);
    }
  }

  async acquire(key: string, keeps: Caller['keeps']): Promise<void> {
    do await this.proceed(key, keeps);
    while (this.isAcquiring(key));
  }

  isAcquiring(key: string): boolean {
    return (this.callers.get(key)?.phase ?? 'working') !== 'working';
  }

  async finish(key: string, by: 'lease' | 'token' | 'script' | 'expiry', isLastStep: boolean): Promise<void> {
    const { store, token } = this;
    const caller = this.callers.get(key);
    if (caller?.phase !== 'working') return;
    if (isLastStep) this.callers.delete(key);
    if (by === 'token') await releaseLease(store, key, token);
    if (by === 'script' && (await store.get(key)) === token) await store.del(key);
    if (by === 'expiry' || (by !== 'lease' && isLastStep)) caller.lease?.letExpire();
    if (by !== 'lease') return;
    const readOthers = () =>
      Promise.all(KEYS.filter((other) => other !== key).map((other) => store.get(other)));
    const before = await readOthers();
    const outcome = await caller.lease?.release();
    expect(await readOthers()).toEqual(before);
    if (!outcome?.released) return;
    expect(await store.get(key)).not.toBe(token);
    this.releaseCount += 1;
  }
}

const key = fc.constantFrom(...KEYS);
const keeps = fc.constantFrom(true, true, true, false);
const by = fc.constantFrom('lease', 'lease', 'lease', 'token', 'script', 'expiry');
const step = fc.oneof(
  { weight: 3, arbitrary: fc.record({ type: fc.constantFrom('acquire', 'proceed'), key, keeps }) },
  { weight: 2, arbitrary: fc.record({ type: fc.constant('finish'), key, by, isLastStep: fc.boolean() }) },
  {
    weight: 1,
    arbitrary: fc.record({ type: fc.constantFrom('rival takes', 'key vanishes', 'time passes'), key }),
  },
);

test("no release removes another caller's key", { timeout: 600_000 }, async () => {
  hear('lost');
  let run = new Run();
  let releaseCount = 0;
  // `trackLease` reads the time of the process.
  const now = vi.spyOn(performance, 'now').mockImplementation(() => run.store.clock.now());
  onTestFinished(() => {
    now.mockRestore();
  });
  const property = fc.property(fc.array(step, { maxLength: 40, size: 'max' }), async (steps) => {
    run = new Run();
    now.mockClear();
    for (const next of steps) {
      if (next.type === 'acquire' || next.type === 'proceed') {
        await run[next.type](next.key, next.keeps);
      } else if (next.type === 'finish') {
        await run.finish(next.key, next.by, next.isLastStep);
      } else if (next.type === 'time passes') {
        // `keepLease` directly follows the SET.
        if (!KEYS.some((each) => run.isAcquiring(each))) await run.store.clock.advance(0.4 * TTL_MS);
      } else {
        await (next.type === 'rival takes'
          ? run.store.set(next.key, 'rival', TTL_MS)
          : run.store.del(next.key));
      }
      await run.store.clock.advance(1);
    }
    releaseCount += run.releaseCount;
  });
  await fc.assert(property, RUNS);
  expect(releaseCount).toBeGreaterThan(RUNS.numRuns / 10);
});
