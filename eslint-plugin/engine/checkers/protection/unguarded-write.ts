/** Reports a database update under a lock that would also succeed after the lease has expired. */
import { lastSegment } from '../../explore/path.ts';
import { isUnconditionalUpdate } from '../../models/databases/updates.ts';
import type { KeyContext } from '../context.ts';
import { findReleaseInStep } from '../section/section.ts';

export function checkUnguardedWrite({ baselineTrace, keyState, uses, skips, report }: KeyContext): void {
  if (skips.has('unguardedWrite')) return;
  const release = findReleaseInStep(baselineTrace, keyState, uses);
  const underLock = release
    ? baselineTrace.events.slice(keyState.acquire.eventIndex, release.eventIndex)
    : [];
  for (const { kind, site, name, values, self } of underLock)
    if (kind === 'call' && isUnconditionalUpdate({ name: lastSegment(name), args: values, self }))
      report({ defect: 'unguardedWrite', site, related: keyState.acquire });
}
