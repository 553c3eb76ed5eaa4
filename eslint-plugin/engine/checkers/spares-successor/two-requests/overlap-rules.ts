/**
 * The run makes two requests overlap by force. The rules here decide whether the program can do that by itself. An assumption or a
 * gap from one of them withholds the report, so each names the code that it is meant for.
 */
import { enclosingHandler, entryCallOf, entryOf } from '../../../explore/call-stack.ts';
import { isListItem, isParameter, somePart, type Value } from '../../../interpreter/values.ts';
import type { Caveat } from '../../../knowledge/basis.ts';
import { isIterationName, isStartupHook, isStartupName } from '../../../knowledge/concurrency.ts';
import { inputsOf } from '../../../lock/stored-value.ts';
import type { Command } from '../../../models/redis/server.ts';
import {
  ancestorsOf,
  boundNames,
  functionName,
  isFunction,
  isLoop,
  isResultDiscarded,
  lastName,
  type Node,
} from '../../../syntax.ts';
import type { KeyContext } from '../../context.ts';
import { isSweep } from '../../protection/inconsequential-loss.ts';
import { isMainLoop, runsInPool } from './concurrency.ts';
import { classOf, findRequestScope, hasModuleInstance, hasSingletonDecorator } from './lifetimes.ts';
import { findLimiter } from './limiters.ts';
import type { Overlapping } from './outcome.ts';
import { isOnlyCalledDirectly } from './references.ts';
import { mayBeRegistered, type RepeatedCall } from './repeated-call.ts';
import { findSharedPlace, type SharedPlace } from './shared-place.ts';

/** A run in which B has repeated A's call, and the two have met in a token or its slot. */
interface ForcedOverlap extends RepeatedCall {
  readonly lock: KeyContext;
  readonly acquire: Command;
  readonly release: Command | undefined;
  readonly outcome: Overlapping;
}

/** Returns null to leave the decision to the next rule. */
type Rule = (run: ForcedOverlap) => Caveat | 'overlaps' | null;

/** The first rule that answers decides. If none does, the requests overlap. */
const RULES: readonly Rule[] = [
  releaseAfterScan,
  releaseOfWholeTable,
  limitedConcurrency,
  requestHandler,
  requestScopedClass,
  leadership,
  keyOfEachCall,
  keyOfEachAcquire,
  keyOfObject,
  separateEntries,
  pool,
  holderForLife,
  singleCall,
];

/** The assumption or gap under which two calls do not share an object at the same time; null if they can. */
export function findReasonNotToOverlap(run: ForcedOverlap): Caveat | null {
  for (const rule of RULES) {
    const answer = rule(run);
    if (answer) return answer === 'overlaps' ? null : answer;
  }
  return null;
}

/** `for (const key of await redis.keys('lock:*')) await release(key)` in a shutdown is no request's release. */
function releaseAfterScan({ lock, release }: ForcedOverlap): Caveat | null {
  return release && isSweep(lock.baselineTrace, lock.keyState, release) ? 'forcedChange' : null;
}

/** Nor is `releaseAll() { for (const [key, token] of this.held) … }`, which takes no key. */
function releaseOfWholeTable({ acquire, release, outcome }: ForcedOverlap): Caveat | null {
  if (!release || !outcome.isInTable || entryOf(release) === entryOf(acquire)) return null;
  const entry = entryCallOf(release)?.fn;
  const takesNoKey = entry?.params.flatMap(boundNames).every((name) => name === 'signal');
  const isInLoop = release.callStack.some(
    (call) => isIterationName(lastName(call)) || ancestorsOf(call).some(isLoop),
  );
  return takesNoKey && isInLoop ? 'forcedChange' : null;
}

/** `mutex.runExclusive(() => …)`, or a queue with `concurrency: 1`, admits one call at a time. */
function limitedConcurrency({ lock, acquire, call }: ForcedOverlap): Caveat | null {
  return findLimiter(acquire, call, lock.baselineTrace);
}

/** `app.post('/pay', handler)` runs for many requests at once. */
function requestHandler({ isHandler }: ForcedOverlap): 'overlaps' | null {
  return isHandler ? 'overlaps' : null;
}

/** `@Injectable({ scope: Scope.REQUEST })` gives each request its own object. */
function requestScopedClass(run: ForcedOverlap): Caveat | null {
  const [owner, withOwnObject] = [classOf(run.call.self), assumeOwnObject(run)];
  const scope = owner && withOwnObject && findRequestScope(owner);
  return scope === 'objectPerRequest' ? withOwnObject : scope;
}

/** An elector acquires and renews on behalf of its process, not of a request. */
function leadership({ lock }: ForcedOverlap): Caveat | null {
  return lock.lifetime === 'leadership' ? 'singleHolder' : null;
}

/** `withLock(key, work)` takes its key from each caller, so it serves many requests. */
function keyOfEachCall(run: ForcedOverlap): 'overlaps' | null {
  return !('step' in run.repeats) && isKeyPassed(run) ? 'overlaps' : null;
}

/** So does `acquire(key)` beside a separate `release(key)`, with three exceptions. */
function keyOfEachAcquire(run: ForcedOverlap): Caveat | 'overlaps' | null {
  const { lock, call, repeats, outcome } = run;
  if (!('step' in repeats) || !isKeyPassed(run)) return null;
  const sharesOnlySlot = outcome.kind !== 'sharedToken';
  // An object whose `release()` takes no key holds one lock at a time.
  const last = outcome.trace.plan.steps.at(-1);
  const remembersKey = !!last && 'entry' in last && last.entry.parameters.length === 0;
  // A protected method gets its key from the object's own methods, whose runs show whether callers choose it.
  const mayServeOne = remembersKey && (sharesOnlySlot || isHiddenMethod(call.fn));
  const withOwnObject = mayServeOne && !isSharedObject(run) && assumeOwnObject(run);
  if (withOwnObject) return withOwnObject;
  if (acquiresTwice(lock, repeats.step)) return 'singleHolder';
  // `start` and `stop` may manage the life of a process, which then needs only one slot.
  return sharesOnlySlot && isStartupName(call.fn && functionName(call.fn))
    ? 'overlapNotFollowed'
    : 'overlaps';
}

/** `new Lock(key)`, or a closure that is made for one key, may well be made for one request. */
function keyOfObject(run: ForcedOverlap): Caveat | null {
  if (isSharedObject(run)) return null;
  const { lock, call, repeats } = run;
  const { key } = lock.keyState;
  const owner = classOf(call.self);
  const isOfObject = (part: Value): boolean =>
    part.kind === 'unknown' &&
    (part.origin === 'field' || (part.origin === 'result' && part.from[0] === call.self));
  const isKeyCaptured = somePart(key, (part) => isParameter(part) || isOfObject(part), inputsOf);
  const isService = isKeyCaptured && !!owner && !outlivesCall(run) && !runsCallersWork(lock);
  // A service that goes through a list of keys outlives a request; one that has a single key may not.
  if (isService) return somePart(key, isListItem, inputsOf) ? null : 'overlapNotFollowed';
  const mayServeOne = isKeyCaptured || (owner && 'step' in repeats && !hasModuleInstance(owner));
  return mayServeOne ? assumeOwnObject(run) : null;
}

/** An exported `lock()` and `unlock()` have no caller here that shows whether two requests overlap. */
function separateEntries({ lock, repeats, release }: ForcedOverlap): Caveat | null {
  return release && 'step' in repeats && !acquiresTwice(lock, repeats.step) ? 'overlapNotFollowed' : null;
}

/** `Promise.all([work(), work()])` starts several calls by itself. */
function pool(run: ForcedOverlap): 'overlaps' | null {
  return !outlivesCall(run) && runsInPool(run.acquire) ? 'overlaps' : null;
}

/** A lock that `start()` acquires and a signal's handler releases, or that a main loop takes in turns, has one holder in a process. */
function holderForLife(run: ForcedOverlap): Caveat | null {
  const { acquire, release, call } = run;
  return !release || outlivesCall(run) || isMainLoop(acquire, release, call) ? 'singleHolder' : null;
}

/** `await main()` and `onModuleInit()` happen once in the life of a process. */
function singleCall({ call }: ForcedOverlap): Caveat | null {
  const { fn, site, module } = call;
  if (mayBeRegistered(call)) return 'overlapNotFollowed';
  // `await connect(async () => { … })` as a statement
  if (site?.type === 'CallExpression') return isResultDiscarded(site) ? 'singleHolder' : null;
  if (!fn) return null;
  if (isStartupHook(functionName(fn)) || isOnlyCalledDirectly(fn, module.program)) return 'singleHolder';
  return isStartupName(functionName(fn)) ? 'overlapNotFollowed' : null;
}

/** What follows if each request has its own lock object. That does not help two requests that meet in a module's state. */
const WITH_OWN_OBJECT: Readonly<Record<SharedPlace, Caveat | null>> = {
  object: 'objectPerRequest',
  either: 'overlapNotFollowed',
  module: null,
};

const assumeOwnObject = ({ outcome, call }: ForcedOverlap): Caveat | null =>
  WITH_OWN_OBJECT[findSharedPlace(outcome, call)];

/** True for a singleton, and for `return async (...args) => { … }`: a wrapper is made once and called many times. */
function isSharedObject({ call: { self, fn } }: ForcedOverlap): boolean {
  const owner = classOf(self);
  if (owner) return hasSingletonDecorator(owner);
  return !!fn && (fn.parent.type === 'ReturnStatement' || isFunction(fn.parent));
}

const isHiddenMethod = (fn: Node | null): boolean =>
  !!fn?.parent && 'accessibility' in fn.parent && (fn.parent.accessibility ?? 'public') !== 'public';

/** True if B's key comes from an argument of the repeated call. */
function isKeyPassed({ call, outcome: { keyOfB, trace } }: ForcedOverlap): boolean {
  // An object that A cached for this argument has A's copy of it.
  const isOwnParameter = (part: Value): boolean =>
    part.kind === 'unknown' && !!call.fn?.params.flatMap(boundNames).includes(part.name);
  return somePart(
    keyOfB.key,
    (part) => isParameter(part) && (!!trace.run.secondRequest?.hasReceived(part) || isOwnParameter(part)),
    inputsOf,
  );
}

/** True if the lock is still held when the repeated call ends. */
const outlivesCall = ({ repeats, acquire, release }: ForcedOverlap): boolean =>
  !release || 'step' in repeats || enclosingHandler(release) !== enclosingHandler(acquire);

const runsCallersWork = ({ baselineTrace: { events } }: KeyContext): boolean =>
  events.some(({ callee }) => isParameter(callee));

/** If a second acquire gives the same result while the key is held, the process is the owner and not a request. */
function acquiresTwice({ baselineTrace: { plan }, replay }: KeyContext, index: number): boolean {
  const step = plan.steps[index];
  if (!step) return false;
  const { stepResults } = replay({ steps: [...plan.steps.slice(0, index + 1), { by: index - 1, ...step }] });
  const [first, second] = stepResults.slice(index);
  return !!first && first.result.id === second?.result.id;
}
