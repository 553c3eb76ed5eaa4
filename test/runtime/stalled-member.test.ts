/** What a quorum sends to a member that does not reply. Its client would keep each command in memory. */
import { createLocks } from 'lockproof';
import { InMemoryRedis, VirtualClock } from 'lockproof/testing';
import { expect, test, vi } from 'vitest';
import { ADAPTER, type ClientAdapter } from '../../runtime/src/clients/adapter.ts';

test.each(['waits', 'times out'])(
  'a frozen member whose client %s gets few commands, and rejoins without orphans',
  async (how) => {
    const clock = new VirtualClock();
    const frozen = new InMemoryRedis({ clock });
    const locks = createLocks([new InMemoryRedis({ clock }), new InMemoryRedis({ clock }), frozen], {
      ttlMs: 600_000,
    });
    const earlier = await locks.acquire('earlier');
    const adapter = Reflect.get<object, typeof ADAPTER>(frozen, ADAPTER) as ClientAdapter;
    const backlog: (() => void)[] = [];
    const freeze = vi.spyOn(adapter, 'eval').mockImplementation(
      (...call) =>
        new Promise((resolve, reject) => {
          backlog.push(() => {
            resolve(adapter.eval(...call));
          });
          if (how === 'times out') reject(new Error('Command timed out'));
        }),
    );
    for (let second = 0; second < 20; second++) {
      for (let i = 0; i < 100; i++) await locks.withLock(`job:${second}:${i}`, () => undefined);
      await clock.advance(1_000);
    }
    await earlier.release();
    expect(backlog.length).toBeLessThan(300);

    freeze.mockRestore();
    for (const run of backlog) run();
    await clock.advance(2_000);
    await locks.acquire('later');
    expect(await frozen.keys()).toEqual(['later']);
  },
);

test.each(['refuses', 'is silent'])(
  'a stalled member that is back decides the vote once another %s',
  async (how) => {
    const clock = new VirtualClock();
    const members = [1, 2, 3].map(() => new InMemoryRedis({ clock }));
    const [, second, third] = members.map(
      (member) => Reflect.get<object, typeof ADAPTER>(member, ADAPTER) as ClientAdapter,
    ) as [ClientAdapter, ClientAdapter, ClientAdapter];
    const locks = createLocks(members, { ttlMs: 600_000 });
    const outage = vi.spyOn(third, 'eval').mockRejectedValue(new Error('Command timed out'));
    for (let i = 0; i < 100; i++) await locks.withLock('job', () => clock.advance(1_000));
    await locks.withLock('job', () => undefined);
    outage.mockRestore();
    vi.spyOn(second, 'eval').mockImplementation(() =>
      how === 'refuses' ? Promise.reject(new Error('Connection is closed')) : new Promise(() => undefined),
    );
    const acquiring = locks.acquire('job');
    await clock.advance(2_500);
    expect((await acquiring).held).toBe(true);
  },
);
