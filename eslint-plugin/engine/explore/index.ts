/** Explores a file: each entry on its default path, with single branches flipped, towards unreached calls, and in pairs. */
import type { Branch } from '../interpreter/run.js';
import { derivesFrom } from '../interpreter/values.js';
import { OPAQUE_WRAPPER } from '../models/opaque-wrapper.js';
import {
  ancestorsOf,
  exitsBlock,
  isFunction,
  isWithin,
  nodesBetween,
  nodesWithin,
  type Node,
} from '../syntax.js';
import { mayBeLock } from './candidates.js';
import { enclosingHandlers, findEntries, topLevelEntry, type Entry } from './entries.js';
import { pathsToUnreached } from './goals.js';
import { blockEntries, enclosingLockMethods } from './inner-entries.js';
import { callStack, comparesToken } from './key-context.js';
import { explorePairs } from './pairs.js';
import { forwardsCommand, unreachedBy, withEntryBudget, type Path } from './path.js';
import { prescan, type Prescan } from './prescan/index.js';
import { returnedBy } from './returned.js';
import { execute, flipBranch, startRun, type AnalysisContext, type Plan, type Trace } from './trace.js';

/** Branches flipped per entry, one at a time. */
const MAX_FLIPS = 10;
/** Shared by the entries that show no sign of a lock. */
const STEPS_FOR_CACHE_ENTRIES = 3_000;
/** In longer runs, only the branches that can change the lock's commands are flipped. */
const SHORT_RUN_STEPS = 200;

export interface Paths {
  readonly single: readonly Path[];
  /** Lazily runs two entries in sequence, where the second may act on a key that the first left held. */
  readonly pairs: () => Iterable<Trace>;
}

export function explore(context: AnalysisContext): Paths {
  const { program, budget } = context;
  const { lockFunctions, suspectFunctions, lockCalls, acquireCalls, releaseCalls, acquiresAtTopLevel } =
    prescan(program);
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
  if (acquiresAtTopLevel) entries.push(topLevelEntry(program));
  entries.sort((a, b) => rankOf(a, acquireCalls) - rankOf(b, acquireCalls) || sizeOf(a) - sizeOf(b));
  enter(entries, (node) => nodesWithin(node, acquireCalls, releaseCalls, suspectFunctions).length > 0);
  enter(enclosingHandlers(unreachedBy(single, acquireCalls)));
  enter(
    enclosingLockMethods([...acquireCalls, ...releaseCalls]).filter((entry) => !isEntered(entry, single)),
  );
  single.push(...flippedPaths(single, context));
  single.push(...pathsToUnreached(single, context));
  // A run that was cut short has not seen how its lock ends.
  const finished = single.filter(({ trace }) => trace.stopped === null);
  enter(
    blockEntries(unreachedBy(finished, acquireCalls), releaseCalls),
    (node) => nodesWithin(node, lockCalls).length > 0,
  );
  return { single, pairs: () => explorePairs(context, single) };
}

/** The default path through an entry, and through the functions that it returns. */
function defaultPaths(entry: Entry, context: AnalysisContext): Path[] {
  const { lockFunctions } = prescan(context.program);
  const after = (trace: Trace): Trace[] =>
    returnedBy(trace, lockFunctions).map((step) =>
      execute(context, { ...trace.plan, steps: [...trace.plan.steps, step] }),
    );
  const first = firstRun(entry, context);
  return [first, ...after(first).flatMap((second) => [second, ...after(second)])].map((trace) => ({
    entry,
    trace,
  }));
}

/** Retries in isolation if imports keep the run from this file's commands, by using up the steps or by exporting a stub. */
function firstRun(entry: Entry, context: AnalysisContext): Trace {
  const { acquireCalls, releaseCalls } = prescan(context.program);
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

/** The default paths with one branch flipped. Every entry gets its first flip before any gets its second. */
export function* flippedPaths(defaults: readonly Path[], context: AnalysisContext): Generator<Path> {
  const flips = defaults
    .filter(isWorthFlipping)
    .map((path) => ({ path, branches: branchesToFlip(path.trace, context) }));
  for (let index = 0; index < MAX_FLIPS; index++)
    for (const { path, branches } of flips) {
      const branch = branches[index];
      const trace =
        branch &&
        (path.trace.run.steps < SHORT_RUN_STEPS || mayAffectLock(branch, path.trace)) &&
        withEntryBudget(path, 'flips', () => execute(context, flipBranch(path.trace.plan, branch)));
      if (trace) yield { entry: path.entry, trace };
    }
}

/** False for a branch in a function that has nothing to do with Redis, and for one that only selects data. */
function mayAffectLock({ site, condition }: Branch, { context: { program }, commands }: Trace): boolean {
  if (!site || !isWithin(program, site)) return true;
  const { lockFunctions, transitiveAcquireCalls, releaseCalls } = prescan(program);
  const ancestors = ancestorsOf(site);
  const fn = ancestors.findLast(isFunction);
  if (fn && !lockFunctions.has(fn))
    return commands.some(({ reply }) => reply && derivesFrom(condition, reply));
  const user = ancestors.find(({ type }) => type !== 'LogicalExpression' && type !== 'ConditionalExpression');
  if (user?.type !== 'Property' && user?.type !== 'TemplateLiteral') return true;
  const statement = ancestors.find(({ type }) => /Statement$|Declaration$/.test(type)) ?? program;
  return nodesWithin(statement, transitiveAcquireCalls, releaseCalls).length > 0;
}

function isWorthFlipping(path: Path): boolean {
  const { entry, trace } = path;
  if (trace.plan.steps.length > 1 || trace.stopped) return false;
  const { acquireCalls, keyedCalls } = prescan(trace.context.program);
  const calls = nodesWithin(entry.node, acquireCalls, trace.commands.length > 0 ? keyedCalls : []);
  return calls.length > 0 && !forwardsCommand(path, acquireCalls) && !onlyCaches(path, calls);
}

/** True if the path reached every possible acquire, and all of them were cache writes. */
function onlyCaches(path: Path, calls: readonly Node[]): boolean {
  const { trace } = path;
  const { acquired } = trace.server;
  if (
    acquired.length === 0 ||
    acquired.some((keyState) => mayBeLock(trace, keyState)) ||
    trace.commands.some(comparesToken)
  )
    return false;
  return unreachedBy([path], calls).length === 0;
}

/** Runs known plans instead of exploring. */
export const replayPlans = (context: AnalysisContext, plans: readonly Plan[]): Paths => ({
  single: plans.flatMap((plan): Path[] => {
    const [first] = plan.steps;
    return first && 'entry' in first ? [{ entry: first.entry, trace: execute(context, plan) }] : [];
  }),
  pairs: () => [],
});

/** The branches of a trace that are worth flipping, one per site. */
export function branchesToFlip(
  { plan, run, commands }: Trace,
  { program }: AnalysisContext,
): readonly Branch[] {
  const sites = new Set<Node>();
  const [first] = plan.steps;
  const untilRedis = commands[0]?.eventIndex ?? Infinity;
  const replies = commands.flatMap(({ reply }) => reply ?? []);
  const scan = prescan(program);
  const candidates = run.branches.filter(({ site, loading, eventIndex, condition }) => {
    if (loading || (site && sites.has(site))) return false;
    // Another file's branches are explored when that file is analysed, unless they depend on a Redis reply.
    if (site && !isWithin(program, site) && !replies.some((reply) => derivesFrom(condition, reply)))
      return false;
    if (site) sites.add(site);
    const isLate = eventIndex > untilRedis || !first || !('entry' in first);
    return !site || isLate || !isEarlyReturn(site, first.entry, scan);
  });
  // Branches that contain a release come first: `if (isDone) { await redis.del(lockKey); return }`.
  const containsRelease = ({ site }: Branch): boolean =>
    site?.type === 'IfStatement' && nodesWithin(site, scan.releaseCalls).length > 0;
  return [...candidates.filter(containsRelease), ...candidates.filter((branch) => !containsRelease(branch))];
}

/**
 * True for a guard clause without a lock operation, such as `if (!user) return`. Before the acquire, taking it shows
 * nothing.
 */
function isEarlyReturn(
  site: Node,
  { node }: Entry,
  { transitiveAcquireCalls, releaseCalls }: Prescan,
): boolean {
  if (site.type !== 'IfStatement' || !exitsBlock(site.consequent)) return false;
  if (!isFunction(node) || node.body.type !== 'BlockStatement' || !node.body.body.includes(site))
    return false;
  return nodesWithin(site, transitiveAcquireCalls, releaseCalls).length === 0;
}

/** Entries that contain an acquire come first, because they show the lock with the least code around it. */
const rankOf = ({ node }: Entry, acquireCalls: readonly Node[]): number =>
  nodesBetween(acquireCalls, ...node.range).length > 0 ? 0 : 1;

const sizeOf = ({ node: { range } }: Entry): number => range[1] - range[0];
