/** Calls of functions, methods and constructors. */
import type { Node } from '../syntax.ts';
import { findWrappedFunction, relayResult } from './approximations.ts';
import { builtInMethod } from './built-in/index.ts';
import { callWithinBudget } from './call-budget.ts';
import { instantiate } from './classes.ts';
import { evaluate } from './expressions.ts';
import { callExternal, ERROR_NAME } from './external-calls.ts';
import { hoistedIn, identifiersIn } from './facts.ts';
import type { Flow } from './flow.ts';
import { generatorObject } from './generators.ts';
import { propertyOf } from './members.ts';
import { bind, isInformativeDefault } from './patterns.ts';
import { finish, pending, start } from './promises.ts';
import { Activation, Scope } from './scope.ts';
import { dependencyOf, injectLazily, packageOfType } from './services.ts';
import { runBlock } from './statements.ts';
import { OMITTED } from './steering.ts';
import {
  isUndefined,
  listOf,
  NULL,
  plainObject,
  UNDEFINED,
  unknown,
  type Function,
  type Value,
} from './values.ts';

/** The recursion depth, counted across unknown conditions, at which a call returns an unknown value. */
const MAX_SELF_CALLS = 4;
const MAX_CALL_DEPTH = 60;
/** A chain of callbacks grows deeper than that without any recursion. */
const MAX_CHAIN_DEPTH = 100;

export interface CallOptions {
  /** The caller is external, so missing arguments are unknown rather than undefined. */
  readonly fromOutside?: boolean;
  /** Called by a timer or an event. */
  readonly background?: boolean;
}

export function callFunction(
  fn: Function,
  self: Value,
  passed: readonly Value[],
  site: Node,
  caller: Activation,
  { fromOutside = false, background = caller.background }: CallOptions = {},
): Value {
  const { node, bound } = fn;
  const { run } = caller;
  const args = bound ? [...bound.args, ...passed] : passed;
  // An async function that keeps calling itself, as a retry does, waits like an endless loop.
  if (node.async && caller.depth > MAX_CALL_DEPTH && caller.fn === node) return pending(caller.idAt(site));
  // Overloads and abstract methods have no body.
  if (!(node.body as Node | null) || isTooDeep(caller, fn))
    return unknown(caller.idAt(site), 'result', { from: args, name: nameOf(fn) });
  // An external caller may supply any `this`.
  const receiver =
    bound?.self ?? (fromOutside && isUndefined(self) ? unknown('this', 'field', { name: 'this' }) : self);
  const own = node.type === 'ArrowFunctionExpression' ? fn.scope.activation.self : receiver;
  const activation = new Activation(fn.scope.activation.module, own, node, { caller, site, background });
  activation.args = args;
  if (run.steering.process) run.entered.add(node);
  if (fromOutside)
    activation.repeat = () => callFunction(fn, self, passed, site, caller, { fromOutside, background });
  const flow = bodyOf(fn, args, new Scope(fn.scope, activation), fromOutside);
  // An external caller of a generator is assumed to treat `yield` as `await`, as co and Koa 1 do.
  if (node.generator && !fromOutside) return generatorObject(run, flow, activation.callPath, node.async);
  if (node.async || node.generator) return start(run, flow, activation.callPath, activation);
  try {
    return (activation.result = finish(run, flow));
  } finally {
    activation.endedAt = run.events.length;
  }
}

function* bodyOf(fn: Function, args: readonly Value[], scope: Scope, fromOutside: boolean): Flow {
  const { params, body } = fn.node;
  const { callPath, site, run } = scope.activation;
  if (fn.node.type !== 'ArrowFunctionExpression' && hoistedIn(body).has('arguments'))
    scope.declare('arguments', listOf(`arguments:${callPath}`, args));
  for (const [index, param] of params.entries()) {
    let value =
      param.type === 'RestElement' ? listOf(`rest:${callPath}`, args.slice(index), fromOutside) : args[index];
    if (!value && fromOutside && !(yield* hasDefault(param, scope))) {
      const inject = (): Value =>
        dependencyOf(param, scope) ?? parameter(param, index === 0 && params.length > 1, scope);
      if (injectLazily(param, body, scope, inject)) continue;
      value = inject();
    }
    value ??= UNDEFINED;
    if (param.type === 'Identifier' && isUndefined(value) && site && run.externals.reachesLock(fn)) {
      run.incompleteCalls.add(site);
      if (site === run.steering.completedCall) value = OMITTED;
    }
    if (param.type === 'Identifier') scope.declare(param.name, value);
    else yield* bind(param, value, scope, 'declare');
  }
  if (body.type !== 'BlockStatement') return yield* evaluate(body, scope);
  for (const name of hoistedIn(body)) if (name !== 'arguments' && !scope.names.has(name)) scope.declare(name);
  const end = yield* runBlock(body.body, scope);
  if (!end) scope.activation.exit = null;
  return end?.kind === 'return' ? end.value : UNDEFINED;
}

/** True if a parameter's default is a typical value. `ttlMs = 0` and `options = {}` only make it optional. */
function* hasDefault(param: Node, scope: Scope): Flow<boolean> {
  const pattern = param.type === 'TSParameterProperty' ? param.parameter : param;
  return (
    pattern.type === 'AssignmentPattern' && isInformativeDefault(yield* evaluate(pattern.right, scope), scope)
  );
}

/** An unknown argument, identified by the parameter's name, so that `orderId` is the same value in two entries. */
function parameter(pattern: Node, isFirstOfMany: boolean, scope: Scope): Value {
  const declared = pattern.type === 'TSParameterProperty' ? pattern.parameter : pattern;
  const node = declared.type === 'AssignmentPattern' ? declared.left : declared;
  const name = node.type === 'Identifier' ? node.name : '';
  // The error parameter of a Node-style callback is null by default.
  if (isFirstOfMany && ERROR_NAME.test(name) && !scope.run.seeksGoal) return NULL;
  const { run, activation } = scope;
  // Load-time callbacks such as `(value) => value.trim()` do not share their parameters.
  const isOwn = run.loading && activation.fn?.type === 'ArrowFunctionExpression';
  // Arguments at load time are shared by all requests.
  const origin = run.loading ? 'field' : 'parameter';
  const id = name || 'options';
  (activation.inputNames ??= new Set()).add(id);
  const sharedId = isInputOfRegistrar(id, activation) ? `${id} of a handler` : id;
  return activation.receive(
    unknown(isOwn ? activation.idAt(node) : sharedId, origin, {
      name,
      module: packageOfType(pattern, scope),
    }),
  );
}

/** If `lock(key)` registers `(key) => redis.del(key)`, that handler gets its `key` from its own caller, so the two are other values. */
function isInputOfRegistrar(name: string, handler: Activation): boolean {
  if (!handler.background) return false;
  for (let call = handler.caller; call; call = call.caller)
    if (!call.background && call.inputNames?.has(name)) return true;
  return false;
}

function isTooDeep(caller: Activation, fn: Function): boolean {
  if (caller.depth > MAX_CHAIN_DEPTH) return true;
  let running = 0;
  let same = 0;
  let branchCount = caller.run.branches.length;
  for (let at: Activation | null = caller; at; at = at.caller) {
    if (at.fn === fn.node && ++running > 2 * MAX_SELF_CALLS && caller.depth > MAX_CALL_DEPTH) return true;
    if (at.fn !== fn.node || at.branchCount === branchCount) continue;
    branchCount = at.branchCount;
    same++;
    // An entry that starts over from a long chain of callbacks would reach the limit in the middle of a later round.
    if (!at.caller?.fn && caller.depth > MAX_CALL_DEPTH / 3) return true;
  }
  return same >= MAX_SELF_CALLS;
}

const nameOf = ({ node }: Function): string => node.id?.name ?? '';

export function callValue(
  callee: Value,
  self: Value | null,
  args: readonly Value[],
  site: Node,
  scope: Scope,
  options?: CallOptions,
): Value {
  if (callee.kind === 'native') return callee.call(args, site, self ?? UNDEFINED, scope);
  const wrapped = findWrappedFunction(callee);
  if (wrapped) return relayResult(callValue(wrapped, self, args, site, scope, options), { site, scope });
  const skip = (): Value => {
    const external = callee.kind === 'function' ? asExternal(callee) : callee;
    const name = external.kind === 'unknown' ? external.name : '';
    const captured = callee.kind === 'function' ? listCaptured(callee) : [];
    return callExternal({ scope, site, callee: external, self, name, args, captured, isNew: false });
  };
  if (callee.kind !== 'function' || !scope.run.externals.shouldEnter(callee, scope, site, args))
    return skip();
  const enter = (given: readonly Value[]): Value =>
    callFunction(callee, self ?? UNDEFINED, given, site, scope.activation, options);
  const call = (): Value =>
    callee.adapter && !options?.fromOutside ? callee.adapter(enter, args, site, scope) : enter(args);
  return callWithinBudget(callee, args, { site, scope }, call, skip);
}

/** The values that a closure takes from the calls around it. */
export function listCaptured({ node, scope }: Function): Value[] {
  const captured: Value[] = [];
  for (let at: Scope | null = scope; at?.activation.fn; at = at.parent)
    for (const [name, value] of at.names) if (identifiersIn(node).has(name)) captured.push(value);
  return captured;
}

/** Represents a skipped function as an unresolved import. */
const asExternal = (fn: Function): Value =>
  unknown(fn.id, 'import', { name: nameOf(fn), path: [fn.scope.activation.module.path, nameOf(fn)] });

export function callMethod(
  self: Value,
  name: string,
  args: readonly Value[],
  site: Node,
  scope: Scope,
): Value {
  const { run } = scope;
  const known = run.refine(self);
  const builtIn = builtInMethod(known, name);
  // Only objects, classes and unknown values can override a built-in method.
  const own = builtIn && isBuiltIn(known) ? undefined : propertyOf(self, name, scope);
  if (own && isRenamed(own, known, name)) return callValue(own, null, args, site, scope);
  if (own && (isCallable(own) || findWrappedFunction(own))) return callValue(own, self, args, site, scope);
  const created = builtIn?.(known, args, { site, scope });
  if (created) return created;
  return callExternal({ scope, site, callee: own ?? UNDEFINED, self, name, args, isNew: false });
}

/** True for a client method stored under another name: `this.put = promisify(client.set)`. */
const isRenamed = (method: Value, self: Value, name: string): boolean =>
  method.kind === 'unknown' &&
  method.origin === 'member' &&
  self.kind === 'object' &&
  method.name !== name &&
  method.from.length === 1;

export const isBuiltIn = ({ kind }: Value): boolean =>
  kind !== 'object' && kind !== 'class' && kind !== 'unknown';

const isCallable = ({ kind }: Value): boolean => kind === 'function' || kind === 'native' || kind === 'class';

export function construct(callee: Value, args: readonly Value[], site: Node, scope: Scope): Value {
  if (callee.kind === 'class') return instantiate(callee, args, site, scope.activation);
  if (callee.kind === 'native') return callee.call(args, site, UNDEFINED, scope);
  if (callee.kind === 'function') {
    const id = `new:${scope.activation.idAt(site)}`;
    const created = plainObject(id, [], propertyOf(callee, 'prototype', scope));
    const result = callFunction(callee, created, args, site, scope.activation);
    return result.kind === 'object' ? result : created;
  }
  const name = callee.kind === 'unknown' ? callee.name : '';
  return callExternal({ scope, site, callee, self: null, name, args, isNew: true });
}
