/** Recognises a delete by a request that cannot be the holder, because every holder releases the lock itself. */
import { entryCallOf } from '../../explore/call-stack.ts';
import { callerNames } from '../../explore/names.ts';
import { scanOf } from '../../explore/prescan/scanned-files.ts';
import { identifiersIn } from '../../interpreter/facts.ts';
import { isReleaseName } from '../../knowledge/vocabulary.ts';
import { listAcquisitions } from '../../lock/key-on-path.ts';
import { hasEffect, type KeyUse } from '../../lock/uses.ts';
import { isSpecificPattern, sharedPattern } from '../../models/redis/keys.ts';
import { isAcquiredElsewhere, type Command } from '../../models/redis/server.ts';
import { contains, functionName, isFunction, type Node } from '../../syntax.ts';
import type { KeyContext, Report } from '../context.ts';
import { acquireSite } from '../section/section.ts';

/** A shutdown hook releases the lock for a holder in its own process. */
const mayActForHolder = (name = ''): boolean =>
  isReleaseName(name) || /^_?stop|shutdown|destroy|clean_?up|^SIG/i.test(name);

/** True if the request that acquires the key may call the function that deletes it, on a path that no run took. */
function mayBeCalledByHolder(deletion: Command, acquire: Command): boolean {
  const [deleter, holder] = [deletion, acquire].map(entryCallOf);
  if (!deleter?.fn || !holder?.fn) return false;
  // A closure of the acquiring function belongs to that request, whoever calls it later.
  const { fn: acquirer } = acquire.activation;
  if (acquirer && acquirer !== deleter.fn && contains(acquirer, deleter.fn)) return true;
  const candidates = [...scanOf(holder.module).lockFunctions].filter(isFunction);
  const reached = new Set<Node>([holder.fn]);
  for (const caller of reached)
    for (const fn of candidates) if (identifiersIn(caller).has(functionName(fn) ?? '')) reached.add(fn);
  return deleter.fn !== holder.fn && reached.has(deleter.fn);
}

/** Null if the request may be the holder. */
export function describeNonHolder({ command, effect }: KeyUse, lock: KeyContext): Report | null {
  const { baselineTrace, keyState } = lock;
  const { pattern } = keyState;
  if (!isAcquiredElsewhere(keyState) || !isSpecificPattern(pattern)) return null;
  if (mayActForHolder(callerNames(command).at(-1))) return null;
  const holders = listAcquisitions(lock);
  const site = acquireSite({ acquire: command, key: effect.key });
  const isSelfContained = holders.every(
    ({ keyState: held, uses }) =>
      uses.some((use) => hasEffect(use, 'delete')) &&
      !mayBeCalledByHolder(command, held.acquire) &&
      !uses.some((use) => use.command.callStack.includes(site)),
  );
  const [first] = holders;
  const isHeldElsewhere = baselineTrace.context.crossFile?.selfReleased?.has(sharedPattern(pattern) ?? '');
  if (!isSelfContained || !(first ?? isHeldElsewhere)) return null;
  const acquire = first ? acquireSite(first.keyState) : site;
  return { defect: 'releaseByNonHolder', site, details: { acquire, release: site } };
}
