/** Cluster and Sentinel clients resend a command by themselves when a TCP reset takes its reply. */
import { Redis } from 'ioredis';
import { createLocks } from 'lockproof';
import { startFaultProxy, startRedisServer, type FaultProxy } from 'lockproof/testing';
import { expect, test, type TestContext } from 'vitest';
import { clientKinds, nameOf } from '../../support/clients.ts';
import { buildProject } from '../../support/project.ts';
import { SENTINEL_GROUP } from '../../support/topologies.ts';
import { until } from '../../support/until.ts';

/** Makes the server a Cluster of one node, which announces the proxy as its address. */
async function announceInCluster(admin: Redis, { host, port, url }: FaultProxy): Promise<string> {
  await admin.config('SET', 'cluster-announce-ip', host, 'cluster-announce-port', port);
  await admin.call('CLUSTER', 'ADDSLOTSRANGE', 0, 16_383);
  await until('the Cluster is up', async () => (await admin.cluster('INFO')).includes('state:ok'));
  return url;
}

async function announceInSentinel(
  { host, port }: FaultProxy,
  onEnd: TestContext['onTestFinished'],
): Promise<string> {
  const { at, remove } = buildProject({
    'sentinel.conf': `sentinel monitor ${SENTINEL_GROUP} ${host} ${port} 1`,
  });
  const sentinel = await startRedisServer({ args: [at('sentinel.conf'), '--sentinel'] });
  onEnd(async () => {
    await sentinel.stop();
    remove();
  });
  return sentinel.url;
}

const kinds = clientKinds.filter(({ topology }) => topology !== 'one server');

const cases = kinds.flatMap((kind) =>
  [true, false].map((hasReceipts) => ({ name: `${kind.topology}, ${nameOf(kind)}`, kind, hasReceipts })),
);

test.concurrent.for(cases)(
  '$name reports no loss (receipts allowed: $hasReceipts)',
  async ({ kind, hasReceipts }, { onTestFinished }) => {
    const isCluster = kind.topology === 'Cluster';
    const server = await startRedisServer({ args: isCluster ? ['--cluster-enabled', 'yes'] : [] });
    const proxy = await startFaultProxy(server);
    const admin = new Redis(server.url);
    onTestFinished(async () => {
      admin.disconnect();
      await proxy.stop();
      await server.stop();
    });
    const { client, close } = await kind.connect(
      await (isCluster ? announceInCluster(admin, proxy) : announceInSentinel(proxy, onTestFinished)),
    );
    onTestFinished(close);

    // A key with a stray brace has no queues, so the ACL refuses nothing but the receipt.
    const key = hasReceipts ? 'payout' : 'payout}';
    if (!hasReceipts) await admin.acl('SETUSER', 'default', 'resetkeys', `~*${key}`);
    const lease = await createLocks(client, { ttlMs: 600_000, waitMs: 600_000 }).acquire(key);
    proxy.holdReplies();
    const releasing = lease.release();
    await until(
      'the next holder has it',
      async () => (await admin.set(`${kind.keyPrefix ?? ''}${key}`, 'next', 'NX')) !== null,
    );
    proxy.cut();
    proxy.flow();
    expect(await releasing).toBeOneOf([{ released: true }, { released: false, reason: 'unconfirmed' }]);
  },
);
