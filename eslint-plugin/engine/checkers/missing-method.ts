/** The installed version of a lock library has no such method: the call throws, and the lock stays. */
import { hasEffect, type LockContext } from '../explore/key-context.js';

export function checkMissingMethod({ uses, report }: LockContext): void {
  for (const use of uses)
    if (hasEffect(use, 'missingMethod')) report({ defect: 'missingMethod', site: use.command.site });
}
