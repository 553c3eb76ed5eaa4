/**
 * Finds a run in which a request takes a given exit while it holds the lock. It replays the path up to the acquire and then heads for
 * the exit, so branches before the lock cost nothing.
 */
import type { Section } from '../../checkers/section/section.ts';
import { execute } from '../../explore/execute.ts';
import { lastCallCaughtBy } from '../../explore/failures.ts';
import { flipBranch, type Plan } from '../../explore/plan.ts';
import type { Trace } from '../../explore/trace.ts';
import { identifiersIn } from '../../interpreter/facts.ts';
import type { Branch } from '../../interpreter/run.ts';
import { runContended } from '../../lock/contended-run.ts';
import type { Command } from '../../models/redis/server.ts';
import {
  ancestorsInFunction,
  ancestorsOf,
  contains,
  functionAround,
  listFinalizedTries,
  type Node,
} from '../../syntax.ts';
import { isProtectedBy, type Stretch } from './open-exits.ts';

const MAX_RUNS = 6;

/**
 * - `unreachable`: no unknown condition leads there, as for the exit of a refused request
 * - `notFollowed`: too many conditions might
 */
export type Steered = Trace | 'unreachable' | 'notFollowed';

/** Follows the section's path up to the acquire and heads for the exit. Each further run flips one condition that may be in the way. */
export function steerToExit(exit: Node, stretch: Stretch, section: Section): Steered {
  const { baselineTrace, keyState } = section;
  const first = planFor(exit, stretch, section);
  const plans = first ? [first] : [];
  const flipped = new Set<string>();
  for (const [index, plan] of plans.entries()) {
    if (index === MAX_RUNS) return isForRefusal(exit, section) ? 'unreachable' : 'notFollowed';
    const trace = execute(baselineTrace.context, plan);
    const held = trace.server.acquired.find(({ acquire }) => acquire.site === keyState.acquire.site);
    if (!held) continue;
    if (trace.run.reachedStatements.has(exit)) return trace;
    for (const guess of listGuessesBefore(exit, stretch, trace, held.acquire.eventIndex))
      if (flipped.size < flipped.add(guess.id).size) plans.push(flipBranch(plan, guess));
  }
  return 'unreachable';
}

/** True if a refused request takes the exit. That explains it, where no flipped condition has led the holder there. */
const isForRefusal = (exit: Node, section: Section): boolean =>
  runContended(section).trace.run.reachedStatements.has(exit);

/** Null if no guess and no failure lies between the acquire and the exit, so that every run would repeat the section's own. */
function planFor(exit: Node, stretch: Stretch, section: Section): Plan | null {
  const { baselineTrace, keyState, release } = section;
  const { acquire } = keyState;
  const branchOverrides = new Map([
    ...(baselineTrace.plan.branchOverrides ?? []),
    ...pinBranchesUpTo(acquire, baselineTrace),
  ]);
  const plan = { ...baselineTrace.plan, branchOverrides, exit };
  const handler = ancestorsInFunction(exit).find(({ type }) => type === 'CatchClause');
  if (!handler)
    return listGuessesBefore(exit, stretch, baselineTrace, acquire.eventIndex).length > 0 ? plan : null;
  const failingCall = lastCallCaughtBy(handler, baselineTrace, [acquire, release ?? undefined]);
  return failingCall === null ? null : { ...plan, failingCall };
}

/** The choices that make another run take the same path to a command. */
export const pinBranchesUpTo = ({ eventIndex }: Command, { run }: Trace): Map<string, boolean> =>
  new Map(run.branches.filter((each) => each.eventIndex <= eventIndex).map(({ id, value }) => [id, value]));

/** The conditions of a statement that chooses among its parts. */
function testsOf(node: Node): Node[] {
  if (node.type === 'SwitchStatement')
    return [node.discriminant, ...node.cases.flatMap(({ test }) => test ?? [])];
  return 'test' in node && node.test && node.type !== 'SwitchCase' ? [node.test] : [];
}

/** The unknown conditions that may have kept a run from the exit, the latest first. */
function listGuessesBefore(exit: Node, { release }: Stretch, { run }: Trace, acquiredAt: number): Branch[] {
  const { reachedStatements, branches } = run;
  const guard = ancestorsInFunction(exit).find(
    (node) => testsOf(node).length > 0 && reachedStatements.has(node),
  );
  const tests = guard ? testsOf(guard) : [];
  const tries = listFinalizedTries(release);
  // Once the `try` of the release has begun, no guess can skip the release.
  const horizon = Math.min(
    ...[guard ?? exit, ...tries].map((node) => reachedStatements.get(node) ?? Infinity),
  );
  const names = tests.flatMap((test) => [...identifiersIn(test)]);
  const fn = functionAround(exit);
  return branches
    .filter(({ site, eventIndex, loading }, index) => {
      if (loading || !site) return false;
      if (site === guard || tests.some((test) => contains(test, site))) return true;
      if (index >= horizon || tries.some((statement) => isProtectedBy(statement, site))) return false;
      // A condition before the acquire matters if it settles a variable that the guard reads.
      return eventIndex > acquiredAt || (!!fn && contains(fn, site) && mentionsAny(site, names));
    })
    .reverse();
}

/** True if the statement around a condition, other than a guard clause, has one of the names. */
function mentionsAny(site: Node, names: readonly string[]): boolean {
  const statement =
    [site, ...ancestorsOf(site)].find(({ parent }) => parent?.type === 'BlockStatement') ?? site;
  return names.some((name) => identifiersIn(statement).has(name));
}
