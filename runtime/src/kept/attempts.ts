/** The SETs that `trackLease` has recorded. Nothing says whether one succeeded, until `keepLease` is called for it. */
import { checkKeys, checkTtl, toRedisString, type LockKey } from '../arguments.js';
import { adapterOf, type RedisClient } from '../clients/index.js';
import { resolveTarget } from '../keys.js';
import type { Acquisition } from '../lease-state.js';
import { monotonicMs } from '../node.js';

export interface Attempt {
  readonly client: RedisClient;
  readonly key: LockKey;
  readonly token: string;
  readonly ttlMs: number | string;
  readonly sentAt: number;
  /** Attempts share a turn if nothing was awaited between them, as under `Promise.all`. */
  readonly turn: number;
}

/** Oldest first. `keepLease` is never called for a SET that was refused, so attempts are dropped by their age. */
const attempts = new Set<Attempt>();
/** By token, and by token and key. */
const attemptsById = new Map<string, Set<Attempt>>();

/** An attempt has to outlast its SET, which may wait in a client's offline queue. */
const KEEP_MS = 600_000;
const MANY_ATTEMPTS = 20_000;
const KEEP_MANY_MS = 30_000;

export const idOf = (token: string, key?: LockKey): string =>
  key === undefined ? token : `${token}\0${toRedisString(key) ?? ''}`;

export const findAttempts = (id: string): Attempt[] => [...(attemptsById.get(id) ?? [])];

let turn = 0;

export function currentTurn(): number {
  const current = turn;
  void Promise.resolve().then(() => (turn = Math.max(turn, current + 1)));
  return current;
}

/** A retry replaces the earlier attempt of its client. */
export function recordAttempt(attempt: Attempt): void {
  const { client, key, token, sentAt } = attempt;
  for (const old of attempts) {
    if (sentAt - old.sentAt < (attempts.size < MANY_ATTEMPTS ? KEEP_MS : KEEP_MANY_MS)) break;
    forgetAttempt(old);
  }
  if (!token) return;
  for (const earlier of findAttempts(idOf(token, key))) if (earlier.client === client) forgetAttempt(earlier);
  attempts.add(attempt);
  for (const id of [token, idOf(token, key)])
    attemptsById.set(id, (attemptsById.get(id) ?? new Set()).add(attempt));
}

export function forgetAttempt(attempt: Attempt): void {
  attempts.delete(attempt);
  for (const id of [attempt.token, idOf(attempt.token, attempt.key)]) {
    const others = attemptsById.get(id);
    others?.delete(attempt);
    if (others?.size === 0) attemptsById.delete(id);
  }
}

/** @throws TypeError or RangeError for a wrong argument of `trackLease` */
export function toAcquisition(
  { client, key, token, ttlMs, sentAt }: Attempt,
  maxHoldMs: number,
): Acquisition {
  const owned = { token, ...resolveTarget(adapterOf(client), checkKeys(key)) };
  const now = owned.redis.clock.now();
  const start = now - (monotonicMs() - sentAt);
  return { owned, ttlMs: checkTtl(ttlMs), start, now, fence: 0, renew: true, maxHoldMs };
}
