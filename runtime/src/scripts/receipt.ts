/**
 * Lua for the receipt of a release: a short-lived key by which a resent release knows that its first run freed the lock.
 * Where an ACL or the server refuses the receipt, `pcall` lets the release go on without one.
 */
import { RECEIPT_INFIX } from '../keys.ts';
import { COMMAND_TIMEOUT_MS } from '../timeout.ts';
import type { KeyLayout } from './template.ts';

/** The client deletes the receipt after the reply, and reads no reply after its timeout. */
const RECEIPT_TTL_MS = 2 * COMMAND_TIMEOUT_MS;

/**
 * Ends the id of a receipt that is kept apart from the lock, as `_{TAG}…`, because an application that releases by token may list
 * its lock keys. Only the script can name it: the client would put its key prefix first, and an ACL would refuse the whole command.
 */
export const APART_MARK = '_';

/**
 * A lease's receipt is the last key. If the client cannot place it in the lock's Cluster slot, as behind a wrapper that hides the key
 * prefix, the script derives it from KEYS[1] in the way of `companionStem`.
 */
export const receiptKey = (id: string, { hasReceipt }: KeyLayout, otherKeys: number): string =>
  hasReceipt
    ? `KEYS[${otherKeys + 1}]`
    : `(function(_, _, tag)
        if string.sub(${id}, -1) == '${APART_MARK}' then return '_{' .. (tag or KEYS[1]) .. '}' end
        return tag and KEYS[1] or KEYS[1] .. '{' .. KEYS[1] .. '}'
      end)(string.find(KEYS[1], '^[^{]*{([^}]+)}')) .. '${RECEIPT_INFIX}' .. ${id}`;

/** Wraps the body of a release. ARGV[3] identifies the receipt. */
export function withReceipt(release: string, layout: KeyLayout): string {
  const { count, hasQueues, hasFences } = layout;
  const receipt = receiptKey('ARGV[3]', layout, count * (1 + Number(hasQueues) + Number(hasFences)));
  return `
    if redis.pcall('exists', ${receipt}) == 1 then return 1 end
    local released = (function() ${release} end)()
    if released > 0 then redis.pcall('set', ${receipt}, '', 'PX', ${RECEIPT_TTL_MS}) end
    return released`;
}
