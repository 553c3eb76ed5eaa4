import type { QuorumAdapter, RedisAdapter } from '../clients/adapter.ts';
import { collectReplies, majorityOf, NoMajorityError } from '../quorum.ts';
import { INSPECT } from '../scripts/index.ts';
import { CHANNEL_PREFIX, VALUE_MARK } from '../scripts/protocol.ts';
import { runScript } from '../scripts/run.ts';
import { COMMAND_TIMEOUT_MS, withTimeout } from '../timeout.ts';

interface Holder {
  token: string;
  leftMs: number;
}

/** Returns the holder of a lock, or null if it is free or only reserved. */
export function sendInspect(redis: RedisAdapter, key: string): Promise<Holder | null> {
  const command = 'nodes' in redis ? inspectQuorum(redis, key) : inspectServer(redis, key);
  return withTimeout(redis.clock, command, COMMAND_TIMEOUT_MS);
}

async function inspectServer(redis: RedisAdapter, key: string): Promise<Holder | null> {
  const [value, ttl] = (await runScript({ redis, locks: [key] }, INSPECT, [])) as [
    string | Buffer,
    number | string,
  ];
  const token = String(value).replace(VALUE_MARK, '');
  if (Number(ttl) === -2 || token.startsWith(CHANNEL_PREFIX)) return null;
  return { token, leftMs: Number(ttl) === -1 ? Infinity : Number(ttl) };
}

async function inspectQuorum(quorum: QuorumAdapter, key: string): Promise<Holder | null> {
  const majority = majorityOf(quorum.nodes.length);
  const decide = (replies: readonly (Holder | null)[]): Holder | null | undefined => {
    const latest = replies.at(-1);
    const agreeing = replies.filter((reply) => reply?.token === latest?.token);
    if (agreeing.length < majority) return undefined;
    return latest && { ...latest, leftMs: Math.min(...agreeing.map((reply) => reply?.leftMs ?? 0)) };
  };
  try {
    return await collectReplies(quorum, { locks: [key] }, (node) => inspectServer(node, key), decide);
  } catch (error) {
    if (error instanceof NoMajorityError && error.majorityReplied) return null;
    throw error;
  }
}
