/** Finds keys that a function deletes or renews without having set them, and replays it as their holder. */
import { callStack, enclosingHandler } from '../explore/call-stack.ts';
import { isDeclaredLock } from '../explore/candidates.ts';
import { comparesToken, creationKind } from '../explore/commands.ts';
import { readsValue } from '../explore/control-dependence.ts';
import { execute } from '../explore/execute.ts';
import { lastCallCaughtBy } from '../explore/failures.ts';
import { branchesToFlip } from '../explore/flips.ts';
import { callerNames, entryNames, selectOwnNames, wordsOf } from '../explore/names.ts';
import { isFromState } from '../explore/pairs.ts';
import { lastSegment, listUnreached } from '../explore/path.ts';
import { flipBranch } from '../explore/plan.ts';
import { scanOf } from '../explore/prescan/scanned-files.ts';
import { blameSite, localSite } from '../explore/sites.ts';
import type { Trace } from '../explore/trace.ts';
import type { Value } from '../interpreter/values.ts';
import {
  hasLockWord,
  isLockKeyName,
  isMarkerWord,
  isReleaseName,
  isRenewName,
  isUnlockName,
} from '../knowledge/vocabulary.ts';
import { mutationsOf, type KeyOnPath } from '../lock/key-on-path.ts';
import { commandsWith, hasEffect, listKeyUses } from '../lock/uses.ts';
import { OPAQUE_WRAPPER } from '../models/opaque-wrapper.ts';
import { patternOf, sharedPattern } from '../models/redis/keys.ts';
import { isAcquiredElsewhere, type Command } from '../models/redis/server.ts';
import { nodesWithin, type Node } from '../syntax.ts';
import { isHold, isOwnerCheck } from './holds.ts';
import { listLaterRequests } from './later-requests.ts';
import { isLoneRelease, mayStartRelease } from './lone-release.ts';
import { isSetByLockFunction } from './names.ts';

const MAX_FLIPS = 4;

type HeldKey = Pick<KeyOnPath, 'baselineTrace' | 'keyState' | 'uses'>;

interface Access {
  readonly command: Command;
  readonly key: Value;
}

/** Returns the other file that has a lock with this key pattern. */
export const fileWithPattern = (
  files: ReadonlyMap<string, string> | undefined,
  pattern: string,
): string | null => files?.get(sharedPattern(pattern) ?? '') ?? null;

export function* findPreheldKeys(
  traces: readonly Trace[],
  isKnownLock: (pattern: string) => boolean,
): Generator<HeldKey> {
  const setHere = new Set(traces.flatMap(({ server }) => server.acquired.map(({ pattern }) => pattern)));
  yield* findReleasedHolds(traces);
  for (const trace of traces) {
    yield* findRenewalsAfterRefusal(trace, traces);
    yield* findRenewalOnOtherBranch(trace, isKnownLock);
    const isUnlock = isUnlockFunction(trace, traces);
    if ((trace.plan.branchOverrides && !isUnlock) || trace.plan.steps.length > 1) continue;
    const accesses = foreignAccesses(trace).filter(
      ({ command, key }) => command.library !== OPAQUE_WRAPPER && !precedesOwnAcquire(command, key, trace),
    );
    const unpaired = accesses.filter(({ key }) => isUnlock || !setHere.has(patternOf(key)));
    const access =
      accesses.find(
        ({ command, key }) =>
          isKnownLock(patternOf(key)) ||
          isDeclaredLock(command, key, trace) ||
          trace.context.isConfirmedByCaller?.(command.site),
      ) ??
      unpaired.find(({ key }) => isLockKeyName(sharedPattern(patternOf(key)))) ??
      unpaired.find(
        ({ command, key }) =>
          command === accesses[0]?.command &&
          (isUnlock || command.library !== null || hasReleaseNames(command, key, trace)),
      );
    const found = access
      ? replayToMutation(trace, access)
      : findLoneRelease(trace, unpaired, setHere.size > 0);
    if (!found) continue;
    if (mutationsOf(found).length > 0) yield found;
    if (!setHere.has(found.keyState.pattern)) yield* findOtherReleases(trace, found);
  }
}

function replayToMutation(trace: Trace, access: Access): HeldKey | null {
  const held = replayAsHolder(trace, access);
  return !held || isMutated(held) ? held : (flipToMutation(held) ?? held);
}

/** @param acquiresKey true if the file acquires a key. One from state, such as `this.lease.key`, may be that key. */
function findLoneRelease(trace: Trace, accesses: readonly Access[], acquiresKey: boolean): HeldKey | null {
  const mayBeLone = ({ command, key }: Access): boolean =>
    mayStartRelease(command, key, trace) && !(acquiresKey && isFromState(key));
  for (const access of accesses.filter(mayBeLone)) {
    const held = replayToMutation(trace, access);
    if (held && isLoneRelease(held, acquiresKey)) return held;
  }
  return null;
}

/** Other branches of the function that takes a hold may end it, as in a dispatcher. No pair of entries shows that. */
function findReleasedHolds(traces: readonly Trace[]): HeldKey[] {
  const holds = traces.flatMap(({ context, server, plan }) =>
    context.hasThreads ? [] : server.keyStates.filter(isHold).map((held) => ({ held, step: plan.steps[0] })),
  );
  return [...new Map(holds.map(({ held }) => [held.pattern, held]))].flatMap(([pattern, key]) => {
    const taking = traces.filter(({ plan }) =>
      holds.some(({ held, step }) => held.pattern === pattern && step === plan.steps[0]),
    );
    return listLaterRequests(taking, key)
      .map(({ trace, keyState, uses }) => ({ baselineTrace: trace, keyState, uses }))
      .filter((held) => isAcquiredElsewhere(held.keyState) && isMutated(held))
      .filter(({ keyState, uses }) =>
        uses.some(({ command }) => comparesToken(command) || isOwnerCheck(command, keyState.key)),
      );
  });
}

/**
 * A leader's own key refuses its next acquire, after which it goes on to renew. A pair of entries shows that for a function, but a
 * handler runs only once, so it is replayed with the key already held.
 */
function findRenewalsAfterRefusal(trace: Trace, traces: readonly Trace[]): HeldKey[] {
  const { plan, server, context } = trace;
  if (plan.branchOverrides || plan.goal) return [];
  return server.acquired.flatMap((keyState) => {
    const { acquire, key } = keyState;
    if (creationKind(keyState) !== 'acquire' || !enclosingHandler(acquire)) return [];
    const unreached = listUnreached(traces, selectInCallers(acquire, scanOf(context).releaseCalls));
    const held = unreached.length > 0 ? replayAsHolder(trace, { command: acquire, key }) : null;
    const renewals = commandsWith(held?.uses ?? [], 'extend');
    return held && renewals.some((renewal) => unreached.includes(localSite(renewal))) ? held : [];
  });
}

/** The nodes that lie in a function on a command's call stack. */
export const selectInCallers = (command: Command, nodes: readonly Node[]): Node[] =>
  callStack(command).flatMap(({ fn }) => (fn ? nodesWithin(fn, nodes) : []));

/** A leader's `tick` renews in place of acquiring if it believes that it leads, which a run cannot know. */
function findRenewalOnOtherBranch(trace: Trace, isKnownLock: (pattern: string) => boolean): HeldKey[] {
  if (!trace.plan.branchOverrides || trace.server.acquired.length > 0 || trace.context.hasThreads) return [];
  const access = foreignAccesses(trace).find(({ key }) => isKnownLock(patternOf(key)));
  const held = access && replayAsHolder(trace, access);
  return held?.uses.some((use) => hasEffect(use, 'extend')) ? [held] : [];
}

/** A `releaseLock(key)` in a file with an acquiring function: whatever it deletes is that lock. */
export const isUnlockFunction = (trace: Trace, traces: readonly Trace[]): boolean =>
  entryNames(trace).some((name) => isUnlockName(lastSegment(name))) &&
  trace.commands.every(({ name }) => name === 'del') &&
  traces.some(({ server }) =>
    server.acquired.some(
      (held) => creationKind(held) === 'acquire' && isSetByLockFunction(held) && !held.acquire.library,
    ),
  );

function hasReleaseNames(command: Command, key: Value, trace: Trace): boolean {
  const names = selectOwnNames(
    [...entryNames(trace).map(lastSegment), ...callerNames(command)],
    { acquire: command },
    trace,
  );
  const words = `${names.join(' ')} ${wordsOf({ key })}`;
  return (
    hasLockWord(words) &&
    !isMarkerWord(words) &&
    names.some((name) => isReleaseName(name) || isRenewName(name) || hasLockWord(name))
  );
}

/** The entry's other releases of the key: further on, and in each `catch`. */
function* findOtherReleases(defaultTrace: Trace, { keyState, uses }: HeldKey): Generator<HeldKey> {
  const { context, plan } = defaultTrace;
  const failures = scanOf(context).catches.flatMap((clause) => {
    const failingCall = lastCallCaughtBy(clause, defaultTrace, [{ eventIndex: -1 }]);
    return failingCall === null ? [] : execute(context, { ...plan, failingCall });
  });
  const covered = new Set(uses.map(({ command }) => blameSite(command, keyState.key)));
  for (const trace of [defaultTrace, ...failures])
    for (const access of foreignAccesses(trace).filter(({ key }) => patternOf(key) === keyState.pattern)) {
      // A DEL after a GET may be guarded by it, so it must not be replayed alone.
      if (readsValue(access.command)) break;
      if (covered.has(blameSite(access.command, access.key))) continue;
      const found = replayAsHolder(trace, access);
      for (const use of found?.uses ?? []) covered.add(blameSite(use.command, access.key));
      if (found && isMutated(found)) yield found;
    }
}

/** Reads, deletes and renewals of keys that the path has not set. */
const foreignAccesses = ({ commands }: Trace): Access[] =>
  commands.flatMap((command) =>
    command.effects.flatMap(({ kind, key, keyState }) =>
      !keyState && (kind === 'miss' || kind === 'read') ? { command, key } : [],
    ),
  );

/** True for the test before a path's own acquire and release, which is classified with them. */
const precedesOwnAcquire = ({ number }: Command, key: Value, { server }: Trace): boolean =>
  number < (server.releasedAt(key)?.acquire.number ?? -1);

const replayAsHolder = ({ context, plan }: Trace, { command, key }: Access): HeldKey | null =>
  preheldKeyOf(execute(context, { ...plan, preheld: { at: command.number, key } }));

function preheldKeyOf(baselineTrace: Trace): HeldKey | null {
  const keyState = baselineTrace.server.acquired.find(isAcquiredElsewhere);
  return keyState ? { baselineTrace, keyState, uses: listKeyUses(baselineTrace, keyState) } : null;
}

const isMutated = ({ uses }: HeldKey): boolean => uses.some((use) => hasEffect(use, 'delete', 'extend'));

/** The default path skips the body of `if (stored === token) await redis.del(key)`. */
function flipToMutation({ baselineTrace }: HeldKey): HeldKey | null {
  const { context, plan } = baselineTrace;
  for (const branch of branchesToFlip(baselineTrace, context).slice(0, MAX_FLIPS)) {
    const found = preheldKeyOf(execute(context, flipBranch(plan, branch)));
    if (found && isMutated(found)) return found;
  }
  return null;
}
