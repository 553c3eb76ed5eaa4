/** Runs the paths of a program again on its fixed version. */
import { listBlockAcquires } from '../explore/acquire-calls.ts';
import { enclosingHandlers, findEntries, topLevelEntry, type Entry } from '../explore/entries.ts';
import { startRun } from '../explore/execute.ts';
import { blockEntries, enclosingLockMethods } from '../explore/inner-entries.ts';
import type { Plan, Step } from '../explore/plan.ts';
import { scanOf } from '../explore/prescan/scanned-files.ts';
import type { AnalysisContext, Trace } from '../explore/trace.ts';
import { childrenOf, type Node, type Program } from '../syntax.ts';

/** @param original a function that was an entry stays one, although a helper that the fix adds is not known to lead to Redis */
export function listEntries(context: AnalysisContext, original: ReadonlySet<Node>): Entry[] {
  const { program } = context;
  const { lockFunctions, acquireCalls, releaseCalls } = scanOf(context);
  const { module } = startRun(context, { steps: [] });
  return [
    ...findEntries(
      module,
      new Set([...lockFunctions, ...[...original].map((fn) => findCounterpart(fn, program))]),
    ),
    ...enclosingHandlers(acquireCalls),
    ...enclosingLockMethods([...acquireCalls, ...releaseCalls]),
    ...blockEntries(listBlockAcquires(context), releaseCalls),
    topLevelEntry(program),
  ];
}

/** The same trace, with a plan that takes each of its branches. The default sides depend on the code in them, which a fix changes. */
export const pinBranches = (trace: Trace): Trace => ({
  ...trace,
  plan: { ...trace.plan, branchOverrides: new Map(trace.run.branches.map(({ id, value }) => [id, value])) },
});

/** The same plan with the entries of the fixed program; null if one of them is gone. */
export function translatePlan(plan: Plan, entries: readonly Entry[], program: Program): Plan | null {
  const steps: Step[] = [];
  for (const step of plan.steps) {
    const entry = 'entry' in step ? entries.find((other) => isSameEntry(step.entry, other)) : null;
    if (entry === undefined) return null;
    steps.push(entry ? { ...step, entry } : step);
  }
  const { goal, exit, until } = plan;
  return {
    ...plan,
    steps,
    ...(goal && { goal: findCounterpart(goal, program) }),
    exit: exit && findCounterpart(exit, program),
    until: until && findCounterpart(until, program),
  };
}

/** The node of the fixed program that has the same type and most nearly the same range. */
function findCounterpart(old: Node, program: Program): Node {
  const [start, end] = old.range;
  const overlapping: Node[] = [program];
  for (const node of overlapping)
    overlapping.push(
      ...childrenOf(node).filter(
        (child) => Object.hasOwn(child, 'range') && child.range[0] < end && start < child.range[1],
      ),
    );
  const distance = ({ range }: Node): number => Math.abs(range[0] - start) + Math.abs(range[1] - end);
  return (
    overlapping.filter(({ type }) => type === old.type).sort((a, b) => distance(a) - distance(b))[0] ?? old
  );
}

/** An anonymous entry is named after its line, which an added import changes. */
const withoutLine = (name: string): string => name.replace(/\bline \d+/, '');

const isSameEntry = ({ owner, name, node }: Entry, other: Entry): boolean =>
  owner === other.owner &&
  withoutLine(name) === withoutLine(other.name) &&
  node.type === other.node.type &&
  (node.type === 'Program' || Math.abs(node.range[0] - other.node.range[0]) < 1);
