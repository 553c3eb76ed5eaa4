/**
 * Gives a lock a renewing lease of the runtime, and checks that lease before each write. The control flow stays as it is.
 *
 *     const ok = await redis.set(key, token, 'PX', ttl, 'NX');   const lease = await tryAcquireLease(redis, key, { ttlMs: ttl, renew: true });
 *     await save();                                              lease.throwIfLost(); await save();
 *
 * A renewing lease that is never released stays for ever, so the release has to be in a `finally` that nothing can bypass.
 */
import { decline, type Draft } from '../../plan/draft.js';
import type { FixRequest } from '../../request.js';
import { withoutDeadCode } from '../text/dead-code.js';
import { checkBeforeWrites } from './checks.js';
import { swapInLease } from './hand-written.js';
import { turnOnRenewal } from './runtime-lease.js';
import { TokenPlan } from '../lock/token.js';
import { releaseThroughHelper, renewThroughHelpers } from './helpers.js';
import { passLeaseToCallbacks } from './callbacks.js';
import type { OpenFile } from '../../../project/open-file.js';
import type { Lock } from '../../../locks/index.js';
import type { RedisCommand } from '../../../semantic/commands.js';
import type { RenewingLease } from './section.js';
import { findUses } from '../lock/uses.js';
import { functionOf } from '../../../semantic/ast.js';
import { contains } from 'lockproof-engine/syntax';
import { readRelease } from './release.js';

/** @param reachesCallers false leaves the callbacks that callers pass as they are */
export function addRenewal({ file, node, lock }: FixRequest, reachesCallers: boolean): Draft {
  if (!lock) decline('sentElsewhere', node);
  const plan = new TokenPlan();
  const { names } = plan;
  const command = file.facts().commandOf.get(node);
  const isOwnCommand = command && lock.acquire?.call === node && !lock.acquire.isSentElsewhere;
  const leases = !isOwnCommand
    ? renewThroughHelpers(file, plan, lock, node)
    : [
        command.op === 'acquireLease'
          ? turnOnRenewal(plan, lock, command)
          : renewInPlace(file, plan, lock, command),
      ];
  const checks = leases.flatMap((lease) => [
    ...checkBeforeWrites(lease),
    ...(reachesCallers ? passLeaseToCallbacks(names, lease) : []),
  ]);
  const { edits, importsRuntime } = names.finish();
  return {
    title: 'renewLease',
    edits: withoutDeadCode([...edits, ...plan.edits, ...checks], plan.replaced),
    caveats: [
      { change: 'renews' },
      ...plan.caveats,
      ...(names.mayImport() ? [] : [{ change: 'addsDependency' } as const]),
    ],
    importsRuntime,
    signatures: plan.signatures,
  };
}

function renewInPlace(file: OpenFile, plan: TokenPlan, lock: Lock, command: RedisCommand): RenewingLease {
  const found = findUses(file, lock);
  const fn = functionOf(command.call);
  const [own, another] = found.uses.filter(
    ({ role, call }) => role === 'release' && !!fn && contains(fn, call),
  );
  if (another) decline('releaseNotInFinally', another.call);
  const release = own ? readRelease(own) : releaseThroughHelper(file, plan, found, command.call);
  return swapInLease(plan, lock, command, found, release);
}
