/** Repaired locks, with each client, while Redis refuses, hangs or is away: two never hold one, and all work again afterwards. */
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { Connected } from '../../support/clients.ts';
import { useFaultyRedis } from '../../support/faulty-redis.ts';
import { until } from '../../support/until.ts';
import { connect, LITERAL, repairs, runOf, textOf, type Repair, type Run } from './repair-pairs.ts';

interface User {
  repair: Repair;
  run: Run;
  key: string;
  connected: Connected;
}

const faulty = useFaultyRedis();
let users: readonly User[];

beforeAll(async () => {
  users = await Promise.all(
    repairs.map(async (repair) => ({
      repair,
      run: await runOf(repair, 'after'),
      key: `outage:${repair.name}`,
      connected: await connect(repair, faulty.proxy.url),
    })),
  );
});
afterAll(() => {
  for (const { connected } of users) connected.close();
});

const namesOf = (some: readonly User[]): string[] => some.map(({ repair }) => repair.name);

/** A script, and a release with `throws`, wait as long as their client does. */
const givesUpInTime = (repair: Repair): boolean =>
  repair.rules === LITERAL && !textOf(repair, 'after').includes('throws: true');

/** Runs the code of a user; `ended` never rejects. */
function visit({ run, connected, key }: User, work = () => Promise.resolve()) {
  const visited = { isIn: false, ended: Promise.resolve<unknown>(null) };
  const section = (): Promise<void> => {
    visited.isIn = true;
    return work();
  };
  visited.ended = run(connected.client, key, section).catch((error: unknown) => error);
  return visited;
}

/** Whose work runs when all try once. */
async function whoGetsIn(): Promise<string[]> {
  const visits = users.map((user) => visit(user));
  await Promise.all(visits.map(({ ended }) => ended));
  return namesOf(users.filter((_user, i) => visits[i]?.isIn));
}

const allWork = (): Promise<void> =>
  until('all work again', async () => {
    await faulty.direct.flushall();
    return (await whoGetsIn()).length === users.length;
  });

test('a Redis that refuses to write lets nobody in', async () => {
  await faulty.direct.config('SET', 'maxmemory', '1');
  // Its author takes an error for a lock.
  expect(await whoGetsIn()).toEqual(['object-on-ioredis']);
  await faulty.direct.config('SET', 'maxmemory', '0');
  await allWork();
});

test.each(['silence', 'refuse'] as const)(
  'an outage (%s) while locks are given back leaves them to their next holders',
  async (fault) => {
    let leave = (): void => undefined;
    const left = new Promise<void>((resolve) => (leave = resolve));
    const visits = users.map((user) => visit(user, () => left));
    await until('all are in', () => visits.every(({ isIn }) => isIn));
    faulty.proxy[fault]();
    leave();
    const byRuntime = visits.filter((_visit, i) => users[i] && givesUpInTime(users[i].repair));
    await Promise.all(byRuntime.map(({ ended }) => ended));

    for (const { key } of users) await faulty.direct.set(key, 'B', 'PX', 600_000);
    const late = users.map((user) => visit(user));
    faulty.proxy.flow();
    await Promise.all([...visits, ...late].map(({ ended }) => ended));
    expect(namesOf(users.filter((_user, i) => late[i]?.isIn))).toEqual([]);
    const holders = await faulty.direct.mget(users.map(({ key }) => key));
    expect(namesOf(users.filter((_user, i) => holders[i] !== 'B'))).toEqual([]);
    await allWork();
  },
);
