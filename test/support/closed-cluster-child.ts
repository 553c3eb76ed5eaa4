/** Uses closed node-redis clusters behind each wrapper, and prints the error codes. A failure blocks this process. */
import { acquireLease, releaseLease, type RedisClient } from 'lockproof';
import { clientKinds, nameOf } from './clients.ts';
import { wrappers } from './wrappers.ts';

const [url = ''] = process.argv.slice(2);
const TTL = { ttlMs: 60_000 };
const clusters = clientKinds.filter(
  ({ library, topology }) => topology === 'Cluster' && library.startsWith('node-redis'),
);

const codes = new Set<unknown>();
for (const kind of clusters) {
  const { client, close } = await kind.connect(url);
  const wrapAll = (): RedisClient[] => Object.values(wrappers).map((wrap) => wrap(client) as RedisClient);
  const [used, unused] = [wrapAll(), wrapAll()];
  for (const [i, wrapped] of used.entries())
    await acquireLease(wrapped, `closed ${nameOf(kind)} ${String(i)}`, TTL);
  close();
  for (const wrapped of [...used, ...unused]) {
    const [acquire, release] = await Promise.allSettled([
      acquireLease(wrapped, 'closed', TTL),
      releaseLease(wrapped, 'closed', 'token', { throws: true }),
    ]);
    codes.add(acquire.status === 'rejected' ? (acquire.reason as { code: string }).code : 'none');
    // With `throws`, the error is the client's own, which has no code.
    codes.add(release.status);
  }
}
console.log(...codes);
