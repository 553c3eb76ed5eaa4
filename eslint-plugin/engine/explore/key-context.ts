/** One lock of one way through a program, and the means to run that way again. */
import type { Activation } from '../interpreter/scope.js';
import type { Value } from '../interpreter/values.js';
import { commandSpec } from '../knowledge/commands.js';
import type { Defect } from '../knowledge/defects.js';
import { symbolicKeyOf } from '../models/redis/keys.js';
import type { Command, Effect, EffectKind, KeyState } from '../models/redis/server.js';
import type { Node } from '../syntax.js';
import type { ContendedRun } from './contended-run.js';
import { isBehindForceFlag } from './names.js';
import type { ReplyComparison } from './reply-flow.js';
import type { Plan, Trace } from './trace.js';

/** What a command did to a lock. */
export interface KeyUse {
  readonly command: Command;
  readonly effect: Effect;
}

/** One key on one way. */
export interface KeyContext {
  readonly baselineTrace: Trace;
  readonly keyState: KeyState;
  /** What happened to the key after it was taken. */
  readonly uses: readonly KeyUse[];
  /** The ways through each entry of the file. */
  readonly traces: readonly Trace[];
  /** Defects that nobody asks for, so that no run is made for them alone. */
  readonly skips: ReadonlySet<Defect>;
  readonly replay: (change: Partial<Plan>) => Trace;
  readonly report: (finding: Report) => void;
  /** Says that a place is free of a defect, whatever other ways show. */
  readonly clear: (finding: Report) => void;
}

/** A lock that this file takes. */
export interface LockContext extends KeyContext {
  /** The same way, where B had the lock first. */
  readonly contended: ContendedRun;
}

export interface Report {
  readonly defect: Defect;
  readonly site: Node;
  /** The expression within it that is to blame. */
  readonly part?: Node | null;
  readonly range?: Effect['range'];
  readonly related?: Command | null;
  readonly compared?: ReplyComparison | null;
  readonly faultTrace?: Trace | null;
}

export const usesOf = (trace: Trace, keyState: KeyState): KeyUse[] =>
  trace.commands
    .filter(({ number }) => number > keyState.acquire.number)
    .flatMap((command) =>
      command.effects.filter((effect) => effect.keyState === keyState).map((effect) => ({ command, effect })),
    );

/** The step that a command belongs to. */
export const stepIndexOf = ({ stepResults }: Trace, { number }: Command): number =>
  stepResults.findIndex(({ commands: [start, end] }) => number >= start && number < end);

export const comparesToken = ({ name, library }: Command): boolean =>
  library !== null || name === 'eval' || commandSpec(name)?.condition === 'equal';

export const hasEffect = ({ effect }: KeyUse, ...kinds: readonly EffectKind[]): boolean =>
  kinds.includes(effect.kind);

/** The first command that gives a lock its time to live belongs to taking it. */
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

/** The call from outside that a command belongs to: the same name in two runs that came the same way. */
export function entryOf({ activation }: Pick<Command, 'activation'>): string {
  let entry = activation;
  while (entry.caller?.caller) entry = entry.caller;
  return entry.callPath;
}

/** The calls that a command, or anything else, runs in, from the inside out. */
export function callStack({ activation }: Pick<Command, 'activation'>): Activation[] {
  const calls: Activation[] = [];
  for (let at: Activation | null = activation; at; at = at.caller) calls.push(at);
  return calls;
}

/** Does a command only look at the key of a lock? */
export const readsKey = ({ effects }: Command, { symbolicKey }: Pick<KeyState, 'symbolicKey'>): boolean =>
  effects.some(({ kind, key }) => kind === 'read' && symbolicKeyOf(key) === symbolicKey);

/** What A did to the lock after B took it, from a command on. */
export const damageToCompetitor = (trace: Trace, from: number, { symbolicKey }: KeyState): KeyUse[] =>
  trace.commands
    .filter(({ number, site }) => number >= from && !isBehindForceFlag(site))
    .flatMap((command) =>
      command.effects
        .filter(
          ({ kind, keyState, holder }) =>
            holder === 'B' &&
            keyState?.symbolicKey === symbolicKey &&
            ['delete', 'extend', 'write'].includes(kind),
        )
        .map((effect) => ({ command, effect })),
    );

/** Did a command compare, and leave the key alone? */
export const wasRefused = (command: Command): boolean =>
  comparesToken(command) && !command.effects.some(({ kind }) => kind === 'delete' || kind === 'extend');

/** A release that was told, in this run, that the lock is no longer there. @param acts what happens to the lock otherwise */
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

/** How often each thing happens. */
export function countOccurrences<Thing>(ids: readonly Thing[]): Map<Thing, number> {
  const times = new Map<Thing, number>();
  for (const id of ids) times.set(id, (times.get(id) ?? 0) + 1);
  return times;
}

/** What a command is given to store. */
export const valueArgument = ({ args, name }: Command): Value | undefined =>
  args[commandSpec(name)?.valueAt ?? 1];

/** What was stored when the key was taken; it may hold something else by now. */
export const initialValue = ({ acquire, value }: KeyState): Value =>
  (acquire.name.startsWith('set') ? valueArgument(acquire) : undefined) ?? value;

/** Does a command find keys by a pattern? */
export const scansKeys = ({ name }: Command): boolean => commandSpec(name)?.kind === 'scan';

/** How a key came to be. */
export const creationKind = (keyState: KeyState): EffectKind | undefined =>
  keyState.acquire.effects.find((effect) => effect.keyState === keyState)?.kind;

/** The EXISTS or GET that finds out whether the key is free. */
export const readBeforeAcquire = (baselineTrace: Trace, keyState: KeyState): Command | undefined =>
  readsBeforeAcquire(baselineTrace, keyState)[0];

export function readsBeforeAcquire(baselineTrace: Trace, keyState: KeyState): Command[] {
  const stage = stepIndexOf(baselineTrace, keyState.acquire);
  return baselineTrace.commands.filter(
    (command) =>
      command.number < keyState.acquire.number &&
      stepIndexOf(baselineTrace, command) === stage &&
      readsKey(command, keyState),
  );
}
