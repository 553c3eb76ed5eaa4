/** Runs a generated project on a real Redis before and after its fixes. Expiry is forced, never waited for. */
import { deepStrictEqual, ok } from 'node:assert';
import * as crypto from 'node:crypto';
import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { compileFunction } from 'node:vm';
import type { Redis } from 'ioredis';
import * as lockproof from 'lockproof';
import { LOST_CHANNEL } from 'lockproof/events';
import { vi } from 'vitest';
import { requireOwnProcess } from '../../../support/own-process.ts';
import type { Files } from '../../../support/project.ts';
import type { Fixed } from '../fix-project.ts';
import { toCommonJs, type Traits } from './programs.ts';

interface Reader {
  get: (key: string) => Promise<string | null>;
}

export interface Clients {
  readonly ioredis: Redis;
  readonly nodeRedis: Reader;
}

type Work = () => Promise<unknown>;

const ID = '7';
const KEY = `lock:job:${ID}`;

/** Its random numbers all have one length, which a reader of the lock's value may observe. */
const EVEN_MATH: unknown = Object.create(Math, {
  random: { value: (): number => Number(`0.${crypto.randomInt(1e9, 1e10)}1`) },
});

/** Each byte is invalid UTF-8 by itself, so these too decode to one length. */
const evenRandomBytes = (size: number): Buffer =>
  Buffer.from(crypto.randomBytes(size).map((byte) => 0x80 | (byte & 0x3f)));

class Program {
  losses = 0;
  private readonly files: Files;
  private readonly redis: Redis;
  private readonly readers: readonly Reader[];
  private readonly modules: Record<string, unknown>;

  constructor(files: Files, { ioredis, nodeRedis }: Clients) {
    this.files = files;
    this.redis = ioredis;
    this.readers = [ioredis, nodeRedis];
    function SharedRedis(): Redis {
      return ioredis;
    }
    this.modules = {
      lockproof,
      'node:crypto': { ...crypto, randomBytes: evenRandomBytes },
      ioredis: { Redis: SharedRedis },
      redis: { createClient: () => nodeRedis },
    };
  }

  readonly countLoss = (): void => {
    this.losses++;
  };

  private readonly load = (specifier: string): unknown => {
    const module = { exports: {} };
    if (specifier in this.modules) return this.modules[specifier];
    const code = `'use strict';${toCommonJs(this.files[specifier.slice('./'.length)] ?? '')}`;
    compileFunction(code, ['require', 'module', 'console', 'Math']).call(
      null,
      this.load,
      module,
      { warn: this.countLoss },
      EVEN_MATH,
    );
    return (this.modules[specifier] = module.exports);
  };

  private run(work: Work): Promise<unknown> {
    const { run } = this.load('./main.js') as { run: (id: string, work: Work) => Promise<unknown> };
    return run(ID, work).catch(String);
  }

  private async listKeys(): Promise<string[]> {
    // The runtime notes waiting clients under a reserved name.
    const keys = (await this.redis.keys('*')).filter((key) => !key.includes('lockproof'));
    return Promise.all(
      keys.sort().map(async (key) => `${key} ${Math.ceil((await this.redis.ttl(key)) / 60)} min`),
    );
  }

  /**
   * What outsiders see of a request that succeeds, one that fails, and another that succeeds.
   * @param endsLeak deletes the key that a failure leaves, as the fix of that leak must
   */
  async observe(endsLeak = false): Promise<unknown[]> {
    const { inspect } = this.load('./status.js') as { inspect?: (id: string) => Promise<unknown> };
    const seen: unknown[] = [];
    for (const fails of [false, true, false]) {
      await this.redis.flushall();
      const result = await this.run(async () => {
        seen.push(await this.listKeys(), await inspect?.(ID));
        // Ages the lock, so that a renewal shows.
        await this.redis.expire(KEY, 300);
        if (fails) throw new Error('failed');
        return 'done';
      });
      if (fails && endsLeak) await this.redis.del(KEY);
      seen.push(result, await this.listKeys());
    }
    return seen;
  }

  /** What a request does while another process holds the lock. */
  async observeRefusal(): Promise<{ losses: number }> {
    await this.redis.flushall();
    await this.redis.set(KEY, JSON.stringify('another process'), 'EX', 300);
    this.losses = 0;
    await this.run(() => Promise.resolve('entered'));
    return { losses: this.losses };
  }

  /** Starts a request, and returns a function that lets its work end. */
  private async enter(): Promise<Work> {
    let finish: (result: string) => void = () => undefined;
    const finished = new Promise((resolve) => (finish = resolve));
    let result = finished;
    await new Promise<void>((entered) => {
      result = this.run(() => (entered(), finished)).finally(entered);
    });
    return () => (finish('done'), result);
  }

  /** A and B outlive their leases; C holds the lock while they finish. */
  async race(): Promise<void> {
    const late: Work[] = [];
    for (let count = 0; count < 2; count++) {
      await this.redis.flushall();
      late.push(await this.enter());
    }
    await this.redis.flushall();
    const finishC = await this.enter();
    await this.redis.expire(KEY, 300);
    deepStrictEqual(await this.run(() => Promise.resolve('entered')), 'busy');
    for (const finish of late) {
      this.losses = 0;
      const result = await finish();
      deepStrictEqual(await this.listKeys(), [`${KEY} 5 min`], "a late request changed C's lock");
      ok(this.losses > 0 || String(result).includes('lost'), 'a lost lease was not recorded');
    }
    deepStrictEqual([await finishC(), await this.listKeys()], ['done', []], 'C could not release');
  }

  /** Another process takes the lock right after a request has read it. */
  async raceAfterRead(): Promise<void> {
    await this.redis.flushall();
    const finish = await this.enter();
    const spies = this.readers.map((client) => {
      const get = client.get.bind(client);
      return vi.spyOn(client, 'get').mockImplementation(async (key) => {
        const reply = await get(key);
        await this.redis.set(KEY, JSON.stringify('another process'), 'EX', 300);
        return reply;
      });
    });
    await finish();
    const hasRead = spies.some(({ mock }) => mock.calls.length > 0);
    for (const spy of spies) spy.mockRestore();
    if (hasRead) deepStrictEqual(await this.listKeys(), [`${KEY} 5 min`], 'a lock was changed after a GET');
  }
}

/** Throws if the fixes change behaviour, or no finding is left while the race remains. */
export async function checkFixes(
  chosen: Traits,
  before: Files,
  { files, applied, left }: Omit<Fixed, 'found'>,
  clients: Clients,
): Promise<void> {
  if (applied.length === 0 && left.length > 0) return;
  const original = new Program(before, clients);
  const endsLeak = applied.some(({ fix }) => fix.kind === 'unsafe' && fix.id === 'releaseInFinally');
  const [expected, usual] = [await original.observe(endsLeak), await original.observeRefusal()];
  const fixed = new Program(files, clients);
  requireOwnProcess();
  subscribe(LOST_CHANNEL, fixed.countLoss);
  try {
    const seen = await fixed.observe();
    // Overwriting the value loses the lease, at which this suggestion is meant to stop the work.
    const isOverwritten = chosen.reader === 'progress';
    if (!isOverwritten || !applied.some(({ fix }) => fix.id === 'stopWhenLost'))
      deepStrictEqual(seen, expected);
    ok(isOverwritten || fixed.losses === 0, 'a loss was recorded although the lease was held');
    const refusal = await fixed.observeRefusal();
    if (applied.every(({ fix }) => fix.kind === 'safe'))
      ok(refusal.losses <= usual.losses, 'a refused request recorded a loss');
    if (left.length > 0) return;
    await fixed.race();
    await fixed.raceAfterRead();
  } finally {
    unsubscribe(LOST_CHANNEL, fixed.countLoss);
  }
}
