/** Reports a lease that nothing renews or checks while awaited work writes under it. The work may outlast the TTL. */
import type { Trace } from '../../explore/trace.ts';
import { hasEffect, isPartOfAcquire } from '../../lock/uses.ts';
import { optionOf } from '../../models/libraries/lease.ts';
import type { LockContext } from '../context.ts';
import { openSection, reportOrder, siteIn, type Section } from '../section/section.ts';
import { listWrites, sectionOf, type HeldKey } from '../section/traced-work.ts';
import { isRenewed } from './long-wait.ts';

export function checkUnrenewedLease(lock: LockContext): void {
  if (lock.skips.has('unrenewedLease')) return;
  const section = openSection(lock);
  const { owner, keyState } = section;
  const write = isUnrenewed(section) && listWrites(section).at(-1);
  if (!write || isReadBefore(section, write.eventIndex)) return;
  reportOrder(
    section,
    { defect: 'unrenewedLease', site: siteIn(owner, keyState.acquire) },
    { counterpart: siteIn(owner, write) },
  );
}

/** True if a write under this lock would be reported, also one on a branch that no path took. */
export function needsRenewalToWrite(key: HeldKey, traces: readonly Trace[]): boolean {
  const section = sectionOf(key, traces);
  return isUnrenewed(section) && !isReadBefore(section, section.end);
}

function isUnrenewed(section: Section): boolean {
  const { owner, baselineTrace, keyState } = section;
  const { expiry, renews, lossChecked } = keyState;
  if (!expiry || renews || lossChecked || baselineTrace.plan.failingCall) return false;
  // A wrapper in another file is reported there, not at each of its callers.
  return !!owner?.fn && owner.module.tag === '' && !isOptedOut(section) && !isRenewed(section);
}

/** A read of the key may be the program's own check of its lease. */
const isReadBefore = ({ uses, keyState }: Section, eventIndex: number): boolean =>
  uses.some(
    (use) => hasEffect(use, 'read') && !isPartOfAcquire(use, keyState) && use.command.eventIndex < eventIndex,
  );

/** With the runtime, `renew: false` is a decision, and a fencing token lets the database refuse a late write. */
const isOptedOut = ({ keyState: { acquire } }: Section): boolean =>
  acquire.library === 'lockproof' && ['renew', 'fence'].some((name) => optionOf(name, acquire.written));
