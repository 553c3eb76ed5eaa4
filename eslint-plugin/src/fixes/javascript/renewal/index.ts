/**
 * Gives a lock a renewing lease of the runtime, and checks that lease before each write. The control flow stays as it is.
 *
 *     const ok = await redis.set(key, token, 'PX', ttl, 'NX');   const lease = await tryAcquireLease(redis, key, { ttlMs: ttl, renew: true });
 *     await save();                                              lease.throwIfLost(); await save();
 *
 * A renewing lease that is never released stays for ever, so the release has to be in a `finally` that nothing can bypass.
 * Locks whose commands a helper sends are left out.
 */
import { decline, type Draft } from '../../plan/draft.js';
import type { FixRequest } from '../../request.js';
import { withoutDeadCode } from '../text/dead-code.js';
import { Names } from '../text/names.js';
import { checkBeforeWrites } from './checks.js';
import { swapInLease } from './hand-written.js';
import { turnOnRenewal } from './runtime-lease.js';

export function addRenewal({ file, node, lock }: FixRequest): Draft {
  const acquire = lock?.acquire;
  if (!lock || acquire?.call !== node || acquire.isSentElsewhere) decline('sentElsewhere', node);
  const command = acquire.command ?? decline('otherCommand', node);
  const names = new Names();
  const lease =
    command.op === 'acquireLease' ? turnOnRenewal(lock, command) : swapInLease(file, names, lock, command);
  const checks = checkBeforeWrites(lease);
  const { edits, importsRuntime } = names.finish();
  return {
    title: 'renewLease',
    edits: withoutDeadCode([...edits, ...lease.edits, ...checks], lease.replaced),
    caveats: [
      { change: 'renews' },
      ...lease.caveats,
      ...(names.mayImport() ? [] : [{ change: 'addsDependency' } as const]),
    ],
    importsRuntime,
  };
}
