/** Finds the uses of a helper that its entry lacks, and allows for what the entry's release could not see. */
import type { HelperCall, HelperReference } from '../../project/records/index.ts';
import { claimCallers, isInSameFunction, mayBeRecordOf, type Caller } from './callers.ts';
import {
  acquires,
  isSamePlace,
  listReferences,
  listReferencesToCommand,
  type Candidate,
  type Findings,
} from './candidates.ts';
import type { Entry } from './format.ts';
import { isVaguerKey } from './keys.ts';

export interface ComparedCallers {
  /** The callers and references of the entry that still occur. */
  readonly claimed: readonly Caller[];
  readonly newCalls: readonly HelperReference[];
}

/** Which calls a run follows depends on the release, so unchanged code must pass whichever list its call was recorded in. */
export function compareCallers(
  result: Findings,
  candidate: Candidate,
  entry: Entry,
  entries: readonly Entry[],
): ComparedCallers {
  const { file, callers, references, revision } = entry;
  if (!callers) return { claimed: [], newCalls: [] };
  const stillAcquires = (caller: Caller): boolean => acquires(result, caller);
  const present = references ? (revision ? listReferences : listReferencesToCommand)(result, candidate) : [];
  const followed = claimCallers(candidate.calls, callers, stillAcquires);
  const written = claimCallers(present, references ?? [], stillAcquires);
  const known = candidate.calls.filter((call) => !followed.newCalls.includes(call));
  const wasUnfollowed = (call: HelperCall): boolean => {
    const inFunction = callers.filter((caller) => isInSameFunction(caller, call));
    if (references) {
      const replacesLock = inFunction.some((caller) => !followed.claimed.has(caller));
      const addsKey = known.some((other) => isSamePlace(other, call));
      return (
        !replacesLock &&
        !addsKey &&
        present.some((each) => isSamePlace(each, call) && !written.newCalls.includes(each))
      );
    }
    if (inFunction.length > 0) return false;
    // An entry without references may know the lock by its call of another helper of the file.
    const beside = entries.flatMap((other) => (other.file === file ? (other.callers ?? []) : []));
    if (beside.some((caller) => mayBeRecordOf(caller, call))) return true;
    const lock = result.fragments
      .flatMap(({ helperCalls }) => helperCalls)
      .filter(({ anchor }) => isSamePlace(anchor, call.anchor));
    const outside = beside.filter((caller) => caller.file !== file);
    return !!result.mayHaveBeenUnseen?.(lock, outside);
  };
  const hadUnreadKey = (call: HelperCall): boolean =>
    !revision &&
    !written.newCalls.some((each) => isSamePlace(each, call)) &&
    (sharesVagueRecord(call, known, callers) || passesUnreadPart(call, known, entry));
  return {
    claimed: [...followed.claimed, ...written.claimed],
    newCalls: [
      ...candidate.calls.filter(
        (call) => !known.includes(call) && !wasUnfollowed(call) && !hadUnreadKey(call),
      ),
      ...written.newCalls.filter((each) => !candidate.calls.some((call) => isSamePlace(each, call))),
    ],
  };
}

/** One call with an unread key had one record, although it now shows several keys. @param known the calls that have a record */
const sharesVagueRecord = (
  call: HelperCall,
  known: readonly HelperCall[],
  callers: readonly Caller[],
): boolean =>
  known.some(({ anchor }) => isSamePlace(anchor, call.anchor)) &&
  callers.some((caller) => isInSameFunction(caller, call) && isVaguerKey(caller.key, call.keyPattern));

/** `sweep('daily')` is listed only once `daily` is read as a part of the key. Until then, each record of `sweep` has a vaguer key. */
function passesUnreadPart(call: HelperCall, known: readonly HelperCall[], entry: Entry): boolean {
  if (!call.passesPartOfKey) return false;
  const { callers = [] } = entry;
  const inner = known.filter(
    (other) => other.path === call.path && call.reaches.some((step) => isSamePlace(step, other)),
  );
  const records =
    call.path === entry.file
      ? [entry, ...callers]
      : callers.filter((caller) => inner.some((other) => isInSameFunction(caller, other)));
  return records.length > 0 && records.every(({ key = null }) => isVaguerKey(key, call.keyPattern));
}
