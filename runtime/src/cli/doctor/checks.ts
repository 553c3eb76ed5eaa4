/** Rates a server's settings by their consequences for locks. */
import { SHORTEST_TTL_MS } from '../../arguments.ts';
import { isReplica } from '../redis/deployment.ts';
import type { Examination } from './examine.ts';
import type { catalog } from './texts.ts';

export interface Fact {
  readonly name: keyof typeof catalog.names;
  readonly level: 'fine' | 'note' | 'problem';
  /** In the server's own terms. */
  readonly value: string;
  readonly consequence: keyof typeof catalog.consequences | 'minimumTtl';
  /** The shortest TTL that the network allows. */
  readonly ttlMs?: number;
}

type Rating = Omit<Fact, 'name'>;
type Check = (examination: Examination) => Rating;

const rate = (level: Fact['level'], value: string, consequence: Fact['consequence']): Rating => ({
  level,
  value,
  consequence,
});
const HIDDEN = rate('note', '?', 'hidden');

export const isUnchecked = ({ consequence }: Fact): boolean =>
  ['hidden', 'notTried', 'unreachable'].includes(consequence);

/**
 * With the first version that has DELEX (https://redis.io/docs/latest/commands/delex/) or DELIFEQ
 * (https://valkey.io/commands/delifeq/). Redis comes last, because compatible servers also report a Redis version.
 */
const SERVERS = { Dragonfly: '1.37', Valkey: '9.0', Redis: '8.4' };

const isAtLeast = (version: string, minimum: string): boolean =>
  version.localeCompare(minimum, 'en', { numeric: true }) >= 0;

const checkVersion: Check = ({ info }) => {
  for (const [name, nativeSince] of Object.entries(SERVERS)) {
    const version = info.get(`${name.toLowerCase()}_version`)?.replace(/^\D+/, '');
    if (version === undefined) continue;
    const value = `${name} ${version}`;
    if (name === 'Redis' && !isAtLeast(version, '2.8')) return rate('problem', value, 'tooOld');
    return rate('fine', value, isAtLeast(version, nativeSince) ? 'nativeCompare' : 'scriptCompare');
  }
  return HIDDEN;
};

/** `volatile-…` policies evict keys with a TTL, which includes locks: https://redis.io/docs/latest/develop/reference/eviction/ */
const checkEviction: Check = ({ info, config }) => {
  const policy = info.get('maxmemory_policy') ?? config.get('maxmemory-policy');
  const limit = info.get('maxmemory') ?? config.get('maxmemory');
  if (policy === undefined) return HIDDEN;
  if (limit === '0') return rate('fine', `${policy}, maxmemory 0`, 'noLimit');
  const value = `${policy}, maxmemory ${info.get('maxmemory_human') ?? limit ?? '?'}`;
  return policy === 'noeviction'
    ? rate('note', value, 'rejectsWhenFull')
    : rate('problem', value, 'evictsLocks');
};

const checkPersistence: Check = ({ info, config }) => {
  const enabled = info.get('aof_enabled') ?? config.get('appendonly');
  if (enabled === undefined) return HIDDEN;
  if (enabled === '0' || enabled === 'no') return rate('note', 'appendonly no', 'lostOnRestart');
  const fsync = config.get('appendfsync') ?? '?';
  const value = `appendonly yes, appendfsync ${fsync}`;
  return fsync === 'always' ? rate('fine', value, 'durable') : rate('note', value, 'lostOnCrash');
};

const checkReplication: Check = ({ info }) => {
  if (isReplica(info)) return rate('problem', info.get('role') ?? '', 'replica');
  const replicas = info.get('connected_slaves');
  if (replicas === undefined) return HIDDEN;
  return rate('note', `master, ${replicas} replicas`, replicas === '0' ? 'noReplica' : 'lostOnFailover');
};

const checkCluster: Check = ({ info, cluster }) => {
  if (!cluster) return info.size > 0 ? rate('fine', 'off', 'standalone') : HIDDEN;
  const state = cluster.get('cluster_state');
  if (state === undefined) return HIDDEN;
  const slots = cluster.get('cluster_slots_assigned') ?? '0';
  const value = `${state}, ${slots} of 16384 slots`;
  return state === 'ok' && slots === '16384'
    ? rate('fine', value, 'cluster')
    : rate('problem', value, 'clusterDown');
};

const checkScripts: Check = ({ trial }) => {
  if (!trial) return rate('note', '?', 'notTried');
  const { lock, fence, wakeUp } = trial;
  if (lock !== null) {
    if (/^(?:MOVED|ASK|TRYAGAIN|CLUSTERDOWN|READONLY)\b/.test(lock)) return rate('note', lock, 'notTried');
    return rate('problem', lock, /^NOPERM.*\bkeys?\b/.test(lock) ? 'keyDenied' : 'lockFails');
  }
  if (fence !== null) return rate('note', fence, wakeUp === null ? 'noFence' : 'basicOnly');
  return wakeUp === null
    ? rate('fine', 'EVAL, EVALSHA, PUBLISH, SUBSCRIBE', 'allowed')
    : rate('note', wakeUp, 'noWakeUp');
};

const checkClock: Check = ({ clockOffsetMs: offsetMs }) => {
  if (offsetMs === null) return HIDDEN;
  const value = `${offsetMs < 0 ? '−' : '+'}${Math.abs(Math.round(offsetMs))} ms`;
  return Math.abs(offsetMs) < 1_000 ? rate('fine', value, 'clockInSync') : rate('note', value, 'clockSkew');
};

/** Renewals are sent every third of the TTL and may be retried, so several round trips must fit into the remainder. */
const ROUND_TRIPS_PER_TTL = 20;

const checkRoundTrip: Check = ({ roundTripsMs }) => {
  const [p50 = 0, p99 = 0] = [0.5, 0.99].map(
    (share) => roundTripsMs[Math.floor(roundTripsMs.length * share)],
  );
  const format = (ms: number): string => ms.toFixed(ms < 10 ? 1 : 0);
  const ttlMs = Math.max(SHORTEST_TTL_MS, Math.ceil((p99 * ROUND_TRIPS_PER_TTL) / 100) * 100);
  return { ...rate('fine', `P50 ${format(p50)} ms, P99 ${format(p99)} ms`, 'minimumTtl'), ttlMs };
};

const CHECKS: readonly (readonly [Fact['name'], Check])[] = [
  ['version', checkVersion],
  ['eviction', checkEviction],
  ['persistence', checkPersistence],
  ['replication', checkReplication],
  ['cluster', checkCluster],
  ['rights', checkScripts],
  ['clock', checkClock],
  ['round trip', checkRoundTrip],
];

export const runChecks = (examination: Examination): Fact[] =>
  CHECKS.map(([name, check]) => ({ name, ...check(examination) }));
