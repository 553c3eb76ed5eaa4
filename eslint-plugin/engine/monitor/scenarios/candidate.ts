/** Puts together the process of a candidate: the code that starts its campaign, and the code that asks whether it leads. */
import type { Section } from '../../checkers/section/section.js';
import { isExternal, listWork, type Work } from '../../checkers/section/work.js';
import {
  findCallers,
  findUsersIn,
  listAccessors,
  subjectOf,
  type Caller,
  type Subject,
} from '../../explore/callers.js';
import { contentionPoint } from '../../explore/contended-run.js';
import { callStack, hasEffect, initialValue, stepIndexOf } from '../../explore/key-context.js';
import { scanOf } from '../../explore/prescan/scanned-files.js';
import type { Process } from '../../explore/process.js';
import { execute, type Plan, type Step, type Trace } from '../../explore/trace.js';
import { identifiersIn, writtenIn } from '../../interpreter/facts.js';
import type { SourceFile } from '../../interpreter/files.js';
import type { KeyState } from '../../models/redis/server.js';
import { contains, type Node } from '../../syntax.js';
import { isAmong } from './changes.js';
import { findAttempt } from './failed-release.js';
import {
  isCalledByOther,
  isSameKey,
  listLaterRequests,
  type LaterRequest,
} from '../../classify/later-requests.js';

/** Code that the process calls from outside. */
interface Part extends Subject {
  readonly steps: readonly Step[];
  readonly acquires: boolean;
}

export interface Candidate {
  readonly parts: readonly Part[];
  readonly plan: Plan & { readonly process: Process };
  /** The same process when it gets the key, and when B holds it. */
  readonly leader: Trace;
  readonly follower: Trace;
  readonly keyState: KeyState;
  /** What only the leader does. */
  readonly exclusive: readonly Work[];
}

export interface Leadership {
  readonly path: Section;
  /** The later requests that give the key up, or seem meant to. */
  readonly resignations: readonly LaterRequest[];
  /** True if the code that renews is not started by the campaign itself. */
  readonly isRenewedApart: boolean;
  /** The process with this file's code alone, and with as many of its callers as it takes to see the leader's work. */
  readonly own: Candidate;
  readonly whole: Candidate;
}

/** Enough to be elected by a timer, and then to see a second timer fire twice. */
export const TICKS = 5;
const MAX_ROUNDS = 3;
const MAX_PARTS = 12;

/** Null if no run from the start of a process gets the key. */
export function stageLeadership(path: Section): Leadership | null {
  const { traces, keyState } = path;
  const later = listLaterRequests(traces, keyState);
  const renewals = later.filter(({ uses }) => uses.some((use) => hasEffect(use, 'extend', 'write')));
  const resignations = later.filter((request) => !renewals.includes(request) && findAttempt(request));
  const parts = [
    ...listStarts(path),
    ...renewals.flatMap(({ trace }) => partOf(trace, trace.plan.steps, false)),
  ].flatMap((part) => findScheduler(part, path));
  const written = new Set(
    traces
      .filter(({ commands }) => commands.length > 0)
      .flatMap(({ events }) => events.flatMap(({ kind, name }) => (kind === 'write' ? name : []))),
  );
  // A client or a flag may be set by code that the run does not call. Then only the lock's own state starts afresh.
  const own = run(parts, () => true, path) ?? run(parts, (name) => written.has(name), path);
  if (!own) return null;
  let whole = own;
  for (
    let round = 0;
    round < MAX_ROUNDS && listRecurring(whole.exclusive, whole.leader).length === 0;
    round++
  ) {
    const wider = addCallers(whole, resignations, path);
    if (!wider) break;
    whole = wider;
  }
  return { path, resignations, isRenewedApart: own.parts.some(({ acquires }) => !acquires), own, whole };
}

/** The outermost entries that acquire the key. */
function listStarts({ traces, keyState }: Section): Part[] {
  return traces.flatMap((trace) => {
    const held = trace.server.acquired.find(({ key }) => isSameKey(key, keyState));
    return held && !isCalledByOther(held.acquire, traces)
      ? partOf(trace, trace.plan.steps.slice(0, stepIndexOf(trace, held.acquire) + 1 || undefined), true)
      : [];
  });
}

/** A function that only passes another to a timer sends no command in the eyes of the prescan, so it is no entry yet. */
function findScheduler(part: Part, { baselineTrace: { context } }: Section): Part[] {
  const callers = findUsersIn(context, context, part.name).filter(
    ({ entry }) => !scanOf(context).lockFunctions.has(entry.node),
  );
  return callers.length === 0 || part.steps.length > 1
    ? [part]
    : callers.map((caller) => ({ ...caller, steps: [{ entry: caller.entry }], acquires: part.acquires }));
}

function partOf({ context }: Trace, steps: readonly Step[], acquires: boolean): Part[] {
  const [first] = steps;
  return first && 'entry' in first ? [{ ...subjectOf(first.entry, context), steps, acquires }] : [];
}

const nodeOf = ({ steps: [first] }: Part): Node | undefined =>
  first && 'entry' in first ? first.entry.node : undefined;

const TIMERS = ['setInterval', 'clearInterval'];

function run(
  all: readonly Part[],
  isInitial: Process['isInitial'],
  path: Section,
  state: readonly Subject[] = [],
): Candidate | null {
  const { context, plan: usual } = path.baselineTrace;
  const parts = all
    .filter((part, index) => all.findIndex((other) => nodeOf(other) === nodeOf(part)) === index)
    .slice(0, MAX_PARTS);
  const files = [...parts, ...state]
    .map(({ file }) => file.program)
    .concat(callStack(path.keyState.acquire).map(({ module }) => module.program));
  const names = [...TIMERS, ...state.map(({ name }) => name)];
  const follows = (code: Node): boolean =>
    files.some((program) => contains(program, code)) || names.some((name) => identifiersIn(code).has(name));
  const plan = {
    steps: parts.flatMap(({ steps }) => steps),
    isolated: usual.isolated ?? false,
    ...(usual.branchOverrides && { branchOverrides: usual.branchOverrides }),
    follows,
    process: { ticks: TICKS, isInitial },
  };
  const leader = execute(context, plan);
  const keyState = leader.server.acquired.find(({ acquire }) => acquire.site === path.keyState.acquire.site);
  if (!keyState || leader.stopped) return null;
  const at = contentionPoint(leader, keyState);
  const follower = execute(context, {
    ...plan,
    interleaving: { at, when: 'alreadyHeld', stores: initialValue(keyState) },
  });
  if (follower.stopped) return null;
  const ofFollower = listAllWork(follower, keyState);
  const exclusive = listAllWork(leader, keyState).filter((work) => !isAmong(work, ofFollower));
  return { parts, plan, leader, follower, keyState, exclusive };
}

/** The external work of a process, apart from that of the functions which send the lock's commands. */
export const listAllWork = (trace: Trace, keyState: KeyState): Work[] =>
  listWork(trace, keyState.acquire, keyState, [0, trace.events.length]).filter(isExternal);

export const tickOf = ({ stepResults }: Trace, eventIndex: number): number =>
  stepResults.findIndex(({ events: [, end] }) => eventIndex < end);

/** The work that a process starts in more than one tick. */
export const listRecurring = (work: readonly Work[], trace: Trace): Work[] =>
  work.filter(({ site, start }) =>
    work.some((other) => other.site === site && tickOf(trace, other.start) !== tickOf(trace, start)),
  );

/** The variables and fields in which a leader differs from a follower. */
export function listState({ leader, follower }: Candidate): Subject[] {
  const ofFollower = new Set(follower.events.map(({ id }) => id));
  const writes = leader.events.filter(
    ({ kind, id, name }) => kind === 'write' && name !== '' && !ofFollower.has(id),
  );
  return [
    ...new Map(writes.map(({ name, scope }) => [name, { name, file: scope.activation.module }])).values(),
  ];
}

/** Replaces each part by its callers, and adds the code that reads the leader's state or listens to its events. */
function addCallers(
  candidate: Candidate,
  resignations: readonly LaterRequest[],
  path: Section,
): Candidate | null {
  const { parts, leader, follower, plan } = candidate;
  const { context } = leader;
  const variables = listState(candidate);
  const state = [...variables, ...variables.flatMap(listAccessors)];
  const stops = resignations.flatMap(({ trace }) => partOf(trace, trace.plan.steps, false));
  const isNew = ({ entry: { node } }: Caller): boolean =>
    ![leader, follower].some((trace) => trace.run.entered.has(node)) &&
    parts.every((part) => nodeOf(part) !== node);
  const endsTerm = ({ entry: { node } }: Caller): boolean =>
    stops.some((stop) => nodeOf(stop) === node || identifiersIn(node).has(stop.name)) ||
    state.some(({ name }) => writtenIn(node).has(name) || writtenIn(node).has(`.${name}`));
  const toParts = (callers: readonly Caller[], acquires: boolean): Part[] =>
    callers
      .filter((caller) => isNew(caller) && (acquires || !endsTerm(caller)))
      .map((caller) => ({ ...caller, steps: [{ entry: caller.entry }], acquires }));
  const widened = parts.map((part) => ({
    part,
    callers: toParts(findCallers(context, part), part.acquires),
  }));
  const files = new Set<SourceFile>(
    [...parts, ...widened.flatMap(({ callers }) => callers)].map(({ file }) => file),
  );
  const listeners = [...files]
    .flatMap((file) => findUsersIn(context, file, 'on'))
    .filter(({ name }) => name === '');
  const readers = state.flatMap((subject) => findCallers(context, subject));
  const added = [...toParts(listeners, false), ...toParts(readers, false)];
  if (added.length === 0 && widened.every(({ callers }) => callers.length === 0)) return null;
  const withCallers = (keepsStart: boolean): Candidate | null => {
    const kept = widened.flatMap(({ part, callers }) =>
      callers.length === 0 || (keepsStart && part.acquires) ? part : callers,
    );
    const isListener = ({ name, acquires }: Part): boolean => name === '' && !acquires;
    const all = [...kept, ...added];
    return run(
      [...all.filter(isListener), ...all.filter((part) => !isListener(part))],
      plan.process.isInitial,
      path,
      [...state, ...parts.filter(({ acquires }) => !acquires)],
    );
  };
  // A function of the same name may have nothing to do with the campaign.
  return withCallers(false) ?? withCallers(true);
}
