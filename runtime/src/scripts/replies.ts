/**
 * Reads the replies of scripts. After a reconnect, a client can give a command the reply of another: node-redis 5 that of its
 * handshake, Bun that of any pending command. So each command carries an id, and only a reply with that id counts.
 */
import type { ClientAdapter } from '../clients/adapter.ts';
import { newToken } from '../token.ts';

const ID_MARK = '~#';
/** 48 random bits tell this copy of the package from others on the same connection or proxy. */
const PREFIX_LENGTH = 8;
/** Created on first use: a Worker has no random values while its modules load. */
let prefix: string | undefined;
let commands = 0;

export function newCommandId(): string {
  prefix ??= ID_MARK + newToken().slice(0, PREFIX_LENGTH);
  commands += 1;
  return prefix + String(commands);
}

export const isCommandId = (value: string): boolean => value.startsWith(ID_MARK);

/** True if replies count without an id. Such a client also gets no command that a test would not expect. */
export const treatsAsMock = (redis: ClientAdapter): boolean =>
  redis.mayBeMock === true || redis.isMock?.() === true;

/** Returns the script's result, as a list if it has two values. Throws if the reply belongs to another command. */
export function verifyReply(redis: ClientAdapter, id: string, reply: unknown): unknown {
  if (Array.isArray(reply) && String(reply[0]) === id) {
    redis.mayBeMock = false;
    return reply.length > 2 ? reply.slice(1) : reply[1];
  }
  if (treatsAsMock(redis)) return reply;
  throw explainWrongReply(reply);
}

/** Clients return integers as numbers, strings or buffers. */
export function parseInteger(reply: unknown): number {
  const value = reply === null || reply === '' || Array.isArray(reply) ? NaN : Number(reply);
  if (Number.isInteger(value)) return value;
  throw explainWrongReply(reply);
}

/** The message leaves out the reply, which may be the application's data. */
function explainWrongReply(reply: unknown): Error {
  // No script returns nil, but @upstash/redis does for an aborted request.
  if (reply === null || reply === undefined)
    return new Error('the client returned no reply: was the request aborted?');
  if (reply === 'QUEUED') return new Error('Redis queued the script: is a MULTI open on this client?');
  return new Error(
    "the client returned something other than the script's reply: it mixed up replies after a reconnect, or a wrapper changes them",
  );
}
