/** Lua for the fence hash, which stores the last fencing token (`fence`) and the last released token (`released`). */
import { PACKAGE_MARK } from '../token.ts';
import { forEachLock, when, type KeyLayout, type LuaKeys } from './template.ts';

/** After the hash expires, the server's clock keeps fencing tokens rising. */
export const FENCE_TTL_MS = 24 * 3_600_000;

export const FOREIGN_FENCE = 'WRONGTYPE the fence key holds data that lockproof did not write';

/** A fencing token is a time in microseconds. It has 16 digits, so two of them compare correctly as strings. */
const isFence = (value: string): string =>
  `(type(${value}) == 'string' and #${value} == 16 and tonumber(${value}))`;

type FenceKey = (keys: LuaKeys) => string;
const ownFenceKey: FenceKey = (keys) => keys.fence;

/**
 * Sets `last` to the largest stored fencing token, or fails if a key belongs to the application. It must precede every write.
 * A hash that expired during a hold only has `released`.
 */
export const readFences = (layout: KeyLayout, key = ownFenceKey): string =>
  when(
    layout.hasFences,
    `local last = ''
  ${forEachLock(
    layout,
    (keys) => `
    local stored = redis.pcall('hget', ${key(keys)}, 'fence')
    if ${isFence('stored')} then
      if stored > last then last = stored end
    elseif type(stored) == 'table' and not string.find(stored.err, 'WRONGTYPE') then
      return stored
    elseif stored or redis.call('exists', ${key(keys)}) == 1 then
      local released = not stored and redis.call('hget', ${key(keys)}, 'released')
      if string.sub(released or '', -1) ~= '${PACKAGE_MARK}' then return { err = '${FOREIGN_FENCE}' } end
    end`,
  )}`,
  );

/** Stores and returns the next fencing token: the larger of `last + 1` and the server's time. Returns 1 without a fence. */
export function returnNextFence(layout: KeyLayout, key = ownFenceKey): string {
  if (!layout.hasFences) return 'return 1';
  return `local time = redis.call('time')
  local fence = time[1] .. string.format('%06d', time[2])
  if last >= fence then fence = string.format('%.0f', last + 1) end
  ${forEachLock(
    layout,
    (keys) => `
    if redis.call('hset', ${key(keys)}, 'fence', fence) == 1 then redis.call('pexpire', ${key(keys)}, ${FENCE_TTL_MS}) end`,
  )}
  return tonumber(fence)`;
}

/** Records the released token, so that a resent release is not mistaken for a lost lease. */
export const recordRelease = ({ fence }: LuaKeys): string => `
  local stored = redis.pcall('hget', ${fence}, 'fence')
  if ${isFence('stored')} then
    redis.call('hset', ${fence}, 'released', ARGV[1])
  elseif string.sub(ARGV[1], -1) == '${PACKAGE_MARK}' and redis.pcall('exists', ${fence}) == 0 then
    redis.call('hset', ${fence}, 'released', ARGV[1])
    redis.call('pexpire', ${fence}, ${FENCE_TTL_MS})
  end`;
