/** Finds the code that makes up the process of a candidate: what starts its campaign, and what asks whether it leads. */
import type { Section } from '../../checkers/section/section.ts';
import { isCalledByOther, listLaterRequests, type LaterRequest } from '../../classify/later-requests.ts';
import { callStack, entryCallOf } from '../../explore/call-stack.ts';
import {
  findCallers,
  findFunctions,
  findUsersIn,
  subjectOf,
  type Caller,
  type Subject,
} from '../../explore/callers.ts';
import { execute } from '../../explore/execute.ts';
import type { Step } from '../../explore/plan.ts';
import { scanOf } from '../../explore/prescan/scanned-files.ts';
import { isSameRequest, isSettled, stepIndexOf } from '../../explore/trace-queries.ts';
import type { AnalysisContext, Trace } from '../../explore/trace.ts';
import { identifiersIn, writtenIn } from '../../interpreter/facts.ts';
import type { SourceFile } from '../../interpreter/files.ts';
import { isReleaseName, isStopName } from '../../knowledge/vocabulary.ts';
import { isSameKey } from '../../lock/key.ts';
import { hasEffect, listKeyUses } from '../../lock/uses.ts';
import type { KeyState } from '../../models/redis/server.ts';
import { ancestorsOf, functionName, isFunction, type Node } from '../../syntax.ts';
import { findAttempt } from './failed-release.ts';

/** Code that the process calls from outside. */
export interface Part extends Subject {
  readonly node: Node;
  readonly steps: readonly Step[];
  /** A `listener` is a top-level statement such as `elector.on('elected', …)`. A `reader` asks whether the process leads. */
  readonly role: 'campaign' | 'listener' | 'reader' | 'renewal' | 'stop';
}

function partOf({ context, plan }: Trace, role: Part['role'], steps = plan.steps): Part[] {
  const [first, last] = [steps[0], steps.at(-1)];
  if (!first || !last || !('entry' in first)) return [];
  // The callers of a factory call its result's method by that name.
  const name = 'returned' in last ? (last.returned ?? '') : subjectOf(first.entry, context).name;
  return [{ name, file: context, node: first.entry.node, steps, role }];
}

const asPart = ({ entry, name, file }: Omit<Caller, 'use'>, role: Part['role']): Part => ({
  name,
  file,
  node: entry.node,
  steps: [{ entry }],
  role,
});

const isNamedAsStop = (name: string | null): boolean => isStopName(name) || isReleaseName(name);

/** The parts in the analysed file: the outermost entries that acquire or renew the key, and apart from them those that stop. */
export function listOwnParts(path: Section): { parts: Part[]; stops: Part[] } {
  const { context } = path.baselineTrace;
  const later = listLaterRequests(path.traces, path.keyState);
  const renews = ({ uses }: LaterRequest): boolean => uses.some((use) => hasEffect(use, 'extend', 'write'));
  const named = findFunctions(context, (fn) => isNamedAsStop(functionName(fn))).map((entry) =>
    asPart({ ...subjectOf(entry, context), entry }, 'stop'),
  );
  const releasing = later
    .filter((request) => !renews(request) && findAttempt(request))
    .flatMap(({ trace }) => partOf(trace, 'stop'));
  // A named function that another stop calls, such as `stepDown`, is only a part of that.
  const isOutermost = ({ name, node }: Part): boolean =>
    findUsersIn(context, context, name).every(({ entry }) => entry.node === node || !isFunction(entry.node));
  const stops = [
    ...releasing,
    ...named.filter((stop) => isOutermost(stop) && releasing.every(({ node }) => node !== stop.node)),
  ];
  const campaigns = listCampaigns(path);
  const renewals = later.filter(renews).flatMap(({ trace }) => partOf(trace, 'renewal'));
  const running = [...campaigns, ...renewals].filter(
    (part) => part.steps.length > 1 || stops.every(({ node }) => node !== part.node),
  );
  return {
    parts: [...running.flatMap((part) => findScheduler(part, context)), ...listListeners([context], context)],
    stops,
  };
}

/** The outermost entries around those that acquire. Their own path may have guessed that the process leads already, and have renewed. */
function listCampaigns({ keyState, traces }: Section): Part[] {
  const { site } = keyState.acquire;
  const acquisitions = traces.flatMap((trace) =>
    trace.server.acquired.filter(
      (held) => held.acquire.site === site && isSameKey(held.key, keyState) && !isProbe(held, trace),
    ),
  );
  const acquirers = new Set<Node>(acquisitions.map(({ acquire }) => entryCallOf(acquire)?.fn ?? site));
  return traces.flatMap((trace) => {
    const { commands, plan } = trace;
    const command = commands.find((each) =>
      callStack(each).some((call) => acquirers.has(call.fn ?? each.site)),
    );
    if (!command || isCalledByOther(command, traces)) return [];
    if (trace.server.acquired.some((held) => isProbe(held, trace))) return [];
    const step = stepIndexOf(trace, command);
    return partOf(trace, 'campaign', step < 0 ? plan.steps : plan.steps.slice(0, step + 1));
  });
}

/** A `stop` may acquire too, only to find out whether it leads, and then releases at once. */
function isProbe(held: KeyState, trace: Trace): boolean {
  const [next] = listKeyUses(trace, held);
  if (!next || !hasEffect(next, 'delete') || next.command.activation.background) return false;
  const between = trace.events.slice(held.acquire.eventIndex, next.command.eventIndex);
  return isSameRequest(next.command, held.acquire, trace) && !between.some(isSettled);
}

/** A function that only passes another one to a timer sends no command as far as the prescan can tell, so it is no entry yet. */
function findScheduler(part: Part, context: AnalysisContext): Part[] {
  const callers = part.steps.length > 1 ? [] : findUsersIn(context, context, part.name);
  const schedulers = callers.filter(({ entry }) => !scanOf(context).lockFunctions.has(entry.node));
  return schedulers.length > 0 ? schedulers.map((caller) => asPart(caller, part.role)) : [part];
}

const listListeners = (files: readonly SourceFile[], context: AnalysisContext): Part[] =>
  [...new Set(files)]
    .flatMap((file) => ['on', 'once'].flatMap((name) => findUsersIn(context, file, name)))
    .flatMap((caller) =>
      caller.name === '' && !ancestorsOf(caller.use).some(isFunction) ? asPart(caller, 'listener') : [],
    );

/** The entries that only read the key, as `isLeader() { return (await redis.get(key)) === id; }` does. */
export function listGates({ keyState, traces, baselineTrace: { context } }: Section): Part[] {
  const { keyFunctions, lockFunctions } = scanOf(context);
  const others = findFunctions(context, (fn) => keyFunctions.has(fn) && !lockFunctions.has(fn))
    .slice(0, MAX_GETTERS)
    .map((entry) => execute(context, { steps: [{ entry }] }));
  return listLaterRequests([...traces, ...others], keyState)
    .filter((request) => request.uses.every((use) => hasEffect(use, 'read')) && !findAttempt(request))
    .flatMap(({ trace }) => partOf(trace, 'reader'));
}

const MAX_GETTERS = 4;

interface Known {
  /** What tells a leader from a follower. */
  readonly state: readonly Subject[];
  /** The entries that read the key itself to tell that. */
  readonly gates: readonly Part[];
  /** The functions that the process has called already. */
  readonly entered: ReadonlySet<Node>;
  /** The entries that end it. */
  readonly stops: readonly Part[];
}

/** Replaces each part by its callers, and adds the code that reads the leader's state or listens to its events. Null if there is none. */
export function widenParts(
  parts: readonly Part[],
  { state, gates, entered, stops }: Known,
  context: AnalysisContext,
): Part[] | null {
  const endsTerm = (node: Node): boolean =>
    stops.some((stop) => stop.node === node || identifiersIn(node).has(stop.name)) ||
    state.some(({ name }) => writtenIn(node).has(name) || writtenIn(node).has(`.${name}`));
  const isNew = ({ node }: Part): boolean => !entered.has(node) && parts.every((part) => part.node !== node);
  const usersOf = (subject: Subject, role: Part['role']): Part[] =>
    findCallers(context, subject)
      .map((caller) => asPart(caller, role))
      .filter((part) => isNew(part) && (role === 'campaign' || !endsTerm(part.node)));
  const outer = parts.flatMap((part) => {
    // Two callers of a campaign are two programs, such as a server and an example.
    const callers = usersOf(part, part.role).slice(0, part.role === 'campaign' ? 1 : undefined);
    return callers.length > 0 ? callers : part;
  });
  const startsAnother = ({ node }: Part): boolean =>
    parts.some(({ role, name }) => role === 'campaign' && identifiersIn(node).has(name));
  const readers = [...state.flatMap((subject) => usersOf(subject, 'reader')), ...gates.filter(isNew)].filter(
    (reader) => !startsAnother(reader),
  );
  const files = outer.map(({ file }) => file);
  const all = [...outer, ...readers, ...listListeners(files, context)];
  return all.some(isNew) ? all : null;
}
