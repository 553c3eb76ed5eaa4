/** The race of a finding, replayed on the fixed code. */
import { raceOf } from '../locks/race.js';
import type { RaceStep } from '../race.js';
import { verifiersFor } from './plan/assess.js';
import { chooseFix } from './plan/index.js';
import type { FixRequest } from './request.js';

/** Ranges refer to the text before the fix. Null without a fix, or for a race in which no lease expires. */
export function fixedRace(request: FixRequest): RaceStep[] | null {
  const { file, finding, lock } = request;
  const steps = (finding && lock && raceOf(finding, lock)?.steps) ?? [];
  const harm = steps.find(({ isHarm }) => isHarm);
  if (!finding || !harm || !steps.some(({ deed }) => deed === 'outlives')) return null;
  const { fix, draft } = chooseFix(request, {});
  const trace =
    draft && fix.kind !== 'declined' ? verifiersFor(file, draft, fix.files)[0]?.replayRace(finding) : null;
  if (!trace?.server.keyStates.some(({ holder }) => holder === 'B')) return null;
  const opening = steps.flatMap((step): RaceStep[] =>
    step.deed === 'takesAlike'
      ? [{ ...step, deed: 'takes' }]
      : step.deed === 'takes' || step.deed === 'outlives'
        ? [step]
        : [],
  );
  return [...opening, { ...harm, deed: 'isTold', redis: null, holder: 'B', isHarm: false }];
}
