/** A deleted lock as a timeline, so that it is drawn as `prove` draws it: A deletes the lock of B. */
import type { ObservedStep, TimelineReport } from '../../testing/run.ts';
import type { Step } from '../../testing/timelines.ts';
import type { Finding } from './finding.ts';

/** Returns null unless the finding is a race between two requests. */
export function toTimeline({ fault, key, atMs, hold, stale }: Finding): TimelineReport | null {
  if (fault !== 'deleted' || !stale || stale.claim.state === 'stolen') return null;
  const expired = stale.reason === 'lost' ? stale.claim : null;
  const first = expired ?? hold;
  const observed = (step: Step, at: number, seen: string = step.expected): ObservedStep => ({
    step,
    atMs: at - first.takenAtMs,
    observed: seen,
    reply: null,
    ok: seen === step.expected,
  });
  const holderAcquires = observed({ who: 'B', what: 'acquire', expected: 'taken' }, hold.takenAtMs);
  const attempts = expired
    ? [
        observed({ who: 'A', what: 'acquire', expected: 'taken' }, expired.takenAtMs),
        observed({ who: 'A', what: 'pause', expected: 'expired' }, Math.min(expired.untilMs, hold.takenAtMs)),
        holderAcquires,
      ]
    : [holderAcquires, observed({ who: 'A', what: 'acquire', expected: 'busy' }, stale.claim.takenAtMs)];
  const broken = observed({ who: 'redis', what: 'check', expected: 'B' }, atMs, 'nobody');
  const steps = [...attempts, observed({ who: 'A', what: 'release', expected: 'ended' }, atMs), broken];
  const timeline = { name: 'watched', title: key, steps: steps.map(({ step }) => step) };
  return { timeline, key, ttlMs: first.ttlMs ?? 0, held: false, brokenBy: broken, steps };
}
