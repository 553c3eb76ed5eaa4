/**
 * Brings the owner's value to each command of a lock, by the steps that this takes.
 *
 *     async function unlock(key) {          async function unlock(key, token) {
 *     await lock(key);                      const token = randomUUID();
 *                                           await lock(key, token);
 *     await unlock(key);                    await unlock(key, token);
 *
 * A later request has to get the value from its own data. No step can write that, so the calls that wait for it are listed as open.
 */
import { ancestorsOf, contains, functionName, isLoop } from 'lockproof-engine/syntax';
import { hasLockWord, isReleaseName } from 'lockproof-engine/vocabulary';
import { calleeName, functionOf, functionsAround, unwrap } from '../../semantic/syntax/ast.js';
import { replyNode } from '../../semantic/redis/commands.js';
import { isEmptyValue } from '../../semantic/resolution/definitions.js';
import { parametersOf, patternOf, resultsOf } from '../../semantic/syntax/functions.js';
import { argumentFor, defaultOf, inputOf, type Input } from '../../semantic/syntax/inputs.js';
import { callersOf } from '../../semantic/resolution/references.js';
import { holderOf } from '../../semantic/flow/reply-uses.js';
import { fileOf, nodesIn, textOf } from '../../semantic/sources.js';
import { firstCommonStatement, statementOf } from '../../semantic/syntax/statements.js';
import { hasType } from '../../semantic/types/infer.js';
import { readsOf, variableNamed } from '../../semantic/syntax/variables.js';
import { distinct } from '../../support/groups.js';
import type { CallExpression, FunctionNode, Node } from '../../support/types.js';
import type { Site, Ways } from './sites.js';
import { giveUp, sentences } from './step.js';
import { isOwnedByToken } from './summary.js';
import {
  copyOf,
  findDefinition,
  homeOf,
  indexOfNewParameter,
  insert,
  insertArgument,
  insertParameter,
  isInScopeAt,
  rewrite,
  rewriteRange,
} from './syntax.js';
import { STEPS } from './texts.js';
import type { StepWriter } from './writer.js';

/** How many helpers may lie between a request and its command. */
const MAX_DEPTH = 4;

/** Heuristic: the first parameter of a function that a framework calls. */
const REQUEST_NAMES = /^_?(?:req|request|ctx|context|job|event|socket|c)$/;

export const listCalls = (fn: FunctionNode): CallExpression[] =>
  callersOf(fn).calls.filter((call) => call.type === 'CallExpression');

/** False for a handler, a listener or a scheduled method, whose caller is not the user's to change. */
function takesNewParameter(fn: FunctionNode | undefined): fn is FunctionNode {
  const definition = fn && findDefinition(fn);
  if (!definition) return false;
  const [first] = parametersOf(fn).map(patternOf);
  return (
    !nodesIn(definition.whole).some(({ type }) => type === 'Decorator') &&
    !(first?.type === 'Identifier' && REQUEST_NAMES.test(first.name) && listCalls(fn).length === 0) &&
    !callersOf(fn).passedOn.some(({ parent }) => parent?.type === 'CallExpression')
  );
}

const isNamedAsHelper = (fn: FunctionNode): boolean =>
  hasLockWord(functionName(fn) ?? '') || isReleaseName(functionName(fn) ?? '');

/** The calls of the function around a node, unless its caller is not the user's to change. Each such search may parse many files. */
function listCallsAbove(node: Node): CallExpression[] {
  const home = homeOf(node);
  return takesNewParameter(home) ? listCalls(home) : [];
}

/** True if a test holds for a node, a call of its function, a call of theirs, and so on. The nearest are tried first. */
function holdsOnWayUp(nodes: readonly Node[], test: (node: Node) => unknown, depth = MAX_DEPTH): boolean {
  return nodes.some(test) || (depth > 0 && holdsOnWayUp(nodes.flatMap(listCallsAbove), test, depth - 1));
}

/** The commands of a lock, with the calls that lead to them. The climb ends in a request: a function that acquires and releases. */
export function climbToRequests(acquires: readonly Site[], later: readonly Site[]): Ways {
  const releases = later.filter(({ record }) => record.role === 'release');
  const renewals = later.filter((site) => !releases.includes(site));
  const callsOf = (sites: readonly Site[]) => new Set<Node>(sites.map(({ own }) => own));
  const [starts, ends, others] = [callsOf(acquires), callsOf(releases), callsOf(renewals)];
  const isInRequest = (node: Node): boolean =>
    [starts, ends].every((calls) => [...calls].some((call) => homeOf(call) === homeOf(node)));
  for (let depth = 0; depth < MAX_DEPTH; depth++)
    for (const calls of [ends, starts, others]) {
      const inHelpers = [...calls].filter((node) => !isInRequest(node));
      for (const call of inHelpers.flatMap(listCallsAbove)) calls.add(call);
    }
  return { acquires: [...starts], later: [...ends, ...others] };
}

/** True for an expression that has the same value when it is written again, such as `user.id` or `String(id)`. */
export const isRepeatable = (expression: Node): boolean =>
  nodesIn(expression).every((node) =>
    node.type === 'CallExpression'
      ? ['String', 'toString'].includes(calleeName(node) ?? '')
      : !['AwaitExpression', 'NewExpression', 'UpdateExpression'].includes(node.type),
  );

/** A stored expression, with what its function's callers pass for it or get back as it. */
function listAliases(stored: Node, depth = MAX_DEPTH): Node[] {
  const [input, home] = [inputOf(stored), homeOf(stored)];
  const results = home ? resultsOf(home).filter((result) => !isEmptyValue(result)) : [];
  const isReturned = results.length > 0 && results.every((result) => textOf(result) === textOf(stored));
  const aliases = (home && depth > 0 && (input ?? isReturned) ? listCalls(input?.fn ?? home) : []).flatMap(
    (call) => {
      const passed = input && argumentFor(input, call);
      const holder = isReturned ? holderOf(replyNode(call))?.identifiers[0] : undefined;
      return holder ?? (passed && typeof passed !== 'string' ? passed : []);
    },
  );
  return [stored, ...aliases.flatMap((alias) => listAliases(alias, depth - 1))].filter(
    (alias) => isRepeatable(alias) && !isEmptyValue(alias),
  );
}

interface Declared {
  readonly name: string;
  readonly scope: Node;
  /** The offset from which the name has its value. */
  readonly from: number;
}

export class OwnerRoute {
  /** The calls that need the owner's value, and that it does not reach. */
  readonly open: Node[] = [];
  readonly writer: StepWriter;
  /** The expressions that have a value which stays. */
  private readonly aliases: readonly Node[];
  private readonly ways: () => Ways;
  private readonly names: [string, ...string[]];
  private readonly declared: Declared[] = [];
  /** The calls that `quote` and `supply` have dealt with. Each may do so for another parameter. */
  private readonly quoted = new Set<Node>();
  private readonly supplied = new Set<Node>();

  /** @param stored the expressions for the owner in those acquires that keep their value */
  constructor(writer: StepWriter, stored: readonly Node[], ways: () => Ways) {
    this.writer = writer;
    this.aliases = stored.flatMap((node) => listAliases(node));
    this.ways = ways;
    this.names = isOwnedByToken(writer.subject) ? ['token', 'lockToken'] : ['ownerId', 'lockOwner'];
  }

  /** The name of a new value for an acquire. */
  create(acquire: Node, depth = MAX_DEPTH): string {
    const { lifetime } = this.writer.subject;
    const known = this.findDeclared(acquire);
    if (known) return known;
    if (lifetime === 'leadership') return this.createProcessId(acquire);
    const home = homeOf(acquire);
    const inRequest = functionsAround(acquire).filter((fn) => home && contains(home, fn));
    const request = inRequest.find((fn) => this.ways().later.some((node) => contains(fn, node)));
    const isInRequest = (call: Node): boolean =>
      this.ways().later.some((node) => contains(homeOf(call) ?? call, node));
    const isHelper =
      !request &&
      depth > 0 &&
      takesNewParameter(home) &&
      (hasLockWord(functionName(home) ?? '') ||
        (lifetime === 'section' && holdsOnWayUp([acquire], isInRequest)));
    if (!isHelper) return this.declareToken(acquire, lifetime === 'section' ? request : undefined);
    return this.addParameter(home, (call) => this.create(call, depth - 1));
  }

  /** The owner's value at a release or renewal. Null if no step can bring it there. */
  bring(node: Node, depth = MAX_DEPTH): string | null {
    const [alias, home] = [this.findAlias(node) ?? this.findNamesake(node), homeOf(node)];
    const known = this.findDeclared(node) ?? (alias && this.quote(alias));
    if (known || depth === 0 || !takesNewParameter(home)) return known;
    const calls = listCalls(home);
    const isSupplied = calls.length > 0 && calls.every((call) => this.reaches(call));
    // A parameter in the middle would shift the arguments of the calls that stay open.
    const mayStayOpen = calls.length === 0 || indexOfNewParameter(home) === parametersOf(home).length;
    // The function that ends a hold may be a service, which has the record at hand.
    const isHelper = isNamedAsHelper(home) && this.writer.subject.lifetime !== 'leadership';
    if (!isSupplied && !(isHelper && mayStayOpen)) return null;
    return this.addParameter(home, (call) => this.bring(call, depth - 1));
  }

  /** True if the value is in scope at the node, or at a call that leads there. */
  reaches(node: Node): boolean {
    return holdsOnWayUp(
      [node],
      (one) => this.findDeclared(one) ?? this.findAlias(one) ?? this.findNamesake(one),
    );
  }

  findDeclared(node: Node): string | null {
    return (
      this.declared.find(({ scope, from }) => contains(scope, node) && from <= node.range[0])?.name ?? null
    );
  }

  /** The user's expression for the owner, as the text that Redis compares. If it is an optional input, the calls that omit it get a step. */
  quote(owner: Node): string {
    const [input, preset] = [inputOf(owner), defaultOf(owner)];
    const isNeeded =
      input &&
      (!preset || isEmptyValue(preset)) &&
      !this.ways().acquires.some((node) => contains(input.fn, node));
    if (isNeeded)
      for (const call of listCalls(input.fn)) {
        if (argumentFor(input, call) !== 'omitted' || this.quoted.has(call)) continue;
        this.quoted.add(call);
        this.pass(call, input.index, input.option === null ? this.bring(call) : null);
      }
    const code = owner.type === 'Identifier' ? owner.name : copyOf(owner);
    return hasType(owner, 'string') ? code : `String(${code})`;
  }

  /** A function that takes two locks through one helper has a value for each, so the key's argument has to choose. */
  private findAlias(node: Node): Node | undefined {
    const keyOf = (call: Node | undefined): string | undefined =>
      call?.type === 'CallExpression' && call.arguments[0] ? textOf(call.arguments[0]) : undefined;
    const visible = this.aliases.filter((alias) => isInScopeAt(alias, node));
    return distinct(visible, textOf).length > 1 && visible.some(({ parent }) => keyOf(parent))
      ? visible.find(({ parent }) => keyOf(parent) === keyOf(node))
      : visible[0];
  }

  /** Heuristic: a helper that ends a lock, and any request that ends a hold, take the owner under the name that the acquire uses. */
  private findNamesake(node: Node): Node | null {
    const home = homeOf(node);
    if (this.writer.subject.lifetime !== 'hold' && !(home && isNamedAsHelper(home))) return null;
    for (const alias of this.aliases.map(unwrap)) {
      const variable = alias.type === 'Identifier' ? variableNamed(node, alias.name) : null;
      const [name] = variable?.identifiers ?? [];
      if (variable && name && inputOf(name)) return readsOf(variable)[0] ?? name;
    }
    return null;
  }

  private createProcessId(at: Node): string {
    const { writer } = this;
    if (this.declared.length > 0) giveUp('acquires in several files');
    const value = writer.randomToken(at);
    const name = writer.define(at, 'instanceId', (id) => `const ${id} = ${value};`);
    writer.say(STEPS.createId, [at]);
    this.declared.push({ name, scope: fileOf(at).sourceCode.ast, from: 0 });
    return name;
  }

  /** The declaration leaves each `try`, whose `catch` and `finally` need it too. It stays in a branch, which may be a request of its own. */
  private declareToken(acquire: Node, request: FunctionNode | undefined): string {
    const { writer } = this;
    const calls = [...this.ways().acquires, ...this.ways().later].filter(
      (node) => request && contains(request, node),
    );
    let statement =
      (request ? firstCommonStatement([acquire, ...calls]) : statementOf(acquire)) ?? giveUp('no block');
    for (const outer of ancestorsOf(statement)) {
      if (outer.type === 'TryStatement' || (isLoop(outer) && writer.subject.lifetime === 'hold'))
        statement = statementOf(outer) ?? statement;
      else if (outer.type !== 'BlockStatement') break;
    }
    const { parent: scope = statement, range } = statement;
    if (!functionOf(statement) || (request && !contains(request, statement))) giveUp('no block');
    if (this.declared.some((other) => contains(scope, other.scope))) giveUp('two tokens in one block');
    const name = writer.names.declare(scope, ...this.names);
    const code = `const ${name} = ${writer.randomToken(acquire)};\n`;
    writer.write(insert(acquire, range[0], code), STEPS.createToken);
    this.declared.push({ name, scope, from: range[0] });
    return name;
  }

  private addParameter(fn: FunctionNode, valueAt: (call: Node) => string | null): string {
    const { writer } = this;
    const { whole } = findDefinition(fn) ?? giveUp('no name');
    const name = writer.names.declare(fn, ...this.names);
    const [calls, data] = [listCalls(fn), { owner: name, helper: functionName(fn) ?? '' }];
    const end = fn.body.range[0] + Number(fn.body.type === 'BlockStatement');
    const mayHaveOthers = calls.length === 0 || !!callersOf(fn).escape;
    const text = sentences(STEPS.addParameter, mayHaveOthers && STEPS.otherCalls);
    writer.write(rewriteRange(fn, [whole.range[0], end], insertParameter(fn, name)), text, data);
    this.declared.push({ name, scope: fn, from: 0 });
    for (const call of calls) this.pass(call, indexOfNewParameter(fn), valueAt(call));
    return name;
  }

  /** Passes the owner in each call that omits a parameter, once. The calls that pass something go to `onGiven`. */
  supply(input: Input, how: 'bring' | 'create', onGiven?: (call: Node, argument: Node) => void): void {
    const calls = listCalls(input.fn).filter((call) => !this.supplied.has(call));
    for (const call of calls) this.supplied.add(call);
    for (const call of calls) {
      const argument = argumentFor(input, call);
      if (argument === 'hidden') giveUp('a hidden argument');
      else if (argument === 'omitted') this.pass(call, input.index, this[how](call));
      else onGiven?.(call, argument);
    }
  }

  /** Adds an argument to a call, or leaves the call open. */
  private pass(call: CallExpression, index: number, owner: string | null): void {
    if (owner) this.writer.write(rewrite(call, insertArgument(call, index, owner)), STEPS.passOn, { owner });
    else this.open.push(call);
  }
}
