export type { DefectDetails } from '../knowledge/defects.js';
export { findTtlArguments } from './ends/ttl-arguments.js';
export { SHORTEST_TTL_MS } from './ends/ttl-unit.js';
export { callStack } from '../explore/call-stack.js';
export { isBookkeepingName, operationOfMethod, operationOfSql } from '../knowledge/orms.js';
export { isNamedWrite, isResponseName, mayWrite } from '../knowledge/writes.js';
export {
  findOwnersAcquire,
  findRenewingCall,
  traceWork,
  type HeldKey,
  type TracedWork,
} from './section/traced-work.js';
export { runSecondRequest } from './spares-successor/two-requests/second-request.js';
export { isStartedSideBySide } from './spares-successor/two-requests/references.js';
export { replayWithEqualValue } from './spares-successor/unique-token.js';
export {
  hasRandomToken,
  isGivenToken,
  listKeyHolders,
  listTokenArguments,
  listTokenHolders,
  type TokenHolder,
} from './spares-successor/token-holders.js';
export { needsRenewalToWrite } from './protection/unrenewed-lease.js';
export { listUnmatchedReleases } from './result/homes.js';
export { mayDelete } from './releases/scripts.js';
