/**
 * Calls of functions whose code is not available. Such a function calls its callback once and returns the result, which covers
 * `retry`, `withTimeout` and connection pools without a model for each.
 */
import { resultShapeOf } from '../knowledge/result-wrappers.ts';
import {
  boundNames,
  calledName,
  contains,
  functionName,
  isFunction,
  isPromiseMethod,
  lastName,
  propertyName,
  receiverName,
  routeOf,
  type FunctionNode,
  type Node,
} from '../syntax.ts';
import { recordGuess, relay, relayResult } from './approximations.ts';
import { typeError } from './built-in/errors.ts';
import { callGlobal } from './built-in/globals.ts';
import { gatherAll } from './built-in/promises.ts';
import { lacksMethod } from './built-in/strings.ts';
import { callFunction, isBuiltIn } from './calls.ts';
import { raise } from './flow.ts';
import { pending, reject, rejected, resolve, whenReady } from './promises.ts';
import type { ExternalCall, Run, TraceEvent } from './run.ts';
import { Activation } from './scope.ts';
import {
  fingerprintAll,
  isUndefined,
  somePart,
  UNDEFINED,
  unknown,
  type Function,
  type Value,
} from './values.ts';

/**
 * Calls an external function. Without a model, it is assumed to call each callback once and to return the first one's
 * result, as `retry(() => …)` and `pool.use(…)` do.
 */
export function callExternal(call: ExternalCall): Value {
  const { scope, site, args, callee, isNew } = call;
  const { run } = scope;
  if (
    callee.kind === 'constant' &&
    (!call.self || !isBuiltIn(call.self) || lacksMethod(call.self, call.name))
  )
    raise(typeError(`${call.name || 'it'} is not a function`, scope));
  call.written = args;
  const known = callGlobal(call) ?? run.externals.call(call);
  if (known) return known;
  const wrapped = wrappedCallback(call);
  if (wrapped) return wrapped;
  const name = callee.kind === 'unknown' && callee.path.length > 0 ? callee.path.join('.') : call.name;
  // A callback parameter is the same work at every call site.
  const work = callee.kind === 'unknown' && callee.origin === 'parameter' ? callee.id : site.range[0];
  const event: TraceEvent = {
    kind: 'call',
    site,
    name: isNew ? `new ${name}` : name,
    id: `${work}(${fingerprintAll(args)})`,
    scope,
    values: args,
    self: call.self,
    callee,
  };
  const inputs = call.self ? [call.self, ...args] : args;
  const guess = recordGuess(isNew ? 'result' : 'call', call, [...inputs, ...(call.captured ?? [])]);
  run.events.push(event);
  const fails = run.callFails();
  // Callbacks given to a constructor are left to the platform model.
  const holders = isNew ? [] : args.filter(mayHoldFunctions);
  const callbacksIn = (arg: Value): Function[] => [
    ...functionsIn([arg], fails),
    ...nestedCallbacksIn(arg, site, run),
  ];
  if (holders.length > 0 && !isUnrelatedRoute(call)) guess.called = holders.flatMap(callbacksIn);
  const results = guess.called ? callAll(guess.called, call) : [];
  if (fails) return failure(call);
  const output = unknown(scope.activation.inputIdAt(site), 'result', {
    name: call.name,
    path: isNew && callee.kind === 'unknown' ? [...callee.path, 'new'] : [],
    module: callee.kind === 'unknown' ? callee.module : null,
    from: inputs,
    guess,
  });
  event.result = output;
  if (isNew) return scope.activation.receive({ ...output, origin: 'member' });
  const result = scope.activation.receive(output);
  const returned = results[0] ?? promiseIn(call);
  // The unread code learns every outcome, also those that it is not taken to return.
  for (const outcome of [...args.filter(({ kind }) => kind === 'promise'), ...results])
    if (outcome !== returned) relayResult(outcome, call);
  if (!returned || isUndefined(returned)) return result;
  if (returned.kind === 'promise') return Object.assign(orElse(call, returned, result), { guess });
  // In `ask(desk, isValid).then(…)` the result is a promise, not the result of `isValid`.
  return isChained(site) ? result : passOn(returned, call);
}

/** Only a wrapper that is known to return its work's result does so without a guess. */
const passOn = (value: Value, call: ExternalCall): Value =>
  call.callee.kind === 'unknown' && resultShapeOf(call.callee.module, call.name) === 'value'
    ? value
    : relay(value, call);

/** A further route serves another request, so its handlers wait until those of the earlier routes have ended. */
function callAll(callbacks: readonly Function[], call: ExternalCall): Value[] {
  const { site } = call;
  const { run } = call.scope;
  const start = (): Value[] => callbacks.map((fn) => callBack(fn, call));
  const isInEarlierRoute = ({ scope }: TraceEvent): boolean =>
    (routeHandlerOf(scope.activation)?.site ?? site) !== site;
  if (!isRoute(site) || !run.events.some(isInEarlierRoute)) return start();
  run.scheduler.timer(null, false, false, start);
  return [];
}

/** `router.post('/orders', handler)`, or tRPC's `{ order: procedure.mutation(handler) }`. The middleware of `use` is part of other routes' requests. */
function isRoute(site: Node): boolean {
  if (site.type !== 'CallExpression') return false;
  const name = calledName(site);
  return name === 'mutation' || name === 'query'
    ? site.parent.type === 'Property' && site.arguments.every(isFunction)
    : !!routeOf(site)?.startsWith('/') && /^(?:get|post|put|patch|delete)$/.test(name);
}

/** True if the argument is the function itself, or its name. */
export const refersTo = (argument: Node, fn: FunctionNode): boolean =>
  argument === fn || (lastName(argument) !== '' && lastName(argument) === functionName(fn));

/** The running handler of a route. It is the last argument, after any middleware. */
export function routeHandlerOf(call: Activation): Activation | undefined {
  const { site, caller, repeat, fn } = call;
  const last = repeat && site?.type === 'CallExpression' && isRoute(site) && site.arguments.at(-1);
  if (last && fn && refersTo(last, fn)) return call;
  return caller ? routeHandlerOf(caller) : undefined;
}

/** When two requests overlap, a Node-style callback comes after the work, so that its request can be parked meanwhile. */
function callBack(fn: Function, { scope, site }: ExternalCall): Value {
  const { run, activation } = scope;
  const enter = (): Value => callFunction(fn, UNDEFINED, [], site, activation, { fromOutside: true });
  const call = (): Value => run.withFlag('starting', false, enter);
  const isStatement = site.parent?.type === 'ExpressionStatement';
  if (!run.secondRequest || run.loading || !isStatement || !isNodeStyle(fn.node)) return call();
  run.scheduler.afterWork(() => void call());
  return UNDEFINED;
}

const isNodeStyle = (fn: FunctionNode): boolean =>
  fn.params.length === 0 ? !fn.async : getsError(fn) || boundNames(fn.params[0] ?? null)[0] === 'e';

/** When two requests overlap, work takes time before it fails. */
function failure({ scope: { run, activation }, site }: ExternalCall): Value {
  const error = unknown(`error@${site.range[0]}`, 'member', { name: 'Error' });
  if (!run.secondRequest) return rejected(activation.idAt(site), error);
  const promise = pending(activation.idAt(site));
  run.scheduler.afterWork(() => {
    reject(run, promise, error);
  });
  return promise;
}

/** A wrapper around a Node-style callback is transparent: `client.del(key, traced((error, reply) => …))`. */
function wrappedCallback({ site, args }: ExternalCall): Value | undefined {
  const last = args.at(-1);
  const isLast = site.parent?.type === 'CallExpression' && site.parent.arguments.at(-1) === site;
  return isLast && last?.kind === 'function' && getsError(last.node) ? last : undefined;
}

const isChained = ({ parent }: Node): boolean =>
  parent?.type === 'MemberExpression' && isPromiseMethod(propertyName(parent));

/** `withTimeout(promise)`, `promiseAll([first, second])` */
function promiseIn({ args, site, scope }: ExternalCall): Value | undefined {
  for (const arg of args) {
    if (arg.kind === 'promise') return arg;
    if (arg.kind === 'list' && arg.items.length > 0 && arg.items.every(({ kind }) => kind === 'promise'))
      return gatherAll(arg, { site, scope });
  }
  return undefined;
}

/** Follows a promise, replacing a result of undefined with `result`. */
function orElse(call: ExternalCall, returned: Value, result: Value): Value {
  const { scope, site } = call;
  const { run } = scope;
  const promise = pending(scope.activation.idAt(site));
  whenReady(run, returned, (state, value) => {
    if (state === 'rejected') reject(run, promise, value);
    else resolve(run, promise, isUndefined(value) ? result : passOn(value, call));
  });
  return promise;
}

const membersOf = (value: Value): Iterable<Value> | null =>
  value.kind === 'list' ? value.items : value.kind === 'object' ? value.properties.values() : null;

/** True for `measure({ steps: [{ run() { … } }] })`, but not for a handle with methods that is merely passed on. */
export const hasInlineFunction = ({ args, site }: ExternalCall): boolean =>
  args.some((arg) =>
    somePart(arg, (part) => part.kind === 'function' && contains(site, part.node), membersOf, 3),
  );

const mayHoldFunctions = (value: Value): boolean =>
  somePart(value, ({ kind }) => kind === 'function', membersOf, 3);

/** The callbacks among the arguments and in option objects. Error handlers are included only if the call fails. */
export function functionsIn(args: readonly Value[], fails = false): Function[] {
  const found: Function[] = [];
  for (const arg of args)
    if (arg.kind === 'function') {
      if (fails || !isErrorHandler(arg.node)) found.push(arg);
    } else if (arg.kind === 'object' && !arg.proto)
      for (const [name, value] of arg.properties)
        if (value.kind === 'function' && (fails || !ERROR_HANDLER_NAME.test(name))) found.push(value);
  return found;
}

/** Nested callbacks, as in `series([acquire, work, release])`. They run only if one of them leads to a lock. */
function nestedCallbacksIn(arg: Value, site: Node, { externals }: Run): Function[] {
  const parts = arg.kind === 'object' && !arg.proto ? [...arg.properties.values()] : [arg];
  const inside = parts.flatMap((part) =>
    part.kind === 'list' ? functionsIn(part.items) : part.kind === 'object' ? functionsIn([part]) : [],
  );
  // A function defined outside the call, such as a service's method, is not a callback.
  const written = inside.filter(({ node }) => contains(site, node));
  return written.some((fn) => externals.reachesLock(fn)) ? written : [];
}

/** Express error middleware: `(error, request, response, next) => …`. */
const isErrorHandler = (fn: FunctionNode): boolean => fn.params.length === 4 && getsError(fn);

const getsError = ({ params: [first] }: FunctionNode): boolean =>
  first?.type === 'Identifier' && ERROR_NAME.test(first.name);

export const ERROR_NAME = /^_?err(?:or)?$/i;

const ERROR_HANDLER_NAME = /^(?:on)?_?(?:catch|error|fail(?:ure|ed)?|reject(?:ed)?)$/i;

/** True for `app.get('/health', handler)` if no handler leads to a lock. It serves another request. */
const isUnrelatedRoute = ({ site, args, scope }: ExternalCall): boolean =>
  site.type === 'CallExpression' &&
  site.parent.type === 'ExpressionStatement' &&
  !!routeOf(site)?.startsWith('/') &&
  /(?:route[rs]|app|server|fastify)$/i.test(receiverName(site)) &&
  args.every((arg) =>
    arg.kind === 'function'
      ? !scope.run.externals.reachesLock(arg) && contains(site, arg.node)
      : !mayHoldFunctions(arg),
  );
