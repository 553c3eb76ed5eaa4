/** Edge runtimes have the web's globals and none of Node's modules. */
import { EdgeVM } from '@edge-runtime/vm';
import { build } from 'esbuild';
import { expect, onTestFinished, test } from 'vitest';
import { ownRedis } from '../support/redis.ts';
import { startUpstashFront } from '../support/upstash-front.ts';

const { server } = await ownRedis();

test('a lock is acquired, waited for, renewed and released', async () => {
  const front = await startUpstashFront(server.url);
  onTestFinished(() => {
    front.stop();
  });
  const program = `
    import { Redis } from '@upstash/redis/cloudflare';
    import { createLocks } from 'lockproof';
    import { hashToken } from 'lockproof/events';

    const redis = new Redis({ url: ${JSON.stringify(front.url)}, token: 'any' });
    const locks = createLocks(redis, { ttlMs: 10_000, fence: true });
    globalThis.answers = (async () => {
      const lease = await locks.acquire('edge');
      const next = locks.withLock('edge', { waitMs: 15_000 }, ({ fence }) => fence > lease.fence);
      return [await lease.renew(), (await lease.release()).released, await next, hashToken(lease.token)];
    })();
  `;
  const { outputFiles } = await build({
    stdin: { contents: program, resolveDir: import.meta.dirname },
    bundle: true,
    write: false,
    // A module of Node would not be found.
    platform: 'neutral',
  });
  const vm = new EdgeVM({ initialCode: outputFiles[0]?.text ?? '' });
  expect(await vm.evaluate<Promise<unknown[]>>('answers')).toEqual([true, true, true, 'unhashed']);
});
