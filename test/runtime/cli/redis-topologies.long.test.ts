/** `doctor`, `prove`, `watch` and `observe` on a Cluster, behind a Sentinel and over TLS. */
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { connect, type AddressInfo } from 'node:net';
import { join } from 'node:path';
import { pipeline } from 'node:stream';
import { createServer } from 'node:tls';
import { Cluster } from 'ioredis';
import { observe, startFaultProxy } from 'lockproof/testing';
import { createCluster } from 'redis-5';
import { createCluster as createCluster4 } from 'redis-4';
import { createCluster as createCluster6 } from 'redis';
import { afterAll, expect, onTestFinished, test } from 'vitest';
import { startTopology } from '../../support/topologies.ts';
import { lockproof, lockproofHere, project } from '../../support/hosts/command-line.ts';
import { releaseLate, runWatch } from './watched.ts';

const [cluster, sentinel] = await Promise.all([startTopology.Cluster(), startTopology.Sentinel()]);
afterAll(() => Promise.all([cluster.stop(), sentinel.stop()]));

async function expectOvertakenRelease(url: string, env: Record<string, string> = {}): Promise<void> {
  for (const [file, code] of [
    ['client-get-then-del.js', 1],
    ['runtime.js', 0],
  ] as const) {
    const args = [
      'prove',
      `test/runtime/cli/fixtures/locks/${file}`,
      '--only',
      'overtaken-release',
      '--redis',
      url,
    ];
    expect(await lockproof(args, { env })).toMatchObject({ code, stderr: '' });
  }
}

test('prove pauses a release on a Cluster', () => expectOvertakenRelease(cluster.url));

test('prove pauses a release over TLS', async () => {
  const folder = project([], {});
  const [key, cert] = [join(folder, 'key.pem'), join(folder, 'cert.pem')];
  const request = 'req -x509 -newkey rsa:2048 -nodes -subj /CN=test -addext subjectAltName=IP:127.0.0.1';
  execFileSync('openssl', [...request.split(' '), '-keyout', key, '-out', cert], { stdio: 'ignore' });
  const front = createServer({ key: readFileSync(key), cert: readFileSync(cert) }, (socket) => {
    pipeline(socket, connect(sentinel.primary.port, sentinel.primary.host), socket, () => undefined);
  });
  await once(front.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void front.close());
  await expectOvertakenRelease(`rediss://127.0.0.1:${(front.address() as AddressInfo).port}`, {
    NODE_EXTRA_CA_CERTS: cert,
  });
});

test.each([
  [4, createCluster4],
  [5, createCluster],
  [6, createCluster6],
])(
  'observe sees a DEL and a MULTI of a node-redis %i Cluster hit a lock of ioredis',
  async (version, create) => {
    const holder = new Cluster([cluster.url]);
    const other = (create as typeof createCluster)({ rootNodes: [{ url: cluster.url }] });
    await other.connect();
    const [key, reported] = [`lock:${version}`, [] as string[]];
    for (const client of [holder, other]) observe(client, { report: (error) => reported.push(error.key) });
    for (const del of [() => other.del(key), () => other.multi().del(key).exec()]) {
      await holder.set(key, 'a', 'NX');
      await other.setNX(key, 'b');
      await del();
    }
    await Promise.all([holder.quit(), (other as { quit(): Promise<void> }).quit()]);
    expect(reported).toEqual([key, key]);
  },
);

test('doctor checks every shard, and exits with 2 if it cannot reach one', async () => {
  const shard = cluster.shards[2]?.primary;
  if (!shard) throw new Error('no third shard');
  expect(await lockproofHere(['doctor', cluster.url])).toMatchObject({ code: 0 });
  await shard.redis.config('SET', 'maxmemory', '50mb', 'maxmemory-policy', 'volatile-ttl');
  await shard.redis.call('ACL', 'SETUSER', 'default', '-pexpire');
  const { stdout } = await lockproofHere(['doctor', cluster.url]);
  expect([...stdout.matchAll(/^✗ (.+?) {2}.* (\S+)$/gm)].map(([, name, node]) => [name, node])).toEqual([
    ['eviction', shard.server.url],
    ['lock scripts', shard.server.url],
  ]);
  await shard.redis.config('SET', 'requirepass', 'secret');
  expect(await lockproofHere(['doctor', cluster.url])).toMatchObject({ code: 2 });
});

test("doctor and watch use a Sentinel's primary; watch refuses a replica", async () => {
  expect((await lockproofHere(['doctor', sentinel.url])).stdout).toContain(
    `1 replicas  ${sentinel.primary.url}`,
  );
  expect(
    await runWatch(sentinel.primary.url, [sentinel.url], (a, b) => releaseLate(a, b, 'lock')),
  ).toMatchObject({ code: 1 });
  const { code, stderr } = await lockproofHere(['watch', sentinel.replica.url]);
  expect(stderr).toContain('is a replica');
  expect(code).toBe(2);
});

test('watch notices a connection that falls silent', async () => {
  const proxy = await startFaultProxy(sentinel.primary);
  onTestFinished(() => proxy.stop());
  const { code, stderr } = await runWatch(sentinel.primary.url, [proxy.url], (a) => {
    proxy.silence();
    return a.ping();
  });
  expect(stderr).toContain('no reply within');
  expect(code).toBe(2);
});

test('watch notices that its primary was demoted', async () => {
  const { primary, replica } = sentinel;
  const { code, stderr } = await runWatch(primary.url, [primary.url], (a) =>
    a.replicaof(replica.host, replica.port),
  );
  expect(stderr).toContain('the primaries changed');
  expect(code).toBe(2);
});
