/** Goal-directed search for the calls that the default and flipped paths did not reach. */
import { identifiersIn } from '../interpreter/facts.ts';
import type { Branch } from '../interpreter/run.ts';
import { causes } from '../models/redis/server.ts';
import {
  ancestorsOf,
  contains,
  functionAround,
  functionName,
  isFunction,
  isJump,
  lastName,
  nodesWithin,
  outermostFunction,
  type Node,
  type TSESTree,
} from '../syntax.ts';
import { listLockingCalls } from './acquire-calls.ts';
import { execute } from './execute.ts';
import { lastCallCaughtBy } from './failures.ts';
import { isLockCandidate, reachedBy, unreachedBy, withEntryBudget, type Path } from './path.ts';
import { flipBranch, type Plan } from './plan.ts';
import { receivesLockKey } from './prescan/named-keys.ts';
import { scanOf } from './prescan/scanned-files.ts';
import { localSite } from './sites.ts';
import type { AnalysisContext, Trace } from './trace.ts';

/** Goals per entry. A visible lock operation counts only if the search for it fails. */
const MAX_TRIES = 3;
/** Branches flipped for one goal. */
const MAX_DETOURS = 6;
const STEPS_FOR_DETOURS = 6_000;

export function* pathsToUnreached(known: readonly Path[], context: AnalysisContext): Generator<Path> {
  const { acquireCalls, releaseCalls, lockCalls } = scanOf(context);
  const unreached = new Set(unreachedBy(known, [...acquireCalls, ...releaseCalls]));
  for (const path of known.filter(({ trace }) => !trace.plan.branchOverrides)) {
    const { entry, trace } = path;
    const holdsLock = trace.commands.some((command) => causes(command, 'acquire'));
    const acquires = nodesWithin(entry.node, acquireCalls);
    const calls = [...acquires, ...nodesWithin(entry.node, releaseCalls)];
    const preferred =
      acquires.length > 0 ? calls.filter((call) => lockCalls.has(call) || receivesLockKey(call)) : [];
    let tries = 0;
    for (const goal of new Set([...preferred, ...(holdsLock ? calls : acquires)])) {
      if (tries >= MAX_TRIES) break;
      if (!unreached.has(goal)) continue;
      // A branch that deletes a key without having acquired it serves another purpose: `if (mode === 'reset') …`.
      const accept = (found: Trace | null): Trace | null =>
        found && (acquires.includes(goal) || releasesAt(found, goal)) ? found : null;
      const search = (): Trace | null =>
        accept(failTo(goal, trace)) ?? accept(steerTo(goal, trace.plan, context));
      const found = withEntryBudget(path, 'goals', search);
      if (!found || !preferred.includes(goal)) tries++;
      if (!found) continue;
      for (const call of reachedBy(found)) unreached.delete(call);
      yield { entry, trace: found };
    }
  }
}

/** The paths on which a lock helper acquires, for the callers in whose runs it has returned early, as in a dry run. */
export function* pathsThroughHelpers(known: readonly Path[], context: AnalysisContext): Generator<Path> {
  const { lockCalls } = scanOf(context);
  for (const goal of unreachedBy(known, listLockingCalls(context))) {
    const around = known.filter(({ entry }) => contains(entry.node, goal));
    const path =
      around.find(({ trace }) => trace.run.reachedCalls.has(goal)) ??
      (lockCalls.has(goal) ? null : around[0]);
    const trace = path && withEntryBudget(path, 'goals', () => steerThrough(goal, path.trace));
    if (trace) yield { entry: path.entry, trace };
  }
}

/** Each run flips one more guess behind the guard clause by which the last one has left the helper, or its caller before the call. */
function steerThrough(goal: Node, first: Trace): Trace | undefined {
  const isInHelper = (exit: Node): boolean =>
    ancestorsOf(exit).filter(isFunction).map(functionName).includes(lastName(goal));
  let plan = first.run.reachedCalls.has(goal) ? first.plan : { ...first.plan, goal };
  for (let attempt = 0; attempt <= MAX_DETOURS; attempt++) {
    const trace = execute(first.context, plan);
    const { run, commands } = trace;
    if (commands.some(({ callStack }) => callStack.includes(goal))) return trace;
    const guard = findTakenGuard(trace, (exit) =>
      run.reachedCalls.has(goal) ? isInHelper(exit) : isInSameFunction(exit, goal),
    );
    if (!guard || trace.stopped) break;
    const guess = [
      ...run.branches.filter(({ site }) => site && (site === guard || contains(guard.test, site))),
      ...[guard.test, goal].flatMap((code) => listGuessesAbout(code, guard, trace).reverse()),
    ].find(({ id }) => !plan.branchOverrides?.has(id));
    if (!guess) break;
    plan = flipBranch(plan, guess);
  }
  return undefined;
}

/** The paths on which work under a lock ends the process. The work's own branches are otherwise left on their default side. */
export function* pathsToExits(known: readonly Path[], context: AnalysisContext): Generator<Path> {
  const reached = new Set(known.map(({ trace }) => trace.run.exit?.site));
  for (const goal of scanOf(context).exitCalls.filter((call) => !reached.has(call))) {
    const work = outermostFunction(goal);
    const path = work && known.find(({ trace }) => !trace.plan.branchOverrides && runsUnderLock(work, trace));
    const found =
      path && withEntryBudget(path, 'exits', () => steerToProcessExit(goal, path.trace.plan, context));
    if (found) yield { entry: path.entry, trace: found };
  }
}

/** True if a function has an effect between an acquire and its release. */
const runsUnderLock = (fn: Node, { commands, events }: Trace): boolean =>
  commands.some(({ effects, eventIndex }) =>
    effects.some(
      ({ kind, keyState }) =>
        kind === 'delete' &&
        !!keyState &&
        isLockCandidate(keyState) &&
        events.slice(keyState.acquire.eventIndex, eventIndex).some(({ scope }) => scope.activation.fn === fn),
    ),
  );

/** Work may end before its exit, by a `return` or an error. Each attempt also flips the last branch that came before the release. */
function steerToProcessExit(goal: Node, basePlan: Plan, context: AnalysisContext): Trace | null {
  let plan: Plan = { ...basePlan, goal };
  for (let attempt = 0; attempt <= MAX_DETOURS; attempt++) {
    const trace = execute(context, plan);
    if (trace.run.exit?.site === goal) return trace;
    const end = trace.commands.findLast((command) => causes(command, 'delete'))?.eventIndex ?? 0;
    const branch = trace.run.branches.findLast(
      ({ id, site, eventIndex }) =>
        eventIndex <= end && !!site && contains(context.program, site) && !plan.branchOverrides?.has(id),
    );
    if (!branch || trace.stopped) return null;
    plan = flipBranch(plan, branch);
  }
  return null;
}

/** Steers straight to a call, then retries with other choices at the branches that may have been in the way. */
function steerTo(goal: Node, basePlan: Plan, context: AnalysisContext): Trace | null {
  for (const { plan, commands } of attemptsFor(goal, basePlan, context))
    if (commands.some((command) => localSite(command) === goal))
      return execute(context, { ...plan, until: undefined });
  return null;
}

function* attemptsFor(goal: Node, basePlan: Plan, context: AnalysisContext): Generator<Trace> {
  const straight = execute(context, { ...basePlan, goal, until: statementAfter(goal) });
  yield straight;
  // The goal has turned out to be no command.
  if (straight.events.some(({ kind, site }) => kind === 'call' && site === goal)) return;
  // The last branches of a run that was cut short lie where its steps ran out, not in front of the goal.
  if (
    straight.run.isTruncated &&
    !straight.run.branches.some(({ site }) => site && isInSameFunction(site, goal))
  )
    return;
  const failing = failTo(goal, straight);
  if (failing) yield failing;
  const detours = Math.min(MAX_DETOURS, Math.ceil(STEPS_FOR_DETOURS / straight.run.steps));
  const latest = straight.run.branches.filter(({ loading }) => !loading).slice(-detours);
  const earlier = listGuessesBehindExit(goal, straight).slice(-detours);
  for (const branch of new Set([...latest.reverse(), ...earlier.reverse()]))
    yield execute(context, flipBranch(straight.plan, branch));
  // A validation that collects its complaints fails until all of them are skipped, so no single flip gets past it.
  if (latest.some(({ value }) => value)) yield execute(context, { ...straight.plan, skipsOptional: true });
}

/**
 * The guesses about the variables of the guard clause by which a run has left the goal's function. After `if (!kind && !tag) return`,
 * the guess that only `tag` is given makes every run take a later `if (!kind) return …`.
 */
function listGuessesBehindExit(goal: Node, trace: Trace): Branch[] {
  const guard = findTakenGuard(trace, (exit) => isInSameFunction(exit, goal));
  return (guard ? listGuessesAbout(guard.test, guard, trace) : []).filter(
    ({ site }) => site && isInSameFunction(site, goal),
  );
}

/** The `if` around the last of some jumps that a run has taken. */
function findTakenGuard({ run }: Trace, selects: (exit: Node) => boolean): TSESTree.IfStatement | undefined {
  const exit = [...run.reachedStatements.keys()].findLast((node) => isJump(node) && selects(node));
  return exit && ancestorsOf(exit).find((node) => node.type === 'IfStatement');
}

/** The guesses before a guard whose conditions share a name with some code. */
const listGuessesAbout = (code: Node, guard: Node, { run }: Trace): Branch[] =>
  run.branches.slice(0, run.reachedStatements.get(guard) ?? 0).filter(({ site }) => {
    const test = site?.type === 'IfStatement' ? site.test : site;
    return !!test && [...identifiersIn(code)].some((name) => identifiersIn(test).has(name));
  });

const isInSameFunction = (a: Node, b: Node): boolean => functionAround(a) === functionAround(b);

/** The statement after the outermost `if` around a call. A run that gets there has either made or missed the call. */
function statementAfter(call: Node): Node | undefined {
  let next: Node | undefined;
  for (let node = call; node.parent && !isFunction(node); node = node.parent)
    if (node.type === 'IfStatement' && node.parent.type === 'BlockStatement')
      next = node.parent.body[node.parent.body.indexOf(node) + 1] ?? next;
  return next;
}

const releasesAt = ({ commands }: Trace, call: Node): boolean =>
  commands.some((command) => localSite(command) === call && command.effects.some(({ keyState }) => keyState));

/** Reaches a release in a `catch` by failing the work under the lock. */
function failTo(goal: Node, trace: Trace): Trace | null {
  const clause = scanOf(trace.context).catches.find((each) => contains(each, goal));
  const left =
    trace.server.keyStates.find(({ holder }) => holder === 'A') ??
    (trace.plan.goal && trace.server.acquired[0]);
  const failingCall = clause && left ? lastCallCaughtBy(clause, trace, [left.acquire]) : null;
  return failingCall === null ? null : execute(trace.context, { ...trace.plan, failingCall });
}
