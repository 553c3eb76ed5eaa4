/** Real traffic on a real server, as `lockproof watch` follows it. */
import { Redis } from 'ioredis';
import type { RedisServer } from 'lockproof/testing';
import { onTestFinished } from 'vitest';
import { readAddress } from '../../../runtime/src/cli/redis/address.ts';
import { RedisConnection } from '../../../runtime/src/cli/redis/connection.ts';
import type { Finding } from '../../../runtime/src/cli/watch/finding.ts';
import type { Measures } from '../../../runtime/src/cli/watch/measures.ts';
import { MonitorParser } from '../../../runtime/src/cli/watch/monitor-parser.ts';
import { Reporter } from '../../../runtime/src/cli/watch/reporter.ts';
import { Tracker, type TrackerOptions } from '../../../runtime/src/cli/watch/tracker.ts';
import { until } from '../../support/until.ts';
import { lockproofHere, type Run } from '../../support/hosts/command-line.ts';

export interface Traffic {
  /** A client of a program with this name; without one it can't be told from others on this host. */
  connect: (name?: string) => Redis;
}

export interface Watched {
  findings: Finding[];
  measures: Measures;
}

export function createTracker(options: TrackerOptions = {}): { tracker: Tracker; finish: () => Watched } {
  const findings: Finding[] = [];
  const reporter = new Reporter(false, (finding) => findings.push(finding));
  const tracker = new Tracker(reporter, options);
  const finish = (): Watched => {
    tracker.finish();
    reporter.flush();
    return { findings, measures: reporter.measures };
  };
  return { tracker, finish };
}

/** @param laterMs so much more time passes at the end */
export async function watched(
  server: RedisServer,
  work: (traffic: Traffic) => Promise<void>,
  laterMs = 0,
): Promise<Watched> {
  const connections: { disconnect(): void }[] = [];
  onTestFinished(() => {
    for (const connection of connections) connection.disconnect();
  });
  const { tracker, finish } = createTracker();

  const address = readAddress(server.url);
  if (!address) throw new Error(server.url);
  const stream = await RedisConnection.open(address);
  connections.push({
    disconnect: () => {
      stream.close();
    },
  });
  const parser = new MonitorParser((command) => {
    tracker.apply(command);
  });
  await stream.monitor(parser, () => undefined);

  const connect = (name?: string): Redis => {
    const redis = new Redis(server.url, name === undefined ? {} : { connectionName: name });
    connections.push(redis);
    return redis;
  };
  await connect('observer').flushall();
  await work({ connect });
  // The reply follows all earlier MONITOR output.
  await stream.send('PING');
  tracker.apply({ atMs: Date.now() + laterMs, db: 0, from: 'clock:0', args: ['PING'] });
  return finish();
}

/** Runs `lockproof watch` for as long as the traffic takes, with two named clients of the primary at `url`. */
export async function runWatch(
  url: string,
  args: readonly string[],
  traffic: (a: Redis, b: Redis) => Promise<unknown>,
): Promise<Run> {
  const [a, b] = [new Redis(url, { connectionName: 'a' }), new Redis(url, { connectionName: 'b' })];
  const isWatched = async (): Promise<boolean> => String(await a.client('LIST')).includes('flags=O');
  try {
    await until('an earlier watch has ended', async () => !(await isWatched()));
    const stopped = until('MONITOR runs', isWatched).then(async () => {
      await traffic(a, b);
    });
    return await lockproofHere(['watch', ...args], { stopped });
  } finally {
    a.disconnect();
    b.disconnect();
  }
}

/**
 * Acquires a lock and waits until it has expired, also for `watch`. MONITOR stamps a command after it has run, on a busy machine
 * much later, so the TTL is counted from the reply.
 */
export async function outliveLock(redis: Redis, key: string, value = 'locked', ttlMs = 60): Promise<void> {
  await redis.set(key, value, 'PX', ttlMs, 'NX');
  const expiry = Date.now() + ttlMs + 1;
  await until(`${key} has expired`, () => Date.now() > expiry);
}

/** A outlives its TTL and deletes B's lock. */
export async function releaseLate(a: Redis, b: Redis, key: string): Promise<void> {
  await outliveLock(a, key, 'a', 5);
  await b.set(key, 'b', 'PX', 600_000, 'NX');
  await a.del(key);
}
