/** What requests do with a key, and what they do when they find it taken. */
import type { ContendedRun } from '../explore/contended-run.js';
import { readsValue } from '../explore/control-dependence.js';
import {
  callStack,
  comparesToken,
  damageToCompetitor,
  hasEffect,
  readsKey,
  scansKeys,
  stepIndexOf,
  type KeyContext,
  type KeyUse,
  type LockContext,
} from '../explore/key-context.js';
import { callerNames } from '../explore/names.js';
import type { Trace } from '../explore/trace.js';
import type { Activation } from '../interpreter/scope.js';
import { isSweepName } from '../knowledge/vocabulary.js';
import type { Command, KeyState } from '../models/redis/server.js';
import { routeOf, type Node } from '../syntax.js';

/** Two handlers of events serve two requests, though one function registered both. */
export function isSameRequest(a: Command, b: Command, baselineTrace: Trace): boolean {
  if (stepIndexOf(baselineTrace, a) !== stepIndexOf(baselineTrace, b)) return false;
  const runsIn = (inner: Command, outer: Command): boolean => {
    const event = enclosingHandler(outer);
    return !event || callStack(inner).includes(event);
  };
  return runsIn(a, b) || runsIn(b, a);
}

/** The timer, or the innermost handler of a named event, that something runs in; undefined for the request itself. */
export const enclosingHandler = (inside: Pick<Command, 'activation'>): Activation | undefined =>
  callStack(inside).find(
    ({ background, caller, fn, site }) =>
      background &&
      (!caller?.background ||
        (site?.type === 'CallExpression' && fn?.parent === site && routeOf(site) !== null)),
  );

/** Does A look whose key it is before it acts? Either the command compares, or a GET before it keeps A from touching the key of B. */
export function isComparing(
  { command }: KeyUse,
  { uses, baselineTrace, keyState, replay }: LockContext,
): boolean {
  const isHarmless = (): boolean =>
    damageToCompetitor(
      replay({ interleaving: { at: command.number, when: 'expiredAndTaken' } }),
      command.number,
      keyState,
    ).every((harm) => comparesToken(command) && harm.command.site !== command.site);
  if (comparesToken(command)) return command.name !== 'eval' || isHarmless();
  if (!readsValue(command)) return false;
  const stage = stepIndexOf(baselineTrace, command);
  const steered = uses.some(
    (use) =>
      hasEffect(use, 'delete', 'extend', 'write') &&
      use.command.number > command.number &&
      stepIndexOf(baselineTrace, use.command) === stage,
  );
  return steered && isHarmless();
}

/** Does a refused request leave out work, or answer something else? */
export function rejectsCompetitor({ eventsIfAcquired, eventsIfRefused }: ContendedRun): boolean {
  const [first, second] = [eventsIfAcquired, eventsIfRefused].map((events) =>
    events.flatMap(({ kind, id }) => (kind === 'command' ? [] : id)).join(),
  );
  return first !== second;
}

/** Does a request that finds the key taken ask for it again and again, before it goes on all the same? */
export function pollsKey({ baselineTrace, keyState, contended }: LockContext): boolean {
  const looksIn = ({ commands }: Trace): number =>
    commands.filter((command) => readsKey(command, keyState)).length;
  return looksIn(contended.trace) > looksIn(baselineTrace);
}

/** A timer keeps the key while the work goes on. */
export const isHeartbeat = (use: KeyUse): boolean =>
  hasEffect(use, 'extend') && use.command.activation.background;

/** On some way the work goes well and the key stays: then it is given back only when something went wrong. */
export const isKeptAfterWork = ({ acquire }: KeyState, traces: readonly Trace[]): boolean =>
  traces.some(
    ({ server, stepResults, events }) =>
      !stepResults.some(({ threw }) => threw) &&
      server.keyStates.some(
        (keyState) =>
          keyState.acquire.site === acquire.site &&
          events.slice(keyState.acquire.eventIndex + 1).some(({ kind }) => kind === 'call'),
      ),
  );

/** All that can be seen are ways that end in an error, and each gives the key back for itself, not in a `finally`: who knows of the good end? */
export const isForFailures = (
  { acquire }: KeyState,
  uses: readonly KeyUse[],
  traces: readonly Trace[],
): boolean =>
  !uses.some(({ command }) => isInFinally(command.site)) &&
  traces.every(
    ({ stepResults, commands }) =>
      !commands.some(({ site }) => site === acquire.site) || stepResults.some(({ threw }) => threw),
  );

export function isInFinally(site: Node): boolean {
  for (let node: Node | undefined = site; node; node = node.parent) {
    const { parent }: { parent?: Node } = node;
    if (parent?.type === 'TryStatement' && parent.finalizer === node) return true;
  }
  return false;
}

/** `deleteRoom(id)` means to delete the lock of that room. Who deletes all that a search finds hits the locks of others. */
export const isSwept = ({ uses, baselineTrace }: KeyContext): boolean =>
  uses.every(({ command }) => callerNames(command).some(isSweepName)) &&
  !baselineTrace.commands.some(scansKeys);
