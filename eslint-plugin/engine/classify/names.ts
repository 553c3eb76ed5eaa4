/** What the code calls a key, and the functions around it. */
import { callerNames } from '../explore/names.js';
import { canonicalName } from '../knowledge/command-aliases.js';
import { hasLockWord, isAcquireName, isMarkerWord } from '../knowledge/vocabulary.js';
import { sharedPattern } from '../models/redis/keys.js';
import type { KeyState } from '../models/redis/server.js';

/** Nobody gives it back in this file, but the function that takes it says what it is: `async lock(key) { … }`. */
export function isCalledLock(keyState: KeyState): boolean {
  // What counts locks is no lock, though a lock's function calls it.
  if (keyState.acquire.name === 'incr') return isSetByAcquire(keyState);
  return callerNames(keyState.acquire).some(
    (name) => hasLockWord(name) && isAcquireName(name) && !isMarkerWord(name),
  );
}

/** `lockSeats()` sets it by itself, or by a `set` of the house. */
export function isSetByAcquire({ acquire }: KeyState): boolean {
  const name = callerNames(acquire).find((each) => !/^set/i.test(each)) ?? '';
  return /^(?:try|acquire|lock)/i.test(name) && hasLockWord(name) && !isMarkerWord(name);
}

/** Its key says what it is: `lock:send:7`. */
export const hasLockKey = (keyState: KeyState): boolean =>
  hasLockWord(sharedPattern(keyState.pattern)) && !isMarkerWord(keyState.pattern);

/** `cleanup()` of a service that has one key gives back its own lock, whatever that name means elsewhere. */
export const isShutdown = (name: string, { pattern }: KeyState): boolean =>
  !pattern.includes('*') && /^(?:clean_?up|destroy)$/i.test(name);

/** `setIfAbsent(key, value, ttl)` of the house: whoever calls it counts on the time to live. */
export const isOwnSetNx = ({ acquire }: KeyState): boolean =>
  canonicalName(callerNames(acquire).at(-1) ?? '') === 'setnx';
