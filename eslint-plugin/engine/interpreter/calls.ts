/** Calling: functions of the program run, all others are the world's. */
import type { Node } from '../syntax.js';
import { builtInMethod } from './built-in/index.js';
import { callWithinBudget } from './call-budget.js';
import { instantiate } from './classes.js';
import { evaluate } from './expressions.js';
import { callExternal, ERROR_NAME } from './external-calls.js';
import { hoistedIn } from './facts.js';
import type { Flow } from './flow.js';
import { generatorObject } from './generators.js';
import { propertyOf } from './members.js';
import { bind, isInformativeDefault } from './patterns.js';
import { finish, start } from './promises.js';
import { Activation, Scope } from './scope.js';
import { dependencyOf, injectLazily, packageOfType } from './services.js';
import { runBlock } from './statements.js';
import {
  isUndefined,
  listOf,
  NULL,
  plainObject,
  UNDEFINED,
  unknown,
  type Function,
  type Value,
} from './values.js';

/** A function that calls itself more often than this, for reasons that are guessed, brings something unknown. */
const MAX_SELF_CALLS = 4;
const MAX_CALL_DEPTH = 60;

export interface CallOptions {
  /** Called by somebody whom we don't see: what is not handed in is unknown, not missing. */
  readonly fromOutside?: boolean;
  /** Called by a timer or an event. */
  readonly background?: boolean;
}

export function callFunction(
  fn: Function,
  self: Value,
  handed: readonly Value[],
  site: Node,
  caller: Activation,
  { fromOutside = false, background = caller.background }: CallOptions = {},
): Value {
  const { node, bound } = fn;
  const { run } = caller;
  const args = bound ? [...bound.args, ...handed] : handed;
  // Overloads and abstract methods have no body.
  if (!(node.body as Node | null) || isTooDeep(caller, fn))
    return unknown(caller.idAt(site), 'result', { from: args, name: nameOf(fn) });
  // Whoever calls from outside may call it as a method.
  const given =
    bound?.self ?? (fromOutside && isUndefined(self) ? unknown('this', 'field', { name: 'this' }) : self);
  const own = node.type === 'ArrowFunctionExpression' ? fn.scope.activation.self : given;
  const activation = new Activation(run, fn.scope.activation.module, own, node, caller, site, background);
  activation.args = args;
  const flow = bodyOf(fn, args, new Scope(fn.scope, activation), fromOutside);
  // Frameworks run generators as if `yield` were `await`; so does whoever calls one that we don't see.
  if (node.generator && !fromOutside) return generatorObject(run, flow, activation.callPath, node.async);
  if (node.async || node.generator) return start(run, flow, activation.callPath, activation);
  return (activation.result = finish(run, flow));
}

function* bodyOf(fn: Function, args: readonly Value[], scope: Scope, fromOutside: boolean): Flow {
  const { params, body } = fn.node;
  const { callPath } = scope.activation;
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
    if (param.type === 'Identifier') scope.declare(param.name, value);
    else yield* bind(param, value, scope, 'declare');
  }
  if (body.type !== 'BlockStatement') return yield* evaluate(body, scope);
  for (const name of hoistedIn(body)) if (name !== 'arguments' && !scope.names.has(name)) scope.declare(name);
  const end = yield* runBlock(body.body, scope);
  if (!end) scope.activation.exit = null;
  return end?.kind === 'return' ? end.value : UNDEFINED;
}

/** Does the function say what a parameter usually is? `ttlMs = 0` and `options = {}` only say that it may be missing. */
function* hasDefault(param: Node, scope: Scope): Flow<boolean> {
  const pattern = param.type === 'TSParameterProperty' ? param.parameter : param;
  return (
    pattern.type === 'AssignmentPattern' && isInformativeDefault(yield* evaluate(pattern.right, scope), scope)
  );
}

/** What a caller hands in whom we don't see. It is named as the parameter is: two functions that call it `orderId` mean the same. */
function parameter(pattern: Node, isFirstOfMany: boolean, scope: Scope): Value {
  const declared = pattern.type === 'TSParameterProperty' ? pattern.parameter : pattern;
  const node = declared.type === 'AssignmentPattern' ? declared.left : declared;
  const name = node.type === 'Identifier' ? node.name : '';
  // Node's callbacks get the error first, then the result; the usual call has none, a way to a missed call may.
  if (isFirstOfMany && ERROR_NAME.test(name) && !scope.run.seeksGoal) return NULL;
  const { run, activation } = scope;
  // Callbacks of settings, `(value) => value.trim()`, have nothing to do with each other.
  const isOwn = run.loading && activation.fn?.type === 'ArrowFunctionExpression';
  // A service gets its dependencies once, a request brings its own.
  const origin = run.loading ? 'field' : 'parameter';
  return unknown(isOwn ? activation.idAt(node) : name || 'options', origin, {
    name,
    module: packageOfType(pattern, scope),
  });
}

function isTooDeep(caller: Activation, fn: Function): boolean {
  if (caller.depth > MAX_CALL_DEPTH) return true;
  let same = 0;
  let guesses = caller.run.branches.length;
  for (let at: Activation | null = caller; at; at = at.caller) {
    if (at.fn !== fn.node || at.branchCount === guesses) continue;
    guesses = at.branchCount;
    same++;
  }
  return same >= MAX_SELF_CALLS;
}

const nameOf = ({ node }: Function): string =>
  node.type === 'ArrowFunctionExpression' ? '' : (node.id?.name ?? '');

/** Calls whatever a value is. */
export function callValue(
  callee: Value,
  self: Value | null,
  args: readonly Value[],
  site: Node,
  scope: Scope,
  options?: CallOptions,
): Value {
  switch (callee.kind) {
    case 'function': {
      const pass = (): Value =>
        callExternal({
          scope,
          site,
          callee: asExternal(callee),
          self,
          name: nameOf(callee),
          args,
          isNew: false,
        });
      if (!scope.run.externals.shouldEnter(callee)) return pass();
      const call = (): Value =>
        callFunction(callee, self ?? UNDEFINED, args, site, scope.activation, options);
      return callWithinBudget(callee, args, { site, scope }, call, pass);
    }
    case 'native':
      return callee.call(args, site, self ?? UNDEFINED, scope);
    default:
      return callExternal({
        scope,
        site,
        callee,
        self,
        name: callee.kind === 'unknown' ? callee.name : '',
        args,
        isNew: false,
      });
  }
}

/** A function that isn't worth running, as if its file were not there. */
const asExternal = (fn: Function): Value =>
  unknown(fn.id, 'import', { name: nameOf(fn), path: [fn.scope.activation.module.path, nameOf(fn)] });

/** Calls a method by its name. */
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
  // Texts, lists and the like have no other methods; all else may have its own.
  const own = builtIn && isBuiltIn(known) ? undefined : propertyOf(self, name, scope);
  if (own && isRenamed(own, known, name)) return callValue(own, null, args, site, scope);
  if (own && isCallable(own)) return callValue(own, self, args, site, scope);
  const made = builtIn?.(known, args, { site, scope });
  if (made) return made;
  return callExternal({ scope, site, callee: own ?? UNDEFINED, self, name, args, isNew: false });
}

/** `this.put = promisify(client.set)`: it is still the method of the client, under whatever name it is kept. */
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
    const made = plainObject(
      `new:${scope.activation.idAt(site)}`,
      [],
      propertyOf(callee, 'prototype', scope),
    );
    const result = callFunction(callee, made, args, site, scope.activation);
    return result.kind === 'object' ? result : made;
  }
  const name = callee.kind === 'unknown' ? callee.name : '';
  return callExternal({ scope, site, callee, self: null, name, args, isNew: true });
}
