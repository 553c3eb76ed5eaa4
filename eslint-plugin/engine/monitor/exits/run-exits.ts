/** Collects a run for each way in which a request can leave a critical section without passing its release. */
import type { Section } from '../../checkers/section/section.ts';
import { execute } from '../../explore/execute.ts';
import { flipBranch } from '../../explore/plan.ts';
import { localSite } from '../../explore/sites.ts';
import type { Trace } from '../../explore/trace.ts';
import { derivesFrom } from '../../interpreter/values.ts';
import { listVariableParts } from '../../lock/stored-value.ts';
import { ancestorsInFunction, contains, type Node } from '../../syntax.ts';
import { listOpenExits, listStretches, type Stretch } from './open-exits.ts';
import { steerToExit } from './steer-to-exit.ts';

export interface ExitRun {
  /** Null if no run could be steered to the exit. */
  readonly trace: Trace | null;
  /** The jump that the run was steered to. */
  readonly exit?: Node;
  /** The condition around the release that the run has flipped. */
  readonly skipsRelease?: Node;
}

/** @param known the paths that exploration has found. An exit that one of them takes needs no run of its own. */
export function runExits(section: Section, known: readonly Trace[]): ExitRun[] {
  const runs: ExitRun[] = known.map((trace) => ({ trace }));
  if (section.baselineTrace.context.hasThreads) return runs;
  for (const stretch of listStretches(section)) {
    for (const exit of listOpenExits(stretch).filter((jump) => !endsErrorHandler(jump))) {
      const found =
        known.find((trace) => takesExit(trace, exit, section)) ?? steerToExit(exit, stretch, section);
      if (found !== 'unreachable') runs.push({ trace: found === 'notFollowed' ? null : found, exit });
    }
    runs.push(...skipRelease(stretch, section));
  }
  return runs;
}

/** A place in another file's function is shown at the call that leads there. */
export const localSiteOf = (node: Node, { baselineTrace, keyState }: Section): Node =>
  contains(baselineTrace.context.program, node) ? node : localSite(keyState.acquire);

/** The usual way out of a `catch` is taken by the runs in which the work fails. */
const endsErrorHandler = ({ parent }: Node): boolean => parent?.parent?.type === 'CatchClause';

/** With several acquires at one site, the statement may have been reached while another key was held. */
function takesExit({ run, server, stopped }: Trace, exit: Node, { keyState }: Section): boolean {
  const [held, another] = server.acquired.filter(({ acquire }) => acquire.site === keyState.acquire.site);
  return (
    !stopped && !another && held?.symbolicKey === keyState.symbolicKey && run.reachedStatements.has(exit)
  );
}

/** The other side of each unknown condition around the release. A test of the token is an owner check, and without a client nothing can be released. */
function skipRelease({ release, start }: Stretch, section: Section): ExitRun[] {
  const { baselineTrace, keyState } = section;
  const { context, plan, run } = baselineTrace;
  const guards = ancestorsInFunction(release)
    .filter((node) => node.type === 'IfStatement')
    .filter(({ range, test }) => range[0] >= start && !contains(test, release));
  const clients = [keyState.acquire, section.release].flatMap((command) => command?.receiver ?? []);
  const needed = [...listVariableParts(keyState.value), ...clients];
  return run.branches.flatMap((branch) => {
    const { site, condition, eventIndex } = branch;
    const guard = guards.find((node) => node === site || (site && contains(node.test, site)));
    return guard &&
      eventIndex > keyState.acquire.eventIndex &&
      !needed.some((part) => derivesFrom(condition, part))
      ? { trace: execute(context, flipBranch(plan, branch)), skipsRelease: guard.test }
      : [];
  });
}
