/** Replays a path while request B holds the lock, and compares it with the baseline. */
import { callStack } from '../explore/call-stack.ts';
import { initialValue, namesKey } from '../explore/commands.ts';
import { readBeforeAcquire, stepIndexOf } from '../explore/trace-queries.ts';
import type { Trace } from '../explore/trace.ts';
import { countOccurrences } from '../groups.ts';
import type { TraceEvent } from '../interpreter/run.ts';
import type { Command, KeyState } from '../models/redis/server.ts';
import { contains, type Node } from '../syntax.ts';
import type { KeyOnPath } from './key-on-path.ts';

export interface ContendedRun {
  readonly trace: Trace;
  /** The events after the acquire, in the baseline and in the contended run. */
  readonly eventsIfAcquired: readonly TraceEvent[];
  readonly eventsIfRefused: readonly TraceEvent[];
  /** True if the refusal changes any observable event. */
  readonly changesBehaviour: boolean;
  /** True if the refused request omits an external call. */
  readonly skipsWork: boolean;
  /** True if A writes the key although B holds it. */
  readonly overwrites: boolean;
  /** True if the reply flows into external code: `from(reply).pipe(…)`, `client.set(…, next)`. */
  readonly replyEscapes: boolean;
}

export function runContended({
  baselineTrace,
  keyState,
  replay,
}: Pick<KeyOnPath, 'baselineTrace' | 'keyState' | 'replay'>): ContendedRun {
  const contention = contentionPoint(baselineTrace, keyState);
  const readsFirst = contention !== keyState.acquire.number;
  const trace = replay({
    interleaving: {
      at: contention,
      when: 'alreadyHeld',
      ...(readsFirst && { stores: initialValue(keyState) }),
    },
  });
  const eventsIfAcquired = eventsAfter(baselineTrace, contention);
  const eventsIfRefused = eventsAfter(trace, contention);
  const left = callsIn(eventsIfRefused);
  return {
    trace,
    eventsIfAcquired,
    eventsIfRefused,
    changesBehaviour: eventIds(eventsIfAcquired).join() !== eventIds(eventsIfRefused).join(),
    // Calls are counted, because only one of several jobs may be skipped.
    skipsWork: [...callsIn(eventsIfAcquired)].some(([site, times]) => (left.get(site) ?? 0) < times),
    overwrites: trace.commands.some(
      (command) => command.site === keyState.acquire.site && namesKey(command, keyState, 'write'),
    ),
    replyEscapes: !readsFirst && eventsIfAcquired.some((event) => receivesReply(event, keyState.acquire)),
  };
}

/** The external calls that only the holder makes. */
export const listGuardedCalls = ({ eventsIfAcquired, eventsIfRefused }: ContendedRun): TraceEvent[] =>
  eventsIfAcquired.filter(
    ({ kind, id }) => kind === 'call' && !eventsIfRefused.some((event) => event.id === id),
  );

/** True if an external function is the command's callback, or a method of a promise that wraps it. */
const receivesReply = ({ kind, site, self }: TraceEvent, acquire: Command): boolean =>
  kind === 'call' &&
  (site === acquire.site ||
    (self?.kind === 'promise' &&
      [acquire, ...callStack(acquire)].some(
        (call) => call.site && contains(site, call.site) && site !== call.site,
      )));

/** The number of the command that tests whether the key is free: the acquire, or the EXISTS or GET before a plain write. */
export function contentionPoint(baselineTrace: Trace, keyState: KeyState): number {
  const { acquire } = keyState;
  if (acquire.effects.some(({ kind }) => kind !== 'write')) return acquire.number;
  return readBeforeAcquire(baselineTrace, keyState)?.number ?? acquire.number;
}

/** The events after a command, up to the end of its step and without logs. */
function eventsAfter(trace: Trace, number: number): TraceEvent[] {
  const command = trace.commands[number];
  if (!command) return [];
  const step = trace.stepResults[stepIndexOf(trace, command)];
  return trace.events.slice(command.eventIndex + 1, step?.events[1]).filter(({ kind }) => kind !== 'log');
}

const callsIn = (events: readonly TraceEvent[]): Map<Node, number> =>
  countOccurrences(events.flatMap(({ kind, site }) => (kind === 'call' ? [site] : [])));

export const eventIds = (events: readonly TraceEvent[]): string[] =>
  events.map(({ kind, id }) => `${kind} ${id}`);
