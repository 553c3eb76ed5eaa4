/** A syntactic pass before any run: finds the calls and functions that can lead to a lock. */
import { usesParameter } from '../../interpreter/facts.ts';
import { canonicalName } from '../../knowledge/command-aliases.ts';
import { hasLockWord, isReleaseName } from '../../knowledge/vocabulary.ts';
import { isJobEvent } from '../../models/job-queues.ts';
import { defineScan } from '../../scans.ts';
import {
  ancestorsOf,
  isFunction,
  protectedBlockOf,
  receiverName,
  routeOf,
  type Node,
  type Program,
} from '../../syntax.ts';
import type { CallRole } from '../host.ts';
import {
  buildCallGraph,
  MAP_METHODS,
  mayCallLocal,
  regionsReaching,
  type Region,
  type ScannedCall,
} from './call-graph.ts';
import { dropDatabaseLocks } from './database-locks.ts';
import { findHelpers, type OwnHelper } from './helpers.ts';
import { receivesLockKey } from './named-keys.ts';
import {
  isBareRelease,
  isNamedLikeRedis,
  isVisibleAcquire,
  specOfMethod,
  type Declarations,
} from './roles.ts';

export interface Prescan {
  /** Functions that send a command that locks are made of, directly or through a callee. */
  readonly lockFunctions: ReadonlySet<Node>;
  /** Functions that read a key or write it unconditionally. */
  readonly keyFunctions: ReadonlySet<Node>;
  /** Calls that may acquire a lock. Most are cache writes. */
  readonly acquireCalls: readonly Node[];
  /** The subset that visibly acquires: a conditional write, or a call of a lock helper. */
  readonly lockCalls: ReadonlySet<Node>;
  /** Functions that lead to one of `lockCalls`, to a script or to a lock-like key. The others most likely serve a cache. */
  readonly suspectFunctions: ReadonlySet<Node>;
  readonly mayHaveDeclaredLock: boolean;
  /** False if the file at most releases the handles that its callers supply. */
  readonly mayHaveOwnLock: boolean;
  /** True if top-level code may acquire, release after a comparison, or join a job to a listener that releases its lock. */
  readonly locksAtTopLevel: boolean;
  /** `acquireCalls` and the calls of functions that contain them. */
  readonly transitiveAcquireCalls: readonly Node[];
  /** Calls that may release or renew a lock. */
  readonly releaseCalls: readonly Node[];
  /** The calls of `process.exit`. */
  readonly exitCalls: readonly Node[];
  /** Other calls that receive a lock-like key. */
  readonly keyedCalls: readonly Node[];
  /** All calls with a role, and the calls of `lockFunctions`. */
  readonly relevantCalls: ReadonlySet<Node>;
  /** Catch clauses and rejection handlers that lead to Redis. They run only under an injected failure. */
  readonly catches: readonly Node[];
  /** Script definitions, by the name of the custom command. */
  readonly scripts: ReadonlyMap<string, Node>;
  /** Functions that acquire or release on behalf of their caller. */
  readonly helpers: readonly OwnHelper[];
  /** The names that lead to a helper: imported ones, and the classes of `helpers`. */
  readonly holders: readonly string[];
  /** Functions that acquire and release around their own work. Their callers cannot misuse the lock. */
  readonly criticalSections: ReadonlySet<Node>;
  /** The subset whose token and TTL are the same for every caller. */
  readonly closedSections: ReadonlySet<Node>;
}

type Signature = [hasLockKeys: boolean, holders: string[], roles: [string, CallRole][]];

const prescan = defineScan('prescan', (program: Program, signature, annotationAt) => {
  const [hasLockKeys, holders, roles] = JSON.parse(signature) as Signature;
  return scanProgram(program, { hasLockKeys, holders, roles: new Map(roles), annotationAt });
});

/** Scans a file, unless it has been scanned with equal declarations. */
export const prescanWith = (
  program: Program,
  { hasLockKeys, holders = [], roles, annotationAt }: Declarations,
): Prescan =>
  prescan(program, JSON.stringify([hasLockKeys, [...holders], [...roles]] satisfies Signature), annotationAt);

function scanProgram(program: Program, declarations: Declarations): Prescan {
  const graph = buildCallGraph(program, declarations);
  dropDatabaseLocks(graph, declarations.roles);
  const { scripts } = graph;
  // Pools and streams have a `release()` too; without a key and a token it is no sign of a lock, unless a caller supplies the object.
  const mayHaveOwnLock =
    scripts.size > 0 ||
    graph.calls.some(
      ({ name, role, node }) => role && (declarations.roles.has(name) || !isBareRelease(name, node)),
    );
  const isRelevant = mayHaveOwnLock || graph.calls.some(({ role, node }) => role && isOnArgument(node));
  const { calls, regions } = isRelevant ? graph : { calls: [], regions: [] };
  const callsWhere = (test: (call: ScannedCall) => unknown): Node[] =>
    calls.filter(test).map(({ node }) => node);
  const reaching = (test: (call: ScannedCall) => unknown): Region[] => [
    ...regionsReaching(graph, calls.filter(test)),
  ];
  const relevant = new Set(reaching(({ role, name }) => role ?? scripts.has(name)));
  const relevantNames = new Set([...scripts.keys(), ...[...relevant].map(({ name }) => name)]);
  const relevantNodes = regions.filter((region) => relevant.has(region)).map(({ node }) => node);
  const acquirers = new Set(
    reaching(({ role, name }) => role === 'acquire' || scripts.has(name)).map(({ name }) => name),
  );
  const lockCalls = new Set(
    callsWhere(
      ({ node, name, role }) =>
        role === 'acquire' &&
        ((declarations.roles.has(name) && !MAP_METHODS.has(name)) || isVisibleAcquire(node, name)),
    ),
  );
  const { helpers, ...sections } = findHelpers(graph, lockCalls, declarations.roles);
  const classes = helpers.flatMap(({ node }) =>
    ancestorsOf(node).flatMap((each) => (each.type === 'ClassDeclaration' ? (each.id?.name ?? []) : [])),
  );
  const topLevel = calls.filter(({ enclosing }) => enclosing.length === 0);
  return {
    lockFunctions: new Set(relevantNodes.filter(isFunction)),
    keyFunctions: new Set(
      calls.filter(accessesKey).flatMap(({ enclosing }) => enclosing.map(({ node }) => node)),
    ),
    acquireCalls: callsWhere(({ role }) => role === 'acquire'),
    lockCalls,
    suspectFunctions: new Set(
      reaching((call) => lockCalls.has(call.node) || scripts.has(call.name) || isSuspect(call)).map(
        ({ node }) => node,
      ),
    ),
    mayHaveDeclaredLock: calls.some(({ isDeclared }) => isDeclared),
    mayHaveOwnLock,
    locksAtTopLevel: topLevel.some(
      ({ role, name, node }) =>
        role === 'acquire' ||
        scripts.has(name) ||
        (role === 'release' && (node.arguments.length > 1 || topLevel.some(readsKey))) ||
        (isJobEvent(routeOf(node)) && relevantNodes.some((fn) => fn.parent === node)),
    ),
    transitiveAcquireCalls: callsWhere(
      (call) => call.role === 'acquire' || (acquirers.has(call.name) && mayCallLocal(call)),
    ),
    releaseCalls: callsWhere(({ role }) => role === 'release'),
    exitCalls: callsWhere(({ name, node }) => name === 'exit' && receiverName(node) === 'process'),
    keyedCalls: callsWhere(({ role }) => role === 'receivesKey'),
    relevantCalls: new Set(
      callsWhere(({ role, name }) => role ?? (relevantNames.has(name) || isReleaseName(name))),
    ),
    catches: relevantNodes.filter((node) => protectedBlockOf(node)),
    scripts,
    helpers,
    holders: [...new Set([...(declarations.holders ?? []), ...classes])],
    ...sections,
  };
}

/** True for a call on or with a parameter, one of its fields or each of its items. */
const isOnArgument = (call: Node): boolean =>
  usesParameter(call) ||
  ancestorsOf(call).some((node) => node.type === 'ForOfStatement' && usesParameter(node.right));

const isSuspect = ({ node, name, role, enclosing }: ScannedCall): boolean =>
  role !== null &&
  (role === 'receivesKey' ||
    specOfMethod(name)?.kind === 'script' ||
    receivesLockKey(node) ||
    enclosing.some((region) => hasLockWord(region.name)));

const readsKey = ({ name }: ScannedCall): boolean => specOfMethod(name)?.kind === 'read';

const accessesKey = (call: ScannedCall): boolean =>
  isNamedLikeRedis(call.node) && (canonicalName(call.name) === 'set' || readsKey(call));
