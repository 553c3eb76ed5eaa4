/**
 * Gives a token to an acquire that has no release. The runtime reports a lease that ends unreleased as lost, so the fix says that this
 * one is left to expire, as the key was.
 *
 *     const ok = await redis.set(key, '1', 'PX', 8000, 'NX');      const lease = await tryAcquireLease(redis, key, { ttlMs: 8000 });
 *                                                                  lease?.letExpire();
 *     if (!ok) return;                                             if (!lease) return;
 */
import { followsFromKey } from '../../../project/description/uses/key-operands.ts';
import type { FileLock } from '../../../locks/index.ts';
import { descriptionOf } from '../../../project/description/lock.ts';
import type { Site } from '../../../project/description/sites/index.ts';
import type { JavaScriptUse } from '../../../project/description/uses/index.ts';
import type { OpenFile } from '../../../project/interfaces.ts';
import { widenTest } from '../../../semantic/flow/reply-uses.ts';
import { PROJECT } from '../../../semantic/reach.ts';
import { replyNode } from '../../../semantic/redis/commands.ts';
import { functionOf } from '../../../semantic/syntax/ast.ts';
import { isErrorHandled, resultsOf } from '../../../semantic/syntax/functions.ts';
import type { Node } from '../../../support/types.ts';
import { weighUses } from '../../draft/concerns.ts';
import {
  catchObstacle,
  caveatAt,
  decline,
  tag,
  unlessDeclined,
  type Candidate,
  type Draft,
} from '../../draft/index.ts';
import { identifyClient } from '../command/client.ts';
import { ttlOf } from '../command/operands.ts';
import { findTestOfError, mayRejectUnhandled } from '../../../project/description/errors.ts';
import { mayReplaceClient } from '../tests/index.ts';
import { replace } from '../text/edits.ts';
import { listCaveats } from '../token/caveats.ts';
import { matchDeclaration, writeDeclaration } from '../token/declaration.ts';
import { findOperand } from '../token/move/inputs.ts';
import { hasPlainKey, isPlainAcquire, writeTryAcquire } from '../token/lease.ts';
import { TokenPlan } from '../token/plan.ts';
import { bindResult } from '../token/result-binding.ts';
import { selectLock, type SelectedLock } from '../token/selection.ts';

/** Best first. Only a lease that is left to expire can be safe: the other two leave the release to the user. */
export function* listLoneAcquireFixes(file: OpenFile, lock: FileLock, reported: Node): Generator<Candidate> {
  for (const write of [leaveLeaseToExpire, returnLease, storeToken])
    yield catchObstacle(() => {
      const selected = selectLock(descriptionOf(file, lock, PROJECT), reported);
      const site = selected.sites.find(({ call }) => call === reported) ?? decline('callersToken', reported);
      const plan = new TokenPlan();
      plan.changesValue = true;
      const title = write(site, plan);
      return title && finishDraft(title, plan, site, selected, lock);
    });
}

/** Adds its edits to the plan, and returns its title. Null if it does not apply. */
type Writer = (site: Site, plan: TokenPlan) => Draft['title'] | null;

const leaveLeaseToExpire: Writer = ({ use }, plan) => {
  const { call } = use;
  const acquire = writeLease(use, plan);
  if (!acquire || replyNode(call).type !== 'AwaitExpression') return null;
  const writeNext = (name: string): string[] => [`${name}?.letExpire();`];
  bindResult(plan, { call, readers: [], wanted: ['lease', 'lockLease'], writeNext });
  plan.edits.push(...tag('leaseAlone', [replace(call, acquire)]));
  return 'acquireLease';
};

/** For a helper without callers, which only returns whether it has got the lock. */
const returnLease: Writer = ({ use }, plan) => {
  const { call } = use;
  const [fn, { node: result, isPositive }] = [functionOf(call), widenTest(replyNode(call))];
  const acquire = fn && isPositive && resultsOf(fn).includes(result) ? writeLease(use, plan) : null;
  if (!fn || !acquire) return null;
  const type = fn.returnType?.typeAnnotation;
  const edits = [
    ...(type ? [replace(type, `Promise<${plan.names.import(call, 'LockLease')} | null>`)] : []),
    replace(result, replyNode(call) === call ? acquire : `await ${acquire}`),
  ];
  plan.edits.push(...tag('other', edits));
  plan.caveats.push({ change: 'returnsLease' });
  return 'acquireLease';
};

/** For a command that the runtime cannot replace, such as one with a callback or behind a wrapper. */
const storeToken: Writer = (site, plan) => {
  const needs = { findInput: () => null, isUnique: false, usesResult: false };
  const value = findOperand(site, needs.findInput) ?? decline('convertedValue', site.call);
  const token = writeDeclaration(plan, matchDeclaration([site], needs), true);
  plan.edits.push(...tag('other', [replace(value, token)]));
  plan.caveats.push({ change: 'tokenUnused' });
  return 'ownToken';
};

/** The runtime's acquire in place of the command, with its doubts. Null if it cannot take that place. */
function writeLease(use: JavaScriptUse, plan: TokenPlan): string | null {
  const { call, command, wrappers } = use;
  const ttl = ttlOf(use);
  const client =
    ttl && wrappers.length === 0 && isPlainAcquire(use) && unlessDeclined(() => identifyClient(command));
  if (!client) return null;
  plan.caveats.push(...client.doubts);
  if (!hasPlainKey(use)) plan.caveats.push(caveatAt('keyNotSpelled', use.key));
  if (!ttl.suitsLease) plan.caveats.push(caveatAt('leaseTtl', call));
  if (isErrorHandled(call) || mayRejectUnhandled(call) || findTestOfError(call))
    plan.caveats.push({ change: 'runtimeErrors' });
  if (mayReplaceClient([call])) plan.caveats.push({ change: 'doubleLacksScripts' });
  if (!followsFromKey(use)) plan.caveats.push({ change: 'newValue' });
  return writeTryAcquire(plan.names, use, ttl.text);
}

/** Nothing shows what the key is for, so any other code that may use it is a doubt. */
function finishDraft(
  title: Draft['title'],
  plan: TokenPlan,
  site: Site,
  selected: SelectedLock,
  lock: FileLock,
): Draft {
  const others = selected.listOtherUses();
  const [other] = [
    ...selected.all.flatMap((one) => (one === site ? [] : one.use)),
    ...selected.reports,
    ...others,
  ];
  if (other) plan.caveats.push(...weighUses(others, true), { change: 'keyUsedElsewhere', at: other });
  if (!lock.acquire?.pattern) plan.caveats.push(caveatAt('keyNotSpelled', site.use.key));
  const draft = plan.finish([]);
  const edits = tag({ kind: 'storeToken', acquires: [site] }, draft.edits);
  return { title, ...draft, edits, caveats: listCaveats(plan, [site], [site.use]) };
}
