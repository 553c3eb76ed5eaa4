/** What one call of the work does. The trace answers where a path ran it, and its definition or name elsewhere. */
import {
  isBookkeepingName,
  isNamedWrite,
  isResponseName,
  mayWrite,
  operationOfMethod,
  operationOfSql,
  type TracedWork,
} from 'lockproof-engine';
import {
  contains,
  functionName,
  isFunction,
  isPromiseMethod,
  lastName,
  propertyName,
} from 'lockproof-engine/syntax';
import { hasLockWord, isAcquireName, isReleaseName } from 'lockproof-engine/vocabulary';
import {
  calledOn,
  calleeName,
  propertyValuesOf,
  rootOf,
  textWithHoles,
  unwrap,
  wrapped,
} from '../../semantic/syntax/ast.ts';
import { qualifiedNameOf, resultOfBuiltIn } from '../../semantic/effects/built-ins.ts';
import { functionsAmong, isEmptyValue, targetOf, valuesOf } from '../../semantic/resolution/definitions.ts';
import { asParameter, chainedCall, resultsOf } from '../../semantic/syntax/functions.ts';
import { isLogCall, isNamedAsLog } from '../../semantic/effects/logging.ts';
import { PROJECT, WITHOUT_CALLERS } from '../../semantic/reach.ts';
import { holderOf } from '../../semantic/flow/reply-uses.ts';
import { fileOf, importsReach, trySearch } from '../../semantic/sources.ts';
import { resolve } from '../../semantic/resolution/values.ts';
import { bindingOf, readsOf } from '../../semantic/syntax/variables.ts';
import type { CallExpression, FunctionNode, Node, TSESTree } from '../../support/types.ts';

export type Call = CallExpression | TSESTree.TaggedTemplateExpression;

export const isCall = (node: Node): node is Call =>
  node.type === 'CallExpression' || node.type === 'TaggedTemplateExpression';

export const calleeOf = (call: Call): Node => unwrap(call.type === 'CallExpression' ? call.callee : call.tag);

const methodOf = (call: Call): string => propertyName(calleeOf(call)) ?? '';

/** The `method` of `method.apply(this, args)`, as a decorator calls it. `redis.call('SET', …)` is no such call. */
export function appliedBy(call: CallExpression): Node | null {
  const [self] = call.arguments;
  const isApplied =
    ['apply', 'call'].includes(methodOf(call)) &&
    !!self &&
    (self.type === 'ThisExpression' || isEmptyValue(self));
  return isApplied ? calledOn(call) : null;
}

/** True for `handlers[kind]`. */
export const isSelected = (node: Node): node is TSESTree.MemberExpression =>
  node.type === 'MemberExpression' && propertyName(node) === null;

/** The function in a `new Promise(…)` that something waits for. */
export function executorOf(node: Node): FunctionNode | null {
  const [executor] =
    node.type === 'NewExpression' && qualifiedNameOf(node.callee) === 'Promise' ? node.arguments : [];
  return executor && isFunction(executor) && findConsumer(node) ? executor : null;
}

const LIST_METHODS = new Set(['every', 'filter', 'flatMap', 'forEach', 'map', 'reduce', 'some']);

/** True for a method of arrays, which calls its callback at once. */
export const isListMethod = (call: Call): boolean => LIST_METHODS.has(methodOf(call));

/** True if a call's promise settles only after that of its callback. Any other function may keep a callback for later. */
export function awaitsCallback(call: CallExpression): boolean {
  const method = methodOf(call);
  if (!isListMethod(call))
    return (
      !!findConsumer(call) &&
      (isPromiseMethod(method) ||
        listLinks(call).some((link) => operationOfMethod(methodOf(link)) === 'begin'))
    );
  // `await items.forEach(…)` and `await items.map(…)` wait for no promise of the callback.
  const keepsPromises =
    method === 'reduce' || (['flatMap', 'map'].includes(method) && call.parent.type !== 'AwaitExpression');
  return keepsPromises || call.arguments.every((one) => isFunction(one) && !mayReturnPromise(one));
}

export const mayReturnPromise = (fn: FunctionNode): boolean => fn.async || resultsOf(fn).some(isCall);

/** The `await` or `return` that takes over a promise, also through variables, lists and `.then`. Null if nothing waits for it. */
export function findConsumer(promise: Node, seen = new Set<Node>()): Node | null {
  const node = wrapped(promise);
  const { parent } = node;
  if (node.type === 'AwaitExpression') return node;
  if (!parent || seen.has(node)) return null;
  seen.add(node);
  const follow = (next: Node): Node | null => findConsumer(next, seen);
  const list = parent.type === 'CallExpression' && calleeName(parent) === 'push' ? calledOn(parent) : null;
  const variable = list ? bindingOf(list) : holderOf(node);
  // A variable that is only returned mostly holds a plain value.
  if (variable)
    return (
      readsOf(variable)
        .map(follow)
        .find((one) => one?.type === 'AwaitExpression') ?? null
    );
  switch (parent.type) {
    case 'ArrowFunctionExpression':
    case 'AwaitExpression':
    case 'ReturnStatement':
      return parent;
    case 'ArrayExpression':
    case 'LogicalExpression':
    case 'SpreadElement':
      return follow(parent);
    case 'ConditionalExpression':
      return parent.test === node ? null : follow(parent);
    case 'CallExpression':
      return isCombinator(parent) || isAsyncCall(promise) ? follow(parent) : null;
    default: {
      const next = chainedCall(node);
      return next && isPromiseMethod(calleeName(next)) ? follow(next) : null;
    }
  }
}

/** True for a call whose promise nothing waits for, where the code shows that there is one. */
export function isLeftToRun(call: Call): boolean {
  const next = chainedCall(call);
  const { parent } = wrapped(call);
  return (
    !findConsumer(call) &&
    ((!!next && isPromiseMethod(calleeName(next))) ||
      (parent?.type === 'UnaryExpression' && parent.operator === 'void') ||
      (call.type === 'CallExpression' && !!targetOf(call.callee, importsReach(call))?.async))
  );
}

const isCombinator = ({ callee }: CallExpression): boolean =>
  !!qualifiedNameOf(callee)?.startsWith('Promise.');

/** True for the argument in `withTimeout(save())` and `withTimeout(work())`. */
const isAsyncCall = (node: Node): boolean =>
  node.type === 'CallExpression' &&
  (!!asParameter(node.callee) || listFunctions(node.callee, null).some(({ async }) => async));

/**
 * The project's functions that an expression may name. Implementations are searched only if the imports do not say.
 * @param owner the function that holds the lock. Outside its file, a parameter is mostly a context that the whole project passes
 * around, so only the callers that inject a field are searched.
 */
export function listFunctions(expression: Node, owner: Node | null = expression): FunctionNode[] {
  const asksCallers =
    (!!owner && fileOf(owner) === fileOf(expression)) || rootOf(expression).type === 'ThisExpression';
  const near = valuesOf(expression, importsReach(expression));
  const isOpen =
    fileOf(expression).settings.imports &&
    near.every(({ kind, node }) => kind !== 'package' && !(node && isFunction(node)));
  const values = isOpen
    ? trySearch(() => valuesOf(expression, asksCallers ? PROJECT : WITHOUT_CALLERS))
    : near;
  return functionsAmong(values ?? []);
}

/** The functions in which to look for a call's writes. Empty if the call itself shows what it does. */
export function listCallees(call: Call, { callees, owner }: TracedWork): FunctionNode[] {
  if (call.type !== 'CallExpression' || sqlOf(call) || isPassive(call)) return [];
  const passed = call.arguments.flatMap((one) => (one.type === 'Identifier' ? resolve(one) : []));
  const entered = [...(callees.get(call) ?? [])].filter((fn) => !contains(call, fn) && !passed.includes(fn));
  const known = [...new Set([...entered, ...listFunctions(call.callee, owner)])];
  return known.length > 0
    ? known
    : listAlternatives(calleeOf(call)).flatMap((one) => targetOf(one, importsReach(one)) ?? []);
}

/** What may run for `handlers[kind]`, and for a function that a package has wrapped, as in `const save = throttle(write)`. */
function listAlternatives(callee: Node): readonly Node[] {
  const source = resolve(isSelected(callee) ? callee.object : callee);
  return source.type === 'CallExpression' ? source.arguments : propertyValuesOf(source);
}

/** True for a helper of another lock. Its commands change no data. */
export function isLockHelper(fn: FunctionNode): boolean {
  const name = functionName(fn);
  const { commands } = fileOf(fn).facts();
  return (
    (hasLockWord(name) || commands.some(({ call }) => contains(fn, call))) &&
    (isAcquireName(name) || isReleaseName(name)) &&
    commands.some(({ options }) => options.nx)
  );
}

/** True for a call that computes, logs, answers the request, or is a guarded write of the runtime. */
export function isPassive(call: Call): boolean {
  if (call.type !== 'CallExpression') return false;
  const [owner = ''] = qualifiedNameOf(call.callee)?.split(/[./]/) ?? [];
  return (
    PASSIVE_OWNERS.has(owner) ||
    isListMethod(call) ||
    selectsPromises(call) ||
    isPromiseMethod(calleeName(call)) ||
    resultOfBuiltIn(call) !== null ||
    ((isNamedAsLog(call) || !findConsumer(call)) && isLogCall(call)) ||
    isResponse(call)
  );
}

/** `await Promise.all(pending.splice(0))` starts no work, and a check before it would leave those promises unhandled. */
const selectsPromises = (call: CallExpression): boolean =>
  ['concat', 'flat', 'slice', 'splice'].includes(methodOf(call)) &&
  // A store's own method of such a name is awaited or returned itself.
  findConsumer(call) !== call.parent;

const PASSIVE_OWNERS = new Set(['Array', 'Boolean', 'JSON', 'Math', 'Object', 'Promise', 'lockproof']);

/** True for `return next(error)`, `return res.send(…)` and `return fail(new Error(…))`. */
function isResponse(call: CallExpression): boolean {
  if (call.parent.type === 'AwaitExpression' || isNamedWrite(methodOf(call), null)) return false;
  const isError = (node: Node): boolean =>
    node.type === 'NewExpression' && /(?:Error|Exception)$/.test(lastName(node.callee));
  return isResponseName(lastName(rootOf(call.callee))) || call.arguments.some(isError);
}

/** The statement in a tagged template, or in a call's first argument. */
function sqlOf(call: Call): string | null {
  const [first] = call.type === 'CallExpression' ? call.arguments : [call];
  const node = first && resolve(first);
  const text = textWithHoles(node?.type === 'TaggedTemplateExpression' ? node.quasi : node, '?');
  return text && operationOfSql(text) ? text : null;
}

/** The calls of `knex('seats').where(…).update(…)`, last first. */
function listLinks(call: Call): Call[] {
  const callee = calleeOf(call);
  return [
    call,
    ...(callee.type === 'MemberExpression' && isCall(callee.object) ? listLinks(callee.object) : []),
  ];
}

/** `createQueryBuilder()` creates no data, and `setTimeout()` sets none. */
const isWritingLink = (link: Call): boolean =>
  isNamedWrite(methodOf(link), sqlOf(link)) &&
  !/Builder$|^set(?:Timeout|Interval|Immediate)$/.test(methodOf(link));

/** True if a call's name or SQL says that it changes data. A DEL does not count: in clean-up it frees another lock or a cache. */
export const isCertainWrite = (call: Call): boolean =>
  fileOf(call).facts().commandOf.get(call)?.op !== 'del' && listLinks(call).some(isWritingLink);

/** True for `BEGIN`, and for a transaction whose writes are those of its callback. */
export function onlyBegins(call: Call): boolean {
  const sql = sqlOf(call);
  if (sql) return operationOfSql(sql) === 'begin';
  return (
    call.type === 'CallExpression' &&
    operationOfMethod(methodOf(call)) === 'begin' &&
    (call.arguments.length === 0 || call.arguments.some(isFunction))
  );
}

/** For a call whose code is not in the project. */
export function isExternalWrite(call: Call, { isWrite }: TracedWork): boolean {
  if (isPassive(call)) return false;
  const sql = sqlOf(call);
  if (sql && !mayWrite('', sql)) return false;
  const traced = isWrite.get(call);
  if (traced !== undefined) return traced;
  const receiver = call.type === 'CallExpression' && calledOn(call);
  if (receiver && isBookkeepingName(lastName(receiver))) return false;
  const links = listLinks(call);
  return links.some(isWritingLink) || links.every((link) => mayWrite(methodOf(link), sqlOf(link)));
}

/**
 * True if it may matter that a call runs twice, or not at all. Besides the writes that a lock protects, that includes an awaited
 * `sendNotification` and the second verb of `getOrCreate`.
 */
export function mayHaveEffect(call: Call, traced: TracedWork): boolean {
  if (isExternalWrite(call, traced)) return !onlyBegins(call);
  if (call.type !== 'CallExpression' || isPassive(call) || !findConsumer(call)) return false;
  const name = calleeName(call) ?? '';
  const [, ...furtherVerbs] = name.split(/(?:And|Or)(?=[A-Z])/);
  const isBookkeeping = [name, lastName(calledOn(call) ?? call.callee)].some(isBookkeepingName);
  return (
    furtherVerbs.some((verb) => isNamedWrite(verb, null)) ||
    (isBookkeeping && operationOfMethod(name) !== 'read')
  );
}
