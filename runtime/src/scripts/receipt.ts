/**
 * Lua for the receipt of a release: a short-lived key by which a resent release knows that its first run freed the lock.
 *
 * The script derives the name from KEYS[1], because a wrapper may have renamed that key and the receipt needs its Cluster slot.
 * Where an ACL or the server refuses the receipt, `pcall` lets the release go on without one.
 */
import { RESERVED_INFIX } from '../companion.js';
import { COMMAND_TIMEOUT_MS } from '../timeout.js';

/** The client deletes the receipt after the reply, and reads no reply after its timeout. */
const RECEIPT_TTL_MS = 2 * COMMAND_TIMEOUT_MS;

/** The stem follows `companionStem`. */
export const receiptKey = (id: string): string =>
  `KEYS[1] .. (string.find(KEYS[1], '^[^{]*{[^}]+}') and '' or '{' .. KEYS[1] .. '}') .. '${RESERVED_INFIX}released:' .. ${id}`;

/** Wraps the body of a release. ARGV[3] identifies the receipt. */
export const withReceipt = (release: string): string => `
  local receipt = ${receiptKey('ARGV[3]')}
  if redis.pcall('exists', receipt) == 1 then return 1 end
  local released = (function() ${release} end)()
  if released > 0 then redis.pcall('set', receipt, '', 'PX', ${RECEIPT_TTL_MS}) end
  return released`;
