/** Finds the uses of a helper that its entry lacks. */
import type { HelperCall, HelperReference } from '../../project/records/index.ts';
import { claimCallers, isInSameFunction, type Caller } from './callers.ts';
import { acquires, isSamePlace, listReferences, type Candidate, type Findings } from './candidates.ts';
import type { Entry } from './format.ts';
import { isOutdated } from './outdated.ts';

export interface ComparedCallers {
  /** The callers and references of the entry that still occur. */
  readonly claimed: readonly Caller[];
  readonly newCalls: readonly HelperReference[];
}

/** Which calls a run follows depends on the release, so unchanged code must pass whichever list its call was recorded in. */
export function compareCallers(result: Findings, candidate: Candidate, entry: Entry): ComparedCallers {
  const { callers = [], references = [] } = entry;
  const stillAcquires = (caller: Caller): boolean => acquires(result, caller);
  const present = listReferences(result, candidate);
  const followed = claimCallers(candidate.calls, callers, stillAcquires);
  const written = claimCallers(present, references, stillAcquires);
  const claimed = [...followed.claimed, ...written.claimed];
  if (isOutdated(entry)) return { claimed, newCalls: [] };
  const known = candidate.calls.filter((call) => !followed.newCalls.includes(call));
  const wasUnfollowed = (call: HelperCall): boolean => {
    const replacesLock = callers.some(
      (caller) => isInSameFunction(caller, call) && !followed.claimed.has(caller),
    );
    const addsKey = known.some((other) => isSamePlace(other, call));
    return (
      !replacesLock &&
      !addsKey &&
      present.some((each) => isSamePlace(each, call) && !written.newCalls.includes(each))
    );
  };
  return {
    claimed,
    newCalls: [
      ...candidate.calls.filter((call) => !known.includes(call) && !wasUnfollowed(call)),
      ...written.newCalls.filter((each) => !candidate.calls.some((call) => isSamePlace(each, call))),
    ],
  };
}
