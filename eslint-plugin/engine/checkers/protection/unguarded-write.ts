/** Reports a database update under a lock that would also succeed after the lease has expired. */
import { hasEffect, stepIndexOf, type KeyContext } from '../../explore/key-context.js';
import { isUnconditionalUpdate } from '../../models/databases/updates.js';

export function checkUnguardedWrite({ baselineTrace, keyState, uses, skips, report }: KeyContext): void {
  if (skips.has('unguardedWrite')) return;
  const release = uses.find((use) => hasEffect(use, 'delete'))?.command;
  if (!release || stepIndexOf(baselineTrace, release) !== stepIndexOf(baselineTrace, keyState.acquire))
    return;
  for (const { kind, site, name, values, self } of baselineTrace.events.slice(
    keyState.acquire.eventIndex,
    release.eventIndex,
  )) {
    const method = name.split('.').at(-1) ?? '';
    if (kind === 'call' && isUnconditionalUpdate({ name: method, args: values, self }))
      report({ defect: 'unguardedWrite', site, related: keyState.acquire });
  }
}
