/** Tokens: at least 122 random bits, one for each acquisition. */
import { builtin } from './node.js';

/** Ends the tokens of every version of this package. */
export const PACKAGE_MARK = '~';
/** Ends the tokens of holders that serve the current waiting queue. Older tokens contain no dot. */
export const TOKEN_MARK = `.${PACKAGE_MARK}`;

const TOKEN_BYTES = 16;
/** A pool of random bytes, which takes a third of the time of `randomUUID`. Runtimes other than Node use the latter. */
const pool = builtin('node:buffer')?.Buffer.alloc(256 * TOKEN_BYTES);
let next = Infinity;

/** Returns a new token. No random byte is reused. */
export function newToken(): string {
  if (!pool) return crypto.randomUUID() + TOKEN_MARK;
  if (next >= pool.length) {
    crypto.getRandomValues(pool);
    next = 0;
  }
  const start = next;
  next += TOKEN_BYTES;
  return pool.toString('base64url', start, next) + TOKEN_MARK;
}

/**
 * Returns a fingerprint of a token that is safe to log.
 *
 * @param token the token of a lease
 * @returns 8 hex digits of its SHA-256, or `'unhashed'` in a runtime that has no
 *   `node:crypto`
 */
export function hashToken(token: string): string {
  const hash = builtin('node:crypto')?.createHash('sha256').update(token).digest('hex');
  return hash?.slice(0, 8) ?? 'unhashed';
}
