/** The same way with the lock in the hands of B, and what A does differently then. */
import type { TraceEvent } from '../interpreter/run.js';
import { symbolicKeyOf } from '../models/redis/keys.js';
import type { Command, KeyState } from '../models/redis/server.js';
import { isWithin, type Node } from '../syntax.js';
import {
  callStack,
  countOccurrences,
  initialValue,
  readBeforeAcquire,
  type LockContext,
} from './key-context.js';
import type { Trace } from './trace.js';

export interface ContendedRun {
  readonly trace: Trace;
  /** What A does after it asked: with the lock, and without it. */
  readonly eventsIfAcquired: readonly TraceEvent[];
  readonly eventsIfRefused: readonly TraceEvent[];
  /** Does being refused change anything that others can see? */
  readonly changesBehaviour: boolean;
  /** Is there work that is left out then? */
  readonly skipsWork: boolean;
  /** Does A write the key all the same? */
  readonly overwrites: boolean;
  /** Does the answer go where it can't be followed: `from(reply).pipe(…)`, `client.set(…, next)`? */
  readonly replyEscapes: boolean;
}

/** Runs the same way again, with the lock in the hands of B. */
export function runContended({
  baselineTrace,
  keyState,
  replay,
}: Pick<LockContext, 'baselineTrace' | 'keyState' | 'replay'>): ContendedRun {
  const asked = contentionPoint(baselineTrace, keyState);
  const looks = asked !== keyState.acquire.number;
  const trace = replay({
    interleaving: { at: asked, when: 'alreadyHeld', ...(looks && { stores: initialValue(keyState) }) },
  });
  const eventsIfAcquired = eventsAfter(baselineTrace, asked);
  const eventsIfRefused = eventsAfter(trace, asked);
  const left = callsIn(eventsIfRefused);
  return {
    trace,
    eventsIfAcquired,
    eventsIfRefused,
    changesBehaviour: eventIds(eventsIfAcquired).join() !== eventIds(eventsIfRefused).join(),
    // One of many jobs may be left out.
    skipsWork: [...callsIn(eventsIfAcquired)].some(([site, times]) => (left.get(site) ?? 0) < times),
    overwrites: trace.commands.some(
      ({ site, effects }) =>
        site === keyState.acquire.site &&
        effects.some(({ kind, key }) => kind === 'write' && symbolicKeyOf(key) === keyState.symbolicKey),
    ),
    replyEscapes: !looks && eventsIfAcquired.some((event) => getsReply(event, keyState.acquire)),
  };
}

/** Is somebody else's function the callback of a command, or a method of a promise that is made around it? */
const getsReply = ({ kind, site, self }: TraceEvent, acquire: Command): boolean =>
  kind === 'call' &&
  (site === acquire.site ||
    (self?.kind === 'promise' &&
      [acquire, ...callStack(acquire)].some(
        (call) => call.site && isWithin(site, call.site) && site !== call.site,
      )));

/** The command that finds out whether the key is free: mostly the one that takes it, else the EXISTS or GET before it. */
export function contentionPoint(baselineTrace: Trace, keyState: KeyState): number {
  const { acquire } = keyState;
  if (acquire.effects.some(({ kind }) => kind !== 'write')) return acquire.number;
  return readBeforeAcquire(baselineTrace, keyState)?.number ?? acquire.number;
}

/** What is seen after a command, up to the end of the step that sent it. */
function eventsAfter(trace: Trace, number: number): TraceEvent[] {
  const command = trace.commands[number];
  if (!command) return [];
  const stage = trace.stepResults.find(({ commands: [start, end] }) => number >= start && number < end);
  return trace.events.slice(command.eventIndex + 1, stage?.events[1]).filter(({ kind }) => kind !== 'log');
}

const callsIn = (events: readonly TraceEvent[]): Map<Node, number> =>
  countOccurrences(events.flatMap(({ kind, site }) => (kind === 'call' ? [site] : [])));

export const eventIds = (events: readonly TraceEvent[]): string[] =>
  events.map(({ kind, id }) => `${kind} ${id}`);
