/** Finds Redis lock defects by bounded symbolic execution with fault injection. */
export { deletesOnlyOtherKeys } from './lock/cache-deletes.ts';
export { analyze } from './analyze.ts';
export type {
  AnalysisResult,
  Finding,
  LockOnPath,
  Sighting,
  TimeToLive,
} from './checkers/result/findings.ts';
export { isBlindDefect, listFaultyCommands } from './checkers/result/faulty-commands.ts';
export { callsBelow, commonCall } from './explore/call-stack.ts';
export * from './checkers/public.ts';
export { storesArgumentOf } from './checkers/spares-successor/token-site.ts';
export { isTokenAdvice, tokenOf, type Token } from './lock/token-sources.ts';
export { fileWithPattern } from './classify/acquired-elsewhere.ts';
export { isSameRequest } from './explore/trace-queries.ts';
export * from './classify/public.ts';
export { keyNamesOf, type KeyNames } from './classify/key-names.ts';
export { leavesRequest } from './lock/stored-value.ts';
export { argumentsOf } from './explore/arguments.ts';
export { catchAround } from './explore/failures.ts';
export type { Gap } from './explore/gaps.ts';
export { MAP_METHODS } from './explore/prescan/call-graph.ts';
export { linkFile, listExportedHelpers } from './explore/prescan/imported-helpers.ts';
export type { Helper, Usage } from './explore/host.ts';
export { findForceTest } from './explore/names.ts';
export type { Lineage, Owner, ReceiverHost } from './explore/host.ts';
export { followsOwnerComparison, roleOf } from './explore/roles.ts';
export { listHandovers } from './lock/handovers.ts';
export { comparesToken, meetsKey, shareKey } from './explore/commands.ts';
export { listCallsWithOutcome, type ReplyComparison } from './explore/reply-flow.ts';
export { blameSite, localSite } from './explore/sites.ts';
export type { CrossFileFacts } from './explore/host.ts';
export type { Host } from './explore/trace.ts';
export type { Trace } from './explore/trace.ts';
export type { SourceFile } from './interpreter/files.ts';
export { BASES, type Basis, type BasisName, type GapName } from './knowledge/basis.ts';
export { OBLIGATION_NAMES, OBLIGATIONS, type Obligation } from './knowledge/obligations.ts';
export { parseOptions } from './knowledge/options.ts';
export { isWrittenAsRaw } from './knowledge/command-aliases.ts';
export {
  hasTrait,
  isTokenDefect,
  obligationRefutedBy,
  TOKEN_DEFECTS,
  type Defect,
} from './knowledge/defects.ts';
export { isConstructedWithKey, isLibrary, replacementMethod } from './knowledge/libraries.ts';
export { isGenericName, isOwnerName } from './knowledge/vocabulary.ts';
export { listWrittenKeys, type WrittenKey } from './lock/data-keys.ts';
export * from './lock/key.ts';
export { handlesFailure, isRollback } from './lock/releases.ts';
export type { ProjectNames } from './models/index.ts';
export { OPAQUE_WRAPPER } from './models/opaque-wrapper.ts';
export { patternOf } from './models/redis/keys.ts';
export {
  isAcquiredElsewhere,
  isAssumedAcquire,
  type Command,
  type Effect,
  type KeyState,
} from './models/redis/server.ts';
export type { Wrapper } from './models/wrappers.ts';
export type { TokenRoute } from './verify/arrival.ts';
export * from './verify/index.ts';
export { failsHealthyWork, findRenewalFault } from './verify/lost-lease.ts';
