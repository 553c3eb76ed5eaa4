/**
 * Lists the work of a request: what it does for its own purpose, as opposed to taking, renewing and freeing its lock. Work is
 * identified by what is called, so a callback that is called from two places is the same work.
 */
import {
  callsBelow,
  callStack,
  enclosingHandler,
  hasSameCalls,
  locateEvent,
  type Located,
} from '../explore/call-stack.ts';
import { actsOn } from '../explore/commands.ts';
import { lastSegment } from '../explore/path.ts';
import { isSettled, settledAt, stepOf } from '../explore/trace-queries.ts';
import type { Trace } from '../explore/trace.ts';
import type { TraceEvent } from '../interpreter/run.ts';
import type { Activation } from '../interpreter/scope.ts';
import { derivesFrom, fingerprint, isParameter, type Value } from '../interpreter/values.ts';
import { canonicalName } from '../knowledge/command-aliases.ts';
import { commandSpec } from '../knowledge/commands.ts';
import { mayWrite } from '../knowledge/writes.ts';
import { queriesOf } from '../models/databases/queries.ts';
import { calleePath } from '../models/platform.ts';
import { symbolicKeyOf } from '../models/redis/keys.ts';
import type { Command, KeyState } from '../models/redis/server.ts';
import { contains, lastName } from '../syntax.ts';
import { promiseUseOf } from './promise-use.ts';

export interface Work extends Located {
  /** A `callback` is a function that the unknown caller has passed. A `write` changes state in the process. */
  readonly kind: 'call' | 'callback' | 'command' | 'sleep' | 'write';
  /** What is called or written. */
  readonly target: string;
  /** The target with its arguments. */
  readonly id: string;
  /** The index of its event. */
  readonly start: number;
  /** The number of events when it was over; null if nothing waits for it. */
  readonly end: number | null;
  /** True if it is known to change nothing, as a GET or a SELECT. */
  readonly isRead: boolean;
  /** True if a timer or a handler does it, and not the request itself. */
  readonly isInBackground: boolean;
}

/** Constructors are not work, nor are promise adapters such as `await to(redis.set(…))`. */
export const isWork = ({ kind, name, values }: TraceEvent): boolean =>
  kind === 'command' ||
  (kind === 'call' && !name.startsWith('new ') && !values.some((value) => value.kind === 'promise'));

/** The events of a range that are work. The commands on the lock's own key are not. */
export function listWorkEvents(
  { events, commands }: Trace,
  lock: KeyState,
  after: number,
  end?: number,
): TraceEvent[] {
  const own = commands
    .filter((command) => actsOn(command, lock) || isOnKey(command, lock))
    .map(({ eventIndex }) => events[eventIndex]);
  return events.slice(after + 1, end).filter((event) => isWork(event) && !own.includes(event));
}

/** The work from an acquire to its release or, without one, to the next item of its loop or the end of the request. */
export function workUnder(lock: KeyState, trace: Trace, release?: Command): TraceEvent[] {
  const { acquire } = lock;
  const next = trace.commands.slice(acquire.number + 1).find((command) => hasSameCalls(command, acquire));
  // A loop may also take all of its keys first, and work afterwards.
  const isPerItem = next && trace.events.slice(acquire.eventIndex, next.eventIndex).some(isSettled);
  const end = release?.eventIndex ?? (isPerItem ? next.eventIndex : stepOf(trace, acquire)?.events[1]);
  return listWorkEvents(trace, lock, acquire.eventIndex, end);
}

/** True for work that may reach beyond the process. */
export const isExternal = ({ kind }: Work): boolean => kind !== 'sleep' && kind !== 'write';

/** False for work that is known to be a read, or is named as one. */
export const mayChangeData = (work: Work): boolean =>
  isExternal(work) && !work.isRead && (work.kind !== 'call' || mayWrite(lastName(work.site), null));

/** A lock is there for something. If all of its work is named as reading, as `refresh()` is, those names prove nothing. */
export const selectChanges = (work: readonly Work[]): Work[] =>
  work.filter(work.some(mayChangeData) ? mayChangeData : (each) => isExternal(each) && !each.isRead);

/**
 * The work of the whole step in which a request attempts to acquire a key, in the order in which it starts.
 * @param range other events than those of that step
 */
export function listWork(
  trace: Trace,
  attempt: Command,
  lock: KeyState,
  range?: readonly [number, number],
): Work[] {
  const { events, commands, run } = trace;
  const [first, next] = range ?? stepOf(trace, attempt)?.events ?? [0, events.length];
  const onKey = commands.filter((command) => isOnKey(command, lock));
  // The same calls lock the next item of a loop.
  const locking = commands.filter(
    (command) => onKey.some((other) => hasSameCalls(command, other)) || isLocking(command),
  );
  const handler = enclosingHandler(attempt);
  const place = (event: Pick<TraceEvent, 'scope' | 'site'>): Located & Pick<Work, 'isInBackground'> => ({
    ...locateEvent(event),
    isInBackground: enclosingHandler(event.scope) !== handler,
  });
  const work = events.slice(first, next).flatMap((event, offset): Work[] => {
    const start = first + offset;
    const command = commands.find(({ eventIndex }) => eventIndex === start);
    const described = command
      ? !locking.includes(command) && describeCommand(command)
      : event.kind === 'write'
        ? describeWrite(event, start, lock)
        : (describeDataCommand(event, start, lock) ??
          (isWork(event) && !preparesCommand(event, onKey) && describeCall(event, start, trace)));
    return described ? [{ ...place(event), ...described, start }] : [];
  });
  const sleeps = run.delays
    .filter(({ eventIndex }) => first <= eventIndex && eventIndex < next)
    .map((delay): Work => {
      const id = `sleep@${delay.site.range[0]}`;
      const { eventIndex: start, endedAt: end } = delay;
      return { ...place(delay), kind: 'sleep', target: id, id, start, end, isRead: true };
    });
  return [...work, ...sleeps].sort((a, b) => a.start - b.start);
}

/** True if `owner` does the work by calling a function that was passed as an argument, as a `withLock` does. */
export const isGivenCallback = (work: Work, owner: Activation | null): boolean =>
  work.kind === 'callback' ||
  callsBelow(owner, work).some(({ fn }) =>
    callStack(work).some(({ args }) => args.some((arg) => arg.kind === 'function' && arg.node === fn)),
  );

/**
 * True inside a function that `owner` calls to send one of the lock's commands. Callbacks that the owner has written or been given
 * are its own code.
 */
export function isInHelper(work: Work, owner: Activation | null, commands: readonly Command[]): boolean {
  const calls = callsBelow(owner, work);
  return (
    !isGivenCallback(work, owner) &&
    commands
      .flatMap((command) => callsBelow(owner, command))
      .some((call) => calls.includes(call) && !(call.fn && owner?.fn && contains(owner.fn, call.fn)))
  );
}

type Description = Pick<Work, 'end' | 'id' | 'isRead' | 'kind' | 'target'>;

const withArguments = (target: string, args: readonly Value[]): Pick<Work, 'id' | 'target'> => ({
  target,
  id: `${target}(${args.map((arg) => fingerprint(arg)).join()})`,
});

const isOnKey = ({ args, effects }: Command, { symbolicKey }: KeyState): boolean =>
  [...effects.map(({ key }) => key), ...args.slice(0, 1)].some((key) => symbolicKeyOf(key) === symbolicKey);

/** True for a command of a lock library, and for one that only manages the connection, a transaction or scripts. */
const isLocking = ({ args, library, name }: Command): boolean =>
  library !== null || args.length === 0 || name === 'script';

/** A connection executes its commands in order, so one is over before any that is sent later. */
const describeCommand = ({ name, args, effects, eventIndex }: Command): Description => ({
  kind: 'command',
  ...withArguments(`${name} ${args[0] ? symbolicKeyOf(args[0]) : ''}`, args),
  end: eventIndex,
  isRead: effects.length > 0 && effects.every(({ kind }) => kind === 'read'),
});

/** A command on another key that the model does not execute, such as HSET, sent by the lock's client or a batch of it. */
function describeDataCommand(
  { kind, name, self, values }: TraceEvent,
  start: number,
  lock: KeyState,
): Description | null {
  const [{ receiver }, [key]] = [lock.acquire, values];
  if (kind !== 'call' || !receiver || !self || !key) return null;
  const command = canonicalName(lastSegment(name));
  const spec = commandSpec(command);
  const isOnOtherKey = spec && spec.keys !== 'none' && symbolicKeyOf(key) !== lock.symbolicKey;
  if (!isOnOtherKey || !derivesFrom(self, receiver)) return null;
  return {
    kind: 'command',
    ...withArguments(`${command} ${symbolicKeyOf(key)}`, values),
    end: start,
    isRead: !!spec.onlyReads,
  };
}

/** A request that stores its key, its token, the reply of its acquire or a flag only keeps track of the lock. */
function describeWrite({ name, id, values }: TraceEvent, start: number, lock: KeyState): Description | null {
  const isAboutLock = (value: Value): boolean =>
    value.kind === 'constant' ||
    value.kind === 'reply' ||
    [lock.key, lock.value].some((part) => derivesFrom(value, part));
  return values.some(isAboutLock) ? null : { kind: 'write', target: name, id, end: start, isRead: false };
}

/** True for a call that provides the client of a lock's command, or is made on that client, as `connect()` is. */
const preparesCommand = ({ result, self }: TraceEvent, locking: readonly Command[]): boolean =>
  locking.some(
    ({ receiver }) => !!receiver && (receiver.id === self?.id || (!!result && derivesFrom(receiver, result))),
  );

function describeCall(event: TraceEvent, start: number, { run }: Trace): Description {
  const { callee, name, values } = event;
  // A method or an arrow function that the run has skipped has no name, and would equal every other one of its file.
  const isNameless = callee?.kind === 'unknown' && callee.origin === 'import' && !callee.name;
  return {
    kind: isParameter(callee) ? 'callback' : 'call',
    ...withArguments(isNameless ? callee.id : callee ? calleePath(callee, name) : name, values),
    end: settledAt(event) ?? (endsByCallback(event) ? start : null),
    isRead: queriesOf(run).some(
      (query) => query.event === event && query.isCertain && query.operation === 'read',
    ),
  };
}

/** The run calls a callback at once. So a call that reports its end through one is over, provided that the request waits for it. */
function endsByCallback({ site, scope, values }: TraceEvent): boolean {
  const use = promiseUseOf(site);
  return (
    use === 'awaited' ||
    (use === 'returned' && values.some(({ kind }) => kind === 'function')) ||
    callStack(scope).some(
      (call) => call.site?.type === 'NewExpression' && lastName(call.site.callee) === 'Promise',
    )
  );
}
