/** The view of one key on one path that the classifier and the checkers share, and queries on it. */
import type { Activation } from '../interpreter/scope.js';
import { derivesFrom, leavesOf, type Value } from '../interpreter/values.js';
import type { Caveat } from '../knowledge/basis.js';
import { commandSpec } from '../knowledge/commands.js';
import type { ComparedValues, Defect, DefectDetails } from '../knowledge/defects.js';
import type { Fact } from '../knowledge/facts.js';
import type { Lifetime } from '../knowledge/lifetimes.js';
import { isForceFlag } from '../knowledge/vocabulary.js';
import { symbolicKeyOf } from '../models/redis/keys.js';
import { causes, type Command, type Effect, type EffectKind, type KeyState } from '../models/redis/server.js';
import { contains, type Node } from '../syntax.js';
import type { ContendedRun } from './contended-run.js';
import { findForceTest, rootOf, wordsOf } from './names.js';
import type { ReplyComparison } from './reply-flow.js';
import type { Plan, Trace } from './trace.js';

/** One effect of a command on the key. */
export interface KeyUse {
  readonly command: Command;
  readonly effect: Effect;
}

export interface KeyContext {
  readonly baselineTrace: Trace;
  readonly keyState: KeyState;
  /** The effects on the key after its acquire. */
  readonly uses: readonly KeyUse[];
  /** All single-entry traces of the file. */
  readonly traces: readonly Trace[];
  readonly lifetime: Lifetime;
  /** Defects that the caller does not need. Checkers skip the replays for them. */
  readonly skips: ReadonlySet<Defect>;
  readonly replay: (change: Partial<Plan>) => Trace;
  /** Reports a violation. If it rests on a guess, the lock gets a gap that names the guess instead. */
  readonly report: (finding: Report, witness?: Witness) => void;
  /** Suppresses a defect at a site, whatever other paths report. */
  readonly clear: (finding: Report) => void;
  /** Records an assumption or a gap that a verdict without a finding rests on. The site defaults to the acquire. */
  readonly restOn: (basis: Caveat, site?: Node) => void;
  /** As `restOn`, but only for the table of obligations, which Go, Java and Python do not have. */
  readonly restOnInTable: (basis: Caveat, site?: Node) => void;
  /** Hands the monitor a run of two requests in which the checker has found no defect. */
  readonly submitOverlap: (trace: Trace) => void;
}

/** A lock that this file acquires. */
export interface LockContext extends KeyContext {
  /** The same path, with B holding the lock. */
  readonly contended: ContendedRun;
}

/** The runs that show a violation, where they are not the lock's baseline and the `faultTrace` of its report. */
export interface Witness {
  readonly usual?: Trace;
  readonly faulted?: Trace;
  /** The index of the event of the faulted run that should not have happened. */
  readonly offence?: number;
  /** The index of the command whose reply is ignored. Unread code that has run before it knows nothing of that reply. */
  readonly refusal?: number;
  /** The keys and values of the acquire, each with what the release has in its place. */
  readonly operands?: readonly (readonly [Value, Value])[];
  /** Further facts than those of the violation's kind. */
  readonly facts?: readonly Fact[];
}

export interface Report {
  readonly defect: Defect;
  readonly site: Node;
  /** The offending subexpression of `site`. */
  readonly part?: Node | null;
  /** Where a shared token is made or kept, in any file. */
  readonly origin?: Node | undefined;
  /** The place in a helper that has to change, if the caller at `site` adds nothing to the fault. */
  readonly home?: Node | undefined;
  readonly range?: Effect['range'];
  /** True if the run shows that the script's comparison does not protect the command at `range`. */
  readonly passesGuard?: boolean;
  readonly related?: Command | null;
  readonly compared?: ReplyComparison | null;
  readonly details?: DefectDetails;
  readonly values?: ComparedValues;
  readonly faultTrace?: Trace | null;
  /** True if the defect is only likely, even in a confirmed lock. */
  readonly isLikely?: boolean;
}

const listUses = (command: Command): KeyUse[] => command.effects.map((effect) => ({ command, effect }));

/** Once a result has replaced the token, a compare-and-delete has nothing left to release. */
export function usesOf(trace: Trace, keyState: KeyState): KeyUse[] {
  const uses = trace.commands
    .filter(({ number }) => number > keyState.acquire.number)
    .flatMap(listUses)
    .filter(({ effect }) => effect.keyState === keyState);
  const end = uses.find((use) => recordsResult(use, keyState, trace))?.command.number ?? Infinity;
  return uses.filter(({ command }) => command.number <= end || !comparesToken(command));
}

/** True for the SET by which the holder of an idempotency key replaces its claim with the result of its work. That ends the lock. */
export function recordsResult({ command, effect }: KeyUse, keyState: KeyState, trace: Trace): boolean {
  const { acquire } = keyState;
  if (marksAsDone({ command, effect }, keyState)) return true;
  const value = effect.kind === 'write' && !effect.range && valueArgument(command);
  if (!value || !effect.ttl || creationKind(keyState) !== 'acquire' || command.activation.background)
    return false;
  const claim = leavesOf(initialValue(keyState)).filter(({ kind }) => kind === 'fresh');
  const isDeletedLater = trace.commands.some(
    (other) =>
      other.number > command.number &&
      !comparesToken(other) &&
      other.effects.some((each) => each.kind === 'delete' && each.keyState === keyState),
  );
  return (
    !isDeletedLater &&
    !claim.some((part) => derivesFrom(value, part)) &&
    trace.events
      .slice(acquire.eventIndex, command.eventIndex)
      .some(({ kind, result }) => kind === 'call' && !!result && derivesFrom(value, result))
  );
}

/** True if a script checks the owner, and replaces the token by a word such as `'sent'`. */
export const marksAsDone = (use: KeyUse, { token, value }: KeyState): boolean =>
  isCompareAndSet(use) &&
  !!use.effect.ttl &&
  !use.command.activation.background &&
  token.kind !== 'constant' &&
  value.kind === 'constant' &&
  Number.isNaN(Number(value.value));

/** The step that a command belongs to. */
export const stepIndexOf = ({ stepResults }: Trace, { number }: Command): number =>
  stepResults.findIndex(({ commands: [start, end] }) => number >= start && number < end);

export const comparesToken = ({ name, library }: Command): boolean =>
  library !== null || name === 'eval' || commandSpec(name)?.condition === 'equal';

export const hasEffect = ({ effect }: KeyUse, ...kinds: readonly EffectKind[]): boolean =>
  kinds.includes(effect.kind);

export const isCompareAndDelete = (use: KeyUse): boolean =>
  hasEffect(use, 'delete') && use.command.ownerChecks.length > 0;

export const isCompareAndSet = (use: KeyUse): boolean =>
  hasEffect(use, 'write') && use.command.ownerChecks.length > 0;

/** True for a release, whether or not it has removed the key. */
export const triesToRelease = ({ effect }: KeyUse): boolean =>
  effect.kind === 'delete' || effect.attempted === 'delete';

/** The command that first sets the TTL, in the same entry, is part of the acquire. */
export const isPartOfAcquire = ({ command }: KeyUse, { expiry, acquire }: KeyState): boolean =>
  (expiry === command && entryOf(command) === entryOf(acquire)) || isCopyOf(command, acquire);

/** `local.set(key, value); remote.set(key, value)`: a cache with two levels. */
const isCopyOf = (command: Command, acquire: Command): boolean =>
  command.eventIndex === acquire.eventIndex + 1 &&
  acquire.effects.every(({ kind }) => kind === 'write') &&
  command.activation === acquire.activation &&
  command.site !== acquire.site &&
  command.name === 'set' &&
  acquire.name === 'set';

/** Identifies the entry call that a command runs in. It is stable across runs of the same path. */
export const entryOf = ({ activation }: Pick<Command, 'activation'>): string => rootOf(activation).callPath;

/** The active calls, innermost first. */
export function callStack({ activation }: Pick<Command, 'activation'>): Activation[] {
  const calls: Activation[] = [];
  for (let at: Activation | null = activation; at; at = at.caller) calls.push(at);
  return calls;
}

/** A place, and each active call that led to it. */
export const listSites = (site: Node, inner: Pick<Command, 'activation'>): Node[] => [
  site,
  ...callStack(inner).flatMap((call) => call.site ?? []),
];

/** True if the same calls have led to two commands, in one run or in two. */
export const hasSameCalls = (a: Command, b: Command): boolean =>
  a.callStack.length === b.callStack.length &&
  a.callStack.every((call, depth) => call === b.callStack[depth]);

export const readsKey = ({ effects }: Command, { symbolicKey }: Pick<KeyState, 'symbolicKey'>): boolean =>
  effects.some(({ kind, key }) => kind === 'read' && symbolicKeyOf(key) === symbolicKey);

/** True behind `if (force)`, unless the program sets that flag itself to release a key which the same request has acquired. */
export function isForcedOnRequest(command: Command, trace: Trace): boolean {
  const test = findForceTest(command.site);
  if (!test) return false;
  const isInput = trace.run.branches.some(
    ({ site, condition }) =>
      site === test || (!!site && contains(test.test, site)) || isForceFlag(wordsOf({ key: condition })),
  );
  const keys = command.effects.map(({ key }) => symbolicKeyOf(key));
  const isHolder = trace.commands.some(
    (other) =>
      other.number < command.number &&
      stepIndexOf(trace, other) === stepIndexOf(trace, command) &&
      other.effects.some(({ kind, key }) => kind === 'acquire' && keys.includes(symbolicKeyOf(key))),
  );
  return isInput || !isHolder;
}

/** The changes that A made to the key while B held it, from command number `from` on. */
export const damageToCompetitor = (trace: Trace, from: number, { symbolicKey }: KeyState): KeyUse[] =>
  trace.commands
    .filter((command) => command.number >= from && !isForcedOnRequest(command, trace))
    .flatMap(listUses)
    .filter((use) => hasEffect(use, 'delete', 'extend', 'write'))
    .filter(({ effect }) => effect.holder === 'B' && effect.keyState?.symbolicKey === symbolicKey);

/** True if a command compared the token and left the key unchanged. */
export const wasRefused = (command: Command): boolean =>
  comparesToken(command) && !causes(command, 'delete', 'extend');

/**
 * Finds an earlier release that reported the lock as lost.
 * @param uses the uses of the key in the baseline
 */
export const earlierRefusedRelease = (
  trace: Trace,
  from: number,
  { command }: KeyUse,
  uses: readonly KeyUse[],
): Command | null =>
  trace.commands.find(
    (other) =>
      other.number >= from &&
      other.number < command.number &&
      uses.some((use) => use.command.site === other.site && hasEffect(use, 'delete')) &&
      wasRefused(other) &&
      other.effects.some(({ holder }) => holder === 'B'),
  ) ?? null;

export function countOccurrences<Thing>(ids: readonly Thing[]): Map<Thing, number> {
  const times = new Map<Thing, number>();
  for (const id of ids) times.set(id, (times.get(id) ?? 0) + 1);
  return times;
}

export const valueArgument = ({ args, name }: Command): Value | undefined =>
  args[commandSpec(name)?.valueAt ?? 1];

/** The value that the acquire stored. `KeyState.value` may have changed since. */
export const initialValue = ({ acquire, token }: KeyState): Value =>
  (acquire.name.startsWith('set') ? valueArgument(acquire) : undefined) ?? token;

export const scansKeys = ({ name }: Command): boolean => commandSpec(name)?.kind === 'scan';

/** The kind of effect that created the key. */
export const creationKind = (keyState: KeyState): EffectKind | undefined =>
  keyState.acquire.effects.find((effect) => effect.keyState === keyState)?.kind;

/** The EXISTS or GET that finds out whether the key is free. */
export const readBeforeAcquire = (baselineTrace: Trace, keyState: KeyState): Command | undefined =>
  readsBeforeAcquire(baselineTrace, keyState)[0];

export function readsBeforeAcquire(baselineTrace: Trace, keyState: KeyState): Command[] {
  const step = stepIndexOf(baselineTrace, keyState.acquire);
  return baselineTrace.commands.filter(
    (command) =>
      command.number < keyState.acquire.number &&
      stepIndexOf(baselineTrace, command) === step &&
      readsKey(command, keyState),
  );
}

/** True if the entry that sends a command searches for its keys by a pattern. */
export const isAfterScan = (command: Command, { commands }: Trace): boolean =>
  commands.some((other) => scansKeys(other) && entryOf(other) === entryOf(command));

/** True in a timer or handler that no call around the acquire has started, such as one that renews all of a service's locks. */
export function isSharedTask(command: Command, acquire: Command): boolean {
  const own = callStack(acquire);
  return command.activation.background && !callStack(command).some((call) => call.fn && own.includes(call));
}

/** The key as a later attempt of the run has acquired it. */
export const findRetry = ({ server }: Trace, first: KeyState): KeyState | undefined =>
  server.acquired.find(
    ({ symbolicKey, acquire }) => symbolicKey === first.symbolicKey && acquire.number > first.acquire.number,
  );
