/** The interleaving of two requests that shows a finding's harm, as plain data for hovers and diagrams. */

import type { Text } from '../support/text.ts';

export interface LockRace {
  /** The key as the user wrote it. */
  key: string;
  /** Null if there is no TTL, or it is not a known number. */
  ttlMs: number | null;
  /** In chronological order. Exactly one step is the harmful one. */
  steps: readonly RaceStep[];
  cost: RaceCost;
  /** More exact than `cost`. Where it is set, every step has a `text`. */
  costText?: Text;
}

type Contender = 'A' | 'B';

export interface RaceStep {
  who: Contender;
  deed: RaceDeed;
  /** More exact than `deed`. It follows the name of the request. */
  text?: Text;
  /** The name of the enclosing function; null if there is none. */
  within: string | null;
  /** The offsets of the step's code; null if it is not in this file. */
  range: readonly [start: number, end: number] | null;
  /** In a race on the fixed code, the offsets in the fixed text. */
  fixedRange?: RaceStep['range'];
  /** The harmful or refused command and its reply; null if unknown, and for other steps. */
  redis: { command: string; reply: string } | null;
  /** The holder after the step; null if the lock is free. */
  holder: Contender | null;
  isHarm: boolean;
}

export type RaceDeed =
  | 'takes'
  /** Acquires with the same value as the other request. */
  | 'takesAlike'
  /** Acquires without a TTL. */
  | 'takesForever'
  /** Fails to acquire. */
  | 'isRefused'
  /** Sees that the lock is its own. */
  | 'reads'
  /** Is still working when the lock expires. */
  | 'outlives'
  /** Reads the other request's value and treats it as its own. */
  | 'mistakes'
  /** Learns that its lease is lost. */
  | 'isTold'
  | 'deletes'
  | 'extends'
  /** Fails to acquire, and works anyway. */
  | 'ignoresRefusal'
  /** Learns that its lease is lost, and does not act on it. */
  | 'ignoresLoss'
  | 'writes'
  /** The process ends before this line. */
  | 'dies'
  /** The function ends and keeps the lock. */
  | 'leaves'
  | 'throws';

export type RaceCost =
  /** The holder has lost its lock, so another request can work at the same time. */
  | 'thirdEnters'
  | 'bothWork'
  | 'overwritten'
  /** The lock is never released. */
  | 'lockedForever'
  /** The lock stays until it expires. */
  | 'lockedUntilExpiry';
