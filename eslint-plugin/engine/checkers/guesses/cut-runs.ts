/**
 * A run that was cut proves no absence: not of a release, of a `clearInterval`, or of the effect of a refusal. This is the one place
 * that decides so for findings. A checker reports what its runs show, and does not ask whether they were cut.
 */
import { locateEvent, type Located } from '../../explore/call-stack.ts';
import type { KeyOnPath } from '../../lock/key-on-path.ts';
import { isAcquiredElsewhere } from '../../models/redis/server.ts';
import { countExactEvents, type Runs } from './runs.ts';

/** What a fact says is missing: an `event` of the faulted run, or a `difference` between that run and the usual one. */
export type Absence = 'difference' | 'event';

/** The last event before the step limit, unless the violation had happened by then. */
export function findCut(absence: Absence, { usual, faulted, offence, lock }: Runs): Located | undefined {
  const hasHappened = offence < countExactEvents(faulted);
  const compared = absence === 'difference' ? [faulted, usual] : [faulted];
  const cut = hasHappened ? undefined : compared.find(({ run }) => run.isTruncated);
  if (!cut) return isAcquireCutOff(lock) || isReleaseCutOff(lock) ? lock.keyState.acquire : undefined;
  const last = cut.events[countExactEvents(cut) - 1];
  return last ? locateEvent(last) : lock.keyState.acquire;
}

/** A release is judged without its acquire if that lies elsewhere. But the runs of this file may only have been cut before it. */
const isAcquireCutOff = ({ keyState, traces }: KeyOnPath): boolean =>
  isAcquiredElsewhere(keyState) &&
  traces.some(({ run }) => run.isTruncated) &&
  traces.every(({ server }) => server.acquired.length === 0);

/** Likewise, a run that was cut after an acquire may have been on its way to the release that no other run shows. */
const isReleaseCutOff = ({ keyState: { acquire }, runsWithoutRelease = [] }: KeyOnPath): boolean =>
  runsWithoutRelease.some(
    ({ run, server }) =>
      run.isTruncated && server.acquired.some((held) => held.acquire.site === acquire.site),
  );
