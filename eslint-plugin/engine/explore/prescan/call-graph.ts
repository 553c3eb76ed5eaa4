/** A file's call graph, approximated by matching the names of calls with the names of functions. */
import { bindingsOf } from '../../interpreter/top-level.ts';
import { canonicalName } from '../../knowledge/command-aliases.ts';
import { isLibrary } from '../../knowledge/libraries.ts';
import {
  calledName,
  childrenOf,
  inferredName,
  isFunction,
  lastName,
  propertyName,
  receiverName,
  unwrapExpression,
  type Node,
  type Program,
  type TSESTree,
} from '../../syntax.ts';
import type { CallRole } from '../host.ts';
import { listIndirectCallees } from './listed-functions.ts';
import { importsOf } from './module-bindings.ts';
import { isNamedKey } from './named-keys.ts';
import {
  mayBeDeclaredLock,
  renamedBy,
  renamedIn,
  roleOfCall,
  sendsDataCommand,
  type Declarations,
} from './roles.ts';

export interface ScannedCall {
  readonly node: TSESTree.CallExpression;
  readonly name: string;
  role: CallRole;
  readonly isDeclared: boolean;
  /** Outermost first. */
  readonly enclosing: readonly Region[];
}

/** A function or a catch clause. */
export interface Region {
  readonly node: Node;
  readonly name: string | null;
  /** Includes the calls of nested regions. */
  readonly calls: ScannedCall[];
}

export interface CallGraph {
  readonly calls: ScannedCall[];
  readonly regions: Region[];
  readonly callsByName: Map<string | null, ScannedCall[]>;
  readonly scripts: Map<string, Node>;
}

export function buildCallGraph(program: Program, declarations: Declarations): CallGraph {
  const graph: CallGraph = { calls: [], regions: [], callsByName: new Map(), scripts: new Map() };
  const names = {
    program,
    own: new Map([...renamedIn(program), ...declarations.roles]),
    keys: new Set<string>(),
  };
  const libraryNames = listLibraryNames(program);
  const initialisers = new Map<string, Node>();
  const others: Pick<ScannedCall, 'enclosing' | 'node'>[] = [];
  const visit = (node: Node, parent: Node, outer: readonly Region[]): void => {
    let enclosing = outer;
    if (isFunction(node) || node.type === 'CatchClause') {
      const ownName = 'id' in node ? node.id?.name : undefined;
      const name =
        ownName ?? inferredName(parent, node) ?? (outer.length === 0 ? nameOfWrapped(parent) : null);
      const region = { node, name, calls: [] };
      graph.regions.push(region);
      enclosing = [...outer, region];
    } else if (node.type === 'CallExpression') {
      const imported = node.callee.type === 'Identifier' ? libraryNames.get(node.callee.name) : null;
      const name = imported ?? boundName(node) ?? calledName(node);
      const isDeclared = mayBeDeclaredLock(node, name, declarations);
      const role = isDeclared ? 'acquire' : name ? roleOfCall(node, name, names) : null;
      if (name) addCall(graph, { node, name, isDeclared, role, enclosing });
      if (name === 'defineCommand') addDefinedCommand(graph, node, program);
      if (!role) others.push({ node, enclosing });
    } else if (node.type === 'Property' && propertyName(node) === 'scripts')
      addScriptOptions(graph, node.value);
    else if (node.type === 'VariableDeclarator' || node.type === 'AssignmentExpression') {
      if ('id' in node && node.id.type === 'Identifier' && node.init && isNamedKey(node.init, names.keys))
        names.keys.add(node.id.name);
      for (const [alias, role] of renamedBy(node)) if (!names.own.has(alias)) names.own.set(alias, role);
    }
    if (node.type === 'VariableDeclarator' && node.id.type === 'Identifier') {
      const value = node.init ?? (parent.parent?.type === 'ForOfStatement' && parent.parent.right);
      if (value) initialisers.set(node.id.name, value);
    } else if (node.type === 'PropertyDefinition' && node.value)
      initialisers.set(`.${propertyName(node) ?? ''}`, node.value);
    for (const child of childrenOf(node)) visit(child, node, enclosing);
  };
  visit(program, program, []);
  const functions = new Set(graph.regions.flatMap(({ node, name }) => (isMember(node) ? [] : name)));
  for (const call of others)
    for (const name of listIndirectCallees(call.node, initialisers)) {
      const role = declarations.holders?.includes(name) ? (declarations.roles.get(name) ?? null) : null;
      if (role ?? functions.has(name)) addCall(graph, { ...call, name, role, isDeclared: false });
    }
  markStoreDeletes(graph);
  return graph;
}

/** For each local name of a lock library's function, the name under which it is exported. */
const listLibraryNames = (program: Program): ReadonlyMap<string, string> =>
  new Map(
    importsOf(program)
      .filter(({ source, isReexport }) => !isReexport && isLibrary(source))
      .flatMap(({ aliases }) => [...aliases])
      .filter(([exported]) => exported !== 'default' && exported !== '*')
      .map(([exported, local]) => [local, exported]),
  );

const isMember = ({ parent }: Node): boolean => !!parent && 'key' in parent;

/**
 * Collections and repositories have a `delete` or `remove` too, so `roleOfCall` goes by the receiver's name. But an object that the
 * file acquires through, as in `backend.add(key, token, ttl)`, is a store under any name.
 */
function markStoreDeletes({ calls }: CallGraph): void {
  const acquires = calls.filter(({ node, role }) => role === 'acquire' && node.arguments.length > 1);
  const stores = new Set(acquires.map(({ node }) => receiverName(node)).filter((name) => name !== ''));
  for (const call of calls.filter(({ node }) => node.arguments.length > 0 && stores.has(receiverName(node))))
    if (call.role !== 'acquire' && canonicalName(call.name) === 'del') call.role = 'release';
}

/** `const acquire = retrying(async (key) => …)` is called by the name of its wrapper's result. */
const nameOfWrapped = (call: Node): string | null =>
  call.type === 'CallExpression' ? (inferredName(call.parent, call) ?? nameOfWrapped(call.parent)) : null;

function addCall({ calls, callsByName }: CallGraph, call: ScannedCall): void {
  calls.push(call);
  for (const region of call.enclosing) region.calls.push(call);
  if (!callsByName.get(call.name)?.push(call)) callsByName.set(call.name, [call]);
}

/** `defineCommand('release', { numberOfKeys: 1, lua })`. A name that only a run can tell is listed by its position. */
function addDefinedCommand({ scripts }: CallGraph, call: TSESTree.CallExpression, program: Program): void {
  const [name, definition] = call.arguments;
  if (!name || !definition) return;
  const declaration = name.type === 'Identifier' ? bindingsOf(program).get(name.name)?.declaration : null;
  const text = unwrapExpression(
    declaration?.type === 'VariableDeclarator' ? (declaration.init ?? name) : name,
  );
  scripts.set(text.type === 'Literal' ? String(text.value) : `[${name.range[0]}]`, definition);
}

/** `new Redis({ scripts: { release: { lua } } })`, `createClient({ scripts: { release: defineScript(…) } })` */
function addScriptOptions({ scripts }: CallGraph, options: Node): void {
  for (const property of options.type === 'ObjectExpression' ? options.properties : []) {
    if (property.type !== 'Property') continue;
    const value = unwrapExpression(property.value);
    const definition = value.type === 'CallExpression' ? value.arguments[0] : value;
    if (definition) scripts.set(propertyName(property) ?? '', definition);
  }
}

/** The function of `run.bind(null, token)`. Its first arguments are given here, as in a call. */
export function boundName(call: Node): string | null {
  if (call.type !== 'CallExpression' || call.callee.type !== 'MemberExpression') return null;
  return calledName(call) === 'bind' && call.arguments.length > 1 ? lastName(call.callee.object) : null;
}

/** Every Map has these with a key, so `cache.set(…)` is not taken for a call of this file's own `set`. */
export const MAP_METHODS: ReadonlySet<string> = new Set(['get', 'set', 'has', 'add', 'delete']);

/** False if the call surely goes to another file's function, or leads to no lock. */
export function mayCallLocal({ name, node, enclosing }: ScannedCall): boolean {
  const { callee } = node;
  // The outer layer of a store forwards to the method of its own name.
  if (name === 'delete' && enclosing.some((region) => region.name === name)) return true;
  const isForeign =
    callee.type === 'MemberExpression' && unwrapExpression(callee.object).type !== 'ThisExpression';
  return !(isForeign && MAP_METHODS.has(name)) && !sendsDataCommand(node);
}

/** The regions that contain one of the calls, and their transitive callers. */
export function regionsReaching(
  { callsByName }: CallGraph,
  calls: readonly ScannedCall[],
  regionsOf: (call: ScannedCall) => readonly Region[] = ({ enclosing }) => enclosing,
): Set<Region> {
  const reached = new Set(calls.flatMap(regionsOf));
  for (const { name } of reached)
    for (const call of callsByName.get(name) ?? [])
      if (mayCallLocal(call)) for (const region of regionsOf(call)) reached.add(region);
  return reached;
}
