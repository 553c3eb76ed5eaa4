/** Runs the process of a candidate, once as the leader and once as a follower. */
import type { Section } from '../../checkers/section/section.ts';
import { callStack } from '../../explore/call-stack.ts';
import { listAccessors, type Subject } from '../../explore/callers.ts';
import { initialValue, meetsKey } from '../../explore/commands.ts';
import { execute } from '../../explore/execute.ts';
import type { Plan, Process } from '../../explore/plan.ts';
import type { Trace } from '../../explore/trace.ts';
import { identifiersIn } from '../../interpreter/facts.ts';
import { derivesFrom, type Value } from '../../interpreter/values.ts';
import { contentionPoint } from '../../lock/contended-run.ts';
import { isExternal, listWork, type Work } from '../../lock/work.ts';
import type { Command, KeyState } from '../../models/redis/server.ts';
import { contains, type Node } from '../../syntax.ts';
import { isAmong } from './changes.ts';
import { listGates, listOwnParts, widenParts, type Part } from './parts.ts';

export interface Candidate {
  readonly parts: readonly Part[];
  readonly plan: Plan & { readonly process: Process };
  /** The same process when it gets the key, and when B holds it. */
  readonly leader: Trace;
  readonly follower: Trace;
  readonly keyState: KeyState;
  readonly ofLeader: readonly Work[];
  readonly ofFollower: readonly Work[];
  /** What only the leader does. */
  readonly exclusive: readonly Work[];
}

export interface Leadership {
  readonly path: Section;
  /** The entries that give the key up, or seem meant to. */
  readonly stops: readonly Part[];
  /** The process with this file's code alone, and with as many of its callers as it takes to see the leader's work. */
  readonly own: Candidate;
  readonly whole: Candidate;
}

/** Enough to be elected by a timer, and then to see a second timer fire twice. */
const TICKS = 5;
/** By this tick the leader has been elected, and has begun its work. */
export const MIDTERM = 3;
const MAX_CALLER_DEPTH = 3;
const MAX_PARTS = 12;
const STEPS_FOR_CALLERS = 8_000;

/** Null if no run from the start of a process gets the key. */
export function stageLeadership(path: Section): Leadership | null {
  const { traces } = path;
  const { parts, stops } = listOwnParts(path);
  const isOwnState = (name: string): boolean =>
    traces.some(
      ({ commands, events }) =>
        commands.length > 0 && events.some((event) => event.kind === 'write' && event.name === name),
    );
  // A client or a flag may be set by code that the run does not call. Then only the lock's own state starts afresh.
  const own = runCandidate(parts, () => true, path) ?? runCandidate(parts, isOwnState, path);
  if (!own) return null;
  return { path, stops, own, whole: addCallers(own, stops, path, MAX_CALLER_DEPTH) };
}

/** Runs more and more of the code around the campaign, until the leader has work of its own. */
function addCallers(candidate: Candidate, stops: readonly Part[], path: Section, depth: number): Candidate {
  const { parts, leader, follower, exclusive, plan } = candidate;
  const { context } = leader;
  if (depth === 0 || listRecurring(exclusive, leader).length > 0) return candidate;
  const state = listState(candidate);
  const entered = leader.run.entered.union(follower.run.entered);
  const gates = depth === MAX_CALLER_DEPTH ? listGates(path) : [];
  const wider = widenParts(parts, { state, gates, entered, stops }, context);
  const followed = [...state, ...parts.filter(({ role }) => role === 'reader')];
  const run = (all: readonly Part[]): Candidate | null | undefined =>
    context.budget.spend(stops, STEPS_FOR_CALLERS, () =>
      runCandidate(all, plan.process.isInitial, path, followed),
    );
  const isCampaign = ({ role }: Part): boolean => role === 'campaign';
  // A caller may have been chosen for another function of the same name, and then starts no campaign.
  const found =
    wider && (run(wider) ?? run([...wider.filter((part) => !isCampaign(part)), ...parts.filter(isCampaign)]));
  return found ? addCallers(found, stops, path, depth - 1) : candidate;
}

/** @param state the variables and functions that tell whether the process leads. All code that mentions one is run. */
function runCandidate(
  all: readonly Part[],
  isInitial: Process['isInitial'],
  path: Section,
  state: readonly Subject[] = [],
): Candidate | null {
  const { context } = path.baselineTrace;
  const { isolated = false, branchOverrides = new Map<string, boolean>() } = path.baselineTrace.plan;
  const { acquire } = path.keyState;
  const distinct = all
    .filter((part) => part === all.find(({ node }) => node === part.node))
    .slice(0, MAX_PARTS);
  const parts = distinct.toSorted((a, b) => Number(b.role === 'listener') - Number(a.role === 'listener'));
  const files = [
    ...[...parts, ...state].map(({ file }) => file),
    ...callStack(acquire).map(({ module }) => module),
  ];
  const names = ['setInterval', 'clearInterval', ...state.map(({ name }) => name)];
  const follows = (code: Node): boolean =>
    files.some(({ program }) => contains(program, code)) ||
    names.some((name) => identifiersIn(code).has(name));
  const steps = parts.flatMap((part) => part.steps);
  const plan = { steps, isolated, branchOverrides, follows, process: { ticks: TICKS, isInitial } };
  const leader = execute(context, plan);
  const keyState = leader.server.acquired.find((held) => held.acquire.site === acquire.site);
  if (!keyState || leader.stopped) return null;
  const at = contentionPoint(leader, keyState);
  const follower = execute(context, {
    ...plan,
    interleaving: { at, when: 'alreadyHeld', stores: initialValue(keyState) },
  });
  if (follower.stopped) return null;
  const [ofLeader, ofFollower] = [listAllWork(leader, keyState), listAllWork(follower, keyState)];
  const exclusive = ofLeader.filter((work) => !isAmong(work, ofFollower));
  return { parts, plan, leader, follower, keyState, ofLeader, ofFollower, exclusive };
}

/** The flags in which the lock's own files record that a process leads, and their accessors. What its work stores is no such flag. */
function listState({ leader, follower, keyState }: Candidate): Subject[] {
  const ofFollower = new Set(follower.events.map(({ id }) => id));
  const modules = callStack(keyState.acquire).map(({ module }) => module);
  const isFlag = (value: Value): boolean =>
    value.kind === 'constant' || value.kind === 'reply' || derivesFrom(keyState.value, value);
  const writes = leader.events
    .filter(({ kind, id, name }) => kind === 'write' && name !== '' && !ofFollower.has(id))
    .filter(({ scope, values }) => modules.includes(scope.activation.module) && values.every(isFlag));
  const variables = [
    ...new Map(writes.map(({ name, scope }) => [name, { name, file: scope.activation.module }])).values(),
  ];
  return [...variables, ...variables.flatMap(listAccessors)];
}

/** The leader's run with another course of events. */
export const replay = ({ plan, leader }: Candidate, change: Partial<Process>): Trace =>
  execute(leader.context, { ...plan, process: { ...plan.process, ...change } });

/** The external work of a whole process. */
export const listAllWork = (trace: Trace, keyState: KeyState): Work[] =>
  listWork(trace, keyState.acquire, keyState, [0, trace.events.length]).filter(isExternal);

export const listOnKey = ({ commands }: Trace, key: KeyState): Command[] =>
  commands.filter((command) => meetsKey(command, key));

export const tickOf = ({ stepResults }: Trace, eventIndex: number): number =>
  stepResults.findIndex(({ events: [, end] }) => eventIndex < end);

/** The work that a process starts in more than one tick. */
export const listRecurring = (work: readonly Work[], trace: Trace): Work[] =>
  work.filter(({ site, start }) =>
    work.some((other) => other.site === site && tickOf(trace, other.start) !== tickOf(trace, start)),
  );
