/** All that is around a program in one run. */
import { identifiersIn } from '../interpreter/facts.js';
import type { ExternalCall, Externals } from '../interpreter/run.js';
import type { Scope } from '../interpreter/scope.js';
import type { Class, Function, Unknown, Value } from '../interpreter/values.js';
import { prescan } from '../explore/prescan/index.js';
import {
  calledName,
  childrenOf,
  functionName,
  isFunction,
  isWithin,
  boundNames,
  endsWithThrow,
  type ClassNode,
  type FunctionNode,
  type Node,
  type Program,
} from '../syntax.js';
import { callOpaqueWrapper } from './opaque-wrapper.js';
import { Libraries } from './libraries/index.js';
import { platformMember, Platform } from './platform.js';
import { Clients } from './redis/client.js';
import { isClientStub, exportsClient, createsClientIn, importsClient } from './redis/packages.js';
import { Scripts } from './redis/scripts.js';
import { Server, type PreheldKey, type Interleaving, type ServerFaults } from './redis/server.js';
import { callWrapper, type Wrapper } from './wrappers.js';

export interface EnvironmentOptions {
  readonly interleaving: Interleaving | null;
  readonly preheld: PreheldKey | null;
  readonly outage: ServerFaults['outage'];
  /** Are other files read for their constants alone? */
  readonly isolated: boolean;
  /** Scripts that were given names, by these names. */
  readonly scripts: ReadonlyMap<string, Node>;
  /** The installed major versions of clients and lock libraries, by package. */
  readonly majors: Readonly<Record<string, number>>;
  readonly names: ProjectNames;
}

/** What a project says of its own names. */
export interface ProjectNames {
  /** Clients, where nothing else shows that they are some. */
  readonly clients: readonly string[];
  readonly wrappers: readonly Wrapper[];
  /** Parts of keys that are not looked at. */
  readonly ignoreKeys: readonly string[];
}

export const NO_NAMES: ProjectNames = { clients: [], wrappers: [], ignoreKeys: [] };

export class Environment implements Externals {
  readonly server: Server;
  private readonly clients: Clients;
  private readonly libraries: Libraries;
  private readonly platform: Platform;
  private readonly isolated: boolean;
  private readonly wrappers: readonly Wrapper[];

  constructor({ interleaving, preheld, outage, isolated, scripts, majors, names }: EnvironmentOptions) {
    this.isolated = isolated;
    this.wrappers = names.wrappers;
    this.server = new Server({ interleaving, preheld, outage });
    this.clients = new Clients(this.server, new Scripts(scripts), names.clients, majors);
    this.libraries = new Libraries(this.server, majors);
    this.platform = new Platform(
      () => this.server.keyStates.length > 0,
      () => this.server.commands.at(-1)?.effects.some(({ kind }) => kind === 'refused') ?? false,
    );
  }

  call(call: ExternalCall): Value | undefined {
    return (
      callWrapper(this.server, this.wrappers, call) ??
      this.libraries.call(call) ??
      this.clients.call(call) ??
      callOpaqueWrapper(this.server, call) ??
      this.platform.call(call)
    );
  }

  /** Does it stand for a lock that a library has taken? */
  isLock({ id }: Value): boolean {
    return this.libraries.leases.has(id);
  }

  member(of: Unknown, name: string): Value | undefined {
    return this.libraries.member(of, name) ?? platformMember(of, name);
  }

  reachesLock({ node, scope }: Function): boolean {
    return prescan(scope.activation.module.program).lockFunctions.has(node);
  }

  /** In another file, only what leads to Redis, and what just puts a text together. */
  shouldEnter(fn: Function): boolean {
    const { tag, program } = fn.scope.activation.module;
    return (
      tag === '' ||
      this.reachesLock(fn) ||
      prescan(program).keyFunctions.has(fn.node) ||
      (functionName(fn.node) === 'get' && prescan(program).lockFunctions.size > 0) ||
      isShort(fn.node) ||
      makesKeyOrToken(fn.node)
    );
  }

  canSkip(fn: Function): boolean {
    return !this.reachesLock(fn);
  }

  /** What leads to Redis, clients, what passes on the exports of others, and constants, such as keys and scripts. */
  shouldLoad(program: Program, name: string): boolean {
    if (isClientStub(program, name)) return false;
    const isLeading = prescan(program).lockFunctions.size > 0;
    if (this.isolated) return !isLeading && !importsClient(program) && isConstant(program, name);
    return isLeading || isConstant(program, name) || exportsClient(program, name);
  }

  /** A service that leads to Redis itself. */
  shouldInstantiate({ node, scope }: Class): boolean {
    const [start, end] = node.range;
    const { acquireCalls } = prescan(scope.activation.module.program);
    return acquireCalls.some(({ range }) => range[0] >= start && range[1] <= end);
  }

  prefersBranch(node: Node, { activation }: Scope): boolean {
    const { program } = activation.module;
    if (!activation.fn && createsClientIn(program, node)) return true;
    const { transitiveAcquireCalls, releaseCalls } = prescan(program);
    const [first, last] = activation.fn?.range ?? [0, Infinity];
    // What is called after this part; not in the one that stands in its place.
    const { parent } = node;
    const [, end] = (parent?.type === 'IfStatement' ? parent : node).range;
    const leadsTo = (calls: readonly Node[]): boolean =>
      calls.some((call) => isWithin(node, call)) &&
      !calls.some(({ range }) => range[0] >= end && range[1] <= last);
    if (leadsTo(transitiveAcquireCalls)) return true;
    // `if (redis) { await redis.del(key); return; }` is all that a release does.
    const takes = transitiveAcquireCalls.some(({ range }) => range[0] >= first && range[1] <= last);
    return !takes && !endsWithThrow(node) && leadsTo(releaseCalls);
  }
}

/** A function of one expression, which may name its object first. */
function isShort({ body }: FunctionNode): boolean {
  if (body.type !== 'BlockStatement') return true;
  const [first, ...others] = body.body.filter((statement) => !namesItself(statement));
  return first?.type === 'ReturnStatement' && others.length === 0;
}

/** `buildLockKey(order)`, `generateLockValue(user)` */
const makesKeyOrToken = (fn: FunctionNode): boolean =>
  !fn.async && /lock_?(?:key|name|value|token|id|owner)$/i.test(functionName(fn) ?? '');

const namesItself = (statement: Node): boolean =>
  statement.type === 'VariableDeclaration' &&
  statement.declarations.every(({ init }) => init?.type === 'ThisExpression');

const constants = new WeakMap<Program, ReadonlySet<string>>();

/** Is a name exported whose value stands there, without a call that makes it? */
function isConstant(program: Program, name: string): boolean {
  let names = constants.get(program);
  if (!names) constants.set(program, (names = new Set(program.body.flatMap(constantsIn))));
  return names.has(name) || names.has('*') || (name === '*' && program.body.some(exportsConstants));
}

const exportsConstants = (statement: Node): boolean =>
  statement.type === 'ExportNamedDeclaration' && constantsIn(statement).length > 0;

function constantsIn(statement: Node): string[] {
  switch (statement.type) {
    case 'ExportAllDeclaration':
      return ['*'];
    case 'ExportNamedDeclaration':
      if (!statement.declaration) return ['*'];
      return constantsIn(statement.declaration);
    case 'ExportDefaultDeclaration':
      return calls(statement.declaration) ? [] : ['default'];
    case 'VariableDeclaration':
      return statement.declarations.flatMap(({ id, init }) => (init && calls(init) ? [] : boundNames(id)));
    case 'ExpressionStatement': {
      const { expression } = statement;
      const isExport =
        expression.type === 'AssignmentExpression' && identifiersIn(expression.left).has('exports');
      return isExport && expression.right.type === 'ObjectExpression' && !calls(expression.right)
        ? ['*']
        : [];
    }
    case 'TSEnumDeclaration':
      return [statement.id.name];
    case 'FunctionDeclaration':
      return statement.id ? [statement.id.name] : [];
    case 'ClassDeclaration':
      return statement.id && isNamespace(statement) ? [statement.id.name] : [];
    default:
      return [];
  }
}

/** `class Keys { static ORDER = 'order:lock:' }`: nobody makes an object of it. */
const isNamespace = ({ body }: ClassNode): boolean =>
  body.body.every(
    (member) =>
      ('static' in member && member.static && !calls(member)) ||
      (member.type === 'MethodDefinition' && member.kind === 'constructor'),
  );

/** Does it call anything when the file is loaded? */
const calls = (node: Node): boolean =>
  (node.type === 'CallExpression' && !/^(?:freeze|require)$/.test(calledName(node))) ||
  node.type === 'NewExpression' ||
  (!isFunction(node) && [...childrenOf(node)].some(calls));
