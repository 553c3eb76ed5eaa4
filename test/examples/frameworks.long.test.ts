/** The examples for frameworks, on a real Redis and PostgreSQL: concurrent callers run one at a time, and a lost lease ends the work. */
import { Redis } from 'ioredis';
import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest';
import { until } from '../support/until.ts';
import { bullmq } from './frameworks/bullmq.ts';
import type { Running } from './frameworks/example.ts';
import { midway } from './frameworks/midway.ts';
import { nestjs } from './frameworks/nestjs.ts';
import { nextjs } from './frameworks/nextjs.ts';
import { startReplica, type Replica } from './frameworks/replica.ts';
import { startSurroundings, type Surroundings } from './frameworks/surroundings.ts';

const EXAMPLES = [nestjs, nextjs, bullmq, midway];

/** A Next.js route never closes its client, which would keep reconnecting in the shared test process. */
const connect = vi.spyOn(Redis.prototype, 'connect');

let around: Surroundings;
beforeAll(async () => {
  const items = EXAMPLES.flatMap(({ name }) =>
    ['apple', 'fig', 'pear', 'plum'].map((item) => `${name}-${item}`),
  );
  around = await startSurroundings(items);
  for (const [name, value] of Object.entries(around.environment)) vi.stubEnv(name, value);
});
afterAll(async () => {
  for (const client of connect.mock.contexts as Redis[]) client.disconnect();
  connect.mockRestore();
  vi.unstubAllEnvs();
  await around.stop();
});

describe.concurrent.each(EXAMPLES)('$name', ({ name, start, busy, lost }) => {
  let example: Running;
  beforeAll(async () => {
    example = await start();
    // The first call connects: on a busy machine that takes longer than others wait for the lock.
    await example.recount(`${name}-fig`);
  });
  afterAll(() => example.close());

  test('callers take turns', async () => {
    const sku = `${name}-apple`;
    expect(await Promise.all([example.recount(sku), example.recount(sku)])).toEqual([7, 7]);
    expect(around.warehouse.mostAsking(sku)).toBe(1);
    expect(await around.unitsOf(sku)).toBe(7);
  });

  test('a lost lease ends the work: nothing is written, and the next holder keeps the lock', async () => {
    const sku = `${name}-plum`;
    around.warehouse.silentAbout.add(sku);
    const counting = expect(example.recount(sku)).rejects.toMatchObject(lost);
    await until('the warehouse is asked', () => around.warehouse.mostAsking(sku) > 0);
    await around.takeOver(`stock:lock:${sku}`);
    await counting;
    expect(await around.unitsOf(sku)).toBe(0);
    expect(await around.redis.get(`stock:lock:${sku}`)).toBe('of somebody else');
  });

  test('a caller that finds the lock busy is refused, or served later', async () => {
    const sku = `${name}-pear`;
    await around.takeOver(`stock:lock:${sku}`);
    const counting = example.recount(sku);
    if (busy) {
      await expect(counting).rejects.toMatchObject(busy);
    } else {
      await until('the call is put off', async () => (await example.putOff?.()) === 1);
      await around.redis.del(`stock:lock:${sku}`);
      expect(await counting).toBe(7);
    }
  });
});

describe.concurrent('cron-leader', () => {
  // It counts all that is in stock.
  let own: Surroundings;
  const replicas: Replica[] = [];
  const start = (): Replica => {
    const replica = startReplica(own.environment);
    replicas.push(replica);
    return replica;
  };
  beforeAll(async () => {
    own = await startSurroundings(['apple']);
  });
  afterAll(async () => {
    for (const replica of replicas) replica.send('SIGKILL');
    await own.stop();
  });

  test('a paused leader is replaced, and detects that when it resumes', async () => {
    const first = start();
    await first.says('this replica leads');
    await until('the stock is counted', async () => (await own.unitsOf('apple')) === 7);
    const second = start();
    first.send('SIGSTOP');
    await second.says('this replica leads');
    first.send('SIGCONT');
    await first.says('LeaseLostError');

    // A leader that shuts down releases the lock at once.
    second.send('SIGTERM');
    await first.says('this replica leads');
    expect(await second.ended).toBe(0);
  });
});
