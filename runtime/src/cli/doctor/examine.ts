/** Collects what matters to locks from one server. Managed servers and ACLs often deny the informational commands. */
import type { RedisConnection } from '../redis/connection.ts';
import { parseFields, readServerInfo, type Fields } from '../redis/deployment.ts';
import { runTrial, type Trial } from './trial.ts';

export interface Examination {
  readonly info: Fields;
  readonly config: Fields;
  /** The fields of CLUSTER INFO; null outside a Cluster. */
  readonly cluster: Fields | null;
  /** Null if there is no test key for this shard. */
  readonly trial: Trial | null;
  /** How far the server's clock is ahead; null if TIME is denied. */
  readonly clockOffsetMs: number | null;
  /** In ascending order. */
  readonly roundTripsMs: readonly number[];
}

const PINGS = 50;
const SETTINGS = ['appendfsync', 'appendonly', 'maxmemory', 'maxmemory-policy'];

/** Leaves the connection subscribed, and so unusable. */
export async function examine(
  connection: RedisConnection,
  key: string | null,
  isCluster: boolean,
): Promise<Examination> {
  return {
    info: await readServerInfo(connection),
    config: await readConfig(connection),
    cluster: isCluster ? parseFields(await connection.trySend('CLUSTER', 'INFO')) : null,
    clockOffsetMs: await measureClockOffset(connection),
    roundTripsMs: await measureRoundTrips(connection),
    trial: key === null ? null : await runTrial(connection, key),
  };
}

/** Before Redis 7, CONFIG GET takes one name. */
async function readConfig(connection: RedisConnection): Promise<Fields> {
  const fields: [string, string][] = [];
  for (const name of SETTINGS) fields.push(...parseFields(await connection.probe('CONFIG', 'GET', name)));
  return new Map(fields);
}

/** A denied PING takes a round trip as well. */
async function measureRoundTrips(connection: RedisConnection): Promise<number[]> {
  const times: number[] = [];
  while (times.length < PINGS) {
    const sentAt = performance.now();
    await connection.trySend('PING');
    times.push(performance.now() - sentAt);
  }
  return times.sort((a, b) => a - b);
}

/** Assumes that the server read its clock halfway through the round trip. */
async function measureClockOffset(connection: RedisConnection): Promise<number | null> {
  const sentAt = Date.now();
  const reply = await connection.probe('TIME');
  if (!Array.isArray(reply)) return null;
  return Number(reply[0]) * 1_000 + Number(reply[1]) / 1_000 - (sentAt + Date.now()) / 2;
}
