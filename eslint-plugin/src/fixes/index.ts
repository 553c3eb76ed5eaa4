/** The entry points for fixes. Rules describe a finding; the fix is chosen, written and verified here. */
export { declineUnplanned, planFix, planFixes, planWithRuntime, type PlanOptions } from './plan/index.js';
export { areIndependent, chainFixes } from './plan/footprint.js';
export { fixedRace } from './race.js';
export type { FixRequest } from './request.js';
export { SUGGESTIONS } from './titles.js';
