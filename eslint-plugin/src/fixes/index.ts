/** The entry points for fixes. Rules describe a finding; the fix is chosen, written and verified here. */
export { declineUnplanned, planFix, planFixes, planWithRuntime, type PlanOptions } from './plan/index.ts';
export { areIndependent, chainFixes } from './plan/footprint.ts';
export { fixedRace } from './race.ts';
export type { FixRequest } from './request.ts';
export { SUGGESTIONS } from './titles.ts';
