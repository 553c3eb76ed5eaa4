/** Runs the paths of a program again on its fixed version. */
import { enclosingHandlers, findEntries, topLevelEntry, type Entry } from '../explore/entries.js';
import { enclosingLockMethods } from '../explore/inner-entries.js';
import { prescan } from '../explore/prescan/index.js';
import { startRun, type AnalysisContext, type Plan, type Step } from '../explore/trace.js';

export function listEntries(context: AnalysisContext): Entry[] {
  const { program } = context;
  const { lockFunctions, acquireCalls, releaseCalls } = prescan(program);
  const { module } = startRun(context, { steps: [] });
  return [
    ...findEntries(module, lockFunctions),
    ...enclosingHandlers(acquireCalls),
    ...enclosingLockMethods([...acquireCalls, ...releaseCalls]),
    topLevelEntry(program),
  ];
}

/** The same plan with the entries of the fixed program; null if one of them is gone. */
export function translatePlan(plan: Plan, entries: readonly Entry[]): Plan | null {
  const steps: Step[] = [];
  for (const step of plan.steps) {
    const entry = 'entry' in step ? entries.find((other) => isSameEntry(step.entry, other)) : null;
    if (entry === undefined) return null;
    steps.push(entry ? { ...step, entry } : step);
  }
  return { ...plan, steps };
}

const isSameEntry = ({ owner, name, node }: Entry, other: Entry): boolean =>
  owner === other.owner &&
  name === other.name &&
  node.type === other.node.type &&
  (node.type === 'Program' || Math.abs(node.range[0] - other.node.range[0]) < 1);
