/**
 * Converts raw replies to the form that each client returns. The form matters: SET refuses with null and SETNX with 0, so `reply ===
 * null` never detects a refused SETNX.
 */
import type { Run } from '../../interpreter/run.ts';
import { clientReply, listOf, NULL, type Primitive, type Value } from '../../interpreter/values.ts';
import {
  dialectOf,
  hasBooleanFlags,
  isClientPackage,
  libraryOfPackage,
  returnsPromises,
  type ClientLibrary,
} from '../../knowledge/clients.ts';
import { commandSpec } from '../../knowledge/commands.ts';
import type { Command } from './server.ts';

/** A client's package and major version; null if unknown. */
export interface ClientVersion {
  readonly name: string | null;
  readonly major: number | null;
}

/** Null also for a framework, which may wrap its client. */
const libraryOf = (name: ClientVersion['name']): ClientLibrary | null =>
  name && isClientPackage(name) ? libraryOfPackage(name) : null;

/** Up to version 3, a node-redis call without a callback returns true, whatever the server replies. */
export const returnsSynchronously = ({ name, major }: ClientVersion): boolean =>
  name === 'redis' && !returnsPromises(libraryOf(name), major);

/** The kinds of symbolic scalar reply. */
const SINGLE: ReadonlySet<Value['kind']> = new Set(['reply', 'fresh', 'template', 'unknown']);

/** One reply of `exec()`. ioredis returns `[error, reply]`; for an unknown client, both forms can be read. */
export function batchReply(reply: Value, name: ClientVersion['name'], { expandos }: Run): Value {
  if (dialectOf(libraryOf(name)).batchItem === 'pair') return listOf(`pair(${reply.id})`, [NULL, reply]);
  if (name === null && SINGLE.has(reply.kind)) {
    expandos.set(`${reply.id}.0`, NULL);
    expandos.set(`${reply.id}.1`, reply);
  }
  return reply;
}

/** Converts a raw reply. Stored values are returned unchanged. */
export function replyOf(
  { name, args }: Pick<Command, 'name' | 'args'>,
  value: Value,
  client: ClientVersion,
): Value {
  if (value.kind !== 'constant' || commandSpec(name)?.reply === 'value') return value;
  const { value: raw } = value;
  const booleans =
    commandSpec(name)?.reply === 'flag' ? hasBooleanFlags(libraryOf(client.name), client.major) : false;
  const variants: Primitive[] = [];
  if (booleans !== true) variants.push(raw);
  if (booleans !== false) variants.push(Boolean(raw));
  // A wrapper's `setNX(key, token, ttl)` may return the reply of SET.
  if (name === 'setnx' && args.length > 2) variants.push(raw ? 'OK' : null);
  return clientReply(Boolean(raw), variants);
}
