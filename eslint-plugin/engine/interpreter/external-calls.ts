/** Calls of functions whose code is not available. */
import { isWithin, propertyName, type FunctionNode, type Node } from '../syntax.js';
import { typeError } from './built-in/errors.js';
import { callGlobal } from './built-in/globals.js';
import { gatherAll } from './built-in/promises.js';
import { callFunction, isBuiltIn } from './calls.js';
import { raise } from './flow.js';
import { pending, reject, rejected, resolve, whenReady } from './promises.js';
import type { ExternalCall, Run } from './run.js';
import {
  fingerprint,
  isUndefined,
  somePart,
  UNDEFINED,
  unknown,
  type Function,
  type Value,
} from './values.js';

/**
 * Somebody else's function. Where the world doesn't know it, it may call the functions that it is given, once, and then
 * usually answers what they did: `retry(() => …)`, `withTimeout(…)`, `pool.use(…)`.
 */
export function callExternal(call: ExternalCall): Value {
  const { scope, site, args, callee, isNew } = call;
  const { run } = scope;
  if (callee.kind === 'constant' && (!call.self || !isBuiltIn(call.self) || lacks(call.self, call.name)))
    raise(typeError(`${call.name || 'it'} is not a function`, scope));
  call.written = args;
  const known = callGlobal(call) ?? run.externals.call(call);
  if (known) return known;
  const wrapped = wrappedCallback(call);
  if (wrapped) return wrapped;
  const name = callee.kind === 'unknown' && callee.path.length > 0 ? callee.path.join('.') : call.name;
  // Work that was handed in is the same work wherever it is called.
  const work = callee.kind === 'unknown' && callee.origin === 'parameter' ? callee.id : site.range[0];
  run.record({
    kind: 'call',
    site,
    name: isNew ? `new ${name}` : name,
    id: `${work}(${args.map((arg) => fingerprint(arg)).join()})`,
    scope,
    values: args,
    self: call.self,
  });
  const fails = run.callFails();
  // What a constructor is given may run some day; what waits for a job or an event is the world's to tell.
  const given = isNew
    ? []
    : args
        .filter(mayHoldFunctions)
        .flatMap((arg) => [...functionsIn([arg], fails), ...deeperIn(arg, site, run)]);
  const answers = given.map((fn) =>
    run.whileStarting(false, () =>
      callFunction(fn, UNDEFINED, [], site, scope.activation, { fromOutside: true }),
    ),
  );
  if (fails)
    return rejected(
      scope.activation.idAt(site),
      unknown(`error@${site.range[0]}`, 'member', { name: 'Error' }),
    );
  const result = unknown(scope.activation.idAt(site), 'result', {
    name: call.name,
    path: isNew && callee.kind === 'unknown' ? [...callee.path, 'new'] : [],
    module: callee.kind === 'unknown' ? callee.module : null,
    from: call.self ? [call.self, ...args] : args,
  });
  if (isNew) return { ...result, origin: 'member' };
  const answer = answers[0] ?? promiseIn(call);
  if (!answer || isUndefined(answer)) return result;
  if (answer.kind === 'promise') return orElse(call, answer, result);
  // `ask(desk, isValid).then(…)`: what is checked with `isValid` comes later.
  return isChained(site) ? result : answer;
}

/** `NaN.slice()`; texts may have methods that a library gave them. */
const lacks = (self: Value, name: string): boolean =>
  self.kind === 'constant' && typeof self.value !== 'string' && !(name in Object(self.value));

/** `client.del(key, traced((error, reply) => …))`: what wraps a callback hands it on. */
function wrappedCallback({ site, args }: ExternalCall): Value | undefined {
  const last = args.at(-1);
  const isLast = site.parent?.type === 'CallExpression' && site.parent.arguments.at(-1) === site;
  return isLast && last?.kind === 'function' && getsError(last.node) ? last : undefined;
}

const isChained = ({ parent }: Node): boolean =>
  parent?.type === 'MemberExpression' &&
  /^(?:then|catch|finally)$/.test(propertyName({ key: parent.property, computed: parent.computed }));

/** `withTimeout(promise)`, `promiseAll([first, second])` */
function promiseIn({ args, site, scope }: ExternalCall): Value | undefined {
  for (const arg of args) {
    if (arg.kind === 'promise') return arg;
    if (arg.kind === 'list' && arg.items.length > 0 && arg.items.every(({ kind }) => kind === 'promise'))
      return gatherAll(arg, { site, scope });
  }
  return undefined;
}

/** The same answer, or something unknown where it has none. */
function orElse({ scope, site }: ExternalCall, answer: Value, result: Value): Value {
  const { run } = scope;
  const promise = pending(scope.activation.idAt(site));
  whenReady(run, answer, (state, value) => {
    if (state === 'rejected') reject(run, promise, value);
    else resolve(run, promise, isUndefined(value) ? result : value);
  });
  return promise;
}

const membersOf = (value: Value): Iterable<Value> | null =>
  value.kind === 'list' ? value.items : value.kind === 'object' ? value.properties.values() : null;

const mayHoldFunctions = (value: Value): boolean =>
  somePart(value, ({ kind }) => kind === 'function', membersOf, 3);

/** The functions among arguments, also within an object of options: `{ next, error }` has one that runs when something fails. */
export function functionsIn(args: readonly Value[], fails = false): Function[] {
  return args
    .filter(({ kind }) => kind === 'function' || kind === 'object')
    .flatMap((arg) => {
      if (arg.kind === 'function') return fails || !isErrorHandler(arg.node) ? [arg] : [];
      if (arg.kind !== 'object' || arg.proto) return [];
      return [...arg.properties].flatMap(([name, value]) =>
        value.kind === 'function' && (fails || !ERROR_HANDLER_NAME.test(name)) ? [value] : [],
      );
    });
}

/** `series([take, work, release])`, `serve({ routes: { pay } })`: functions further inside run if one of them is being watched. */
function deeperIn(arg: Value, site: Node, { externals }: Run): Function[] {
  const parts = arg.kind === 'object' && !arg.proto ? [...arg.properties.values()] : [arg];
  const inside = parts.flatMap((part) =>
    part.kind === 'list' ? functionsIn(part.items) : part.kind === 'object' ? functionsIn([part]) : [],
  );
  // What is only handed on, such as a service among options, was written elsewhere.
  const written = inside.filter(({ node }) => isWithin(site, node));
  return written.some((fn) => externals.reachesLock(fn)) ? written : [];
}

/** `(error, request, response, next) => …`, as Express asks for it: a usual request does without. */
const isErrorHandler = (fn: FunctionNode): boolean => fn.params.length === 4 && getsError(fn);

const getsError = ({ params: [first] }: FunctionNode): boolean =>
  first?.type === 'Identifier' && ERROR_NAME.test(first.name);

export const ERROR_NAME = /^_?err(?:or)?$/i;

const ERROR_HANDLER_NAME = /^(?:on)?_?(?:catch|error|fail(?:ure|ed)?|reject(?:ed)?)$/i;
