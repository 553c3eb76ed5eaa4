/** A quick look at a file before it runs: which functions can lead to a lock, and which scripts were given names. */
import { canonicalName } from '../../knowledge/command-aliases.js';
import type { Wrapper } from '../../models/wrappers.js';
import {
  calledName,
  childrenOf,
  inferredName,
  isFunction,
  propertyName,
  protectedBlockOf,
  unwrapExpression,
  type Node,
  type Program,
  type TSESTree,
} from '../../syntax.js';
import { isNamedKey } from './named-keys.js';
import {
  isBareRelease,
  isNamedLikeRedis,
  renamedBy,
  renamedIn,
  roleOf,
  rolesOf,
  sendsDataCommand,
  type CallRole,
  type CallRoles,
} from './roles.js';

export interface Prescan {
  /** The functions that send something to Redis that locks are made of, or call one that does. */
  readonly lockFunctions: ReadonlySet<Node>;
  /** The functions that read a key, or just write it. */
  readonly keyFunctions: ReadonlySet<Node>;
  /** The calls that may take a lock. */
  readonly acquireCalls: readonly Node[];
  /** Does it take one outside of all functions? */
  readonly acquiresAtTopLevel: boolean;
  /** These, and those of functions that hold them, in the order of the text. */
  readonly transitiveAcquireCalls: readonly Node[];
  /** The calls that give a lock back or extend it. */
  readonly releaseCalls: readonly Node[];
  /** Other calls that are handed the key of a lock. */
  readonly keyedCalls: readonly Node[];
  /** Each `catch`, also of a promise, that sends something to Redis, or calls a function that does: it runs only when something fails. */
  readonly catches: readonly Node[];
  readonly scripts: ReadonlyMap<string, Node>;
}

const scans = new WeakMap<Program, Prescan>();

/** @param wrappers for whoever asks first: functions that take locks or give them back, told by the settings */
export function prescan(program: Program, wrappers: readonly Wrapper[] = []): Prescan {
  let scan = scans.get(program);
  if (!scan)
    scans.set(program, (scan = scanProgram(program, new Map([...renamedIn(program), ...rolesOf(wrappers)]))));
  return scan;
}

const TOUCHES = new Set(['get', 'mget', 'set']);

interface ScannedCall {
  readonly node: TSESTree.CallExpression;
  readonly name: string;
  readonly role: CallRole;
}

const isTouching = ({ name, node }: ScannedCall): boolean =>
  TOUCHES.has(canonicalName(name)) && isNamedLikeRedis(node);

/** Any map has these: `adapter.set` of this file is not what `cache.set(key, value)` calls. */
const METHODS_OF_MAPS = new Set(['get', 'set', 'has', 'add', 'delete', 'clear']);

/** The name of a function of this file that may be called; empty where it is surely another one, or leads to no lock. */
function ownName({ name, node }: ScannedCall): string {
  const { callee } = node;
  const isForeign =
    callee.type === 'MemberExpression' && unwrapExpression(callee.object).type !== 'ThisExpression';
  return (isForeign && METHODS_OF_MAPS.has(name)) || sendsDataCommand(node) ? '' : name;
}

interface Region {
  readonly calls: ScannedCall[];
  role: CallRole;
}

function scanProgram(program: Program, named: CallRoles): Prescan {
  const own = new Map(named);
  const scripts = new Map<string, Node>();
  const places = new Map<Node, Region>();
  const names = new Map<Node, string>();
  const keys = new Set<string>();
  let acquiresAtTopLevel = false;

  const visit = (node: Node, around: readonly Region[], name: string | null): void => {
    let inside = around;
    if (isFunction(node) || node === program || node.type === 'CatchClause') {
      const region: Region = { calls: [], role: null };
      places.set(node, region);
      const own = isFunction(node) && 'id' in node && node.id ? node.id.name : name;
      if (own) names.set(node, own);
      inside = [...around, region];
    }
    if (node.type === 'CallExpression') {
      noteScripts(node, scripts);
      const called = calledName(node);
      const role = roleOf(node, called, { program, own, keys });
      acquiresAtTopLevel ||= role === 'acquire' && inside.length === 1;
      const call = { node, name: called, role };
      for (const region of inside) {
        if (called) region.calls.push(call);
        if (role && region.role !== 'acquire') region.role = role;
      }
    } else if (node.type === 'Property' && propertyName(node) === 'scripts') noteOptions(node.value, scripts);
    else if (node.type === 'VariableDeclarator' || node.type === 'AssignmentExpression') {
      if ('id' in node && node.id.type === 'Identifier' && node.init && isNamedKey(node.init, keys))
        keys.add(node.id.name);
      for (const [renamed, role] of renamedBy(node)) if (!own.has(renamed)) own.set(renamed, role);
    }
    for (const child of childrenOf(node)) visit(child, inside, inferredName(node, child));
  };
  visit(program, [], null);
  // The body of the file holds all calls.
  const all = places.get(program);
  // Anything has a `release()`: by itself, without a key and a token, it says nothing of a lock.
  const isSilent =
    all?.role !== 'acquire' && !all?.calls.some(({ name, role, node }) => role && !isBareRelease(name, node));
  if (isSilent && scripts.size === 0)
    return {
      lockFunctions: new Set(),
      keyFunctions: new Set(),
      acquireCalls: [],
      transitiveAcquireCalls: [],
      releaseCalls: [],
      keyedCalls: [],
      acquiresAtTopLevel,
      catches: [],
      scripts,
    };
  propagateRoles(places, names, new Set(scripts.keys()));

  const taking = (all?.calls ?? []).filter(({ role }) => role === 'acquire');
  const takers = new Set(
    [...places].flatMap(([fn, { role }]) => (role === 'acquire' ? [names.get(fn)] : [])),
  );
  const calls = (all?.calls ?? []).filter((call) => takers.has(call.name) && ownName(call) !== '');
  return {
    lockFunctions: new Set([...places].flatMap(([fn, { role }]) => (role && isFunction(fn) ? [fn] : []))),
    keyFunctions: new Set([...places].flatMap(([fn, { calls }]) => (calls.some(isTouching) ? [fn] : []))),
    acquireCalls: taking.map(({ node }) => node),
    acquiresAtTopLevel,
    catches: [...places].flatMap(([node, { role }]) => (role && protectedBlockOf(node) ? [node] : [])),
    transitiveAcquireCalls: [...new Set([...taking, ...calls].map(({ node }) => node))].sort(
      (a, b) => a.range[0] - b.range[0],
    ),
    releaseCalls: (all?.calls ?? []).filter(({ role }) => role === 'release').map(({ node }) => node),
    keyedCalls: (all?.calls ?? []).filter(({ role }) => role === 'receivesKey').map(({ node }) => node),
    scripts,
  };
}

/** Whoever calls a function that leads to Redis leads there, too. */
function propagateRoles(
  places: ReadonlyMap<Node, Region>,
  names: ReadonlyMap<Node, string>,
  scripts: ReadonlySet<string>,
): void {
  for (let grew = true; grew;) {
    grew = false;
    const roles = new Map<string, CallRole>();
    for (const name of scripts) roles.set(name, 'acquire');
    for (const [fn, { role }] of places) {
      const name = names.get(fn);
      if (name && role && roles.get(name) !== 'acquire') roles.set(name, role);
    }
    for (const region of places.values()) {
      if (region.role === 'acquire') continue;
      const found = region.calls
        .filter(({ name }) => roles.has(name))
        .map((call) => roles.get(ownName(call)));
      const role = found.includes('acquire') ? 'acquire' : found.some(Boolean) ? 'release' : region.role;
      if (role === region.role) continue;
      region.role = role;
      grew = true;
    }
  }
}

/** `defineCommand('release', { numberOfKeys: 1, lua })` */
function noteScripts(
  { callee, arguments: [name, definition] }: TSESTree.CallExpression,
  scripts: Map<string, Node>,
): void {
  if (
    callee.type !== 'MemberExpression' ||
    propertyName({ key: callee.property, computed: callee.computed }) !== 'defineCommand'
  )
    return;
  if (name?.type === 'Literal' && definition) scripts.set(String(name.value), definition);
}

/** `new Redis({ scripts: { release: { lua } } })`, `createClient({ scripts: { release: defineScript(…) } })` */
function noteOptions(options: Node, scripts: Map<string, Node>): void {
  if (options.type !== 'ObjectExpression') return;
  for (const property of options.properties) {
    if (property.type !== 'Property') continue;
    const value = unwrapExpression(property.value);
    const definition = value.type === 'CallExpression' ? value.arguments[0] : value;
    if (definition) scripts.set(propertyName(property), definition);
  }
}
