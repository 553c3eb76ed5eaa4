/** The records that `watch` keeps and reports. */
import type { StaleClaim } from '../../testing/ownership.ts';

/** One attempt to acquire a lock, and its lease if it succeeded. */
export interface Hold {
  /** The address of the connection. */
  readonly by: string;
  readonly value: string;
  readonly takenAtMs: number;
  /** When the key expires; Infinity without a TTL. */
  untilMs: number;
  /** The TTL last set. */
  ttlMs: number | null;
  /** False if a lease from before the watch may have made the acquire fail. */
  readonly isSure: boolean;
  /** The sender first read the missing key, as code that fills a cache does. */
  readonly followsMiss: boolean;
  /** `ignored`: the key holds data, or a lease whose holder is unknown. `stolen`: another client deleted it. */
  state: 'normal' | 'ignored' | 'stolen';
}

export type Fault =
  /** A delete of another client's lock. */
  | 'deleted'
  /** A renewal of another client's lock. */
  | 'extended'
  /** A release after the lease expired. */
  | 'late'
  /** A lock without a TTL. */
  | 'endless'
  /** A SETNX without its usual EXPIRE. */
  | 'half taken'
  /** A lease that expired and was never released. */
  | 'unreleased';

export interface Finding {
  readonly fault: Fault;
  readonly isSure: boolean;
  readonly key: string;
  readonly db: number;
  readonly atMs: number;
  readonly command: string;
  /** The name or address of the client that sent the command. */
  readonly by: string;
  /** The name or address of the rightful holder. */
  readonly holder: string;
  /** The affected lease. */
  readonly hold: Hold;
  /** The sender's own attempt to acquire, if it made one. */
  readonly stale: StaleClaim<Hold> | null;
}
