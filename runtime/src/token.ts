/** Tokens: at least 122 random bits, one for each acquisition. */
import { toRedisString } from './arguments.ts';
import { builtin } from './node.ts';

/** Tells a token of this package from an application's own. A fence hash stores it with the last released token. */
export const PACKAGE_MARK = '~';
/** Ends each new token. A script takes it as the sign that the holder will wake the waiting queue. */
export const TOKEN_MARK = `.${PACKAGE_MARK}`;

export const isPackageToken = (token: unknown): boolean =>
  toRedisString(token)?.endsWith(PACKAGE_MARK) === true;

/** Base64url characters, of 6 random bits each. */
const TOKEN_LENGTH = 22;
/** Random bytes for 256 tokens, encoded at once, which is several times faster than `randomUUID`. Only Node has the pool. */
const pool = builtin('node:buffer')?.Buffer.alloc((256 * TOKEN_LENGTH * 6) / 8);
let encoded = '';
let next = 0;

/** Returns a new token. No random bit is reused. */
export function newToken(): string {
  if (!pool) return crypto.randomUUID() + TOKEN_MARK;
  if (next === encoded.length) {
    encoded = (builtin('node:crypto')?.webcrypto ?? crypto).getRandomValues(pool).toString('base64url');
    next = 0;
  }
  const start = next;
  next += TOKEN_LENGTH;
  return encoded.slice(start, next) + TOKEN_MARK;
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
