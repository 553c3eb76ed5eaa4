/** Explores a file: each entry on its default path, with single branches flipped, towards unreached calls, and in pairs. */
import { OPAQUE_WRAPPER } from '../models/opaque-wrapper.ts';
import { nodesBetween, nodesWithin, type Node } from '../syntax.ts';
import { listBlockAcquires } from './acquire-calls.ts';
import { callStack } from './call-stack.ts';
import { onlyStartsSections } from './called-sections.ts';
import { enclosingHandlers, findEntries, topLevelEntry, type Entry } from './entries.ts';
import { execute, startRun } from './execute.ts';
import { flippedPaths } from './flips.ts';
import { pathsThroughHelpers, pathsToExits, pathsToUnreached } from './goals.ts';
import { blockEntries, enclosingLockMethods } from './inner-entries.ts';
import { supplyOmittedTokens } from './omitted-tokens.ts';
import { explorePairs } from './pairs.ts';
import { unreachedBy, type Path } from './path.ts';
import type { Plan } from './plan.ts';
import { scanOf } from './prescan/scanned-files.ts';
import { returnedBy } from './returned.ts';
import type { AnalysisContext, Trace } from './trace.ts';

/** Shared by the entries that show no sign of a lock. */
const STEPS_FOR_CACHE_ENTRIES = 3_000;

export interface Paths {
  readonly single: readonly Path[];
  /** Lazily runs two entries in sequence, where the second may act on a key that the first left held. */
  readonly pairs: () => Iterable<Trace>;
}

export function explore(context: AnalysisContext): Paths {
  const { program, budget } = context;
  const { lockFunctions, suspectFunctions, lockCalls, acquireCalls, releaseCalls, locksAtTopLevel } =
    scanOf(context);
  const single: Path[] = [];
  const enter = (entries: readonly Entry[], isEssential: (node: Node) => boolean = () => true): void => {
    for (const entry of entries) {
      const run = (): Path[] => defaultPaths(entry, context);
      single.push(
        ...(isEssential(entry.node) ? run() : (budget.spend(entries, STEPS_FOR_CACHE_ENTRIES, run) ?? [])),
      );
    }
  };
  const entries = findEntries(startRun(context, { steps: [] }).module, lockFunctions);
  if (locksAtTopLevel) entries.push(topLevelEntry(program));
  entries.sort((a, b) => rankOf(a, acquireCalls) - rankOf(b, acquireCalls) || sizeOf(a) - sizeOf(b));
  enter(entries, (node) => nodesWithin(node, acquireCalls, releaseCalls, suspectFunctions).length > 0);
  enter(enclosingHandlers(unreachedBy(single, acquireCalls)));
  enter(
    enclosingLockMethods([...acquireCalls, ...releaseCalls]).filter((entry) => !isEntered(entry, single)),
  );
  single.push(...flippedPaths(single, context));
  single.push(...pathsToUnreached(single, context));
  single.push(...pathsThroughHelpers(single, context));
  single.push(...pathsToExits(single, context));
  // A run that was cut short has not seen how its lock ends.
  const finished = single.filter(({ trace }) => trace.stopped === null);
  enter(
    blockEntries(unreachedBy(finished, listBlockAcquires(context)), releaseCalls),
    (node) => nodesWithin(node, lockCalls).length > 0,
  );
  const completed = supplyOmittedTokens(single, context).filter(({ trace }) => !onlyStartsSections(trace));
  return { single: completed, pairs: () => explorePairs(context, completed) };
}

/** The default path through an entry, and through the functions that it returns. */
function defaultPaths(entry: Entry, context: AnalysisContext): Path[] {
  const after = (trace: Trace): Trace[] =>
    returnedBy(trace).map((step) => execute(context, { ...trace.plan, steps: [...trace.plan.steps, step] }));
  const first = firstRun(entry, context);
  return [first, ...after(first).flatMap((second) => [second, ...after(second)])].map((trace) => ({
    entry,
    trace,
  }));
}

/** Retries in isolation if imports keep the run from this file's commands, by using up the steps or by exporting a stub. */
function firstRun(entry: Entry, context: AnalysisContext): Trace {
  const { acquireCalls, releaseCalls } = scanOf(context);
  const own = nodesWithin(entry.node, acquireCalls, releaseCalls);
  const sent = ({ commands }: Trace): number =>
    own.filter((call) => commands.some((command) => command.callStack.includes(call))).length;
  const whole = execute(context, { steps: [{ entry }] });
  if (whole.run.modules.size === 1 || own.length === 0 || (!whole.stopped && sent(whole) > 0)) return whole;
  const isolated = execute(context, { ...whole.plan, isolated: true });
  const isPlain = isolated.commands.every(({ library }) => library !== OPAQUE_WRAPPER);
  return isPlain && !isolated.stopped && sent(isolated) >= Math.max(sent(whole), 1) ? isolated : whole;
}

/** True if the function has been a step of some path. */
const isEntered = ({ node }: Entry, paths: readonly Path[]): boolean =>
  paths.some(
    ({ entry, trace }) =>
      entry.node === node ||
      trace.events.some(({ scope }) =>
        callStack(scope).some(({ fn, site }) => fn === node && site?.type === 'Program'),
      ),
  );

/** Runs known plans instead of exploring. */
export const replayPlans = (context: AnalysisContext, plans: readonly Plan[]): Paths => ({
  single: plans.flatMap((plan): Path[] => {
    const [first] = plan.steps;
    return first && 'entry' in first ? [{ entry: first.entry, trace: execute(context, plan) }] : [];
  }),
  pairs: () => [],
});

/** Entries that contain an acquire come first, because they show the lock with the least code around it. */
const rankOf = ({ node }: Entry, acquireCalls: readonly Node[]): number =>
  nodesBetween(acquireCalls, ...node.range).length > 0 ? 0 : 1;

const sizeOf = ({ node: { range } }: Entry): number => range[1] - range[0];
