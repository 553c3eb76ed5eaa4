/** Places the queue and the fence of a lock in its Cluster slot. */

/** Follows the stem in the names of keys that only this package uses. */
export const RESERVED_INFIX = ':lockproof:';

/** https://redis.io/docs/latest/operate/oss_and_stack/reference/cluster-spec/#hash-tags */
const HASH_TAG = /^[^{]*\{([^}]+)\}/;

/** Returns the part of a key that decides its slot: the hash tag, or the whole key. */
export const hashedPart = (fullKey: string): string => HASH_TAG.exec(fullKey)?.[1] ?? fullKey;

/**
 * Returns the start of a companion key's name, which shares the lock's Cluster slot and matches the same ACL patterns.
 * There is none if the key has a brace that forms no hash tag.
 */
export function companionStem(key: string, keyPrefix: string): string | null {
  const fullKey = keyPrefix + key;
  if (!fullKey.includes('{') && !fullKey.includes('}')) return `${key}{${fullKey}}`;
  return HASH_TAG.test(fullKey) ? key : null;
}
