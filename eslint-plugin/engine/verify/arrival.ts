/**
 * Follows a new token from its acquire to a release or renewal. Two places in one function are not yet one request: here each call
 * makes a token of its own, so the release would never match.
 *
 *     const token = randomUUID();
 *     if (kind === 'book') await claim(desk, token);
 *     if (kind === 'leave') await free(desk, token);
 */
import { execute } from '../explore/execute.ts';
import { lastCallCaughtBy } from '../explore/failures.ts';
import { flipBranch, type Plan } from '../explore/plan.ts';
import { stepIndexOf } from '../explore/trace-queries.ts';
import type { Trace } from '../explore/trace.ts';
import { leavesOf } from '../interpreter/values.ts';
import { leavesRequest } from '../lock/stored-value.ts';
import type { Command, KeyState } from '../models/redis/server.ts';
import { pinBranchesUpTo } from '../monitor/exits/steer-to-exit.ts';
import { ancestorsOf, contains, functionAround, type Node } from '../syntax.ts';
import { listPaths } from './differences.ts';
import type { FixedRuns } from './fixed-runs.ts';

/** The calls of one request, in the function that makes the token. */
export interface TokenRoute {
  readonly acquires: readonly Node[];
  /** The call that leads to the release or renewal. */
  readonly call: Node;
}

/** `stranded`: no run that has stored the token gets to the call, or the command then fails. */
export type Arrival = 'arrives' | 'notFollowed' | 'stranded';

const MAX_RUNS = 10;

export function followToken(route: TokenRoute, runs: FixedRuns): Arrival {
  const { traces, locks } = runs.analysis;
  const known = [...locks.map(({ baselineTrace }) => baselineTrace), ...traces];
  const before = known.find((trace) => isWhole(trace, route)) ?? steerToCall(route, known);
  if (typeof before === 'string') return before;
  const kinds = listSentAfterAcquire(before, route).flatMap(listSuccesses);
  const after = runs.replay(before);
  if (!after || after.stopped) return 'arrives';
  const now = after.commands.flatMap(listSuccesses);
  return kinds.every((kind) => now.includes(kind)) ? 'arrives' : 'stranded';
}

/** True if a run shows that the caller of an acquire knows its token: the request has not made it, or lets it out. */
export function sharesToken(acquire: Node, runs: FixedRuns): boolean {
  const isSentThere = (key: KeyState): boolean => key.acquire.callStack.includes(acquire);
  const before = listPaths(runs.analysis).find(({ server }) => server.acquired.some(isSentThere));
  const after = before && runs.replay(before);
  const stored = after?.server.acquired[before?.server.acquired.findIndex(isSentThere) ?? -1]?.value;
  if (!stored) return false;
  return leavesOf(stored).every(
    (part) => part.kind !== 'fresh' || part.created === 'once' || leavesRequest(part, after),
  );
}

const listSuccesses = ({ effects }: Command): string[] =>
  effects.flatMap(({ kind, keyState }) => (keyState && (kind === 'delete' || kind === 'extend') ? kind : []));

const findAcquire = ({ server }: Trace, { acquires }: TokenRoute): Command | undefined =>
  server.acquired.find(({ acquire }) => acquires.some((call) => acquire.callStack.includes(call)))?.acquire;

function listSentAfterAcquire(trace: Trace, route: TokenRoute): Command[] {
  const acquire = findAcquire(trace, route);
  if (!acquire) return [];
  return trace.commands.slice(acquire.number + 1).filter(
    (command) =>
      command.callStack.includes(route.call) &&
      // A function that the request has returned belongs to it too.
      trace.plan.steps
        .slice(stepIndexOf(trace, acquire) + 1, stepIndexOf(trace, command) + 1)
        .every((step) => 'returned' in step),
  );
}

/** A command that finds no key shows nothing: it may belong to the next round of a loop, which handles another message. */
const isWhole = (trace: Trace, route: TokenRoute): boolean =>
  listSentAfterAcquire(trace, route).flatMap(listSuccesses).length > 0;

/** Repeats a path to the acquire, and heads for the call. Each further run flips one condition of the request. */
function steerToCall(route: TokenRoute, known: readonly Trace[]): Exclude<Arrival, 'arrives'> | Trace {
  const start = known.find((trace) => findAcquire(trace, route));
  const acquire = start && findAcquire(start, route);
  if (!acquire) return 'notFollowed';
  const request = functionAround(
    acquire.callStack.find((call) => route.acquires.includes(call)) ?? route.call,
  );
  const scope = request ?? start.context.program;
  const steered: Plan = { ...start.plan, branchOverrides: pinBranchesUpTo(acquire, start), exit: route.call };
  const handler = ancestorsOf(route.call).find(({ type }) => type === 'CatchClause');
  // After another release, the handler would find no key.
  const release = start.commands.slice(acquire.number).find((one) => listSuccesses(one).includes('delete'));
  const failingCall = handler ? lastCallCaughtBy(handler, start, [acquire, release]) : null;
  const faults = [failingCall === null ? {} : { failingCall }, ...listFaults(start, acquire)];
  const plans = faults.map((fault): Plan => ({ ...steered, ...fault }));
  // A goal also drops the defaults of the request's parameters, which may hide the call.
  plans.push({ ...steered, goal: route.call });
  // A handler or a callback may wait for a failure or an event that no run causes.
  let isInDoubt = !!handler || functionAround(route.call) !== request;
  const flipped = new Set<string>();
  for (const [index, plan] of plans.entries()) {
    if (index === MAX_RUNS) return 'notFollowed';
    const trace = execute(start.context, plan);
    if (isWhole(trace, route)) return trace;
    if (!findAcquire(trace, route)) continue;
    isInDoubt ||= !!trace.stopped || trace.run.reachedCalls.has(route.call);
    for (const branch of trace.run.branches.toReversed())
      if (branch.site && contains(scope, branch.site) && !flipped.has(branch.id)) {
        flipped.add(branch.id);
        plans.push(flipBranch(plan, branch));
      }
  }
  return isInDoubt ? 'notFollowed' : 'stranded';
}

/** A request may release only after its work has failed, or after it was refused another key. */
function listFaults({ events, server }: Trace, acquire: Command): Partial<Plan>[] {
  const calls = events.flatMap(({ kind }, index) => (kind === 'call' ? index : []));
  const work = calls.flatMap((index, ordinal) => (index > acquire.eventIndex ? ordinal + 1 : []));
  const other = server.acquired.find((held) => held.acquire !== acquire)?.acquire;
  return [
    ...[...new Set([...work.slice(0, 1), ...work.slice(-1)])].map((failingCall) => ({ failingCall })),
    ...(other ? [{ interleaving: { at: other.number, when: 'alreadyHeld' } } as const] : []),
  ];
}
