/** Runs a program against a made-up Redis, with a second request at the worst moment, and says what goes wrong. */
export type {
  ReplyComparison,
  Defect,
  Finding,
  LockOnPath,
  TimeToLive,
  AnalysisResult,
} from './checkers/findings.js';
export { analyze } from './analyze.js';
export { fileWithPattern, isAcquiredElsewhere } from './classify/acquired-elsewhere.js';
export { verifyFix, type FixVerification } from './verify/index.js';
export { comparesToken } from './explore/key-context.js';
export { tokenOf, type Token } from './checkers/unique-token.js';
export { keyNamesOf, type KeyNames } from './classify/key-names.js';
export { childrenOf } from './syntax.js';
export { isGenericName } from './knowledge/vocabulary.js';
export { blameSite, keyPositionAt, localSite, type CrossFileFacts, type Host } from './explore/trace.js';
export { isConstructedWithKey, replacementMethod } from './knowledge/libraries.js';
export type { ProjectNames } from './models/index.js';
export type { Wrapper } from './models/wrappers.js';
export type { Command, KeyState } from './models/redis/server.js';
