/** Tries a repair: runs the repaired program, and compares what others see of it with what they saw before. */
import { checkPaths } from '../checkers/check-paths.js';
import type { AnalysisResult, Finding, LockOnPath } from '../checkers/findings.js';
import { isAcquiredElsewhere } from '../classify/acquired-elsewhere.js';
import { enclosingHandlers, findEntries, topLevelEntry, type Entry } from '../explore/entries.js';
import { replayPlans } from '../explore/index.js';
import { enclosingLockMethods } from '../explore/inner-entries.js';
import { hasEffect, isPartOfAcquire, stepIndexOf } from '../explore/key-context.js';
import { callSitesOf, unreachedBy } from '../explore/path.js';
import { prescan } from '../explore/prescan/index.js';
import {
  createContext,
  execute,
  startRun,
  withoutFaults,
  type AnalysisContext,
  type Host,
  type Plan,
  type Step,
  type Trace,
} from '../explore/trace.js';
import { hasFresh } from '../interpreter/values.js';
import type { Defect } from '../knowledge/defects.js';
import { patternOf } from '../models/redis/keys.js';
import type { Command } from '../models/redis/server.js';
import type { Node, Program } from '../syntax.js';

export interface FixedProgram {
  /** Its nodes have the places of the text before; what is new stands between them. */
  readonly program: Program;
  /** What was changed, as places of the text before. */
  readonly changed: readonly (readonly [start: number, end: number])[];
  /** What it may bring to light, and leaves to people. */
  readonly leaves?: readonly Defect[];
}

export interface FixVerification {
  /** Is a defect gone, with no new one in its place, and is the lock still given back? */
  readonly removesFinding: (finding: Finding) => boolean;
  /** Does all else stay as it was: alone, while another request holds the lock, and while Redis can't be reached? */
  readonly preservesBehaviour: (finding: Finding) => boolean;
}

/** What can be said of a lock only once it compares its token, and advice that hangs on which ways were found. */
const FOLLOW_UP_DEFECTS: ReadonlySet<Defect> = new Set<Defect>([
  'handWritten',
  'leavesLocked',
  'throwsLocked',
  'uncheckedRelease',
  'unguardedWrite',
]);
/** Ways through the changed places that are compared. */
const MAX_PATHS = 4;

export function verifyFix(analysis: AnalysisResult, repaired: FixedProgram, host: Host): FixVerification {
  const before = countOf(analysis.findings);
  const young = createContext(repaired.program, host);
  const entries = entriesIn(young);
  const isChanged = ({ range: [at] }: Node): boolean =>
    !Number.isInteger(at) || repaired.changed.some(([start, end]) => at >= start && at < end);
  const isTouched = ({ commands }: Trace): boolean => commands.some(({ site }) => isChanged(site));

  const known = new Set(analysis.locks.map(({ keyState }) => keyState.pattern));
  const judged = new Map<string, AnalysisResult>();
  const judgedFor = ({ defect, keyState: { pattern } }: Finding): AnalysisResult => {
    const skips = new Set([...FOLLOW_UP_DEFECTS].filter((other) => other !== defect));
    const id = [pattern, ...skips].join();
    let found = judged.get(id);
    if (!found) {
      // A lock that another file takes is looked for anew.
      const plans = pathsTo(pattern, analysis, isTouched).flatMap(
        ({ plan }) => planFor(plan.preheld ? withoutFaults(plan) : plan, entries) ?? [],
      );
      judged.set(id, (found = checkPaths(young, replayPlans(young, plans), { known, skips })));
    }
    return found;
  };
  const givesBack = ({ baselineTrace, keyState }: Finding, locks: readonly LockOnPath[]): boolean => {
    const plan = planFor(baselineTrace.plan, entries);
    if (plan === null) return false;
    // Another way may lead there now: a condition on the token has another name.
    const isEnded = (lock: LockOnPath): boolean =>
      lock.keyState.pattern === keyState.pattern && lock.uses.some((use) => hasEffect(use, 'delete'));
    return locks.some(isEnded) || leftBy(execute(young, plan)) <= leftBy(baselineTrace);
  };
  const staysAlike = (trace: Trace, pattern: string): boolean => {
    const plan = planFor(trace.plan, entries);
    if (!plan) return false;
    const side = (baselineTrace: Trace): Side => ({
      baselineTrace,
      replay: (change) => execute(baselineTrace.context, { ...baselineTrace.plan, ...change }),
      isOwn: ({ site, args }) => isChanged(site) || args.some((arg) => patternOf(arg) === pattern),
      isNew: isChanged,
    });
    return isSame(side(trace), side(execute(young, plan)));
  };
  /** The findings of one lock share their repair, and ask the same of it. */
  const kept = new Map<Trace, Map<string, boolean>>();
  return {
    removesFinding: (finding) => {
      const { findings, locks } = judgedFor(finding);
      const after = countOf(findings);
      const added = (one: Finding): number => (after.get(idOf(one)) ?? 0) - (before.get(idOf(one)) ?? 0);
      const isLeft = ({ defect }: Finding): boolean =>
        FOLLOW_UP_DEFECTS.has(defect) || !!repaired.leaves?.includes(defect);
      const isNoWorse = findings.every((one) => isLeft(one) || added(one) <= 0);
      const isStill = findings.some(
        (one) => idOf(one) === idOf(finding) && one.site.range[0] === finding.site.range[0],
      );
      return isNoWorse && added(finding) < 0 && !isStill && givesBack(finding, locks);
    },
    preservesBehaviour: (finding) => {
      const ways = new Set(
        [finding.baselineTrace, ...analysis.traces].filter(
          (trace) => trace.stopped === null && isTouched(trace),
        ),
      );
      return [...ways].slice(0, MAX_PATHS).every((trace) => {
        const { pattern } = finding.keyState;
        const answers = kept.get(trace) ?? new Map<string, boolean>();
        const answer = answers.get(pattern) ?? staysAlike(trace, pattern);
        kept.set(trace, answers.set(pattern, answer));
        return answer;
      });
    },
  };
}

/**
 * The ways that lead to a lock, or through what was changed; all others are as they were. Of those without a defect, the shortest
 * ones are enough that get to each call which changes the lock.
 */
function pathsTo(
  pattern: string,
  { locks, findings }: AnalysisResult,
  isTouched: (way: Trace) => boolean,
): Trace[] {
  const matters = ({ keyState, baselineTrace }: LockOnPath | Finding): boolean =>
    keyState.pattern === pattern || isTouched(baselineTrace);
  const ways = new Set(findings.filter(matters).map(({ baselineTrace }) => baselineTrace));
  for (const { keyState, faultTrace } of findings)
    if (faultTrace && keyState.pattern === pattern && isFirstRun(faultTrace)) ways.add(faultTrace);
  const shortestFirst = locks
    .filter(matters)
    .sort((a, b) => a.baselineTrace.run.steps - b.baselineTrace.run.steps);
  for (const { baselineTrace, keyState, uses } of shortestFirst) {
    const changes = uses.flatMap((use) => (hasEffect(use, 'read') ? [] : use.command));
    const calls = [...(isAcquiredElsewhere(keyState) ? [] : [keyState.acquire]), ...changes].flatMap(
      callSitesOf,
    );
    // A release by itself does not show whether it gets the token that was stored.
    const alike = [...ways]
      .filter(({ plan }) => !plan.preheld || baselineTrace.plan.preheld)
      .map((trace) => ({ trace }));
    if (unreachedBy(alike, calls).length > 0) ways.add(baselineTrace);
  }
  return [...ways];
}

/** A way through the program on which nothing was made to happen. */
const isFirstRun = ({ plan: { interleaving, failingCall } }: Trace): boolean =>
  !interleaving && failingCall === undefined;

/** How many locks are still held at the end. */
const leftBy = ({ server }: Trace): number => server.keyStates.filter(({ holder }) => holder === 'A').length;

const idOf = ({ defect, keyState }: Finding): string => `${defect} ${keyState.pattern}`;

function countOf(findings: readonly Finding[]): ReadonlyMap<string, number> {
  const counts = new Map<string, number>();
  for (const finding of findings) {
    const id = idOf(finding);
    counts.set(id, (counts.get(id) ?? 0) + 1);
  }
  return counts;
}

function entriesIn(context: AnalysisContext): Entry[] {
  const { program, names } = context;
  const { lockFunctions, acquireCalls, releaseCalls } = prescan(program, names.wrappers);
  const { module } = startRun(context, { steps: [] });
  return [
    ...findEntries(module, lockFunctions),
    ...enclosingHandlers(acquireCalls),
    ...enclosingLockMethods([...acquireCalls, ...releaseCalls]),
    topLevelEntry(program),
  ];
}

/** The same way through the repaired program; null where one of its entries is gone. */
function planFor(plan: Plan, entries: readonly Entry[]): Plan | null {
  const steps: Step[] = [];
  for (const step of plan.steps) {
    const entry = 'entry' in step ? entries.find((other) => isAlike(step.entry, other)) : null;
    if (entry === undefined) return null;
    steps.push(entry ? { entry } : step);
  }
  return { ...plan, steps };
}

const isAlike = (entry: Entry, other: Entry): boolean =>
  entry.owner === other.owner &&
  entry.node.type === other.node.type &&
  (entry.node.type === 'Program' || entry.node.range[0] === other.node.range[0]);

/** One of two programs that should do the same. */
interface Side {
  readonly baselineTrace: Trace;
  readonly replay: (change: Partial<Plan>) => Trace;
  /** Is a command about the lock? These may differ. */
  readonly isOwn: (command: Command) => boolean;
  /** Does the repair bring or take a place? */
  readonly isNew: (site: Node) => boolean;
}

function isSame(before: Side, after: Side): boolean {
  const baselineTrace = shownBy(after, after.baselineTrace);
  if (!equal(shownBy(before, before.baselineTrace), baselineTrace)) return false;
  const moments = faultsFor(after);
  return faultsFor(before).every((moment, index) => {
    const [was, is] = [shownAt(before, moment), shownAt(after, moments[index] ?? null)];
    return equal(was, is) || (index >= AFTER_WORK && isSparedRequest(was, is, baselineTrace));
  });
}

/** What is seen when something happens; null where nothing does. */
const shownAt = (side: Side, moment: Partial<Plan> | null): string[] =>
  shownBy(side, moment ? side.replay(moment) : side.baselineTrace);

const AFTER_WORK = 2;

/** The lock is busy; Redis can't be reached from the start; nor once the work is done; nor by what the repair changes. */
function faultsFor({ baselineTrace, isOwn, isNew }: Side): (Partial<Plan> | null)[] {
  const own = baselineTrace.commands.filter(isOwn);
  const taking = own.find(({ effects }) => effects.some(({ kind }) => kind === 'acquire'));
  const keyState = taking?.effects.find(({ kind }) => kind === 'acquire')?.keyState;
  const later = own.filter(
    (command) =>
      command.number > (taking?.number ?? -1) &&
      !command.effects.some((effect) => keyState && isPartOfAcquire({ command, effect }, keyState)),
  );
  // Whoever could not take the lock does not go on to give it back.
  const steps = baselineTrace.plan.steps.slice(0, taking ? stepIndexOf(baselineTrace, taking) + 1 : 0);
  const downAt = (command: Command | undefined): Partial<Plan> | null =>
    command ? { outage: [command.number, Infinity] } : null;
  return [
    taking ? { steps, interleaving: { at: taking.number, when: 'alreadyHeld' } } : null,
    taking ? { steps, outage: [taking.number, Infinity] } : null,
    downAt(later[0]),
    downAt(later.findLast(({ site }) => isNew(site))),
  ];
}

/** What others see, but for the commands of the lock itself. */
function shownBy({ isOwn, isNew, baselineTrace }: Side, { events, commands }: Trace): string[] {
  const own = new Set(commands.filter(isOwn).map((command) => command.eventIndex));
  const tokens = holdsTaken(baselineTrace).flatMap(({ value }) => (hasFresh(value) ? [value.id] : []));
  const named = (id: string): string => tokens.reduce((text, token) => text.replaceAll(token, '‹token›'), id);
  return events.flatMap(({ kind, id, name, site }, index) =>
    own.has(index) || name === 'lost' || (kind === 'write' && isNew(site)) ? [] : [`${kind} ${named(id)}`],
  );
}

const holdsTaken = ({ commands }: Trace): Trace['server']['keyStates'] =>
  commands.flatMap(({ effects }) =>
    effects.flatMap(({ kind, keyState }) => (kind === 'acquire' && keyState ? [keyState] : [])),
  );

const equal = (some: readonly string[], others: readonly string[]): boolean =>
  some.length === others.length && some.every((one, index) => one === others[index]);

/**
 * The work was done, and only the release found no server. A request that failed for that may now go on to its end, since the lock
 * runs out by itself; whoever heard of the error in between still has to.
 */
const isSparedRequest = (
  before: readonly string[],
  after: readonly string[],
  baselineTrace: readonly string[],
): boolean =>
  before.at(-1) === 'throw throws ‹unreachable›' &&
  equal(before.slice(0, -1), after.slice(0, before.length - 1)) &&
  equal(after, baselineTrace);
