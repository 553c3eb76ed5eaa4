/** The run makes two requests overlap by force. This decides whether the program can do that by itself. */
import { enclosingHandler } from '../../classify/behaviour.js';
import { callStack, entryOf, initialValue, isAfterScan, type KeyContext } from '../../explore/key-context.js';
import { callerNames } from '../../explore/names.js';
import { bindingsIn } from '../../explore/prescan/module-bindings.js';
import type { Trace } from '../../explore/trace.js';
import { identifiersIn } from '../../interpreter/facts.js';
import type { Activation } from '../../interpreter/scope.js';
import { isParameter, leavesOf, somePart, type Class, type Value } from '../../interpreter/values.js';
import type { BasisName } from '../../knowledge/basis.js';
import {
  isElectionName,
  isIterationName,
  isPerRequestBase,
  isPerRequestPackage,
  isRequestScopeName,
  isSingletonDecorator,
  isStartupHook,
  isStartupName,
} from '../../knowledge/concurrency.js';
import type { Command, KeyState } from '../../models/redis/server.js';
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
  unwrapExpression,
  type ClassNode,
  type Node,
} from '../../syntax.js';
import { findLimiter } from './limiters.js';
import type { OverlapResult } from './outcome.js';
import { isOnlyCalledDirectly, isStartedSideBySide } from './references.js';
import { inputsOf, mayBeRegistered, type RepeatedCall } from './repeated-call.js';
import { isOpenLoop } from './schedulers.js';

/** The assumption or gap under which two calls do not share an object at the same time; null if they can. */
export function findReasonNotToOverlap(
  lock: KeyContext,
  { repeats, call, isHandler }: RepeatedCall,
  release: Command | undefined,
  { kind, trace, keyOfB, isInTable }: Exclude<OverlapResult, { kind: 'noOverlap' }>,
): BasisName | null {
  const { acquire, pattern, key } = lock.keyState;
  // A shutdown that scans for the keys of its process is no request's release.
  if (release && entryOf(release) !== entryOf(acquire) && isAfterScan(release, lock.baselineTrace))
    return 'forcedChange';
  if (release && isInTable && releasesWholeTable(release, acquire)) return 'forcedChange';
  const owner = classOf(call);
  const limiter = findLimiter(acquire, call, lock.baselineTrace);
  if (limiter || isHandler) return limiter;
  // A new object for each request does not help a token that a module has made while it loaded.
  const isOfModule = kind === 'sharedToken' && isMadeByModule(lock.keyState);
  const scope = owner && !isOfModule && findRequestScope(owner);
  if (scope) return scope;
  // A leader holds its key beyond the call that acquires it.
  const outlivesCall =
    !release || 'step' in repeats || enclosingHandler(release) !== enclosingHandler(acquire);
  const leadership =
    [pattern, ...callerNames(acquire)].some(isElectionName) &&
    (outlivesCall ? 'singleHolder' : findKeptLease(lock));
  if (leadership) return leadership;
  // An object that A cached for this argument has A's copy of it.
  const isOwnParameter = (part: Value): boolean =>
    part.kind === 'unknown' && !!call.fn?.params.flatMap(boundNames).includes(part.name);
  const isKeyPassed = somePart(
    keyOfB.key,
    (part) => isParameter(part) && (!!trace.run.secondRequest?.hasReceived(part) || isOwnParameter(part)),
    inputsOf,
  );
  const isShared = owner ? decoratorsOf(owner.node).some(isSingleton) : isReturnedWrapper(call);
  if (isKeyPassed && !('step' in repeats)) return null;
  if (isKeyPassed && 'step' in repeats) {
    // An object whose `release()` takes no key holds one lock at a time.
    const last = trace.plan.steps.at(-1);
    const remembersKey = !!last && 'entry' in last && last.entry.parameters.length === 0;
    if (kind !== 'sharedToken' && remembersKey && !isShared) return 'objectPerRequest';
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
  if (!isShared && !isService && mayServeOne && !isOfModule) return 'objectPerRequest';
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

function isMadeByModule(keyState: KeyState): boolean {
  const inputs = leavesOf(initialValue(keyState)).filter(({ kind }) => kind !== 'constant');
  return inputs.length > 0 && inputs.every((input) => input.kind === 'fresh' && input.isOfModule);
}

const runsCallersWork = ({ baselineTrace: { events } }: KeyContext): boolean =>
  events.some(({ callee }) => isParameter(callee));

const isListItem = ({ id }: Value): boolean => /\[\d+\]›$/.test(id);

/** A candidate may step down at once on one path, and keep the key on another. A path that also skips work may just leak it. */
export function findKeptLease({ traces, keyState, baselineTrace }: KeyContext): BasisName | null {
  const kept = traces.filter(
    ({ server, stepResults }) =>
      stepResults.every(({ threw }) => !threw) &&
      server.keyStates.some(({ acquire }) => acquire.site === keyState.acquire.site),
  );
  if (kept.length === 0) return null;
  const countCalls = ({ events }: Trace): number => events.filter(({ kind }) => kind === 'call').length;
  return kept.some((trace) => countCalls(trace) >= countCalls(baselineTrace))
    ? 'singleHolder'
    : 'overlapNotFollowed';
}

/** If a second acquire gives the same result while the key is held, the process is the owner and not a request. */
function acquiresTwice({ baselineTrace: { plan }, replay }: KeyContext, index: number): boolean {
  const step = plan.steps[index];
  if (!step) return false;
  const { stepResults } = replay({ steps: [...plan.steps.slice(0, index + 1), { by: index - 1, ...step }] });
  const [first, second] = stepResults.slice(index);
  return !!first && first.result.id === second?.result.id;
}

/** The class of a method's receiver. */
function classOf({ self }: Activation): Class | null {
  const owner =
    self.kind === 'object' && self.proto?.kind === 'object' ? self.proto.properties.get('constructor') : null;
  return owner?.kind === 'class' ? owner : null;
}

/** `export const lock = new Lock()` serves every request. */
const hasModuleInstance = ({ node, scope }: Class): boolean =>
  bindingsIn(scope.activation.module.program).some(({ value }) => {
    const created = unwrapExpression(value);
    return created.type === 'NewExpression' && lastName(created.callee) === node.id?.name;
  });

/** JavaScript-only parsers omit `decorators`. */
const decoratorsOf = (node: Partial<Pick<ClassNode, 'decorators'>>): readonly Node[] => node.decorators ?? [];

const isSingleton = (decorator: Node): boolean => [...identifiersIn(decorator)].some(isSingletonDecorator);

/** Whether a framework creates an instance for each request. */
function findRequestScope({ node, parent }: Class): BasisName | null {
  const injections = node.body.body.flatMap((member) =>
    member.type === 'MethodDefinition' && member.kind === 'constructor'
      ? member.value.params.flatMap(decoratorsOf)
      : [],
  );
  const decorators = [...decoratorsOf(node), ...injections];
  if (decorators.some((decorator) => [...identifiersIn(decorator)].some(isRequestScopeName)))
    return 'objectPerRequest';
  if (decorators.some(isSingleton)) return null;
  // Midway's `@Provide()` defaults to one instance per request.
  if (decorators.some((decorator) => identifiersIn(decorator).has('Provide'))) return 'objectPerRequest';
  if (parent?.kind !== 'unknown') return null;
  if (isPerRequestPackage(parent.module)) return 'objectPerRequest';
  return isPerRequestBase(parent.name) ? 'overlapNotFollowed' : null;
}

/** `return async (...args) => { … }`: a wrapper is made once and called many times. */
const isReturnedWrapper = ({ fn }: Activation): boolean =>
  !!fn && (fn.parent.type === 'ReturnStatement' || isFunction(fn.parent));

/** Whether a call happens once in the life of a process. */
function findSingleCall(call: Activation): BasisName | null {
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
