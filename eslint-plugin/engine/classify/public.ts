/** The classifier's part of the engine's interface. */
export { isDeliberateRelease } from './deliberate-release.ts';
export { EVIDENCE_TEXTS, type Confidence, type Evidence, type EvidenceName } from './evidence.ts';
export { isHold, isOwnerCheck } from './holds.ts';
export { registersExitHook } from '../interpreter/background.ts';
