/** Reports a lease that nothing renews or checks while awaited work writes under it. The work may outlast the TTL. */
import { hasEffect, isPartOfAcquire, type LockContext } from '../explore/key-context.js';
import { optionOf } from '../models/libraries/lease.js';
import { isRenewed } from './ordering/long-wait.js';
import { openSection, reportOrder, siteIn, type Section } from './ordering/section.js';
import { listWrites } from './traced-work.js';

export function checkUnrenewedLease(lock: LockContext): void {
  const { keyState, uses, skips, baselineTrace } = lock;
  const { acquire, expiry, renews, lossChecked } = keyState;
  if (!expiry || renews || lossChecked || skips.has('unrenewedLease') || baselineTrace.plan.failingCall)
    return;
  const section = openSection(lock);
  const { owner } = section;
  // A wrapper in another file is reported there, not at each of its callers.
  if (!owner?.fn || owner.module.tag !== '' || isOptedOut(section)) return;
  const write = listWrites(section).at(-1);
  if (!write) return;
  const isChecked = uses.some(
    (use) =>
      hasEffect(use, 'read') && !isPartOfAcquire(use, keyState) && use.command.eventIndex < write.eventIndex,
  );
  if (isChecked || isRenewed(section)) return;
  reportOrder(
    section,
    { defect: 'unrenewedLease', site: siteIn(owner, acquire) },
    { counterpart: siteIn(owner, write) },
  );
}

/** With the runtime, `renew: false` is a decision, and a fencing token lets the database refuse a late write. */
const isOptedOut = ({ keyState: { acquire } }: Section): boolean =>
  acquire.library === 'lockproof' && ['renew', 'fence'].some((name) => optionOf(name, acquire.written));
