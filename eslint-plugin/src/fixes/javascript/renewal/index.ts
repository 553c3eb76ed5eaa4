/**
 * Gives a lock a renewing lease of the runtime, and checks that lease before each write. The control flow stays as it is.
 *
 *     const ok = await redis.set(key, token, 'PX', ttl, 'NX');   const lease = await tryAcquireLease(redis, key, { ttlMs: ttl, renew: true });
 *     await save();                                              lease.throwIfLost(); await save();
 */
import { catchObstacle, decline, type Candidate, type Draft } from '../../plan/draft.js';
import type { FixRequest } from '../../request.js';
import { swapInRuntime } from '../lock/index.js';
import { TokenPlan } from '../lock/token.js';

import { passLeaseToCallbacks } from './callbacks.js';
import { checkBeforeWrites } from './checks.js';
import { swapInLeases, type Swap } from './hand-written.js';
import { turnOnRenewal } from './runtime-lease.js';
import { indentWrapped } from './section.js';
import { withoutUnreadNames } from '../text/unread.js';

/** Lazily, best first. Empty for the message of another rule. */
export function* listRenewals(request: FixRequest): Generator<Candidate> {
  // ESLint cannot edit the callbacks in other files.
  if (request.messageId === 'unrenewedLease')
    for (const reachesCallers of [true, false])
      yield catchObstacle(() => addRenewal(request, reachesCallers));
}

export const rewriteAsWithLock = ({ file, lock }: FixRequest): Candidate =>
  lock ? catchObstacle(() => swapInRuntime(file, lock, 'useWithLock')) : null;

/** @param reachesCallers false leaves the callbacks that callers pass as they are */
export function addRenewal(request: FixRequest, reachesCallers: boolean): Draft {
  const plan = new TokenPlan();
  const { names } = plan;
  const { sections, deliver } = startRenewal(request, plan);
  const checked = [
    ...plan.edits,
    ...sections.flatMap((section) => [
      ...checkBeforeWrites(section, '', names),
      ...(reachesCallers ? passLeaseToCallbacks(names, section) : []),
    ]),
  ];
  const delivered = [...checked, ...deliver(checked)];
  const { edits, importsRuntime } = names.finish();
  return {
    title: 'renewLease',
    edits: sections.reduce(indentWrapped, withoutUnreadNames([...edits, ...delivered], plan.replaced)),
    caveats: [
      { change: 'renews' },
      ...plan.caveats,
      ...(names.mayImport() ? [] : [{ change: 'addsDependency' } as const]),
    ],
    importsRuntime,
    signatures: plan.signatures,
  };
}

function startRenewal({ file, node, lock, finding }: FixRequest, plan: TokenPlan): Swap {
  if (!lock || node.type !== 'CallExpression') decline('acquireTooDeep', node);
  const command = file.facts().commandOf.get(node);
  if (command?.op === 'acquireLease')
    return { sections: [turnOnRenewal(plan, lock, command)], deliver: () => [] };
  const library = finding?.keyState.acquire.library;
  if (library) decline(library === 'lockproof' ? 'acquireTooDeep' : 'libraryLock', node);
  return swapInLeases(file, plan, lock, node);
}
