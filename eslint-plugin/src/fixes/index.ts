/** The entry points for fixes. Rules describe a finding; the fix is chosen, written and verified here. */
export { mayHaveFix } from './javascript/fixers.ts';
export { declineUnplanned, planFix, planFixes, planWithRuntime, type PlanOptions } from './plan/index.ts';
export { areIndependent, chainFixes } from './plan/footprint.ts';
export { findForeignChange, hasRequestsElsewhere } from './plan/one-file.ts';
export { fixedRace } from './race.ts';
export type { FixRequest } from './request.ts';
