/** Chooses the call that request B repeats, and decides whether the program really makes that call concurrently. */
import { enclosingHandler } from '../../classify/behaviour.js';
import { callStack, stepIndexOf, type KeyContext } from '../../explore/key-context.js';
import { callerNames } from '../../explore/names.js';
import type { Overlap } from '../../explore/overlap.js';
import type { Trace } from '../../explore/trace.js';
import { ERROR_NAME } from '../../interpreter/external-calls.js';
import { identifiersIn } from '../../interpreter/facts.js';
import type { Activation } from '../../interpreter/scope.js';
import { somePart, type Value } from '../../interpreter/values.js';
import type { BasisName } from '../../knowledge/basis.js';
import {
  isAmbiguousRegistration,
  isElectionName,
  isIterationName,
  isPerRequestBase,
  isRegistrationName,
  isRequestScopeName,
  isSerializerName,
  isSingletonDecorator,
  isStartupName,
} from '../../knowledge/concurrency.js';
import type { Command } from '../../models/redis/server.js';
import {
  ancestorsOf,
  boundNames,
  childrenOf,
  functionName,
  isFunction,
  lastName,
  unwrapExpression,
  type ClassNode,
  type Node,
} from '../../syntax.js';
import type { Outcome } from './outcome.js';
import { isOnlyCalledDirectly } from './references.js';

export interface RepeatedCall {
  readonly repeats: Overlap['repeats'];
  /** The outside call that acquires. */
  readonly call: Activation;
  /** True if external code is known to make this call for each request, job or tick. */
  readonly isHandler: boolean;
  /** The callbacks between `call` and the lock, which external code may call more than once. */
  readonly callbacks: readonly Activation[];
}

/**
 * The innermost handler that contains both the acquire and the release, or else the outermost call from outside. Null for code that runs at
 * load time.
 */
export function findRepeatedCall(
  { baselineTrace, keyState: { acquire, key } }: Pick<KeyContext, 'baselineTrace' | 'keyState'>,
  release: Command | undefined,
): RepeatedCall | null {
  const outside = callStack(acquire).filter(({ repeat }) => repeat);
  const step = stepIndexOf(baselineTrace, acquire);
  if (!release || stepIndexOf(baselineTrace, release) !== step) {
    const call = outside.at(-1);
    return call ? { repeats: { step }, call, isHandler: false, callbacks: [] } : null;
  }
  const shared = outside.filter((call) => callStack(release).includes(call));
  const handler = shared.find((call) => isHandler(call, key));
  const call = handler ?? shared.at(-1);
  if (!call) return null;
  const callbacks = shared.slice(0, shared.indexOf(call));
  return { repeats: { depth: call.depth }, call, isHandler: !!handler, callbacks };
}

function isHandler({ site, fn }: Activation, key: Value): boolean {
  // `descriptor.value = async function () { … }`
  if (site?.type === 'MemberExpression') return true;
  if (!fn || (site?.type !== 'CallExpression' && site?.type !== 'NewExpression')) return false;
  const name = lastName(unwrapExpression(site.callee));
  const parameters = fn.params.flatMap(boundNames);
  if (ERROR_NAME.test(parameters[0] ?? '')) return false;
  const isPartOfRequest =
    isAmbiguousRegistration(name) &&
    site.arguments[0]?.type !== 'Literal' &&
    (site.parent.type === 'AwaitExpression' ||
      site.parent.type === 'ReturnStatement' ||
      isFunction(site.parent));
  if (isPartOfRequest) return false;
  if (isRegistrationName(name) || isRegistrationName(functionName(fn))) return true;
  // An argument beside the callback may be what its parameter is looked up by: `loadOrder(id, (order) => …)`.
  const hasOtherInput = site.arguments.some(
    ({ type }) => type === 'Identifier' || type === 'MemberExpression',
  );
  return (
    !isIterationName(name) &&
    !hasOtherInput &&
    isSpeltFrom(
      key,
      (part) => part.kind === 'unknown' && part.origin === 'parameter' && parameters.includes(part.name),
    )
  );
}

/** Follows templates, operators and properties, but not calls. */
const isSpeltFrom = (key: Value, test: (part: Value) => boolean): boolean =>
  somePart(key, test, (part) =>
    part.kind === 'unknown' && part.origin === 'result' ? null : inputsOf(part),
  );

const inputsOf = (value: Value): readonly Value[] | null =>
  value.kind === 'template' ? value.parts : value.kind === 'unknown' ? value.from : null;

/**
 * The run makes two requests overlap by force. This returns the assumption under which the program never does that, or null if it can.
 */
export function findReasonNotToOverlap(
  lock: KeyContext,
  { repeats, call, isHandler }: RepeatedCall,
  release: Command | undefined,
  { kind, trace, keyOfB }: Exclude<Outcome, { kind: 'noOverlap' }>,
): BasisName | null {
  const { acquire, pattern, key } = lock.keyState;
  const owner = classOf(call);
  if (isSerialized(acquire, call, lock.baselineTrace)) return 'singleHolder';
  if (isHandler) return null;
  if (owner && isCreatedPerRequest(owner)) return 'objectPerRequest';
  if ([pattern, ...callerNames(acquire)].some(isElectionName)) return 'singleHolder';
  const isParameter = (part: Value): boolean => part.kind === 'unknown' && part.origin === 'parameter';
  // An object that A cached for this argument has A's copy of it.
  const isOwnParameter = (part: Value): boolean =>
    part.kind === 'unknown' && !!call.fn?.params.flatMap(boundNames).includes(part.name);
  const isKeyPassed = somePart(
    keyOfB.key,
    (part) => isParameter(part) && (!!trace.run.secondRequest?.hasReceived(part) || isOwnParameter(part)),
    inputsOf,
  );
  const isShared = owner ? decoratorsOf(owner).some(isSingleton) : isReturnedWrapper(call);
  if (isKeyPassed && !('step' in repeats)) return null;
  if (isKeyPassed && 'step' in repeats) {
    // An object whose `release()` takes no key holds one lock at a time.
    const last = trace.plan.steps.at(-1);
    const remembersKey = !!last && 'entry' in last && last.entry.parameters.length === 0;
    if (kind !== 'sharedToken' && remembersKey && !isShared) return 'objectPerRequest';
    return acquiresTwice(lock, repeats.step) ? 'singleHolder' : null;
  }
  // A lock object or closure that is made for one key may well be made for one request.
  const isKeyCaptured = somePart(
    key,
    (part) => isParameter(part) || (part.kind === 'unknown' && part.origin === 'field'),
    inputsOf,
  );
  if (!isShared && (isKeyCaptured || (owner && 'step' in repeats))) return 'objectPerRequest';
  if (!release || 'step' in repeats || enclosingHandler(release) !== enclosingHandler(acquire))
    return 'singleHolder';
  return runsOnce(call) || acquiresInLoop(acquire, release, call) ? 'singleHolder' : null;
}

/** True if an in-process mutex or queue, whose code is not read, comes before the acquire. */
const isSerialized = (acquire: Command, call: Activation, { events }: Trace): boolean =>
  events
    .slice(0, acquire.eventIndex)
    .some(
      ({ kind, scope, name, self, site }) =>
        kind === 'call' &&
        callStack(scope).includes(call) &&
        site.type === 'CallExpression' &&
        isSerializerName(
          `${[...identifiersIn(site.callee)].join(' ')} ${name} ${self?.kind === 'unknown' ? self.path.join(' ') : ''}`,
        ),
    );

/** If a second acquire gives the same result while the key is held, the process is the owner and not a request. */
function acquiresTwice({ baselineTrace: { plan }, replay }: KeyContext, index: number): boolean {
  const step = plan.steps[index];
  if (!step) return false;
  const { stepResults } = replay({ steps: [...plan.steps.slice(0, index + 1), { by: index - 1, ...step }] });
  const [first, second] = stepResults.slice(index);
  return !!first && first.result.id === second?.result.id;
}

/** The class of a method's receiver. */
function classOf({ self }: Activation): ClassNode | null {
  const owner =
    self.kind === 'object' && self.proto?.kind === 'object' ? self.proto.properties.get('constructor') : null;
  return owner?.kind === 'class' ? owner.node : null;
}

/** JavaScript-only parsers omit `decorators`. */
const decoratorsOf = (node: Partial<Pick<ClassNode, 'decorators'>>): readonly Node[] => node.decorators ?? [];

const isSingleton = (decorator: Node): boolean => [...identifiersIn(decorator)].some(isSingletonDecorator);

function isCreatedPerRequest(owner: ClassNode): boolean {
  const injections = owner.body.body.flatMap((member) =>
    member.type === 'MethodDefinition' && member.kind === 'constructor'
      ? member.value.params.flatMap(decoratorsOf)
      : [],
  );
  const decorators = [...decoratorsOf(owner), ...injections];
  if (decorators.some((decorator) => [...identifiersIn(decorator)].some(isRequestScopeName))) return true;
  if (decorators.some(isSingleton)) return false;
  // Midway's `@Provide()` and Egg's base classes default to one instance per request.
  return (
    decorators.some((decorator) => identifiersIn(decorator).has('Provide')) ||
    (!!owner.superClass && isPerRequestBase(lastName(owner.superClass)))
  );
}

/** `return async (...args) => { … }`: a wrapper is made once and called many times. */
const isReturnedWrapper = ({ fn }: Activation): boolean =>
  !!fn && (fn.parent.type === 'ReturnStatement' || isFunction(fn.parent));

function runsOnce({ fn, site, module }: Activation): boolean {
  const name = fn && functionName(fn);
  // `connect(async () => { … })` as a statement
  if (site?.type === 'CallExpression')
    return ancestorsOf(site).find(({ type }) => type !== 'AwaitExpression')?.type === 'ExpressionStatement';
  return !!fn && (isStartupName(name) || isOnlyCalledDirectly(fn, module.program));
}

/** `while (running) { acquire; work; release }` is a process's main loop, which is started once. */
function acquiresInLoop(acquire: Command, release: Command, call: Activation): boolean {
  const sitesOf = (command: Command): Node[] => [
    command.site,
    ...callStack(command).flatMap(({ site, depth }) => (site && depth > call.depth ? site : [])),
  ];
  const loops = sitesOf(acquire)
    .flatMap(ancestorsOf)
    .filter(
      (node) => /^(?:Do)?WhileStatement$/.test(node.type) || (node.type === 'ForStatement' && !node.test),
    );
  const waitsInLoop = (loop: Node): boolean =>
    sitesOf(release).some((site) => ancestorsOf(site).includes(loop)) && !returnsFrom(loop);
  return loops.some(waitsInLoop);
}

/** A loop that returns the result of its work only retries the acquire. */
const returnsFrom = (node: Node): boolean =>
  (node.type === 'ReturnStatement' && node.argument !== null) ||
  (!isFunction(node) && childrenOf(node).some(returnsFrom));
