/**
 * The lock scripts. Each compares and acts atomically on all of its locks, and is safe to resend.
 * Unless noted, ARGV[1] is the token and ARGV[2] the TTL, and the result is positive on success, 0 if a lock has another holder,
 * and -1 if a lock is gone.
 */
import { FENCE_TTL_MS, readFences, recordRelease, returnNextFence } from './fence.ts';
import { VALUE_MARK } from './protocol.ts';
import { dequeue, enqueue, handOver, hasNoWaiters } from './queue.ts';
import { receiptKey, withReceipt } from './receipt.ts';
import { defineScript, forEachLock, luaKeys, when, type KeyLayout, type LuaKeys } from './template.ts';

/** Sets `status` to 1, 0 or -1. The DEL of a missing key fails on a replica, whose data may be too stale to report a loss. */
const checkOwnership = (layout: KeyLayout, isForeign = 'holder ~= ARGV[1]'): string => `
  local status = 1
  ${forEachLock(
    layout,
    ({ lock }) => `
    local holder = redis.call('get', ${lock})
    if not holder then
      redis.call('del', ${lock})
      if status == 1 then status = -1 end
    elseif ${isForeign} then status = 0 end`,
  )}`;

const requireOwnership = (layout: KeyLayout, isForeign?: string): string => `
  ${checkOwnership(layout, isForeign)}
  if status ~= 1 then return status end`;

/** ACQUIRE for one lock without a queue or a fence. It is sent as text, and Redis hashes every byte of that each time. */
const ACQUIRE_ALONE =
  "return(redis.call('set', KEYS[1],ARGV[1],'NX','PX',ARGV[2])or redis.call('get', KEYS[1])==ARGV[1]and redis.call('set', KEYS[1],ARGV[1],'PX',ARGV[2]))and 1 or 0";

/**
 * Returns the fencing token (1 without a fence), or `-(index + count * urgency)` for the 0-based index of a busy lock.
 * With queues, ARGV[3] is the client's channel, ARGV[4] its `WaitMode`, ARGV[5] the milliseconds waited so far, and ARGV[6] may be
 * `ONLY_JOINS`.
 */
export const ACQUIRE = defineScript('acquire', (layout) => {
  const { count, hasQueues, hasFences } = layout;
  if (count === 1 && !hasQueues && !hasFences) return ACQUIRE_ALONE;
  const returnIfBusy = (keys: LuaKeys): string => `
    local holder = redis.call('get', ${keys.lock})
    if holder and holder ~= ARGV[1] ${when(hasQueues, 'and holder ~= ARGV[3]')} then
      ${when(hasQueues, enqueue(keys))}
      return 1 - ${keys.index} ${when(hasQueues, `- ${count} * urgency`)}
    end`;
  const checkAndSet = `
    ${forEachLock(layout, returnIfBusy)}
    ${forEachLock(layout, ({ lock }) => `redis.call('set', ${lock}, ARGV[1], 'PX', ARGV[2])`)}`;
  const leaveQueues = forEachLock(layout, (keys) => dequeue(keys, 'ARGV[3]'));
  return `
    ${readFences(layout)}
    ${count > 1 ? checkAndSet : `if not redis.call('set', KEYS[1], ARGV[1], 'NX', 'PX', ARGV[2]) then ${checkAndSet} end`}
    ${when(hasQueues, leaveQueues)}
    ${returnNextFence(layout)}`;
});

/** Frees every lock that the token still holds, even if another is lost. ARGV[2]: see `handOver`. */
function release(layout: KeyLayout): string {
  const first = luaKeys(layout, 1);
  const freeIfOwned = (keys: LuaKeys): string => {
    // A full server refuses a script's other writes unless a DEL came first.
    return `
      if status == 1 ${when(layout.count > 1, `or redis.call('get', ${keys.lock}) == ARGV[1]`)} then
        redis.call('del', ${keys.lock})
        ${when(layout.hasQueues, `if not ${hasNoWaiters(keys)} then ${handOver(keys)} end`)}
      end`;
  };
  const detectResend = `
    if status == 1 then ${recordRelease(first)}
    elseif redis.pcall('hget', ${first.fence}, 'released') == ARGV[1] then return 1 end`;
  return `
    ${checkOwnership(layout)}
    local reply = 1
    ${forEachLock(layout, freeIfOwned)}
    ${when(layout.hasFences, detectResend)}
    return status == 1 and reply or status`;
}

export const RELEASE = defineScript('release', release);
export const RELEASE_WITH_RECEIPT = defineScript('release', (layout) => withReceipt(release(layout), layout));

/** RELEASE for one lock with the application's own token, short enough to send as text. Waiters poll behind such a holder, so it wakes none. */
const RELEASE_OWN_TOKEN =
  "local v=redis.call('get',KEYS[1])if v and v~=ARGV[1]then return 0 end return redis.call('del',KEYS[1])<1 and-1 or 1";

/** It grants nothing, so it needs no command id, and applications' tests can expect the token as its only argument. */
export const RELEASE_FOREIGN = defineScript('release', () => RELEASE_OWN_TOKEN, { echo: 'never' });
export const RELEASE_FOREIGN_WITH_RECEIPT = defineScript(
  'release',
  (layout) => withReceipt(RELEASE_OWN_TOKEN, layout),
  { echo: 'never' },
);

/** ARGV[1] identifies the receipt. Returns 0 if the server refuses that key. */
export const DROP_RECEIPT = defineScript(
  'dropReceipt',
  (layout) => `return type(redis.pcall('del', ${receiptKey('ARGV[1]', layout, 1)})) == 'number' and 1 or 0`,
  { echo: 'never' },
);

/** Extends the TTL and never shortens it. With fence keys, returns a new fencing token. */
export const RENEW = defineScript(
  'renew',
  (layout) => `
  ${requireOwnership(layout)}
  ${readFences(layout)}
  ${forEachLock(
    layout,
    ({ lock }) => `
    local ttl = redis.call('pttl', ${lock})
    if ttl >= 0 and ttl < tonumber(ARGV[2]) then redis.call('pexpire', ${lock}, ARGV[2]) end`,
  )}
  ${returnNextFence(layout)}`,
);

/** Sets the TTL, even a shorter one. */
export const SET_TTL = defineScript(
  'setTtl',
  (layout) => `
  ${requireOwnership(layout)}
  ${forEachLock(layout, ({ lock }) => `redis.call('pexpire', ${lock}, ARGV[2])`)}
  return 1`,
);

/** Like RENEW, but replaces the previous token, ARGV[3], with ARGV[1]. */
export const ROTATE = defineScript(
  'rotate',
  (layout) => `
  ${requireOwnership(layout, 'holder ~= ARGV[1] and holder ~= ARGV[3]')}
  ${readFences(layout)}
  ${forEachLock(
    layout,
    ({ lock }) => `
    local ttl = math.max(redis.call('pttl', ${lock}), tonumber(ARGV[2]))
    redis.call('set', ${lock}, ARGV[1], 'PX', ttl)`,
  )}
  ${returnNextFence(layout)}`,
);

/** Leaves the queue of one lock, and passes on a reservation. ARGV[1]: the client's channel. */
export const LEAVE = defineScript('leave', (layout) => {
  const keys = luaKeys(layout, 1);
  return `
    ${dequeue(keys, 'ARGV[1]')}
    local holder, reply = redis.call('get', ${keys.lock}), 1
    if holder == ARGV[1] then
      redis.call('del', ${keys.lock})
      ${handOver(keys)}
    end
    return reply`;
});

/** Returns the value of one lock (empty if it is free) after a mark, and its TTL. */
export const INSPECT = defineScript(
  'inspect',
  () => `return '${VALUE_MARK}' .. (redis.call('get', KEYS[1]) or ''), redis.call('pttl', KEYS[1])`,
  { echo: 'always' },
);

/** Returns a new fencing token. The fence hashes are passed in place of the locks. */
export const NEXT_FENCE = defineScript('nextFence', (layout) => {
  const fenced = { ...layout, hasFences: true };
  const key = ({ lock }: LuaKeys): string => lock;
  return `${readFences(fenced, key)} ${returnNextFence(fenced, key)}`;
});

/** Stores a quorum's fencing token, ARGV[2], on one member. */
export const STORE_FENCE = defineScript(
  'storeFence',
  (layout) => `
  ${requireOwnership(layout)}
  ${readFences(layout)}
  ${forEachLock(
    layout,
    ({ fence }) => `
    redis.call('hset', ${fence}, 'fence', ARGV[2])
    redis.call('pexpire', ${fence}, ${FENCE_TTL_MS})`,
  )}
  return 1`,
);
