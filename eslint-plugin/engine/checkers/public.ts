export type { DefectDetails } from '../knowledge/defects.js';
export { findTtlArguments } from './ordering/ttl-arguments.js';
export { SHORTEST_TTL_MS } from './ordering/ttl-unit.js';
export { isInErrorHandler } from './ordering/failing-work.js';
export { callStack } from '../explore/key-context.js';
export { isBookkeepingName, operationOfMethod, operationOfSql } from '../knowledge/orms.js';
export { isNamedWrite, isResponseName, mayWrite } from '../knowledge/writes.js';
export {
  findOwnersAcquire,
  findRenewingCall,
  traceWork,
  type HeldKey,
  type TracedWork,
} from './traced-work.js';
export { runRival } from './two-requests/rival.js';
export { isStartedSideBySide } from './two-requests/references.js';
export { isTokenAdvice } from './token-sources.js';
export { replayWithEqualValue } from './unique-token.js';
export {
  hasRandomToken,
  listKeyHolders,
  listTokenArguments,
  listTokenHolders,
  traceNewToken,
  type TokenHolder,
  type TokenStep,
} from './token-holders.js';
export { needsRenewalToWrite } from './unrenewed-lease.js';
