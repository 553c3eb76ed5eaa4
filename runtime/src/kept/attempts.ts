/** The SETs that `trackLease` has recorded. Nothing says whether one succeeded, until `keepLease` is called for it. */
import { checkKeys, checkTtl, toRedisString, type LockKey } from '../arguments.ts';
import { adapterOf, checkGrantsLeases, type RedisClient } from '../clients/index.ts';
import { deadlineOf } from '../deadline.ts';
import { resolveTarget } from '../keys.ts';
import type { Acquisition } from '../lease-state.ts';
import { monotonicMs } from '../node.ts';

export interface Attempt {
  readonly client: RedisClient;
  readonly key: LockKey;
  readonly token: string;
  readonly ttlMs: number | string;
  readonly sentAt: number;
}

/** Oldest first. `keepLease` is never called for a SET that was refused, so attempts are dropped by their age. */
const attempts = new Set<Attempt>();
/** By token and key. */
const attemptsById = new Map<string, Set<Attempt>>();

/** An attempt has to outlast its SET, which may wait in a client's offline queue. */
const KEEP_MS = 600_000;
const MANY_ATTEMPTS = 20_000;
const KEEP_MANY_MS = 30_000;

const idOf = (token: string, key: LockKey): string => `${token}\0${toRedisString(key) ?? ''}`;

/** Oldest first. There is one for each client. */
export const findAttempts = (token: string, key: LockKey): Attempt[] => [
  ...(attemptsById.get(idOf(token, key)) ?? []),
];

export const isOverdue = ({ sentAt, ttlMs }: Attempt): boolean =>
  monotonicMs() >= deadlineOf(sentAt, Number(ttlMs));

/** A retry replaces the earlier attempt of its client. */
export function recordAttempt(attempt: Attempt): void {
  const { client, key, token, sentAt } = attempt;
  for (const old of attempts) {
    if (sentAt - old.sentAt < (attempts.size < MANY_ATTEMPTS ? KEEP_MS : KEEP_MANY_MS)) break;
    forgetAttempt(old);
  }
  if (!token) return;
  for (const earlier of findAttempts(token, key)) if (earlier.client === client) forgetAttempt(earlier);
  attempts.add(attempt);
  const id = idOf(token, key);
  attemptsById.set(id, (attemptsById.get(id) ?? new Set()).add(attempt));
}

export function forgetAttempt(attempt: Attempt): void {
  attempts.delete(attempt);
  const id = idOf(attempt.token, attempt.key);
  const others = attemptsById.get(id);
  others?.delete(attempt);
  if (others?.size === 0) attemptsById.delete(id);
}

/** @throws TypeError or RangeError for a wrong argument of `trackLease` */
export function toAcquisition(
  { client, key, token, ttlMs, sentAt }: Attempt,
  maxHoldMs: number,
): Acquisition {
  const owned = { token, ...resolveTarget(adapterOf(client), checkKeys(key)) };
  checkGrantsLeases(owned.redis);
  const now = owned.redis.clock.now();
  const start = now - (monotonicMs() - sentAt);
  return { owned, ttlMs: checkTtl(ttlMs), start, now, fence: 0, renew: true, maxHoldMs };
}
