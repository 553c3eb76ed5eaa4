/** Renewals leave in time, however slow the replies and the turns of the event loop are. */
import { acquireLease } from 'lockproof';
import { InMemoryRedis, VirtualClock } from 'lockproof/testing';
import { createClient } from 'redis';
import { expect, onTestFinished, test, vi } from 'vitest';
import { ADAPTER, type ClientAdapter } from '../../runtime/src/clients/adapter.ts';
import { ownRedis } from '../support/redis.ts';

const { server } = await ownRedis();

test('a lease whose grant took most of its TTL is renewed at once', async () => {
  const clock = new VirtualClock();
  const redis = new InMemoryRedis({ clock });
  const adapter = Reflect.get<object, typeof ADAPTER>(redis, ADAPTER) as ClientAdapter;
  const send = adapter.eval.bind(adapter);
  vi.spyOn(adapter, 'eval').mockImplementationOnce((...call) => {
    clock.standStill(800);
    return send(...call);
  });
  const lease = await acquireLease(redis, 'slow', { ttlMs: 1_000, renew: true });
  await clock.advance(5_000);
  expect(lease.held).toBe(true);
});

test('node-redis gets all renewals in the turn in which they are due', async () => {
  const client = await createClient({ url: server.url }).connect();
  onTestFinished(() => {
    client.destroy();
  });
  const options = { ttlMs: 600_000, waitMs: 600_000 };
  const leases = await Promise.all(Array.from({ length: 100 }, (_, i) => acquireLease(client, i, options)));
  const sent = vi.spyOn(client, 'evalSha');
  const renewals = leases.map((lease) => lease.renew());
  expect(sent).toHaveBeenCalledTimes(100);
  expect(await Promise.all(renewals)).not.toContain(false);
  for (const lease of leases) lease.letExpire();
});
