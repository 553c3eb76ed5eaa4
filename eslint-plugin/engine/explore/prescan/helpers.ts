/** Tells a file's lock helpers, whose callers can misuse the lock, from its critical sections, whose callers cannot. */
import { hasIdentifierLike, identifiersIn } from '../../interpreter/facts.ts';
import { hasLockWord, isAcquireName, isReleaseName } from '../../knowledge/vocabulary.ts';
import {
  ancestorsOf,
  boundNames,
  calledName,
  childrenOf,
  consumerOf,
  contains,
  functionAround,
  isFunction,
  isInFinally,
  isOfType,
  listResults,
  parameterNames,
  receiverName,
  someNode,
  unwrapExpression,
  type Node,
  type TSESTree,
} from '../../syntax.ts';
import type { CallRole } from '../host.ts';
import {
  MAP_METHODS,
  mayCallLocal,
  regionsReaching,
  type CallGraph,
  type Region,
  type ScannedCall,
} from './call-graph.ts';
import { findClosedSections } from './closed-sections.ts';
import { findIndirectAcquires } from './indirect-acquires.ts';
import { isInitialisation } from './initialisations.ts';
import { isVisibleAcquire, specOfMethod, type CallRoles } from './roles.ts';
import { leavesTokenToCaller } from './token-sources.ts';

export interface OwnHelper {
  readonly node: Node;
  /** Empty for an anonymous default export. */
  readonly name: string;
  readonly role: CallRole;
}

export function findHelpers(
  graph: CallGraph,
  visibleAcquires: ReadonlySet<Node>,
  imported: CallRoles,
): { helpers: OwnHelper[]; criticalSections: Set<Node>; closedSections: Set<Node> } {
  const indirect = findIndirectAcquires(graph);
  const lockCalls = new Set([...visibleAcquires, ...indirect]);
  for (const call of graph.calls)
    if (lockCalls.has(call.node) && isInitialisation(call)) lockCalls.delete(call.node);
  const criticalSections = new Set<Node>();
  const helpers: OwnHelper[] = [];
  if (lockCalls.size === 0) return { helpers, criticalSections, closedSections: new Set() };
  const acquires = graph.calls.filter(({ node }) => lockCalls.has(node));
  const releases = graph.calls.filter((call) => isRelease(call) && !indirect.includes(call.node));
  const acquiring = regionsReaching(graph, acquires, regionsServing);
  const byFunction = Map.groupBy(acquires, ({ node }): Node | null | undefined => functionAround(node));
  const holding = [...acquiring].filter((region) =>
    returnsHolding(region, byFunction.get(region.node) ?? []),
  );
  const releasing = regionsReaching(
    graph,
    [...releases, ...acquires.filter(({ node }) => receivesWork(node))],
    (call) => (holding.some((region) => call.enclosing.includes(region)) ? [] : regionsWaitingFor(call)),
  );
  const acquirers = new Set([...acquiring].map(({ name }) => name));
  const isAcquiring = ({ node, name }: ScannedCall): boolean => lockCalls.has(node) || acquirers.has(name);
  const add = (region: Region, role: CallRole): void => {
    const { node, name } = region;
    if (node.parent?.type === 'ExportDefaultDeclaration') helpers.push({ node, name: name ?? '', role });
    else if (name && !isNamedAsStore(name, region, lockCalls)) helpers.push({ node, name, role });
  };
  const open = regionsReaching(
    graph,
    acquires.filter(({ node }) => !receivesWorkAndCallback(node)),
  );
  const lendsItself = (region: Region): boolean =>
    lendsLock(region, open.has(region) ? undefined : completionOf(region));
  const lenders = new Set([...acquiring].filter(lendsItself).map(({ name }) => name));
  // `(...args) => withLock(...args)` passes the work on.
  const lends = (region: Region): boolean =>
    lendsItself(region) ||
    region.calls.some(
      ({ name, node }) => lenders.has(name) && node.arguments.at(-1)?.type === 'SpreadElement',
    );
  const closedSections = findClosedSections(
    [...acquiring].filter((region) => releasing.has(region) && !lends(region)),
    ({ calls }) =>
      calls.filter((call) => lockCalls.has(call.node) || (isAcquiring(call) && mayCallLocal(call))),
    (call) => imported.has(call.name) || (acquirers.has(call.name) && mayCallLocal(call)),
    lockCalls,
  );
  for (const region of acquiring)
    if (lends(region) || holding.includes(region)) add(region, 'acquire');
    else if (releasing.has(region)) {
      criticalSections.add(region.node);
      const own = region.calls.flatMap(({ node }) => (lockCalls.has(node) ? node : []));
      if (!closedSections.has(region.node) && leavesTokenToCaller(region.node, own)) add(region, 'acquire');
    } else if (handsLockOn(region, region.calls.filter(isAcquiring), indirect)) add(region, 'acquire');
  if (helpers.length > 0)
    for (const region of new Set(releases.flatMap(({ enclosing }) => enclosing)))
      if (!acquiring.has(region)) add(region, 'release');
  return { helpers, criticalSections, closedSections };
}

/**
 * A wrapper's `set` or `del` has that command's role already, and every cache has one. An `add` has no role, and neither has a `get`
 * that does nothing but acquire.
 */
function isNamedAsStore(name: string, { calls }: Region, lockCalls: ReadonlySet<Node>): boolean {
  const withRole = calls.filter(({ role }) => role !== null);
  const onlyAcquires = withRole.every(({ node }) => lockCalls.has(node));
  if (name === 'add' || (name === 'get' && onlyAcquires)) return false;
  return !!specOfMethod(name) || MAP_METHODS.has(name);
}

function isRelease({ node, name, role }: ScannedCall): boolean {
  const kind = role && specOfMethod(name)?.kind;
  return kind
    ? kind === 'delete' || kind === 'script'
    : role === 'release' || (node.callee.type === 'Identifier' && isReleaseName(name));
}

/**
 * True for a function that acquires, has no `finally`, and is named as an acquire or returns the value that it stored. Its deletes
 * then back out or clear a stale key.
 * @param acquires those directly in the function
 */
function returnsHolding({ node: fn, name, calls }: Region, acquires: readonly ScannedCall[]): boolean {
  const own = acquires.filter(({ node }) => !receivesWork(node));
  if (own.length === 0 || !isFunction(fn) || calls.some(isCleanUp)) return false;
  const operands = own.flatMap(({ node }) =>
    node.arguments.slice(1).flatMap((each) => (each.type === 'Identifier' ? each.name : [])),
  );
  return isAcquireName(name) || returnsAnyOf(fn, operands);
}

const returnsAnyOf = (fn: Node, names: readonly string[]): boolean =>
  isFunction(fn) && listResults(fn).some((result) => names.some((name) => identifiersIn(result).has(name)));

const isCleanUp = ({ node, name }: ScannedCall): boolean => name === 'finally' || isInFinally(node);

/** A function that registers `server.route({ path, handler })` has returned long before a request runs that handler. */
const regionsServing = ({ enclosing }: ScannedCall): readonly Region[] =>
  enclosing.slice(Math.max(enclosing.findLastIndex(isRouteHandler), 0));

function isRouteHandler({ node }: Region): boolean {
  const [property, , call] = ancestorsOf(node);
  return property?.type === 'Property' && calledName(call) === 'route';
}

/** A function that only starts a timer, as for a renewal, still holds the lock when it returns. */
const regionsWaitingFor = ({ enclosing }: ScannedCall): readonly Region[] =>
  enclosing.slice(Math.max(enclosing.findLastIndex(isTimerCallback), 0));

const isTimerCallback = ({ node: { parent } }: Region): boolean =>
  /^set(?:Interval|Timeout)$/.test(calledName(parent));

/** The arguments, with the values of an options object in its place. */
const operandsOf = (call: TSESTree.CallExpression): Node[] =>
  call.arguments.flatMap((argument): Node[] =>
    argument.type === 'ObjectExpression'
      ? argument.properties.map((each) => (each.type === 'Property' ? each.value : each))
      : [argument],
  );

/** `withLock(key, async () => …)` also releases. */
const receivesWork = (call: TSESTree.CallExpression): boolean => operandsOf(call).some(isFunction);

/** `runWithLock(key, work, done)` has released the lock when it calls `done`. */
const receivesWorkAndCallback = (call: TSESTree.CallExpression): boolean =>
  call.arguments.slice(0, -1).some(isFunction);

/** The last parameter, if the function reports an error to it, as to a Node-style callback. */
function completionOf({ node: fn, calls }: Region): string | undefined {
  const last = parameterNames(fn).at(-1);
  const isError = (given: Node | undefined): boolean => !!given && hasIdentifierLike(given, /err(?:or)?$/);
  return calls.some(({ name, node }) => name === last && isError(node.arguments[0])) ? last : undefined;
}

const parametersOf = (fn: Node): string[] => parameterNames(fn).filter((name) => name !== 'next');

/**
 * True if a function calls one of its parameters, or hands out the function or class that releases.
 * @param completion a parameter that is called only after the release
 */
function lendsLock({ node: fn, calls }: Region, completion: string | undefined): boolean {
  const parameters = parametersOf(fn).filter((name) => name !== completion);
  return calls.some(
    (call) =>
      (call.node.callee.type === 'Identifier' && parameters.includes(call.name)) ||
      ((call.role ?? (isRelease(call) || callsHandle(call, calls))) &&
        call.enclosing.some((inner) => inner.node !== fn && isHandedOut(inner, fn))),
  );
}

/** True for the `leave()` of `const leave = await enter(id)`. */
const callsHandle = ({ node, name }: ScannedCall, calls: readonly ScannedCall[]): boolean =>
  calls.some(
    (other) => other.role === 'acquire' && namesGivenTo(other.node).includes(receiverName(node) || name),
  );

/** The variables that are declared with a call's result. */
function namesGivenTo(call: Node): string[] {
  const user = consumerOf(call);
  return user?.type === 'VariableDeclarator' ? boundNames(user.id) : [];
}

/** True if an inner function is returned or becomes a member of an object, as it stands or by its name. */
function isHandedOut({ node: inner, name }: Region, fn: Node): boolean {
  const names = name ? [name] : namesGivenTo(inner);
  const isPublished = (node: Node): boolean =>
    node.type === 'Identifier' && names.includes(node.name) && isResultOrMember(node);
  return isResultOrMember(inner) || (names.length > 0 && contains(fn, inner) && someNode(fn, isPublished));
}

function isResultOrMember(node: Node): boolean {
  const { parent } = node;
  switch (parent?.type) {
    case 'ReturnStatement':
    case 'MethodDefinition':
    case 'Property':
      return true;
    case 'AssignmentExpression':
      return parent.left.type === 'MemberExpression' && ancestorsOf(parent).some(isFunction);
    case 'ArrayExpression':
    case 'ConditionalExpression':
      return isResultOrMember(parent);
    case 'CallExpression':
      return receiverName(parent) === 'Object' && isResultOrMember(parent);
    default:
      return !!parent && unwrapExpression(parent) !== parent && isResultOrMember(parent);
  }
}

/**
 * True if a function that acquires and does not release may leave the rest to its caller. Otherwise every function above a marker
 * such as `if (!(await claim(event))) return` would be a helper.
 */
function handsLockOn(
  { node: fn, name }: Region,
  acquires: readonly ScannedCall[],
  indirect: readonly Node[],
): boolean {
  if (isAcquireName(name) || hasLockWord(name)) return true;
  const parameters = parametersOf(fn);
  const isParameter = (node: Node): boolean =>
    !isFunction(node) && parameters.some((parameter) => identifiersIn(node).has(parameter));
  return acquires.some(
    ({ node, name: called }) =>
      isVisibleAcquire(node, called) ||
      indirect.includes(node) ||
      returnsAnyOf(fn, namesGivenTo(node)) ||
      // A thin wrapper returns the reply or passes its work on: `withLock(key, task)`.
      (operandsOf(node).some(isParameter) && isOnlyWork(node, fn)),
  );
}

/** True if a function awaits or returns no other call. */
function isOnlyWork(call: Node, fn: Node): boolean {
  const isWork = (node: Node): boolean =>
    node.type === 'CallExpression' && isOfType(node.parent, 'AwaitExpression', 'ReturnStatement');
  const hasOther = (node: Node): boolean =>
    node !== call && ((isWork(node) && !contains(node, call)) || childrenOf(node).some(hasOther));
  return !hasOther(fn);
}
