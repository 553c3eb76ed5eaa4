/** Finds Redis lock defects by bounded symbolic execution with fault injection. */
export { deletesOnlyOtherKeys } from './lock/cache-deletes.js';
export { analyze } from './analyze.js';
export type {
  AnalysisResult,
  Finding,
  LockOnPath,
  Sighting,
  TimeToLive,
} from './checkers/result/findings.js';
export { isBlindDefect, listFaultyCommands } from './checkers/result/faulty-commands.js';
export { callsBelow, commonCall } from './explore/call-stack.js';
export * from './checkers/public.js';
export { storesArgumentOf } from './checkers/spares-successor/token-site.js';
export { isTokenAdvice, tokenOf, type Token } from './lock/token-sources.js';
export { fileWithPattern, isAcquiredElsewhere } from './classify/acquired-elsewhere.js';
export { isSameRequest } from './explore/trace-queries.js';
export * from './classify/public.js';
export { keyNamesOf, type KeyNames } from './classify/key-names.js';
export { leavesRequest } from './lock/stored-value.js';
export { argumentsOf } from './explore/arguments.js';
export { catchAround } from './explore/failures.js';
export type { Gap } from './explore/gaps.js';
export { MAP_METHODS } from './explore/prescan/call-graph.js';
export { linkFile, listExportedHelpers } from './explore/prescan/imported-helpers.js';
export type { Helper, Usage } from './explore/host.js';
export { findForceTest } from './explore/names.js';
export type { Lineage, Owner, ReceiverHost } from './explore/host.js';
export { followsOwnerComparison, roleOf } from './explore/roles.js';
export { listHandovers } from './lock/handovers.js';
export { comparesToken, meetsKey, shareKey } from './explore/commands.js';
export { listCallsWithOutcome, type ReplyComparison } from './explore/reply-flow.js';
export { blameSite, localSite } from './explore/sites.js';
export type { CrossFileFacts } from './explore/host.js';
export type { Host } from './explore/trace.js';
export type { Trace } from './explore/trace.js';
export type { SourceFile } from './interpreter/files.js';
export { BASES, type Basis, type BasisName, type GapName } from './knowledge/basis.js';
export { OBLIGATION_NAMES, OBLIGATIONS, type Obligation } from './knowledge/obligations.js';
export { parseOptions } from './knowledge/options.js';
export { isWrittenAsRaw } from './knowledge/command-aliases.js';
export {
  hasTrait,
  isTokenDefect,
  obligationRefutedBy,
  TOKEN_DEFECTS,
  type Defect,
} from './knowledge/defects.js';
export { isConstructedWithKey, isLibrary, replacementMethod } from './knowledge/libraries.js';
export { isGenericName, isOwnerName } from './knowledge/vocabulary.js';
export { listWrittenKeys, type WrittenKey } from './lock/data-keys.js';
export * from './lock/key.js';
export { handlesFailure, isRollback } from './lock/releases.js';
export type { ProjectNames } from './models/index.js';
export { OPAQUE_WRAPPER } from './models/opaque-wrapper.js';
export { patternOf } from './models/redis/keys.js';
export type { Command, Effect, KeyState } from './models/redis/server.js';
export type { Wrapper } from './models/wrappers.js';
export type { TokenRoute } from './verify/arrival.js';
export * from './verify/index.js';
export { failsHealthyWork, findRenewalFault } from './verify/lost-lease.js';
