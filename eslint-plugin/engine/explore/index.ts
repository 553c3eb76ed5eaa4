/** The ways through a program that may take a lock: each entry by itself, with each unknown condition turned, and two in a row. */
import type { Branch } from '../interpreter/run.js';
import { derivesFrom, type Value } from '../interpreter/values.js';
import { OPAQUE_WRAPPER } from '../models/opaque-wrapper.js';
import { exitsBlock, isFunction, isWithin, type Node } from '../syntax.js';
import { mayBeLock } from './candidates.js';
import { enclosingHandlers, findEntries, topLevelEntry, type Entry } from './entries.js';
import { pathsToUnreached } from './goals.js';
import { blockEntries, enclosingLockMethods } from './inner-entries.js';
import { callStack, comparesToken } from './key-context.js';
import { explorePairs } from './pairs.js';
import { callSitesOf, forwardsCommand, unreachedBy, type Path } from './path.js';
import { prescan, type Prescan } from './prescan/index.js';
import {
  execute,
  startRun,
  type AnalysisContext,
  type Plan,
  type ReturnedStep,
  type Trace,
} from './trace.js';

/** Conditions of one entry that are turned, one at a time. */
const MAX_FLIPS = 10;
const STEPS_FOR_PATHS = 20_000;
/** Kept for the locks that are left in a long file. */
const STEPS_FOR_FLIPS = 2_000;
const STEPS_FOR_GOALS = 10_000;
const STEPS_FOR_MIDDLES = 5_000;

export interface Paths {
  readonly single: readonly Path[];
  /** Two entries in turn: the second acts on what the first one holds. Run when somebody asks. */
  readonly pairs: () => Iterable<Trace>;
}

export function explore(context: AnalysisContext): Paths {
  const { lockFunctions, acquireCalls, releaseCalls, acquiresAtTopLevel } = prescan(context.program);
  const { module } = startRun(context, { steps: [] });
  const entries = [
    ...findEntries(module, lockFunctions),
    ...(acquiresAtTopLevel ? [topLevelEntry(context.program)] : []),
  ].sort((a, b) => distance(a, acquireCalls) - distance(b, acquireCalls) || sizeOf(a) - sizeOf(b));
  const through = (some: readonly Entry[]): Path[] => some.flatMap((entry) => defaultPaths(entry, context));
  const keep = (steps: number): void => {
    context.budget.steps = Math.max(context.budget.steps, steps);
  };
  keep(STEPS_FOR_PATHS);
  const single = through(entries);
  single.push(...through(enclosingHandlers(unreachedBy(single, acquireCalls))));
  single.push(
    ...through(
      enclosingLockMethods([...acquireCalls, ...releaseCalls]).filter((entry) => !isEntered(entry, single)),
    ),
  );
  keep(STEPS_FOR_FLIPS);
  single.push(...flippedPaths(single, context));
  keep(STEPS_FOR_GOALS);
  single.push(...pathsToUnreached(single, context));
  // What was given up on the way has not seen how the lock ends.
  const ended = single.filter(({ trace }) => trace.stopped === null);
  keep(STEPS_FOR_MIDDLES);
  single.push(...through(blockEntries(unreachedBy(ended, acquireCalls), releaseCalls)));
  return { single, pairs: () => explorePairs(context, single) };
}

/** The usual way through an entry, and through what it returns. */
function defaultPaths(entry: Entry, context: AnalysisContext): Path[] {
  if (context.budget.steps < 0) return [];
  const { lockFunctions } = prescan(context.program);
  const after = (trace: Trace): Trace[] =>
    returnedBy(trace, lockFunctions).map((step) =>
      execute(context, { ...trace.plan, steps: [...trace.plan.steps, step] }),
    );
  const usual = firstRun(entry, context);
  return [usual, ...after(usual).flatMap((made) => [made, ...after(made)])].map((trace) => ({
    entry,
    trace,
  }));
}

/** Other files may keep a run from the commands of this one: they take too long, or hand out a stand-in. Then it does without them. */
function firstRun(entry: Entry, context: AnalysisContext): Trace {
  const { acquireCalls, releaseCalls } = prescan(context.program);
  const own = [...acquireCalls, ...releaseCalls].filter((call) => isWithin(entry.node, call));
  const sent = ({ commands }: Trace): number =>
    own.filter((call) => commands.some((command) => callSitesOf(command).includes(call))).length;
  const whole = execute(context, { steps: [{ entry }] });
  if (whole.run.modules.size === 1 || own.length === 0 || (!whole.stopped && sent(whole) > 0)) return whole;
  const isolated = execute(context, { ...whole.plan, isolated: true });
  const isPlain = isolated.commands.every(({ library }) => library !== OPAQUE_WRAPPER);
  return isPlain && !isolated.stopped && sent(isolated) >= Math.max(sent(whole), 1) ? isolated : whole;
}

/** Has a way begun with this function, or gone on with it as a step of its own? */
const isEntered = ({ node }: Entry, paths: readonly Path[]): boolean =>
  paths.some(
    ({ entry, trace }) =>
      entry.node === node ||
      trace.events.some(({ scope }) =>
        callStack(scope).some(({ fn, site }) => fn === node && site?.type === 'Program'),
      ),
  );

/** The usual ways with one condition turned. Each entry has its turn before one has its second. */
function* flippedPaths(usual: readonly Path[], context: AnalysisContext): Generator<Path> {
  const { acquireCalls, keyedCalls } = prescan(context.program);
  const turned = usual
    .filter(
      ({ entry, trace }) =>
        trace.plan.steps.length === 1 &&
        !trace.stopped &&
        containsCall(entry, [...acquireCalls, ...(trace.commands.length > 0 ? keyedCalls : [])]) &&
        !forwardsCommand({ entry, trace }, acquireCalls) &&
        !onlyCaches({ entry, trace }, [...acquireCalls, ...keyedCalls]),
    )
    .map(({ entry, trace }) => ({ entry, plan: trace.plan, turns: branchesToFlip(trace, context) }));
  for (let turn = 0; turn < MAX_FLIPS; turn++)
    for (const { entry, plan, turns } of turned) {
      const branch = turns[turn];
      if (branch && context.budget.steps > 0)
        yield {
          entry,
          trace: execute(context, { ...plan, branchOverrides: new Map([[branch.id, !branch.value]]) }),
        };
    }
}

/** Has it made all calls that could take a lock, and were they all about a cache? */
function onlyCaches(path: Path, calls: readonly Node[]): boolean {
  const { entry, trace } = path;
  const { acquired } = trace.server;
  if (
    acquired.length === 0 ||
    acquired.some((keyState) => mayBeLock(trace, keyState)) ||
    trace.commands.some(comparesToken)
  )
    return false;
  return !unreachedBy([path], calls).some((call) => isWithin(entry.node, call));
}

/** Ways that are known already. */
export const replayPlans = (context: AnalysisContext, plans: readonly Plan[]): Paths => ({
  single: plans.flatMap((plan): Path[] => {
    const [first] = plan.steps;
    return first && 'entry' in first ? [{ entry: first.entry, trace: execute(context, plan) }] : [];
  }),
  pairs: () => [],
});

/** The conditions that a request could meet the other way round: each place once, however often it was passed. */
export function branchesToFlip(
  { plan, run, commands }: Trace,
  { program }: AnalysisContext,
): readonly Branch[] {
  const places = new Set<Node>();
  const [first] = plan.steps;
  const untilRedis = commands[0]?.eventIndex ?? Infinity;
  const replies = commands.flatMap(({ reply }) => reply ?? []);
  const scan = prescan(program);
  const turns = run.branches.filter(({ site, loading, eventIndex, condition }) => {
    if (loading || (site && places.has(site))) return false;
    // What another file does with other arguments is told there; what it finds in Redis may be anything.
    if (site && !isWithin(program, site) && !replies.some((reply) => derivesFrom(condition, reply)))
      return false;
    if (site) places.add(site);
    const isLate = eventIndex > untilRedis || !first || !('entry' in first);
    return !site || isLate || !isEarlyReturn(site, first.entry, scan);
  });
  // `if (isDone) { await redis.del(lockKey); return }`: where a lock is given back, there is most to see.
  const isTelling = ({ site }: Branch): boolean =>
    site?.type === 'IfStatement' && scan.releaseCalls.some((call) => isWithin(site, call));
  return [...turns.filter(isTelling), ...turns.filter((turn) => !isTelling(turn))];
}

/**
 * `if (!user) return` sends a request home. Before it has a lock, nothing comes of that, unless it gives one back:
 * `if (!token) return redis.del(key)`.
 */
function isEarlyReturn(
  site: Node,
  { node }: Entry,
  { transitiveAcquireCalls, releaseCalls }: Prescan,
): boolean {
  if (site.type !== 'IfStatement' || !exitsBlock(site.consequent)) return false;
  if (!isFunction(node) || node.body.type !== 'BlockStatement' || !node.body.body.includes(site))
    return false;
  return ![...transitiveAcquireCalls, ...releaseCalls].some((call) => isWithin(site, call));
}

/** Entries that hold a taking call themselves come first: they show a lock with the least around it. */
function distance({ node }: Entry, taking: readonly Node[]): number {
  const inside = taking.filter(({ range }) => range[0] >= node.range[0] && range[1] <= node.range[1]);
  return inside.length > 0 ? node.range[1] - node.range[0] : Number.MAX_SAFE_INTEGER;
}

const sizeOf = ({ node: { range } }: Entry): number => range[1] - range[0];

const containsCall = (entry: Entry, taking: readonly Node[]): boolean =>
  distance(entry, taking) < Number.MAX_SAFE_INTEGER;

/** Functions that an entry hands back for later: `const release = await acquire(key)`. */
function returnedBy(
  { plan, stepResults, events, commands, run }: Trace,
  leading: ReadonlySet<Node>,
): ReturnedStep[] {
  const result = stepResults[plan.steps.length - 1]?.result;
  // `return this`, `return new Client(options)`: where it holds no lock yet, its methods are entries by themselves.
  const isServed = [...run.services.values()].some(
    (service) => service === result || (commands.length === 0 && isAlike(service, result)),
  );
  if (isServed) return [];
  // `return [release, error]`
  if (result?.kind === 'list')
    return result.items.flatMap((value, item) =>
      within(value, events, leading).map((step) => ({ ...step, item })),
    );
  return within(result, events, leading);
}

/** Are both made by the same class? */
const isAlike = (a: Value, b: Value | undefined): boolean =>
  a.kind === 'object' && b?.kind === 'object' && a.proto !== null && a.proto === b.proto;

function within(
  result: Value | undefined,
  events: Trace['events'],
  leading: ReadonlySet<Node>,
): ReturnedStep[] {
  const isLeading = (value: Value | undefined): boolean =>
    value?.kind === 'function' && leading.has(value.node);
  // `release.extend = () => …; return release`
  if (result?.kind === 'function')
    return [[null, result] as const, ...result.properties].flatMap(([returned, value]) =>
      isLeading(value) ? [{ returned }] : [],
    );
  // `descriptor.value = async function () { … }; return descriptor`
  if (result?.kind === 'unknown')
    return events.flatMap(({ kind, id, name, values }) =>
      kind === 'write' && id.startsWith(`${result.id}.${name}=`) && isLeading(values[0])
        ? [{ returned: name }]
        : [],
    );
  // `module.exports = (app) => class extends app.Controller { … }`
  const made = result?.kind === 'class' ? result.prototype : result;
  if (made?.kind !== 'object') return [];
  // `return new Handle(key, token)`: its methods know the key and the token of this lock.
  const { properties } = made === result && made.proto?.kind === 'object' ? made.proto : made;
  return [...properties].flatMap(([name, value]) => (isLeading(value) ? [{ returned: name }] : []));
}
