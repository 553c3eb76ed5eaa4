/** The reported programs lose an update on a real Redis and PostgreSQL. Their twins, under the same schedule, do not. */
import { pathToFileURL } from 'node:url';
import { createLocks, type Locks } from 'lockproof';
import { afterAll, expect, onTestFinished, test } from 'vitest';
import { startPostgresServer } from '../../../support/postgres-server.ts';
import { ownRedis } from '../../../support/redis.ts';
import { setUp } from '../../../support/hosts/api.ts';

const [{ redis }, postgres] = await Promise.all([ownRedis(), startPostgresServer()]);
const pool = postgres.openPool(3);
afterAll(() => postgres.stop());
await pool.query('CREATE TABLE jars (id text PRIMARY KEY, coins int)');

const STATEMENTS: Readonly<Record<string, string>> = {
  acquire: "const lease = await locks.acquire('jar:lock:' + id, { ttlMs: 30000 });",
  begin: "await client.query('BEGIN');",
  read: "const { rows } = await client.query('SELECT coins FROM jars WHERE id = $1', [id]);",
  write: "await client.query('UPDATE jars SET coins = $2 WHERE id = $1', [id, rows[0].coins + 1]);",
  commit: "await client.query('COMMIT');",
  release: 'await lease.release();',
};

/** `reached` lets the test pause a request after any step. */
const programOf = (order: string): string => `import type { Locks } from 'lockproof';
export async function addCoin(locks: Locks, client, id, reached) {
  ${order
    .split(' ')
    .map((step) => `${STATEMENTS[step] ?? ''} await reached('${step}');`)
    .join('\n')}
}`;

type Reached = (step: string) => Promise<void> | void;
interface Program {
  addCoin: (locks: Locks, client: unknown, id: string, reached: Reached) => Promise<void>;
}

test.each([
  {
    order: 'begin read acquire write commit release',
    pauseA: 'read',
    untilB: 'release',
    found: ['staleRead'],
    coins: 1,
  },
  {
    order: 'begin acquire read write commit release',
    pauseA: 'begin',
    untilB: 'release',
    found: [],
    coins: 2,
  },
  {
    order: 'begin acquire read write release commit',
    pauseA: 'release',
    untilB: 'read',
    found: ['releaseBeforeCommit'],
    coins: 1,
  },
  {
    order: 'acquire begin read write commit release',
    pauseA: 'release',
    untilB: 'read',
    found: [],
    coins: 2,
  },
])('$order: two requests add $coins', async ({ order, pauseA, untilB, found, coins }) => {
  const code = programOf(order);
  const { summarize, at } = setUp(
    {
      'jar.ts': code,
      'jar.mjs': code.replace(/^import.*/, '').replace(': Locks', ''),
    },
    { configFor: () => ({ rules: { 'lockproof/no-stale-read': 'warn' } }) },
  );
  const { findings } = await summarize('jar.ts');
  expect(
    findings.filter(({ rule }) => rule !== 'lockproof/require-release').map(({ messageId }) => messageId),
  ).toEqual(found);

  const { addCoin } = (await import(pathToFileURL(at('jar.mjs')).href)) as Program;
  const request = async (reached: Reached): Promise<void> => {
    const client = await pool.connect();
    onTestFinished(() => {
      client.release();
    });
    await addCoin(createLocks(redis), client, order, reached);
  };
  await pool.query('INSERT INTO jars VALUES ($1, 0)', [order]);
  let requestB = Promise.resolve();
  await request(async (stepOfA) => {
    if (stepOfA !== pauseA) return;
    await new Promise<void>((resume) => {
      requestB = request((stepOfB) => {
        if (stepOfB === untilB) resume();
      });
    });
  });
  await requestB;
  expect((await pool.query('SELECT coins FROM jars WHERE id = $1', [order])).rows).toEqual([{ coins }]);
});
