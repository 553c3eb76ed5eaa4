/** From a lock to plain data that others can draw. */
import { contains } from 'lockproof-engine/syntax';
import type { LockOutline, LockStep } from './outline-steps.ts';
import type { Node } from '../support/types.ts';
import type { LockCall, FileLock } from './index.ts';

export function outlineOf(lock: FileLock): LockOutline {
  const { acquire, releases, renewals, reads, ttl } = lock;
  const steps = [
    ...(acquire ? stepsOf('acquire', acquire) : []),
    ...reads.map(({ call }) => stepAt('check', call)),
    ...releases.flatMap((release) => stepsOf('release', release)),
    ...renewals.flatMap((renewal) => stepsOf('renewal', renewal)),
  ];
  const first = acquire ?? releases[0] ?? renewals[0];
  // One script may serve many calls.
  const places = new Map(steps.map((step) => [step.range[0], step]));
  return {
    key: first?.key ?? '',
    pattern: first?.pattern ?? null,
    ttlMs: ttl?.ms ?? null,
    steps: [...places.values()].sort((a, b) => a.range[0] - b.range[0]),
  };
}

function stepsOf(role: LockStep['role'], { call, command }: LockCall): LockStep[] {
  const text = command?.script?.node;
  return [stepAt(role, call), ...(text && !contains(call, text) ? [stepAt('script', text)] : [])];
}

const stepAt = (role: LockStep['role'], { range }: Node): LockStep => ({ role, range });
