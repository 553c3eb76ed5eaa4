/** Explores the other side of single branches, where that can change what happens to a lock. */
import { constructedIn } from '../interpreter/facts.ts';
import type { Branch } from '../interpreter/run.ts';
import { derivesFrom } from '../interpreter/values.ts';
import type { KeyState } from '../models/redis/server.ts';
import {
  ancestorsOf,
  childrenOf,
  contains,
  exitsBlock,
  isFunction,
  nodesWithin,
  type Node,
} from '../syntax.ts';
import { findSectionCall, passesRecordTo } from './called-sections.ts';
import { mayBeLock } from './candidates.ts';
import { comparesToken, creationKind } from './commands.ts';
import type { Entry } from './entries.ts';
import { execute } from './execute.ts';
import { forwardsCommand, unreachedBy, withEntryBudget, type Path } from './path.ts';
import { flipBranch } from './plan.ts';
import type { Prescan } from './prescan/index.ts';
import { scanOf } from './prescan/scanned-files.ts';
import type { AnalysisContext, Trace } from './trace.ts';

/** Branches flipped per entry, one at a time. */
const MAX_FLIPS = 10;

/** In longer runs, only the branches that can change the lock's commands are flipped. */
const SHORT_RUN_STEPS = 200;

/** The default paths with one branch flipped. Every entry gets its first flip before any gets its second. */
export function* flippedPaths(defaults: readonly Path[], context: AnalysisContext): Generator<Path> {
  const sections = new Set(
    defaults.flatMap(({ entry, trace }) =>
      listHeldLocks(trace).some((lock) => findSectionCall(trace, lock)?.fn === entry.node) ? entry.node : [],
    ),
  );
  const flips = defaults
    .filter((path) => isWorthFlipping(path, sections))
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

/** @param sections the critical sections that are entries. Their branches are flipped there, and not again for each caller. */
function isWorthFlipping(path: Path, sections: ReadonlySet<Node | null>): boolean {
  const { entry, trace } = path;
  if (trace.plan.steps.length > 1 || trace.stopped) return false;
  const { acquireCalls, keyedCalls } = scanOf(trace.context);
  const calls = nodesWithin(entry.node, acquireCalls, trace.commands.length > 0 ? keyedCalls : []);
  const isOfCallee = (lock: KeyState): boolean => {
    const call = findSectionCall(trace, lock);
    return (
      !!call &&
      call.fn !== entry.node &&
      (call.module.tag !== '' || sections.has(call.fn)) &&
      !passesRecordTo(call, trace)
    );
  };
  if (calls.length === 0) return !listHeldLocks(trace).every(isOfCallee);
  return !forwardsCommand(path, acquireCalls) && !onlyCaches(path, calls);
}

/** The keys that the run acquires and releases, whatever its helpers are called. */
const listHeldLocks = ({ server }: Trace): KeyState[] =>
  server.acquired.filter(
    (keyState) => creationKind(keyState) === 'acquire' && !server.keyStates.includes(keyState),
  );

/** True if the path reached every possible acquire, and all of them were cache writes. */
function onlyCaches(path: Path, calls: readonly Node[]): boolean {
  const { trace } = path;
  const { acquired } = trace.server;
  if (acquired.length === 0 || acquired.some((keyState) => mayBeLock(trace, keyState))) return false;
  return !trace.commands.some(comparesToken) && unreachedBy([path], calls).length === 0;
}

/** False for a branch in a function that has nothing to do with Redis, and for one that only selects data or skips work. */
function mayAffectLock({ site, condition, value }: Branch, { context, commands }: Trace): boolean {
  if (!site || !contains(context.program, site)) return true;
  const { lockFunctions, transitiveAcquireCalls, releaseCalls } = scanOf(context);
  const ancestors = ancestorsOf(site);
  const fn = ancestors.findLast(isFunction);
  if (fn && !lockFunctions.has(fn))
    return commands.some(({ reply }) => reply && derivesFrom(condition, reply));
  if (site.type === 'IfStatement')
    return !value || site.alternate !== null || !onlyWorks(site.consequent, context);
  const user = ancestors.find(({ type }) => type !== 'LogicalExpression' && type !== 'ConditionalExpression');
  if (user?.type !== 'Property' && user?.type !== 'TemplateLiteral') return true;
  const statement = ancestors.find(({ type }) => /Statement$|Declaration$/.test(type)) ?? context.program;
  return nodesWithin(statement, transitiveAcquireCalls, releaseCalls).length > 0;
}

/** True if a statement neither leaves, assigns nor operates on a lock. */
function onlyWorks(node: Node, context: AnalysisContext): boolean {
  if (/^(?:Return|Throw|Break|Continue|Assignment|Update)/.test(node.type)) return false;
  if (
    node.type === 'CallExpression' &&
    (node.callee.type === 'Identifier' || scanOf(context).relevantCalls.has(node))
  )
    return false;
  return childrenOf(node).every((child) => onlyWorks(child, context));
}

/** The branches of a trace that are worth flipping, one per site. */
export function branchesToFlip({ plan, run, commands }: Trace, context: AnalysisContext): readonly Branch[] {
  const sites = new Set<Node>();
  const [first] = plan.steps;
  const untilRedis = commands[0]?.eventIndex ?? Infinity;
  const replies = commands.flatMap(({ reply }) => reply ?? []);
  const scan = scanOf(context);
  const candidates = run.branches.filter(({ site, loading, eventIndex, condition }) => {
    if (loading || (site && sites.has(site))) return false;
    // Another file's branches are explored when that file is analysed, unless they depend on a Redis reply.
    const isForeign = !!site && !contains(context.program, site) && !choosesHelpers(site, context);
    if (isForeign && !replies.some((reply) => derivesFrom(condition, reply))) return false;
    if (site) sites.add(site);
    const isLate = eventIndex > untilRedis || !first || !('entry' in first);
    return !site || isLate || !isEarlyReturn(site, first.entry, scan);
  });
  // Branches that contain a release come first: `if (isDone) { await redis.del(lockKey); return }`.
  const containsRelease = ({ site }: Branch): boolean =>
    site?.type === 'IfStatement' && nodesWithin(site, scan.releaseCalls).length > 0;
  return [...candidates.filter(containsRelease), ...candidates.filter((branch) => !containsRelease(branch))];
}

/** True for a factory's `isHosted ? new HostedStore() : new LocalStore()`. Only its callers show what each of these classes does. */
function choosesHelpers(site: Node, { files }: AnalysisContext): boolean {
  const program = ancestorsOf(site).at(-1);
  const names = constructedIn(site.parent?.type === 'ConditionalExpression' ? site.parent : site);
  if (program?.type !== 'Program' || names.size < 2) return false;
  return scanOf({ files, program }).holders.filter((name) => names.has(name)).length > 1;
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
