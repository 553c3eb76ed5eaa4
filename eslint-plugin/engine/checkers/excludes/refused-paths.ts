/** Replays a refusal on the other paths that a refused request may take, and says what a path that leads to the work rests on. */
import { hasSameCalls } from '../../explore/call-stack.ts';
import { readsKey } from '../../explore/commands.ts';
import { readsValue } from '../../explore/control-dependence.ts';
import { flipBranch } from '../../explore/plan.ts';
import { passesToCall, readComparison } from '../../explore/trace-queries.ts';
import type { Trace } from '../../explore/trace.ts';
import { isWidened } from '../../interpreter/loops.ts';
import type { Branch } from '../../interpreter/run.ts';
import { derivesFrom, leavesOf, type Value } from '../../interpreter/values.ts';
import type { AssumptionName } from '../../knowledge/basis.ts';
import { isLogMethod } from '../../knowledge/logging.ts';
import { contentionPoint, runContended } from '../../lock/contended-run.ts';
import { listVariableParts } from '../../lock/stored-value.ts';
import { errorAt } from '../../models/libraries/lease.ts';
import { ancestorsOf, contains, isLoop, lastName, statementsOf, type Node } from '../../syntax.ts';
import type { LockContext } from '../context.ts';
import { replayHolder } from '../section/replays.ts';
import { isCacheHit } from './cache-fallback.ts';

/** A condition that parts two refused requests. */
export interface Fork {
  readonly guess: Branch;
  /** The run on the side that the guess has taken, and the lock with the refused run on the other side. */
  readonly taken: Trace;
  readonly other: LockContext;
}

const MAX_FLIPS = 6;

/**
 * The conditions whose other side leads a stopped request to the work. Each is flipped once, breadth first, including those that only
 * another flip uncovers.
 */
export function* listWaysToWork(lock: LockContext, works: (other: LockContext) => boolean): Generator<Fork> {
  const paths = [lock];
  const flipped = new Set<Branch['site']>();
  for (const path of paths)
    for (const guess of listGuesses(path)) {
      const taken = path.contended.trace;
      if (flipped.has(guess.site) || countsRounds(guess, taken) || testsConnection(guess, lock)) continue;
      if (flipped.add(guess.site).size > MAX_FLIPS) return;
      const other = flipRefused(path, guess);
      // A request that goes on waiting gets past its loop only because the run is bounded.
      if (!other || other.contended.trace.run.cutLoops > taken.run.cutLoops) continue;
      if (works(other)) yield { guess, taken, other };
      else paths.push(other);
    }
}

const refusedAt = ({ baselineTrace, keyState, contended }: LockContext): number =>
  contended.trace.commands[contentionPoint(baselineTrace, keyState)]?.eventIndex ?? Infinity;

/** The conditions that a request tests after its refusal. Some of them were decided before, and are only recalled. */
function listGuesses(lock: LockContext): Branch[] {
  const { run, stepResults } = lock.contended.trace;
  const start = refusedAt(lock);
  const end = stepResults.find(({ events }) => events[1] > start)?.events[1] ?? 0;
  const isAfterRefusal = ({ eventIndex }: Pick<Branch, 'eventIndex'>): boolean =>
    start < eventIndex && eventIndex < end;
  const recalled = run.recalled.filter(isAfterRefusal);
  const isRecalled = ({ condition }: Branch): boolean =>
    recalled.some(({ id }) => id === withoutNegation(condition).id);
  return run.branches
    .filter((guess) => isAfterRefusal(guess) && !onlyLogs(guess))
    .concat(run.branches.filter(isRecalled))
    .filter((guess) => mayChoosePath(guess) && !isOfNextItem(guess, lock));
}

/** Both sides of `if (isLate) console.warn(…)` go on alike. */
function onlyLogs({ site }: Branch): boolean {
  if (site?.type !== 'IfStatement' || site.alternate) return false;
  return statementsOf(site.consequent).every(
    (each) => each.type === 'ExpressionStatement' && isLogMethod(lastName(each.expression)),
  );
}

/** True in a later round of a loop that locks one item after another. That round has a refusal of its own. */
function isOfNextItem({ site, eventIndex }: Branch, lock: LockContext): boolean {
  const { acquire, symbolicKey } = lock.keyState;
  const { server, run } = lock.contended.trace;
  const start = refusedAt(lock);
  const next = server.acquired.find(
    (held) =>
      held.acquire.eventIndex > start &&
      held.symbolicKey !== symbolicKey &&
      hasSameCalls(held.acquire, acquire),
  );
  if (!next || !site || eventIndex <= start) return false;
  const isInLoop = acquire.callStack
    .flatMap(ancestorsOf)
    .some((node) => isLoop(node) && contains(node, site));
  const precedesAcquire = run.branches.some((first) => first.site === site && first.eventIndex <= start);
  return isInLoop && (precedesAcquire || eventIndex > next.acquire.eventIndex);
}

const withoutNegation = (value: Value): Value =>
  value.kind === 'unknown' && value.predicate?.kind === 'not' ? withoutNegation(value.predicate.of) : value;

/** The test of a loop only adds a round, and a condition in a text or an error only chooses its words. */
function mayChoosePath({ site, loading }: Branch): boolean {
  if (!site || loading) return false;
  if (site.type === 'IfStatement') return true;
  const user = ancestorsOf(site).find(({ type }) => type === 'TemplateLiteral' || type.endsWith('Statement'));
  return !isInLoopTest(site) && user?.type !== 'TemplateLiteral' && user?.type !== 'ThrowStatement';
}

/** True for `if (attempt === retries) throw …`. Without arithmetic, a run cannot keep that in step with the test of the loop. */
function countsRounds({ condition }: Branch, { run }: Trace): boolean {
  const bounds = run.branches.flatMap((test) =>
    test.site && isInLoopTest(test.site) ? listVariableParts(test.condition) : [],
  );
  return (
    isWidened(condition) || leavesOf(condition).some(({ id }) => bounds.some((bound) => bound.id === id))
  );
}

/** True for `if (redis.status === 'ready')`. A client that has just delivered a refusal is connected. */
function testsConnection({ condition }: Branch, { keyState: { acquire } }: LockContext): boolean {
  const isClient = (value: Value | undefined): boolean => !!value && value.id === acquire.receiver?.id;
  return leavesOf(condition).some(
    (leaf) =>
      isClient(leaf) || (leaf.kind === 'unknown' && leaf.origin === 'member' && isClient(leaf.from[0])),
  );
}

function isInLoopTest(site: Node): boolean {
  const user = ancestorsOf(site).find(({ type }) => type !== 'LogicalExpression');
  return site.type !== 'IfStatement' && !!user && isLoop(user);
}

/** A condition ahead of the acquire may change the holder's commands too. Null if its other side does not acquire. */
export function flipRefused(lock: LockContext, guess: Branch): LockContext | null {
  const { branchOverrides = new Map() } = flipBranch(lock.contended.trace.plan, guess);
  if (guess.eventIndex > refusedAt(lock)) {
    const replay: LockContext['replay'] = (change) => lock.replay({ branchOverrides, ...change });
    return { ...lock, contended: runContended({ ...lock, replay }) };
  }
  const holder = replayHolder(lock, { branchOverrides });
  return holder && { ...holder, contended: runContended(holder) };
}

/**
 * What the verdict rests on if one side of a condition lets a refused request work. Either side can be taken, so that is a gap,
 * unless the condition asks about the lock or about the holder's result.
 * @param stopped the run on the other side
 */
export function explainGuess(
  guess: Branch,
  stopped: Trace,
  lock: LockContext,
): AssumptionName | 'refusedRequestWorks' {
  const { keyState, contended, lifetime } = lock;
  const { commands, events, context } = contended.trace;
  // A preview has no such gap, and the scenarios of a leadership run its whole process.
  if (context.hasThreads || lifetime === 'leadership') return 'refusalHandled';
  const condition = withoutNegation(guess.condition);
  const isTested = (value: Value | null | undefined): boolean => !!value && derivesFrom(condition, value);
  const reads = commands.filter((command) => readsKey(command, keyState) && isTested(command.reply));
  if (reads.some(readsValue) && readComparison(guess)) return 'ownerReenters';
  const ofLock = [keyState.key, ...reads.filter(readsValue).flatMap(({ reply }) => reply ?? [])];
  const asksUnreadCode = events.some(
    (event) => isTested(event.result) && ofLock.some((part) => passesToCall(event, part)),
  );
  if (reads.length === 0 && isCacheHit(guess, stopped)) return 'fallbackIntended';
  // In `status !== Status.Taken`, the holder has compared another status with the same unknown constant.
  const ofHolder = lock.baselineTrace.run.branches.filter(({ site }) => site === guess.site);
  const testsOutcome =
    reads.length === 0 && ofHolder.length > 0 && ofHolder.every(({ id }) => id !== guess.id);
  const isBeyondRun =
    testsConnection(guess, lock) ||
    countsRounds(guess, contended.trace) ||
    contended.trace.run.cutLoops > stopped.run.cutLoops;
  return asksUnreadCode || isBeyondRun || testsOutcome || isTested(errorAt(keyState.acquire.site))
    ? 'refusalHandled'
    : 'refusedRequestWorks';
}
