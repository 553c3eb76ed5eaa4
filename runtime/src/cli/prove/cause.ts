/** Finds the step that broke a lock. A failed inspection of the key is attributed to the preceding action. */
import type { ObservedStep } from '../../testing/run.ts';
import type { Texts } from '../texts.ts';

type Fault = keyof Texts['prove']['faults'];

export interface Cause {
  readonly fault: Fault;
  /** The step that did it. */
  readonly by: ObservedStep;
  /** Its number in the timeline, from 1 on. */
  readonly number: number;
}

const isInspection = ({ step }: ObservedStep): boolean => ['check', 'ttl', 'values'].includes(step.what);

/** @param steps of a timeline that was broken */
export function findCause(steps: readonly ObservedStep[]): Cause {
  const first = steps.findIndex(({ ok }) => !ok);
  // A failed inspection right after a wrong result shows the more serious fault.
  const next = steps[first + 1];
  const at = next && !next.ok && isInspection(next) ? first + 1 : first;
  const seen = steps[at];
  if (!seen) throw new Error('no step broke this timeline');
  const before = steps.slice(0, at).findLastIndex((step) => !isInspection(step));
  const number = isInspection(seen) ? before : at;
  const by = steps[number] ?? seen;
  return { fault: classifyFault(seen, by), by, number: number + 1 };
}

function classifyFault({ step, observed }: ObservedStep, by: ObservedStep): Fault {
  switch (step.what) {
    case 'overtaken':
      return 'not taken';
    case 'acquire':
      return step.expected === 'taken' ? 'not taken' : 'taken twice';
    case 'pause':
      return 'never expires';
    case 'release':
      return 'silent loss';
    case 'renew':
      if (step.expected === 'extended') return 'not extended';
      return observed === 'extended' ? "extended another's" : 'false success';
    case 'race':
      return observed === 'none' ? 'not taken' : 'several won';
    case 'ttl':
      return observed === 'none' ? 'no ttl' : 'longer ttl';
    case 'values':
      return 'same value';
    case 'check':
      if (observed === 'nobody') return 'deleted';
      if (by.step.what === 'release') return 'not deleted';
      return by.step.what === 'renew' ? 'revived' : 'overwritten';
  }
}
