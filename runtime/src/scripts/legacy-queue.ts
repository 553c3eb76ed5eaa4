/**
 * Lua for sharing a lock with older runtimes. They hand the lock over through a sorted set at `<lock>:queue`:
 *
 * - v1: `<channel> <remote> <id> <token>`, scored in microseconds. A waiter sleeps for the holder's whole TTL unless it is woken.
 * - v2: `<channel>`, scored in milliseconds. A waiter also polls, and restores its entry with its original score.
 *
 * The application may own a key of that name, so it is only changed if it holds such entries, and only created while an older
 * runtime holds the lock.
 */
import { PACKAGE_MARK, TOKEN_MARK } from '../token.ts';
import {
  CHANNEL_PREFIX,
  MAX_URGENCY,
  QUEUE_TTL_MS,
  REMOTE_CHANNEL_PREFIX,
  RESERVATION_MS,
} from './protocol.ts';
import type { LuaKeys } from './template.ts';

const V1_RESERVATION_MS = 400;
const MAX_SCANNED_ENTRIES = 1_000;

/**
 * Our entry, which both versions can parse. Both treat it as remote, so they reserve the lock although no subscriber is counted:
 * v1 under the channel, v2 under the whole entry. The client finds the reservation by polling.
 */
export const legacyEntry = (channel: string): string => `'${REMOTE_CHANNEL_PREFIX}v3 1 - ' .. ${channel}`;

const isEntry = (value: string): string => `string.find(${value}, '^${CHANNEL_PREFIX}.*${PACKAGE_MARK}$')`;

export const isCurrentVersion = (value: string): string =>
  `(string.sub(${value}, -${TOKEN_MARK.length}) == '${TOKEN_MARK}')`;

/** Older tokens are 22 base64url characters or a UUID, then the mark. Reservations have a channel prefix as well. */
const HOLDER_IS_LEGACY = `#holder >= 23 and string.find(holder, '^[%w_:-]+${PACKAGE_MARK}$')`;

/** Queues behind an older runtime. Reads `holder`, `since` and `mayCreate`; raises `urgency` while the client has an entry. */
export const joinLegacyQueue = ({ legacyQueue }: LuaKeys): string => `
  local entry, ttl = ${legacyEntry('ARGV[3]')}, redis.call('pttl', ${legacyQueue})
  if since and ARGV[4] ~= 'quorum' and ${HOLDER_IS_LEGACY} then
    local head = redis.pcall('zrange', ${legacyQueue}, 0, 0)[1] or ''
    if ttl == -2 and mayCreate or ${isEntry('head')} then
      redis.pcall('zadd', ${legacyQueue}, 'NX', since, entry)
      if ttl ~= -1 and ttl < ${QUEUE_TTL_MS} then redis.call('pexpire', ${legacyQueue}, ${QUEUE_TTL_MS}) end
      urgency = ${MAX_URGENCY}
    end
  elseif ttl ~= -2 and type(redis.pcall('zscore', ${legacyQueue}, entry)) == 'string' then
    urgency = ${MAX_URGENCY}
  end`;

/**
 * Wakes the longest-waiting client of an older runtime, and sets `successor` and `reservedMs`.
 *
 * The other v1 waiters are told to retry when the reservation ends, in case the successor has crashed. The scripts of v1 fail on
 * v2 entries, so those are removed when a v1 waiter is next.
 */
export const wakeLegacyWaiter = ({ lock, legacyQueue }: LuaKeys): string => `
  local head = redis.pcall('zrange', ${legacyQueue}, 0, 0)[1]
  if head and ${isEntry('head')} then
    local rows, waiters, since = redis.call('zrange', ${legacyQueue}, 0, ${MAX_SCANNED_ENTRIES - 1}, 'WITHSCORES'), {}, {}
    for row = 1, #rows, 2 do
      local entry = rows[row]
      if ${isEntry('entry')} and not ${isCurrentVersion('entry')} then
        waiters[#waiters + 1] = entry
        since[entry] = rows[row + 1] / (string.find(entry, ' ') and 1000 or 1)
      end
    end
    table.sort(waiters, function(a, b) return since[a] < since[b] end)
    for _, entry in ipairs(waiters) do
      local channel, remote, id, token = string.match(entry, '^(%S+) (%S+) (%S+) (%S+)')
      if not successor then
        local receivers = id and redis.pcall('publish', channel, id) or redis.pcall('publish', entry, ${lock})
        if type(receivers) ~= 'number' then break end
        redis.pcall('zrem', ${legacyQueue}, entry)
        if receivers > 0 or remote == '1' or string.find(entry, '^${REMOTE_CHANNEL_PREFIX}') then
          successor, reservedMs = token or entry, id and ${V1_RESERVATION_MS} or ${RESERVATION_MS}
        end
      elseif id then
        redis.pcall('publish', channel, id .. ' ' .. reservedMs)
      elseif reservedMs == ${V1_RESERVATION_MS} then
        redis.pcall('zrem', ${legacyQueue}, entry)
      end
    end
  end`;

/** True while a v2 client polls for the lock. */
export const hasLegacyPoller = ({ legacyQueue }: LuaKeys): string =>
  `redis.pcall('get', ${legacyQueue}) == 'deaf'`;
