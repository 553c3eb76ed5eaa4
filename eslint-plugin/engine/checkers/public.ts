export type { DefectDetails } from '../knowledge/defects.ts';
export { findTtlArguments } from './ends/ttl-arguments.ts';
export { SHORTEST_TTL_MS } from './ends/ttl-unit.ts';
export { callStack } from '../explore/call-stack.ts';
export { isBookkeepingName, operationOfMethod, operationOfSql } from '../knowledge/orms.ts';
export { isNamedWrite, isResponseName, mayWrite } from '../knowledge/writes.ts';
export {
  findOwnersAcquire,
  findRenewingCall,
  traceWork,
  type HeldKey,
  type TracedWork,
} from './section/traced-work.ts';
export { runSecondRequest } from './spares-successor/two-requests/second-request.ts';
export { isStartedSideBySide } from './spares-successor/two-requests/references.ts';
export { replayWithEqualValue } from './spares-successor/unique-token.ts';
export {
  hasRandomToken,
  isGivenToken,
  listKeyHolders,
  listTokenArguments,
  listTokenHolders,
  type TokenHolder,
} from './spares-successor/token-holders.ts';
export { needsRenewalToWrite } from './protection/unrenewed-lease.ts';
export { listUnmatchedReleases } from './result/homes.ts';
export { listUnreadRecipients } from './exits/handover.ts';
export { msOfTtl } from '../models/redis/commands.ts';
export { mayDelete } from './releases/scripts.ts';
