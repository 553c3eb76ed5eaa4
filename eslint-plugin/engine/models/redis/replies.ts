/** How clients hand on what the server answers. Some spell success as a number, some as a boolean. */
import type { Run } from '../../interpreter/run.js';
import { clientReply, listOf, NULL, type Primitive, type Value } from '../../interpreter/values.js';
import { commandSpec } from '../../knowledge/commands.js';
import type { Command } from './server.js';

/** A client library, where it can be seen which one it is, and its major version, where that is known. */
export interface ClientVersion {
  readonly name: string | null;
  readonly major: number | null;
}

/** Does it turn 1 and 0 into true and false? Null where that can't be told. */
function returnsBooleans({ name, major }: ClientVersion): boolean | null {
  if (name === 'ioredis' || name === 'iovalkey') return false;
  return (name === 'redis' || name === '@redis/client') && major !== null ? major === 4 : null;
}

/** Up to version 3, node-redis answers true to what has no callback, whatever the server says later. */
export const returnsSynchronously = ({ name, major }: ClientVersion): boolean =>
  name === 'redis' && major !== null && major <= 3;

/** Replies that have no items of their own. */
const SINGLE: ReadonlySet<Value['kind']> = new Set(['reply', 'fresh', 'template', 'unknown']);

/**
 * A reply among those that `exec()` brings. ioredis puts the error before it. Where the client can't be seen, the reply can be read
 * both ways: by itself, and as the second of a pair.
 */
export function batchReply(reply: Value, name: ClientVersion['name'], { expandos }: Run): Value {
  if (name === 'ioredis' || name === 'iovalkey') return listOf(`pair(${reply.id})`, [NULL, reply]);
  if (name === null && SINGLE.has(reply.kind)) {
    expandos.set(`${reply.id}.0`, NULL);
    expandos.set(`${reply.id}.1`, reply);
  }
  return reply;
}

/** The reply as JavaScript sees it; a value that was stored stays what it is. */
export function replyOf(
  { name, args }: Pick<Command, 'name' | 'args'>,
  value: Value,
  client: ClientVersion,
): Value {
  if (value.kind !== 'constant' || commandSpec(name)?.reply === 'value') return value;
  const { value: told } = value;
  const booleans = commandSpec(name)?.reply === 'flag' ? returnsBooleans(client) : false;
  const spellings: Primitive[] = [];
  if (booleans !== true) spellings.push(told);
  if (booleans !== false) spellings.push(Boolean(told));
  // A house's own `setNX(key, token, ttl)` hands on what SET answers.
  if (name === 'setnx' && args.length > 2) spellings.push(told ? 'OK' : null);
  return clientReply(Boolean(told), spellings);
}
