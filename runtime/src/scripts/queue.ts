/**
 * Lua for the waiting queue (docs/guarantees.md). It affects fairness only, so commands that an ACL may refuse use `pcall`.
 *
 * The queue is normally a sorted set of channels, scored by arrival time. A direct handover would starve clients that cannot be
 * woken, so while one competes, the queue is a string and every client polls:
 *
 * - `poll`: a client of this runtime polls.
 * - an integer, the lead: how many more attempts found the lock held by other code than by this runtime.
 *
 * A trailing `!` means that an attempt failed during the current hold. Without it, the releasing client never backs off.
 */
import { TOKEN_MARK } from '../token.ts';
import {
  MAX_URGENCY,
  ONLY_JOINS,
  QUEUE_TTL_MS,
  RELEASED_TO_POLLERS,
  REMOTE_CHANNEL_PREFIX,
  RESERVATION_MS,
} from './protocol.ts';
import type { LuaKeys } from './template.ts';

/** How long all clients poll after other code held the lock. */
const FOREIGN_HOLDER_MS = 60_000;
/** How long all clients poll after a failed attempt of a poller. */
const POLLER_MS = 1_000;
/** An open handover pops no entry, so it shortens the queue's TTL. Live waiters restore it; crashed ones stop causing a backoff. */
const OPEN_QUEUE_TTL_MS = 500;

const readState = ({ queue }: LuaKeys): string => `
  local state = redis.pcall('get', ${queue})
  state = type(state) == 'string' and state`;

/** Keeps the TTL without KEEPTTL, which needs Redis 6. */
const writeState = ({ queue }: LuaKeys, value: string): string => `
  local ttl = math.max(redis.call('pttl', ${queue}), 1)
  redis.call('set', ${queue}, ${value}, 'PX', ttl)`;

const clearContention = (keys: LuaKeys): string =>
  `if state and string.sub(state, -1) == '!' then ${writeState(keys, 'string.sub(state, 1, -2)')} end`;

export const hasNoWaiters = ({ queue }: LuaKeys): string => `(redis.pcall('exists', ${queue}) == 0)`;

/** Records a failed attempt, and sets `urgency`. Reads `holder` and the arguments of ACQUIRE. */
export const enqueue = (keys: LuaKeys): string => `
  ${readState(keys)}
  local lead = state and tonumber(string.match(state, '^%-?%d+') or '')
  local time, urgency = redis.pcall('time'), 0
  local since = time[1] and time[1] * 1000 + time[2] / 1000 - ARGV[5]
  if ARGV[6] == '${ONLY_JOINS}' and redis.pcall('exists', ${keys.queue}) ~= 1 then
    lead = 0
  elseif string.sub(holder, -${TOKEN_MARK.length}) ~= '${TOKEN_MARK}' then
    lead = math.min((lead or 0) + 1, ${MAX_URGENCY})
    redis.call('set', ${keys.queue}, lead, 'PX', ${FOREIGN_HOLDER_MS})
  elseif lead then
    lead = math.max(lead - 1, -${MAX_URGENCY})
    ${writeState(keys, "lead .. '!'")}
  elseif ARGV[4] == 'wake' and state then
    urgency = 1
    ${writeState(keys, "'poll!'")}
  elseif ARGV[4] == 'wake' and since and type(redis.pcall('zadd', ${keys.queue}, 'NX', since, ARGV[3])) == 'number' then
    redis.call('pexpire', ${keys.queue}, ${QUEUE_TTL_MS})
  else
    redis.call('set', ${keys.queue}, 'poll!', 'PX', ${POLLER_MS})
  end
  urgency = math.max(urgency, lead or 0)`;

/** Removes a client's entry. A stale entry would reserve the lock for a client that no longer waits. */
export const dequeue = (keys: LuaKeys, channel: string): string => `
  if not ${hasNoWaiters(keys)} and type(redis.pcall('zrem', ${keys.queue}, ${channel})) ~= 'number' then
    ${readState(keys)}
    ${clearContention(keys)}
  end`;

/**
 * Wakes the next live waiter of a free lock. The lock is reserved for it, or the releasing client would win every race.
 * Sets `reply` if pollers should go first. With `open` in ARGV[2], no waiter is woken.
 */
export const handOver = (keys: LuaKeys): string => `
  ${readState(keys)}
  ${clearContention(keys)}
  if state == 'poll!' or state and string.find(state, '^%-.*!') then
    reply = ${RELEASED_TO_POLLERS}
  elseif not state and ARGV[2] == 'open' then
    local ttl = redis.call('pttl', ${keys.queue})
    if ttl > 0 then reply = ${RELEASED_TO_POLLERS} end
    if ttl > ${OPEN_QUEUE_TTL_MS} then redis.call('pexpire', ${keys.queue}, ${OPEN_QUEUE_TTL_MS}) end
  elseif not state then
    local successor
    repeat
      local channel = redis.pcall('zpopmin', ${keys.queue})[1]
      local receivers = channel and redis.pcall('publish', channel, ${keys.lock})
      if type(receivers) ~= 'number' then break end
      successor = (receivers > 0 or string.find(channel, '^${REMOTE_CHANNEL_PREFIX}')) and channel
    until successor
    if successor then redis.call('set', ${keys.lock}, successor, 'PX', ${RESERVATION_MS}) end
  end`;
