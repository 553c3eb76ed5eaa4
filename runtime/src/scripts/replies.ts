/**
 * Reads the replies of scripts. Some clients can give a command the reply of another, such as Bun and node-redis before 6.4. So unless
 * the client is known to match them, each command carries an id, and only a reply with that id counts.
 */
import { toRedisString } from '../arguments.ts';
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
  const isList = Array.isArray(reply);
  if (isId(isList ? reply[0] : reply, id)) {
    redis.mayBeMock = false;
    if (!isList) return 1;
    return reply.length > 2 ? reply.slice(1) : reply[1];
  }
  if (treatsAsMock(redis)) return reply;
  throw explainWrongReply(reply);
}

/** A client may return strings as buffers. */
const isId = (value: unknown, id: string): boolean => value === id || toRedisString(value) === id;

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
