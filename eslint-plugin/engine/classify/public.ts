/** The classifier's part of the engine's interface. */
export { isDeliberateRelease } from './deliberate-release.js';
export { EVIDENCE_TEXTS, type Confidence, type Evidence, type EvidenceName } from './evidence.js';
export { isHold, isOwnerCheck } from './holds.js';
export { registersExitHook } from '../interpreter/background.js';
