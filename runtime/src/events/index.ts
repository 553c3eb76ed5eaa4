/** Events, statistics, TTL advice and token hashing. */
export { advise as adviseTtl } from '../advice.js';
export type { AdviceBasis, AdviceOptions, AdviceStats, AdviceWarning, TtlAdvice } from '../advice.js';
export { LOST_CHANNEL } from '../losses.js';
export type { Distribution, LockStats } from '../metrics.js';
export { channelOf } from './publish.js';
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
} from './publish.js';
export { hashToken } from '../token.js';
