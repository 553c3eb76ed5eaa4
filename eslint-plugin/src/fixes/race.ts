/** The race of a finding, replayed on the fixed code. */
import { listFaultyCommands, type Finding } from 'lockproof-engine';
import type { FileLock } from '../locks/index.ts';
import { stepsOfTrace } from '../locks/race-steps.ts';
import { raceOf } from '../locks/race.ts';
import type { RaceStep } from '../locks/race-diagram.ts';
import type { Span } from '../support/types.ts';
import { verifiersFor } from './plan/assess.ts';
import { chooseFix } from './plan/index.ts';
import { rangeInFixedText } from './draft/verify.ts';
import type { FixRequest } from './request.ts';

/**
 * Null without a fix, for a race in which no lease expires, and if A still harms B's lock.
 * @param caller for a helper's finding: a call of the one lock to fix, which is then replayed in its own file
 */
export function fixedRace(request: FixRequest, caller?: Span): RaceStep[] | null {
  const { fix, draft } = chooseFix(request, { caller });
  if (!draft || fix.kind === 'declined') return null;
  const { file } = draft.moved ?? request;
  if (file.path !== (caller ?? request.file).path) return null;
  const lock = caller ? draft.moved?.lock : request.lock;
  const finding = caller ? lock && findSighting(lock, caller) : request.finding;
  if (!finding || !lock || !needsExpiry(finding, lock)) return null;
  const race = verifiersFor(file, draft, fix.files).changed[0]?.replayRace(finding);
  const steps = race && stepsOfTrace(race.trace, race.keyState, false);
  if (!steps || steps.some(({ isHarm }) => isHarm)) return null;
  return steps.map((step) => ({
    ...step,
    // New code has fractional offsets.
    range: step.range && [Math.floor(step.range[0]), Math.ceil(step.range[1])],
    fixedRange: step.range && rangeInFixedText(step.range),
  }));
}

const needsExpiry = (finding: Finding, lock: FileLock): boolean =>
  !!raceOf(finding, lock)?.steps.some(({ deed }) => deed === 'outlives');

/** The race of the request that makes a call. A file may hold several requests for one lock. */
const findSighting = (lock: FileLock, call: Span): Finding | undefined =>
  lock.sightings.find(
    (sighting) =>
      [sighting.keyState.acquire, ...listFaultyCommands(sighting)].some(({ callStack }) =>
        callStack.some(({ range }) => range[0] === call.range[0]),
      ) && needsExpiry(sighting, lock),
  );
