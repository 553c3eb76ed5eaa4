/** Tells a run that leaks its key from one that keeps it for a reason, and from one that cannot happen. */
import { takesRefusedSide } from '../../checkers/guesses/opaque-tests.ts';
import { isOwnershipPassedOn } from '../../checkers/exits/handover.ts';
import type { Section } from '../../checkers/section/section.ts';
import { callsBelow } from '../../explore/call-stack.ts';
import { scanOf } from '../../explore/prescan/scanned-files.ts';
import { settledResult } from '../../explore/reply-flow.ts';
import { localSite } from '../../explore/sites.ts';
import { isFlippedIn, isSettled, listTestsOf } from '../../explore/trace-queries.ts';
import type { Trace } from '../../explore/trace.ts';
import { withoutConversions } from '../../interpreter/operators.ts';
import {
  concat,
  derivesFrom,
  isCallResult,
  isUndefined,
  leavesOf,
  truth,
  type Value,
} from '../../interpreter/values.ts';
import type { AssumptionName } from '../../knowledge/basis.ts';
import { runContended } from '../../lock/contended-run.ts';
import { listHandovers } from '../../lock/handovers.ts';
import { containsFreshRandom, isMadeOfInputs, listVariableParts } from '../../lock/stored-value.ts';
import { commandsWith } from '../../lock/uses.ts';
import { workUnder } from '../../lock/work.ts';
import { someInput } from '../../models/databases/queries.ts';
import type { Effect, KeyState } from '../../models/redis/server.ts';
import { ancestorsOf, contains, type Node } from '../../syntax.ts';

/** True if a flipped branch makes the holder behave as a refused request, or as one without a token. */
export const contradictsAcquire = (trace: Trace, held: KeyState, section: Section): boolean =>
  assumesEmptyToken(trace, held) ||
  takesRefusedSide(held.acquire, trace, section) ||
  // A script that answers otherwise has found the key taken, as when its owner enters again.
  held.acquire.reply?.id !== section.keyState.acquire.reply?.id ||
  guessesRefusal(trace, section);

/** A token is never empty, as a number or as text, although a path may assume so at `if (!token) return`. */
function assumesEmptyToken({ run }: Trace, { value }: KeyState): boolean {
  const token = withoutConversions(value);
  return [value, token, concat([token])].some((form) => run.truthOf(form) === false);
}

/**
 * In `finally { if (heldId) await unlock(heldId) }`, the id that has made the key serves as a flag, and is not empty. An
 * `if (!id) return` that no such `finally` covers is a validation that comes too late, and does leak the key.
 */
export const assumesEmptyId = (
  { run }: Trace,
  { key }: KeyState,
  exit: Node,
  { release }: Section,
): boolean =>
  listVariableParts(key).some((part) => run.truthOf(part) === false) &&
  ancestorsOf(exit)
    .flatMap((node) => (node.type === 'TryStatement' ? (node.finalizer ?? []) : []))
    .some((finalizer) => release?.callStack.some((call) => contains(finalizer, call)));

/** True if a path flips a test of the acquiring helper's status against an unknown value, as in `status !== Status.Acquired`. */
function guessesRefusal(trace: Trace, { baselineTrace, keyState, owner }: Section): boolean {
  const statuses = callsBelow(owner, keyState.acquire)
    .map(settledResult)
    .filter((result) => result?.kind === 'constant')
    .filter(({ value }) => value);
  return statuses
    .flatMap((status) => listTestsOf(status, trace))
    .some((test) => test.eventIndex > keyState.acquire.eventIndex && isFlippedIn(baselineTrace, test));
}

/** The assumption under which a path may end with the key held. */
export function explainKeptKey(
  trace: Trace,
  held: KeyState,
  exit: Node | undefined,
  section: Section,
): AssumptionName | null {
  if ((exit && isKeptOnSuccess(trace, exit, section)) || storesResult(trace, held)) return 'keptOnPurpose';
  return isLeftToCaller(trace, held, section) || (exit && isHandedOver(trace, held, exit, section))
    ? 'callerReleases'
    : null;
}

/** As `explainKeptKey`, for a run in which the work has failed. */
export function explainKeptKeyAfterFailure(failed: Section, section: Section): AssumptionName | null {
  const { baselineTrace: trace, keyState: held } = failed;
  if (storesResult(trace, held) || setsCooldown(failed, section)) return 'keptOnPurpose';
  return isOwnershipPassedOn(trace, held) ? 'callerReleases' : null;
}

/** True if the release only backs out early, and the path that goes on to do the work keeps the key. */
const isKeptOnSuccess = ({ run }: Trace, exit: Node, { baselineTrace, owner }: Section): boolean =>
  !!owner?.exit &&
  exit.type === 'ReturnStatement' &&
  exit.parent === owner.fn?.body &&
  run.settledAt.size > baselineTrace.run.settledAt.size;

/** An idempotency key stops being a lock when a result replaces its token. A script that does not renew it may do that too. */
const storesResult = ({ commands }: Trace, held: KeyState): boolean =>
  commands
    .slice(held.acquire.number + 1)
    .some(
      ({ name, args, effects, activation }) =>
        !activation.background &&
        args.some(({ id }) => id === held.key.id) &&
        (name === 'eval'
          ? effects.every(({ kind, attempted }) => kind !== 'extend' && attempted !== 'delete') &&
            !onlyReads(effects)
          : effects.some(({ kind }) => kind === 'write')),
    );

/** The effects of a script that was read have their offsets in it. */
const onlyReads = (effects: readonly Effect[]): boolean =>
  effects.length > 0 && effects.every(({ kind, range }) => kind === 'read' && range);

/** True if the error path gives the key a TTL of its own, as a pause before the next attempt. */
const setsCooldown = ({ uses }: Section, { uses: usual }: Section): boolean =>
  commandsWith(uses, 'extend')
    .filter(({ activation }) => !activation.background)
    .some((renewal) => usual.every(({ command }) => localSite(command) !== localSite(renewal)));

/** True if the caller learns that it holds the lock, or gets the means to release it. */
function isLeftToCaller(trace: Trace, left: KeyState, section: Section): boolean {
  const { baselineTrace } = section;
  if (trace.stepResults.length !== baselineTrace.stepResults.length) return true;
  const [held, released, refused] = [trace, baselineTrace, runContended(section).trace].map(
    ({ stepResults }) => stepResults.at(-1),
  );
  // `return true`, where both the refused and the released path return false.
  const signalsOwnership =
    !!held &&
    !!refused &&
    !held.threw &&
    truth(held.result) === true &&
    !isUndefined(refused.result) &&
    released?.result.id === refused.result.id;
  return (
    signalsOwnership ||
    (!!held && returnsChosenKey(held.result, left, section)) ||
    isOwnershipPassedOn(trace, left, section.release)
  );
}

/**
 * True if the caller's arguments make the function return before any work, and the project's callers then release. Without the callback
 * that is its work, the function plainly only acquires, so then it is enough that one of them does, or that none is known.
 */
function isHandedOver(trace: Trace, held: KeyState, exit: Node, section: Section): boolean {
  const { baselineTrace, keyState, owner, release, traces } = section;
  const { context } = baselineTrace;
  if (context.hasThreads || exit.type !== 'ReturnStatement' || !release) return false;
  const releases = [
    ...traces.flatMap(listHandovers).flatMap((each) => (each.exit === exit ? each.isReleased : [])),
    ...((contains(context.program, exit) ? context.releasesByCallers?.get(exit.range[0]) : null) ?? []),
  ];
  const choices = trace.run.branches.filter((branch) => isFlippedIn(baselineTrace, branch));
  if (choices.length === 0 || workUnder(held, trace).some(isSettled)) return false;
  const callbacks = workUnder(keyState, baselineTrace, release).flatMap(({ callee }) =>
    callee && isMadeOfInputs(callee) ? callee : [],
  );
  const lacksCallback = choices.some(({ condition }) =>
    callbacks.some((each) => derivesFrom(condition, each)),
  );
  // A caller needs a function that releases, and no token that only this call knows.
  const offersRelease = callsBelow(owner, release).length > 0 && !containsFreshRandom(held.value);
  if (lacksCallback && offersRelease) return releases.length === 0 || releases.includes(true);
  return (
    choices.every(({ condition }) => isMadeOfInputs(condition)) &&
    releases.length > 0 &&
    !releases.includes(false)
  );
}

/** True for a function that picks an item, locks it and returns it, if other code of its file releases. Its own release is a rollback. */
function returnsChosenKey(result: Value, { key }: KeyState, section: Section): boolean {
  const { owner } = section;
  const chosen = listVariableParts(key).filter((part) => someInput(part, isCallResult));
  const isOfOtherCode = (call: Node): boolean =>
    !!owner?.fn && !contains(owner.fn, call) && !section.release?.callStack.includes(call);
  return (
    !!owner &&
    chosen.length > 0 &&
    chosen.every((part) => leavesOf(result).some(({ id }) => id === part.id)) &&
    scanOf(owner.module).releaseCalls.some(isOfOtherCode)
  );
}
