/**
 * A lock that one function acquires and releases by itself becomes a lease of the runtime, which brings its own token.
 *
 *     if (!(await redis.set(key, '1', 'PX', ttlMs, 'NX'))) return;
 *
 *     const lease = await tryAcquireLease(redis, key, { ttlMs, renew: true, maxHoldMs: 10 * ttlMs });
 *     if (!lease) return;
 */
import { contains } from 'lockproof-engine/syntax';
import type { WorkSection } from '../../../locks/work/index.ts';
import type { OpenFile } from '../../../project/interfaces.ts';
import { addCaveats, tag, type Draft } from '../../draft/index.ts';
import { mayThrowUnhandled } from '../../../project/description/errors.ts';
import { mayReplaceClient } from '../tests/index.ts';
import { removeNotesOfSet } from '../text/comments.ts';
import { swapInRuntime } from '../token/index.ts';
import { carryInLease, wrapInWithLock } from '../token/lease.ts';
import { writeChecks, type Checks } from './checks.ts';
import { writeHoldLimit } from './hold-limit.ts';

const isPresentAt = (): boolean => true;

/** Null for any other layout, and where a test may stand in for the SET. */
export function swapInLease(file: OpenFile, workSection: WorkSection, checks: Checks): Draft | null {
  const { lock, key, acquire } = workSection;
  if (key.keyState.acquire.site !== acquire) return null;
  return swapInRuntime(file, lock, 'useLease', (section) => {
    const { release, work } = section;
    // Clean-up that throws before the release would leave the lease renewing.
    const [cleanUp = work] = work.finalizer?.body ?? [];
    if (!contains(cleanUp, release.guard?.read.call ?? release.call)) return null;
    if (mayReplaceClient([acquire, release.call])) return null;
    const plan = carryInLease(section, ['renew: true', ...writeHoldLimit(workSection, acquire)]);
    const name = plan.refs.get(release)?.text ?? '';
    plan.edits.push(
      ...tag('other', [
        ...removeNotesOfSet(acquire),
        ...writeChecks(checks, { name, isPresentAt }, plan.names),
      ]),
    );
    return plan;
  });
}

/** `withLock` throws for a lost lease even without a check, so it is not offered where no caller would handle that. */
export function swapInWithLock(file: OpenFile, workSection: WorkSection, checks: Checks): Draft | null {
  const { lock, acquire } = workSection;
  if (mayThrowUnhandled(acquire)) return null;
  const draft = swapInRuntime(file, lock, 'useWithLock', (section) =>
    wrapInWithLock(section, writeHoldLimit(workSection, acquire), (names, name) =>
      writeChecks(checks, { name, isPresentAt }, names),
    ),
  );
  return draft && addCaveats(draft, [{ change: 'limitsHold' }]);
}
