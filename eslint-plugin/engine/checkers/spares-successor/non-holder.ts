/** Recognises a delete by a request that cannot be the holder, because every holder releases the lock itself. */
import { isAcquiredElsewhere } from '../../classify/acquired-elsewhere.js';
import { tracesWithKey } from '../../classify/trace-index.js';
import { callStack, hasEffect, usesOf, type KeyContext, type KeyUse } from '../../explore/key-context.js';
import { callerNames } from '../../explore/names.js';
import { scanOf } from '../../explore/prescan/scanned-files.js';
import { identifiersIn } from '../../interpreter/facts.js';
import { isReleaseName } from '../../knowledge/vocabulary.js';
import { isSpecificPattern, sharedPattern } from '../../models/redis/keys.js';
import type { Command } from '../../models/redis/server.js';
import { contains, functionName, isFunction, type Node } from '../../syntax.js';
import { acquireSite } from '../section/section.js';

/** A shutdown hook releases the lock for a holder in its own process. */
const mayActForHolder = (name = ''): boolean =>
  isReleaseName(name) || /^_?stop|shutdown|destroy|clean_?up|^SIG/i.test(name);

/** True if the request that acquires the key may call the function that deletes it, on a path that no run took. */
function mayBeCalledByHolder(deletion: Command, acquire: Command): boolean {
  const [deleter, holder] = [deletion, acquire].map((each) => callStack(each).findLast(({ fn }) => fn));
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

/** @returns true if it reported the delete */
export function checkNonHolder(
  { command, effect }: KeyUse,
  { baselineTrace, keyState, traces, report }: KeyContext,
): boolean {
  const { pattern } = keyState;
  if (
    !isAcquiredElsewhere(keyState) ||
    !isSpecificPattern(pattern) ||
    mayActForHolder(callerNames(command).at(-1))
  )
    return false;
  const holds = tracesWithKey(traces, pattern).flatMap((trace) =>
    trace.server.acquired.flatMap((held) =>
      held.pattern === pattern ? { held, uses: usesOf(trace, held) } : [],
    ),
  );
  const site = acquireSite({ acquire: command, key: effect.key });
  const isSelfContained = holds.every(
    ({ held, uses }) =>
      uses.some((use) => hasEffect(use, 'delete')) &&
      !mayBeCalledByHolder(command, held.acquire) &&
      !uses.some((use) => use.command.callStack.includes(site)),
  );
  const [first] = holds;
  const isHeldElsewhere = baselineTrace.context.crossFile?.selfReleased?.has(sharedPattern(pattern) ?? '');
  if (!isSelfContained || !(first ?? isHeldElsewhere)) return false;
  report({
    defect: 'releaseByNonHolder',
    site,
    details: { acquire: first ? acquireSite(first.held) : site, release: site },
  });
  return true;
}
