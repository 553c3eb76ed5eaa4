/** The race that a finding leads to, as plain data: what two requests do with one lock. For a hover and for a picture. */

import type { Text } from './text.js';

export interface LockRace {
  /** The key as the user wrote it. */
  key: string;
  /** Null where there is none, and where it can't be read. */
  ttlMs: number | null;
  /** In the order of time. Exactly one of them does the harm. */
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
  /** The user's function that does it; null outside of functions that have a name. */
  within: string | null;
  /** Offsets of the code that does it; null where no line of this file does. */
  range: readonly [start: number, end: number] | null;
  /** The harmful command and its reply; null if unknown, and for other steps. */
  redis: { command: string; reply: string } | null;
  /** Whose lock it is afterwards; null when it is free. */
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
  /** Does not get the lock, and works all the same. */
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
  /** The holder has no lock any more: the next request gets in beside it. */
  | 'thirdEnters'
  | 'bothWork'
  | 'overwritten'
  /** The lock stays for ever. */
  | 'lockedForever'
  /** The lock stays until it expires. */
  | 'lockedUntilExpiry';
