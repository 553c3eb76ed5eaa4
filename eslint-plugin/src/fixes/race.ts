/** The race of a finding, replayed on the fixed code. */
import { stepsOfTrace } from '../locks/race-steps.js';
import { raceOf } from '../locks/race.js';
import type { RaceStep } from '../locks/race-diagram.js';
import { verifiersFor } from './plan/assess.js';
import { chooseFix } from './plan/index.js';
import { rangeInFixedText } from './plan/verify.js';
import type { FixRequest } from './request.js';

/** Null without a fix, for a race in which no lease expires, and if A still harms B's lock. */
export function fixedRace(request: FixRequest): RaceStep[] | null {
  const { file, finding, lock } = request;
  if (!finding || !lock || !raceOf(finding, lock)?.steps.some(({ deed }) => deed === 'outlives')) return null;
  const { fix, draft } = chooseFix(request, {});
  if (!draft || fix.kind === 'declined') return null;
  const race =
    (draft.moved?.file ?? file) === file &&
    verifiersFor(file, draft, fix.files).changed[0]?.replayRace(finding);
  const steps = race && stepsOfTrace(race.trace, race.keyState, false);
  if (!steps || steps.some(({ isHarm }) => isHarm)) return null;
  return steps.map((step) => ({
    ...step,
    // New code has fractional offsets.
    range: step.range && [Math.floor(step.range[0]), Math.ceil(step.range[1])],
    fixedRange: step.range && rangeInFixedText(step.range),
  }));
}
