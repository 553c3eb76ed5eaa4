/** Three primaries with a replica each, which change roles and pass on slots in the ways that lose nothing. */
import { setTimeout as sleep } from 'node:timers/promises';
import { startTopology } from '../../support/topologies.ts';
import { until } from '../../support/until.ts';
import { between, pick } from '../lib/chance.mjs';

/** Longer than any pause: a fail-over that nobody asked for may lose locks. */
const NODE_TIMEOUT_MS = 5_000;

export async function startCluster(ttlMs, locks) {
  const cluster = await startTopology.Cluster('Redis 7.0');
  const nodes = cluster.shards.flatMap(({ primary, replica }) => [primary, replica]);

  for (const { redis } of nodes) await redis.config('SET', 'cluster-node-timeout', String(NODE_TIMEOUT_MS));

  const says = async ({ redis }, text) => (await redis.info('replication')).includes(text);
  const which = async (holds) => {
    const answers = await Promise.all(nodes.map(holds));
    return nodes.filter((_, i) => answers[i]);
  };
  const primaries = () => which((node) => says(node, 'role:master'));
  const owns = (slot) => (node) =>
    node.redis.call('CLUSTER', 'NODES').then((text) => {
      const [own = ''] = String(text).match(/^.*myself,master.*$/m) ?? [];
      return [...own.matchAll(/ (\d+)(?:-(\d+))?(?= |$)/g)].some(
        ([, from, to = from]) => Number(from) <= slot && slot <= Number(to),
      );
    });

  return {
    find: async () => ({ ports: [Number(new URL(cluster.url).port)], isCluster: true }),
    faults: {
      async failOver() {
        const replica = pick(await which((node) => says(node, 'master_link_status:up')));
        const isPrimary = () => says(replica, 'role:master');
        while (!(await isPrimary())) {
          await replica.redis.call('CLUSTER', 'FAILOVER').catch(() => undefined);
          // It is given up after 5 seconds: for a while, the others do not vote again on the same shard.
          await until('it is the primary', isPrimary, 6_000).catch(() => undefined);
        }
        await until('all replicas follow', async () => {
          const follow = await which((node) => says(node, 'master_link_status:up'));
          return follow.length === cluster.shards.length;
        });
      },
      async moveSlot() {
        const slot = Number(await nodes[0].redis.call('CLUSTER', 'KEYSLOT', pick(locks)));
        const [from] = await which(owns(slot));
        const others = (await primaries()).filter((node) => node !== from);
        const to = pick(others);
        await to.redis.call('CLUSTER', 'SETSLOT', slot, 'IMPORTING', from.id);
        await from.redis.call('CLUSTER', 'SETSLOT', slot, 'MIGRATING', to.id);
        await sleep(between(0, 2 * ttlMs));
        const { host, port } = to.server;
        for (;;) {
          const keys = await from.redis.call('CLUSTER', 'GETKEYSINSLOT', slot, 100);
          if (keys.length === 0) break;
          await from.redis.call('MIGRATE', host, port, '', 0, 5_000, 'REPLACE', 'KEYS', ...keys);
        }
        for (const node of [to, from, ...others])
          await node.redis.call('CLUSTER', 'SETSLOT', slot, 'NODE', to.id);
      },
      async cut() {
        await pick(await primaries()).redis.client('KILL', 'TYPE', 'normal', 'SKIPME', 'yes');
      },
      async silence() {
        const { pid } = pick(await primaries()).server;
        process.kill(pid, 'SIGSTOP');
        await sleep(between(ttlMs / 2, 2 * ttlMs));
        process.kill(pid, 'SIGCONT');
      },
      async forget() {
        await pick(await primaries()).redis.script('FLUSH');
      },
    },
    keys: async () => (await Promise.all((await primaries()).map(({ redis }) => redis.keys('*')))).flat(),
    stop: () => cluster.stop(),
  };
}
