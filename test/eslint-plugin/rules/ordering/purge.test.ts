/** Work that deletes keys by a pattern, and with them its own lock. */
import { expect, test } from 'vitest';
import { setUp } from '../../../support/hosts/api.ts';
import { CLIENT } from '../../project/samples.ts';
import { expectReports } from './support.ts';

const purging = (purge: string): string => `
  const all = 'wallet:*:' + id;
  const lock = await redlock.acquire([key], 8000);
  try {
    ${purge}
    await wallets.charge(id);
  } finally { await lock.release(); }`;

const PURGED = '// ! purgedLock';

expectReports('no-blind-release', {
  KEYS: `
    await locked(key, 8000, async () => {
      const found = await redis.keys('wallet:*');
      if (found.length > 0) await redis.del(...found); ${PURGED}
    });`,
  'a loop of SCANs': purging(`let cursor = '0';
    do {
      const [next, found] = await redis.scan(cursor, 'MATCH', all);
      for (const name of found) await redis.unlink(name); ${PURGED}
      cursor = next;
    } while (cursor !== '0');`),
  'an iterator': purging(
    `for await (const name of redis.scanIterator({ MATCH: all })) await redis.del(name); ${PURGED}`,
  ),
  'a stream': purging(`const stream = redis.scanStream({ match: all });
    stream.on('data', (found) => redis.del(found)); ${PURGED}
    await new Promise((resolve) => stream.on('end', resolve));`),
  'a collected stream': purging(
    `await redis.del((await redis.scanStream({ match: all }).toArray()).flat()); ${PURGED}`,
  ),
  'a pipeline': purging(`const batch = redis.pipeline();
    for (const name of await redis.keys(all)) batch.del(name); ${PURGED}
    await batch.exec();`),
  'a script': purging(
    `await redis.eval("for _, name in ipairs(redis.call('keys', ARGV[1])) do redis.call('del', name) end", 0, all); ${PURGED}`,
  ),
  'wildcards for one character': purging(`await redis.del(await redis.keys('walle?:[z-a]*')); ${PURGED}`),
  'patterns that do not match': purging(`await redis.del(await redis.keys('wallet:page:*'));
    await redis.del(await redis.keys('wallet:[^l]*'));
    await redis.del(await redis.keys('wallet:lock:?'));`),
  'a filter that spares the lock': purging(
    'await redis.del((await redis.keys(all)).filter((name) => name !== key));',
  ),
  'an unknown test': purging(
    'for (const name of await redis.keys(all)) if (mail.isPage(name)) await redis.del(name);',
  ),
  'a regular expression': purging(
    'for (const name of await redis.keys(all)) if (!/lock/.test(name)) await redis.del(name);',
  ),
  'a filter in a script': purging(
    `await redis.eval("for _, name in ipairs(redis.call('keys', ARGV[1])) do if not string.find(name, 'lock') then redis.call('del', name) end end", 0, all);`,
  ),
  'a test of the value': purging(
    'for (const name of await redis.keys(all)) if (mail.isStale(await redis.get(name))) await redis.del(name);',
  ),
  'keys of another type': purging(`await redis.del((await redis.scan('0', 'MATCH', all, 'TYPE', 'hash'))[1]);
    for await (const name of redis.scanIterator({ MATCH: all, TYPE: 'zset' })) await redis.del(name);`),
  'clients for the same and for another database': `
    const twin = new Redis({ lazyConnect: true }), pages = new Redis({ db: 3 });
    export const pay = (id) => locks.withLock('other', () => charge(id));
    export async function charge(id) {
      const key = 'wallet:lock:' + id, token = randomUUID();
      if (!(await redis.set(key, token, 'PX', 8000, 'NX'))) return;
      try {
        await pages.del(await pages.keys('wallet:*'));
        await twin.del(await twin.keys('wallet:*')); ${PURGED}
      } finally { await redis.eval(UNLOCK, 1, key, token); }
    }`,
});

const CACHE = `${CLIENT}export class Cache {
  async list(pattern) { const [, found] = await redis.scan('0', 'MATCH', pattern); return [...found]; }
  async dropPrefix(prefix) { for (const name of await this.list(prefix + '*')) await redis.del(name); }
  dropStreamed(match) {
    return new Promise((resolve) => {
      const stream = redis.scanStream({ match }), batch = redis.pipeline();
      stream.on('data', (found) => found.forEach((name) => batch.unlink(name)));
      stream.on('end', async () => { await batch.exec(); resolve(); });
    });
  }
}
export const cache = new Cache();`;

test.each([
  'cache.dropPrefix(`shelf:${id}:`)',
  'cache.dropStreamed(`shelf:${id}:*`)',
  'this.injected.dropPrefix(`shelf:${id}:`)',
  'forget(id)',
])('a purge in another file is reported at the call: %s', async (purge) => {
  const shelves = (key: string): string => `import { withLock } from 'lockproof';
    import { cache, Cache } from './cache.js';
    import { forget } from './forget.js';
    export class Shelves {
      constructor(private readonly injected: Cache) {}
      rename = (id) => withLock(redis, ${key}, { ttlMs: 8000 }, async () => { await ${purge}; await save(id); });
    }`;
  const { findings } = setUp({
    'cache.ts': CACHE,
    'forget.ts': `import { cache } from './cache.js';
      export async function forget(id) { await audit(id); await cache.dropStreamed(\`shelf:\${id}:*\`); }`,
    'inside.ts': shelves('`shelf:${id}:lock`'),
    'outside.ts': shelves('`lock:shelf:${id}`'),
  });
  expect(await findings('inside.ts')).toEqual(['6 purgedLock']);
  expect(await findings('outside.ts')).toEqual([]);
});
