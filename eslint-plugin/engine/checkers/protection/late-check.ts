/**
 * Tells a check that stops the work after a loss from one that only follows it:
 *
 *     for (const row of rows) {                  for (const row of rows) await save(row);
 *       if (isLost) return;                      if (isLost) throw new Error('lost');
 *       await save(row);
 *     }
 */
import { callStack, enclosingHandler, listSites } from '../../explore/call-stack.ts';
import { flipBranch } from '../../explore/plan.ts';
import { isSettled, settledAt } from '../../explore/trace-queries.ts';
import type { Trace } from '../../explore/trace.ts';
import { countOccurrences } from '../../groups.ts';
import { identifiersIn } from '../../interpreter/facts.ts';
import type { Branch, TraceEvent } from '../../interpreter/run.ts';
import { partsOf, somePart, type Value } from '../../interpreter/values.ts';
import { hasEffect } from '../../lock/uses.ts';
import { listWorkEvents } from '../../lock/work.ts';
import { isAcquiredElsewhere, type Command } from '../../models/redis/server.ts';
import {
  ancestorsInFunction,
  contains,
  functionAround,
  isInErrorHandler,
  isInFinally,
  isLoop,
  lastName,
  nodesOfType,
  type Node,
} from '../../syntax.ts';
import type { KeyContext, Witness } from '../context.ts';

/** One path without a loss, and the same path with a refused renewal. */
interface LossRuns {
  readonly usual: Trace;
  readonly lost: Trace;
}

/** Each costs two runs. */
const MAX_LOOPS = 3;

/** By default, a loop with an unknown condition ends after its first round, and so has no step left that a loss could stop. */
export function* withFurtherRound(
  { usual, lost }: LossRuns,
  renewal: Command,
  { replay }: KeyContext,
): Generator<LossRuns> {
  const endsLoop = ({ site, value, eventIndex }: Branch): boolean =>
    !value && eventIndex > renewal.eventIndex && !!site?.parent && isLoop(site.parent);
  for (const exit of usual.run.branches.filter(endsLoop).slice(0, MAX_LOOPS)) {
    const longer = replay(flipBranch(usual.plan, exit));
    if (longer.commands[renewal.number]?.site === renewal.site && !longer.stopped)
      yield { usual: longer, lost: replay(flipBranch(lost.plan, exit)) };
  }
}

type LateCheck =
  /** The request starts a further step, the offence, and only then looks at the loss. */
  | { readonly goesOn: Witness & { readonly faulted: Trace } }
  /** No run shows that, but nothing was seen to stop this step either. */
  | { readonly unstopped: TraceEvent };

/** For a request that does react to a loss. Null if the reaction skips some work, or may do so. */
export function findLateCheck(runs: LossRuns, renewal: Command, lock: KeyContext): LateCheck | null {
  const { keyState, lifetime } = lock;
  if (lifetime !== 'section' || runs.usual.context.hasThreads || isAcquiredElsewhere(keyState)) return null;
  if (changesWork(runs, renewal, lock)) return null;
  const longer = [...withFurtherRound(runs, renewal, lock)];
  if (longer.some((each) => changesWork(each, renewal, lock))) return null;
  const [witness] = [runs, ...longer].flatMap(({ usual, lost }) =>
    listSteps(lost, renewal, lock)
      .filter((step) => usual.events.some(({ site }) => site === step.site))
      .map((step) => ({ usual, faulted: lost, offence: lost.events.indexOf(step) }))
      .filter(({ offence }) => offence > renewal.eventIndex),
  );
  const steps = listSteps(runs.usual, renewal, lock);
  const { names, tests } = findFlags(renewal, keyState.acquire);
  const givesFlag = ({ values }: TraceEvent): boolean => values.some((value) => holdsFlag(value, names));
  if (!steps[0] || steps.some(givesFlag) || tests.some((test) => mayGuardStep(test, runs.usual))) return null;
  // Code that the run has skipped may read a field or a variable of the module.
  const isShared = listAdded(runs.usual.events, runs.lost.events).some(({ kind }) => kind === 'write');
  if (isShared && tests.length === 0) return null;
  const isOwn = (test: Node): boolean =>
    callStack(keyState.acquire).some(({ fn }) => fn === functionAround(test));
  const isExact = witness && !isShared && tests.length > 0 && tests.every(isOwn);
  return isExact ? { goesOn: witness } : { unstopped: steps[0] };
}

/** The events of the second list that the first one lacks, by their place. */
function listAdded(before: readonly TraceEvent[], after: readonly TraceEvent[]): TraceEvent[] {
  const left = countOccurrences(before.map(({ site }) => site));
  const added: TraceEvent[] = [];
  for (const event of after) {
    const count = left.get(event.site) ?? 0;
    if (count === 0) added.push(event);
    else left.set(event.site, count - 1);
  }
  return added;
}

/** True if the loss skips a call, or adds one such as `abort()` before the last step has ended. */
function changesWork({ usual, lost }: LossRuns, renewal: Command, lock: KeyContext): boolean {
  const before = listWorkEvents(usual, lock.keyState, renewal.eventIndex);
  const after = listWorkEvents(lost, lock.keyState, renewal.eventIndex);
  if (listAdded(after, before).length > 0) return true;
  const added = listAdded(before, after);
  const steps = listSteps(lost, renewal, lock).filter((step) => !added.includes(step));
  const end = Math.max(...steps.map((step) => settledAt(step) ?? lost.events.indexOf(step)));
  return added.some((event) => lost.events.indexOf(event) < end);
}

/** The work under the lock that the request waits for, and that has not ended before the renewal. Clean-up is no step. */
function listSteps(trace: Trace, renewal: Command, { keyState, uses }: KeyContext): TraceEvent[] {
  const { acquire } = keyState;
  const release = trace.commands.find(
    ({ number, site }) =>
      number > renewal.number && uses.some((use) => use.command.site === site && hasEffect(use, 'delete')),
  );
  return listWorkEvents(trace, keyState, acquire.eventIndex, release?.eventIndex).filter(
    (event) =>
      (event.kind === 'command' || isSettled(event)) &&
      (settledAt(event) ?? trace.events.indexOf(event)) > renewal.eventIndex &&
      enclosingHandler(event.scope)?.fn === enclosingHandler(acquire)?.fn &&
      !listSites(event.site, event.scope).some(isInFinally),
  );
}

/** The variables and fields that the renewing code assigns, and the places at which the request reads them. */
function findFlags(renewal: Command, acquire: Command): { names: ReadonlySet<string>; tests: Node[] } {
  const holders = callStack(acquire).flatMap(({ fn }) => fn ?? []);
  const renewers = callStack(renewal).flatMap(({ fn }) => (fn && !holders.includes(fn) ? fn : []));
  const targets = (
    enclosingHandler(renewal) === enclosingHandler(acquire) ? [...holders, ...renewers] : renewers
  )
    .flatMap((fn) => nodesOfType(fn, 'AssignmentExpression'))
    .map(({ left }) => left);
  const names = new Set(targets.map(lastName));
  const isTest = (node: Node): boolean =>
    names.has(lastName(node)) &&
    !(node.parent?.type === 'VariableDeclarator' && node.parent.id === node) &&
    !(node.parent?.type === 'AssignmentExpression' && node.parent.left === node) &&
    !(node.parent?.type === 'MemberExpression' && node.parent.property === node) &&
    !renewers.some((fn) => contains(fn, node));
  return {
    names,
    tests: holders.flatMap((fn) => nodesOfType(fn, 'Identifier', 'MemberExpression')).filter(isTest),
  };
}

/** True for the argument of `work(() => isLost)` or `work(lease)`. */
const holdsFlag = (value: Value, names: ReadonlySet<string>): boolean =>
  somePart(
    value,
    (part) =>
      [...names].some((name) =>
        part.kind === 'function'
          ? identifiersIn(part.node).has(name)
          : part.kind === 'object' && part.properties.has(name),
      ),
    partsOf,
  );

/** True for a test that some rounds of a loop skip, and for one in front of a step that this path does not take. */
function mayGuardStep(test: Node, { run }: Trace): boolean {
  const around = ancestorsInFunction(test);
  const check = around.find((node) => node.type === 'IfStatement');
  return (
    around.some(isLoop) ||
    nodesOfType(functionAround(test) ?? test, 'AwaitExpression').some(
      ({ argument, range }) =>
        range[0] > (check ?? test).range[1] &&
        argument.type === 'CallExpression' &&
        !run.reachedCalls.has(argument) &&
        !isInErrorHandler(argument),
    )
  );
}
