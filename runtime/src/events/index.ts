/** Events, statistics, TTL advice and token hashing. */
export { advise as adviseTtl } from './advice.ts';
export type { AdviceBasis, AdviceOptions, AdviceStats, AdviceWarning, TtlAdvice } from './advice.ts';
export { LOST_CHANNEL } from '../losses.ts';
export type { Distribution, LockStats } from '../metrics.ts';
export { channelOf } from './publish.ts';
export type {
  Acquired,
  Busy,
  Failed,
  LockEvent,
  Lost,
  Released,
  RenewalFailed,
  Renewed,
  Worked,
} from './publish.ts';
export { hashToken } from '../token.ts';
