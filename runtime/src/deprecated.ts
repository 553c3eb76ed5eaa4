/** Names that the main entry keeps for programs written against earlier versions. */
import { isTransient } from './attempt.ts';
import { kindOf } from './clients/error-kinds.ts';
import { LockError, LockUnavailableError } from './errors.ts';
import type * as events from './events/index.ts';
import { channelOf as eventChannelOf } from './events/publish.ts';
import { LOST_CHANNEL as lostChannel } from './losses.ts';
import { hashToken as hash } from './token.ts';

export {
  /** @deprecated Check for a `LockError` with the code `LOCKPROOF_CLOSED`. */
  LocksClosedError,
} from './errors.ts';

/**
 * `instanceof` matches a failed acquire that may have reached Redis.
 *
 * @deprecated Use `LockUnavailableError`, which is what the runtime throws, with the code `LOCKPROOF_UNAVAILABLE`.
 */
export class LockUnknownError extends LockError {
  static override readonly name: string = 'LockUnknownError';
  override readonly code = 'LOCKPROOF_UNKNOWN';

  constructor(key: string, action: string, cause: unknown) {
    super(new LockUnavailableError(key, action, cause).message, key, { cause });
  }

  /** @internal */
  static override [Symbol.hasInstance](error: unknown): boolean {
    if (!(error instanceof LockUnavailableError)) return super[Symbol.hasInstance](error);
    return error.action === 'acquire' && isTransient(error) && kindOf(error.cause) !== 'notNow';
  }
}

/** @deprecated Import it from `lockproof/events`. */
export const channelOf = eventChannelOf;
/** @deprecated Import it from `lockproof/events`. */
export const hashToken = hash;
/** @deprecated Import it from `lockproof/events`. */
export const LOST_CHANNEL = lostChannel;

/** @deprecated Import it from `lockproof/events`. */
export type Acquired = events.Acquired;
/** @deprecated Import it from `lockproof/events`. */
export type AdviceBasis = events.AdviceBasis;
/** @deprecated Import it from `lockproof/events`. */
export type AdviceOptions = events.AdviceOptions;
/** @deprecated Import it from `lockproof/events`. */
export type AdviceWarning = events.AdviceWarning;
/** @deprecated Import it from `lockproof/events`. */
export type Busy = events.Busy;
/** @deprecated Import it from `lockproof/events`. */
export type Distribution = events.Distribution;
/** @deprecated Import it from `lockproof/events`. */
export type Failed = events.Failed;
/** @deprecated Import it from `lockproof/events`. */
export type LockEvent = events.LockEvent;
/** @deprecated Import it from `lockproof/events`. */
export type LockStats = events.LockStats;
/** @deprecated Import it from `lockproof/events`. */
export type Lost = events.Lost;
/** @deprecated Import it from `lockproof/events`. */
export type Released = events.Released;
/** @deprecated Import it from `lockproof/events`. */
export type RenewalFailed = events.RenewalFailed;
/** @deprecated Import it from `lockproof/events`. */
export type Renewed = events.Renewed;
/** @deprecated Import it from `lockproof/events`. */
export type TtlAdvice = events.TtlAdvice;
/** @deprecated Import it from `lockproof/events`. */
export type Worked = events.Worked;
