/** Locks that a function gives back or extends without having taken them: another file does that, or another request. */
import { readsValue } from '../explore/control-dependence.js';
import { lastCallCaughtBy } from '../explore/failures.js';
import { branchesToFlip } from '../explore/index.js';
import {
  comparesToken,
  creationKind,
  hasEffect,
  scansKeys,
  usesOf,
  type KeyUse,
} from '../explore/key-context.js';
import { callerNames, wordsOf } from '../explore/names.js';
import { lastSegment, type Path } from '../explore/path.js';
import { prescan } from '../explore/prescan/index.js';
import { blameSite } from '../explore/sites.js';
import { execute, type AnalysisContext, type Trace } from '../explore/trace.js';
import { leavesOf, type Value } from '../interpreter/values.js';
import type { Defect } from '../knowledge/defects.js';
import {
  hasLockWord,
  isForcedName,
  isMarkerWord,
  isReleaseName,
  isRemovalName,
  isRenewName,
  isUnlockName,
} from '../knowledge/vocabulary.js';
import { OPAQUE_WRAPPER } from '../models/opaque-wrapper.js';
import { isSpecificPattern, patternOf, sharedPattern } from '../models/redis/keys.js';
import type { Command, Effect, KeyState } from '../models/redis/server.js';
import { isInFinally } from './behaviour.js';
import { isSetByAcquire } from './names.js';

const MAX_FLIPS = 4;

export interface PreheldLock {
  readonly baselineTrace: Trace;
  readonly keyState: KeyState;
  readonly uses: readonly KeyUse[];
  /** What can be told of it. */
  readonly defects: ReadonlySet<Defect>;
}

const COMPARING: ReadonlySet<Defect> = new Set<Defect>([
  'compareInClient',
  'compareThenRenew',
  'deleteAfterLost',
  'droppedRenewal',
  'sharedWatch',
  'swallowedLoss',
  'uncheckedRelease',
]);
/** A DEL that asks nobody may be meant for any key: it counts where the key is surely a lock. */
const ANY: ReadonlySet<Defect> = new Set<Defect>([...COMPARING, 'blindDelete']);

/**
 * @param taken patterns of the keys that this file takes
 * @param isKnown is that a lock of this file, or one that another file takes?
 */
export function* findPreheldLocks(
  context: AnalysisContext,
  paths: readonly Path[],
  taken: ReadonlySet<string>,
  isKnown: (pattern: string) => boolean,
): Generator<PreheldLock> {
  const isLock = (key: Value): boolean => isKnown(patternOf(key)) && isSpecificPattern(patternOf(key));
  const takesLocks = paths.some(({ trace }) =>
    trace.server.acquired.some(
      (keyState) =>
        creationKind(keyState) === 'acquire' && isSetByAcquire(keyState) && keyState.acquire.library === null,
    ),
  );
  for (const { entry, trace } of paths) {
    // `releaseLock(key)` beside a function that takes one: whatever it deletes, on any way, is that lock.
    const isUnlock =
      takesLocks &&
      isUnlockName(lastSegment(entry.name)) &&
      trace.commands.every(({ name }) => name === 'del');
    if ((trace.plan.branchOverrides && !isUnlock) || trace.plan.steps.length > 1) continue;
    const theirs = trace.commands.filter(({ effects }) => effects.some(isOfOthers));
    const first =
      theirs.find((command) => keysOfOthers(command).some(isLock)) ??
      theirs.find((command) => keysOfOthers(command).some((key) => hasLockWord(textsOf(key)))) ??
      theirs[0];
    const keys = first ? keysOfOthers(first) : [];
    const lock = keys.find(isLock);
    const key = lock ?? keys.find((one) => isUnlock || !taken.has(patternOf(one)));
    // What a helper does whose code can't be read is its own affair.
    if (!first || !key || first.library === OPAQUE_WRAPPER) continue;
    const names = [lastSegment(entry.name), ...callerNames(first)];
    const isMeant =
      (!!lock || isUnlock || endsWork(first, key)) &&
      !names.some((name) => isForcedName(name) || isRemovalName(name)) &&
      (taken.has(patternOf(key)) || !isClearing(first, key, trace));
    if (!isMeant && !first.library && !speaksOfLock(names, key)) continue;
    const found = borrowed(execute(context, { ...trace.plan, preheld: { at: first.number, key } }));
    if (!found) continue;
    const best = isActedOn(found) ? found : (otherPath(context, found) ?? found);
    // A DEL that asks nobody says nothing of an owner.
    if (!isMeant && !best.uses.some((use) => comparesToken(use.command) || hasEffect(use, 'read'))) continue;
    yield { ...best, defects: isMeant ? ANY : COMPARING };
    if (isMeant && !taken.has(patternOf(key)))
      for (const other of otherEnds(context, trace, best)) yield { ...other, defects: ANY };
  }
}

/** All locks that a search finds, or the one lock of a service before any work: somebody makes a fresh start. */
function isClearing(command: Command, key: Value, { commands, events }: Trace): boolean {
  if (commands.slice(0, command.number).some(scansKeys)) return true;
  const hasWorked = events.slice(0, command.eventIndex).some(({ kind }) => kind === 'call');
  return key.kind === 'constant' && !hasWorked && !callerNames(command).some(isReleaseName);
}

/** The other places where an entry deletes the lock: further on, and in each `catch`. */
function* otherEnds(context: AnalysisContext, usual: Trace, { keyState, uses }: Found): Generator<Found> {
  const failed = prescan(context.program).catches.flatMap((clause) => {
    const failingCall = lastCallCaughtBy(clause, usual, [{ eventIndex: -1 }]);
    return failingCall === null ? [] : execute(context, { ...usual.plan, failingCall });
  });
  const known = new Set(uses.map(({ command }) => blameSite(command, keyState.key)));
  for (const { plan, commands } of [usual, ...failed]) {
    const own = commands.flatMap((command) =>
      keysOfOthers(command).flatMap((key) => (patternOf(key) === keyState.pattern ? { command, key } : [])),
    );
    for (const { command, key } of own) {
      // A DEL behind a look at the owner is not judged without that look.
      if (readsValue(command)) break;
      if (known.has(blameSite(command, key))) continue;
      const found = borrowed(execute(context, { ...plan, preheld: { at: command.number, key } }));
      for (const use of found?.uses ?? []) known.add(blameSite(use.command, key));
      if (found && isActedOn(found)) yield found;
    }
  }
}

/** The other file that has a lock of this pattern. */
export const fileWithPattern = (
  files: ReadonlyMap<string, string> | undefined,
  pattern: string,
): string | null => files?.get(sharedPattern(pattern) ?? '') ?? null;

export const isAcquiredElsewhere = ({ acquire }: KeyState): boolean => acquire.number < 0;

const isOfOthers = ({ kind, keyState }: Effect): boolean => !keyState && (kind === 'miss' || kind === 'read');

const keysOfOthers = ({ effects }: Command): Value[] => effects.filter(isOfOthers).map(({ key }) => key);

/** `finally { await redis.del(lockKey) }` of a worker: whoever sent the job has taken the lock. */
const endsWork = (command: Command, key: Value): boolean =>
  hasLockWord(textsOf(key)) && !isMarkerWord(textsOf(key)) && isInFinally(blameSite(command, key));

function speaksOfLock(names: readonly string[], key: Value): boolean {
  const words = `${names.join(' ')} ${wordsOf({ key })}`;
  return (
    hasLockWord(words) &&
    !isMarkerWord(words) &&
    (names.some((name) => isReleaseName(name) || isRenewName(name) || hasLockWord(name)) ||
      hasLockWord(textsOf(key)))
  );
}

/** What a key says for itself, whatever its variables are called. */
const textsOf = (key: Value): string =>
  leavesOf(key)
    .map((leaf) => (leaf.kind === 'constant' ? String(leaf.value) : ''))
    .join(' ');

type Found = Omit<PreheldLock, 'defects'>;

function borrowed(baselineTrace: Trace): Found | null {
  const held = baselineTrace.commands
    .flatMap(({ effects }) => effects)
    .find(({ keyState }) => keyState && isAcquiredElsewhere(keyState));
  return held?.keyState
    ? { baselineTrace, keyState: held.keyState, uses: usesOf(baselineTrace, held.keyState) }
    : null;
}

const isActedOn = ({ uses }: Found): boolean => uses.some((use) => hasEffect(use, 'delete', 'extend'));

/** `if (stored === token) await redis.del(key)`: the usual way is past the condition, the one that matters leads through it. */
function otherPath(context: AnalysisContext, { baselineTrace }: Found): Found | null {
  for (const { id, value } of branchesToFlip(baselineTrace, context).slice(0, MAX_FLIPS)) {
    const found = borrowed(
      execute(context, { ...baselineTrace.plan, branchOverrides: new Map([[id, !value]]) }),
    );
    if (found && isActedOn(found)) return found;
  }
  return null;
}
