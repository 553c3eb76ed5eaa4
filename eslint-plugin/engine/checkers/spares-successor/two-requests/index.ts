/**
 * Runs request B through the program, in the same heap as A, for each caller of a lock. Reports a token that both store or that they keep in
 * one place. Every other lock leaves with a basis: the run, or the assumption that stands in for it.
 */
import { callStack } from '../../../explore/call-stack.ts';
import { localSite } from '../../../explore/sites.ts';
import type { Trace } from '../../../explore/trace.ts';
import type { KeyOnPath } from '../../../lock/key-on-path.ts';
import { isAcquiredElsewhere } from '../../../models/redis/server.ts';
import type { Node } from '../../../syntax.ts';
import { entryFunctionOf, findOwnRuns } from '../../closed-functions.ts';
import type { KeyContext } from '../../context.ts';
import { runTwoRequests, type OverlapResult } from './outcome.ts';
import { findRepeatedCall } from './repeated-call.ts';
import { judge, judgeHalf, releaseOf } from './verdict.ts';

export function checkTwoRequests(paths: readonly KeyContext[]): void {
  paths.filter(({ keyState }) => isAcquiredElsewhere(keyState)).forEach(judgeHalf);
  const whole = paths.filter(({ keyState }) => !isAcquiredElsewhere(keyState));
  selectCallers(withoutCallersOfClosed(whole)).forEach(judge);
}

/** The run of two requests on a lock's path, whatever it shows; null if they cannot be made to overlap. */
export function replayTwoRequests(key: KeyOnPath): Trace | null {
  const outcome = overlapOn(key);
  return outcome && outcome.kind !== 'noOverlap' ? outcome.trace : null;
}

function overlapOn(key: KeyOnPath): OverlapResult | null {
  const repeated = findRepeatedCall(key, releaseOf(key));
  return repeated && runTwoRequests(key, repeated.repeats);
}

/** A handler that a singleton's constructor registers runs while the file loads, and request B cannot repeat that. */
const startsInConstructor = ({ keyState }: KeyContext): boolean =>
  callStack(keyState.acquire).some(
    ({ repeat, caller }) =>
      repeat && caller?.fn?.parent.type === 'MethodDefinition' && caller.fn.parent.kind === 'constructor',
  );

/** A closed function that keeps two requests apart by itself does so for every caller. */
function withoutCallersOfClosed(keys: readonly KeyContext[]): KeyContext[] {
  const ownRuns = findOwnRuns(keys);
  const separate = new Set<KeyContext | undefined>(
    [...new Set(ownRuns.values())].filter((key) => overlapOn(key)?.kind === 'separate'),
  );
  return keys.filter((key) => !separate.has(ownRuns.get(key)));
}

/** One path for each caller. A helper that this file calls is judged through its callers, which decide how long its token lives. */
function selectCallers(keys: readonly KeyContext[]): KeyContext[] {
  const released = keys.filter(releaseOf);
  const releasedSites = new Set(released.map(({ keyState }) => localSite(keyState.acquire)));
  const helpers = new Set(
    released
      .filter((key) => key.baselineTrace.plan.steps.length === 1 && !startsInConstructor(key))
      .flatMap((key) =>
        callStack(key.keyState.acquire).flatMap(({ fn }) =>
          fn && fn !== entryFunctionOf(key) ? idOfHelper(fn, key) : [],
        ),
      ),
  );
  const callers = new Map<string, KeyContext>();
  for (const key of keys) {
    const { acquire, value, pattern } = key.keyState;
    const release = releaseOf(key);
    if (release ? helpers.has(idOfHelper(entryFunctionOf(key), key)) : releasedSites.has(localSite(acquire)))
      continue;
    const id = [...acquire.callStack, ...(release?.callStack ?? [])].map(({ range }) => range[0]);
    const signature = [...id, pattern, value.id].join();
    if (!callers.has(signature)) callers.set(signature, key);
  }
  return [...callers.values()];
}

/** A function that is a helper of one acquire may be the outermost request of another. */
const idOfHelper = (fn: Node | null | undefined, { keyState }: KeyContext): string =>
  `${fn?.range.join() ?? ''} ${keyState.acquire.site.range.join()}`;
