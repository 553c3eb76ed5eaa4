/** The run makes two requests overlap by force. This decides whether the program can do that by itself. */
import { enclosingHandler } from '../../../classify/behaviour.js';
import { callStack, entryOf, isAfterScan, type KeyContext } from '../../../explore/key-context.js';
import type { Activation } from '../../../interpreter/scope.js';
import { isParameter, somePart, type Value } from '../../../interpreter/values.js';
import type { Caveat } from '../../../knowledge/basis.js';
import { isIterationName, isStartupHook, isStartupName } from '../../../knowledge/concurrency.js';
import type { Command } from '../../../models/redis/server.js';
import {
  ancestorsOf,
  boundNames,
  childrenOf,
  contains,
  functionName,
  isFunction,
  isLoop,
  isResultDiscarded,
  lastName,
  type Node,
} from '../../../syntax.js';
import { classOf, findRequestScope, hasModuleInstance, hasSingletonDecorator } from './lifetimes.js';
import { findLimiter } from './limiters.js';
import type { Overlapping } from './outcome.js';
import { isOnlyCalledDirectly, isStartedSideBySide } from './references.js';
import { inputsOf, mayBeRegistered, type RepeatedCall } from './repeated-call.js';
import { isOpenLoop } from './schedulers.js';
import { findSharedPlace, type SharedPlace } from './shared-place.js';

/** What follows if each request has its own lock object. That does not help two requests that meet in a module's state. */
const WITH_OWN_OBJECT: Readonly<Record<SharedPlace, Caveat | null>> = {
  object: 'objectPerRequest',
  either: 'overlapNotFollowed',
  module: null,
};

/** The assumption or gap under which two calls do not share an object at the same time; null if they can. */
export function findReasonNotToOverlap(
  lock: KeyContext,
  { repeats, call, isHandler }: RepeatedCall,
  release: Command | undefined,
  outcome: Overlapping,
): Caveat | null {
  const { kind, trace, keyOfB, isInTable } = outcome;
  const { acquire, key } = lock.keyState;
  // A shutdown that scans for the keys of its process is no request's release.
  if (release && entryOf(release) !== entryOf(acquire) && isAfterScan(release, lock.baselineTrace))
    return 'forcedChange';
  if (release && isInTable && releasesWholeTable(release, acquire)) return 'forcedChange';
  const owner = classOf(call.self);
  const limiter = findLimiter(acquire, call, lock.baselineTrace);
  if (limiter || isHandler) return limiter;
  const withOwnObject = WITH_OWN_OBJECT[findSharedPlace(outcome, call)];
  const scope = owner && withOwnObject && findRequestScope(owner);
  if (scope) return scope === 'objectPerRequest' ? withOwnObject : scope;
  if (lock.lifetime === 'leadership') return 'singleHolder';
  const outlivesCall =
    !release || 'step' in repeats || enclosingHandler(release) !== enclosingHandler(acquire);
  // An object that A cached for this argument has A's copy of it.
  const isOwnParameter = (part: Value): boolean =>
    part.kind === 'unknown' && !!call.fn?.params.flatMap(boundNames).includes(part.name);
  const isKeyPassed = somePart(
    keyOfB.key,
    (part) => isParameter(part) && (!!trace.run.secondRequest?.hasReceived(part) || isOwnParameter(part)),
    inputsOf,
  );
  const isShared = owner ? hasSingletonDecorator(owner) : isReturnedWrapper(call);
  if (isKeyPassed && !('step' in repeats)) return null;
  if (isKeyPassed && 'step' in repeats) {
    // An object whose `release()` takes no key holds one lock at a time.
    const last = trace.plan.steps.at(-1);
    const remembersKey = !!last && 'entry' in last && last.entry.parameters.length === 0;
    if (kind !== 'sharedToken' && remembersKey && !isShared && withOwnObject) return withOwnObject;
    if (acquiresTwice(lock, repeats.step)) return 'singleHolder';
    // `start` and `stop` may manage the life of a process, which then needs only one slot.
    return kind !== 'sharedToken' && isStartupName(call.fn && functionName(call.fn))
      ? 'overlapNotFollowed'
      : null;
  }
  // A lock object or closure that is made for one key may well be made for one request.
  const isKeyCaptured = somePart(
    key,
    (part) => isParameter(part) || (part.kind === 'unknown' && part.origin === 'field'),
    inputsOf,
  );
  const isService = isKeyCaptured && !!owner && !outlivesCall && !runsCallersWork(lock);
  // A service that goes through a list of keys outlives a request; one that has a single key may not.
  if (!isShared && isService && !somePart(key, isListItem, inputsOf)) return 'overlapNotFollowed';
  const mayServeOne = isKeyCaptured || (owner && 'step' in repeats && !hasModuleInstance(owner));
  if (!isShared && !isService && mayServeOne && withOwnObject) return withOwnObject;
  // An acquire and a release in separate entries have no caller here that shows whether two requests overlap.
  if (release && 'step' in repeats && !acquiresTwice(lock, repeats.step)) return 'overlapNotFollowed';
  if (!outlivesCall && runsInPool(acquire)) return null;
  if (outlivesCall || isMainLoop(acquire, release, call)) return 'singleHolder';
  return findSingleCall(call);
}

/** True if the release runs in a loop over all locks of the process: outside the request, in a function that takes no key. */
function releasesWholeTable(release: Command, acquire: Command): boolean {
  const calls = callStack(release).filter(({ fn }) => fn);
  const entry = calls.at(-1)?.fn;
  const takesNoKey = entry?.params.flatMap(boundNames).every((name) => name === 'signal');
  return (
    !!takesNoKey &&
    entryOf(release) !== entryOf(acquire) &&
    release.callStack.some((call) => isIterationName(lastName(call)) || ancestorsOf(call).some(isLoop))
  );
}

const runsCallersWork = ({ baselineTrace: { events } }: KeyContext): boolean =>
  events.some(({ callee }) => isParameter(callee));

const isListItem = ({ id }: Value): boolean => /\[\d+\]›$/.test(id);

/** If a second acquire gives the same result while the key is held, the process is the owner and not a request. */
function acquiresTwice({ baselineTrace: { plan }, replay }: KeyContext, index: number): boolean {
  const step = plan.steps[index];
  if (!step) return false;
  const { stepResults } = replay({ steps: [...plan.steps.slice(0, index + 1), { by: index - 1, ...step }] });
  const [first, second] = stepResults.slice(index);
  return !!first && first.result.id === second?.result.id;
}

/** `return async (...args) => { … }`: a wrapper is made once and called many times. */
const isReturnedWrapper = ({ fn }: Activation): boolean =>
  !!fn && (fn.parent.type === 'ReturnStatement' || isFunction(fn.parent));

/** Whether a call happens once in the life of a process. */
function findSingleCall(call: Activation): Caveat | null {
  const { fn, site, module } = call;
  if (mayBeRegistered(call)) return 'overlapNotFollowed';
  // `await connect(async () => { … })` as a statement
  if (site?.type === 'CallExpression') return isResultDiscarded(site) ? 'singleHolder' : null;
  if (!fn) return null;
  if (isStartupHook(functionName(fn)) || isOnlyCalledDirectly(fn, module.program)) return 'singleHolder';
  return isStartupName(functionName(fn)) ? 'overlapNotFollowed' : null;
}

/** True if the program itself starts several of the calls that lead to this acquire at a time. */
export const runsInPool = (acquire: Command): boolean =>
  callStack(acquire).some(({ fn, module }) => fn && isStartedSideBySide(fn, module.program));

/** `while (running) { acquire; work; release }` is started once in a process. A loop that ends after the work only retries the acquire. */
export function isMainLoop(acquire: Command, release: Command, call: Activation): boolean {
  const sitesOf = (command: Command): Node[] => [
    command.site,
    ...callStack(command).flatMap(({ site, depth }) => (site && depth > call.depth ? site : [])),
  ];
  const loops = sitesOf(acquire).flatMap(ancestorsOf).filter(isOpenLoop);
  return loops.some(
    (loop) =>
      !returnsFrom(loop) && sitesOf(release).some((site) => contains(loop, site) && !breaksAfter(site, loop)),
  );
}

const returnsFrom = (node: Node): boolean =>
  (node.type === 'ReturnStatement' && node.argument !== null) ||
  (!isFunction(node) && childrenOf(node).some(returnsFrom));

const breaksAfter = (site: Node, loop: Node): boolean =>
  ancestorsOf(site).some(
    (block) =>
      block.type === 'BlockStatement' &&
      contains(loop, block) &&
      /^(?:Break|Return)Statement$/.test(block.body.at(-1)?.type ?? ''),
  );
