/** Uses the prescan to tell the interpreter which functions, files and branches are worth executing. */
import { identifiersIn } from '../interpreter/facts.js';
import type { Externals } from '../interpreter/run.js';
import type { Scope } from '../interpreter/scope.js';
import type { Class, Function } from '../interpreter/values.js';
import { Environment, type EnvironmentOptions } from '../models/index.js';
import { createsClientIn, exportsClient, importsClient, isClientStub } from '../models/redis/packages.js';
import {
  boundNames,
  calledName,
  childrenOf,
  endsWithThrow,
  functionName,
  isFunction,
  isWithin,
  type ClassNode,
  type FunctionNode,
  type Node,
  type Program,
} from '../syntax.js';
import { prescan } from './prescan/index.js';

export class GuidedEnvironment extends Environment implements Externals {
  private readonly isolated: boolean;

  constructor(options: EnvironmentOptions & { readonly isolated: boolean }) {
    super(options);
    this.isolated = options.isolated;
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
