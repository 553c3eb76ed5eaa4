/** Lock events, published on `node:diagnostics_channel`. */
import type { LossCause } from '../errors.ts';
import { builtin } from '../node.ts';

/** The lock was acquired. */
export interface Acquired {
  type: 'acquired';
  key: string;
  ttlMs: number;
  /** From the call to the reply, in milliseconds. */
  waitMs: number;
  /** The number of attempts. */
  attempts: number;
}

/** Another client holds the lock, and `waitMs` has elapsed. */
export interface Busy {
  type: 'busy';
  key: string;
  waitMs: number;
  attempts: number;
}

/** Redis refused, did not reply in time, or the caller gave up. */
export interface Failed {
  type: 'failed';
  key: string;
  waitMs: number;
  error: unknown;
}

/** A renewal was confirmed. */
export interface Renewed {
  type: 'renewed';
  key: string;
  ttlMs: number;
  /** From sending to the reply, in milliseconds. */
  roundTripMs: number;
}

/** A renewal was not confirmed; the lease is held until its deadline. */
export interface RenewalFailed {
  type: 'renewal-failed';
  key: string;
  error: unknown;
}

/** The holder released the lock, in time or late. */
export interface Released {
  type: 'released';
  key: string;
  ttlMs: number;
  outcome: 'released' | 'absent' | 'taken' | 'unconfirmed';
  /** From acquiring the lock to the call of release, in milliseconds. */
  holdMs: number;
  /** From sending the release to its reply, in milliseconds. */
  roundTripMs: number;
  /** The lease had been lost before. */
  late: boolean;
}

/** A lease was lost: another holder may have worked at the same time. */
export interface Lost {
  type: 'lost';
  key: string;
  reason: LossCause;
  /** When the loss was detected. */
  at: 'renewal' | 'deadline' | 'release';
  /** From acquiring the lock to finding the loss, in milliseconds; null for code that keeps its own token. */
  holdMs: number | null;
  /** How long the process had paused, in milliseconds. */
  stalledMs: number;
}

/** The work of a `withLock` has returned or thrown. */
export interface Worked {
  type: 'worked';
  key: string;
  workMs: number;
}

export type LockEvent = Acquired | Busy | Failed | Renewed | RenewalFailed | Released | Lost | Worked;

export type Observe = (event: LockEvent) => void;

/** The name of the `node:diagnostics_channel` that carries the events of a type. */
export const channelOf = (type: LockEvent['type']): string => `lockproof:${type}`;

const TYPES = [
  'acquired',
  'busy',
  'failed',
  'renewed',
  'renewal-failed',
  'released',
  'lost',
  'worked',
] as const satisfies readonly LockEvent['type'][];

/** Undefined outside Node, where events are dropped. */
const diagnostics = builtin('node:diagnostics_channel');

const channels = new Map(TYPES.map((type) => [type, diagnostics?.channel(channelOf(type))]));

/** Publishes an event, and returns whether its channel has a subscriber. */
export function publish(event: LockEvent): boolean {
  const target = channels.get(event.type);
  if (!target?.hasSubscribers) return false;
  target.publish(event);
  return true;
}

/**
 * Calls `observe` with each event of all locks of this process.
 *
 * @returns a function that unsubscribes
 */
export function listen(observe: Observe): () => void {
  const onMessage = (event: unknown): void => {
    observe(event as LockEvent);
  };
  for (const type of TYPES) diagnostics?.subscribe(channelOf(type), onMessage);
  return () => {
    for (const type of TYPES) diagnostics?.unsubscribe(channelOf(type), onMessage);
  };
}
