/** Finds Redis lock defects by bounded symbolic execution with fault injection. */
export { analyze } from './analyze.js';
export type { AnalysisResult, Finding, LockOnPath, TimeToLive } from './checkers/findings.js';
export { tokenOf, type Token } from './checkers/unique-token.js';
export { fileWithPattern, isAcquiredElsewhere } from './classify/acquired-elsewhere.js';
export { keyNamesOf, type KeyNames } from './classify/key-names.js';
export { comparesToken } from './explore/key-context.js';
export type { ReplyComparison } from './explore/reply-flow.js';
export { blameSite, keyPositionAt, localSite } from './explore/sites.js';
export type { CrossFileFacts, Host } from './explore/trace.js';
export type { Defect } from './knowledge/defects.js';
export { isConstructedWithKey, replacementMethod } from './knowledge/libraries.js';
export { isGenericName } from './knowledge/vocabulary.js';
export type { ProjectNames } from './models/index.js';
export type { Command, KeyState } from './models/redis/server.js';
export type { Wrapper } from './models/wrappers.js';
export { childrenOf } from './syntax.js';
export { verifyFix, type FixVerification } from './verify/index.js';
