/**
 * Whether a proxy around a client treats every command alike. A fix sends EVAL where the code sent DEL, so a proxy that prefixes
 * the keys of some commands would send the release to another key.
 *
 *     get: (_, name) => connect()[name]                                    forwards
 *     get: (client, name) => (...args) => client[name](...args)            forwards
 *     get: (client, name) => (KEYED.has(name) ? … : client[name])          singles out some commands
 *     get: (client, name) => (key, ...rest) => client[name](p + key, …)    changes the arguments
 */
import { commandSpec } from 'lockproof-engine/commands';
import { isFunction, propertyName } from 'lockproof-engine/syntax';
import { qualifiedNameOf } from '../../../semantic/effects/built-ins.ts';
import { isEquality, otherOperand } from '../../../semantic/flow/reply-uses.ts';
import { logCallAround } from '../../../semantic/flow/trace.ts';
import { recursive } from '../../../semantic/recursive.ts';
import { isEmptyValue, targetOf, type Definition } from '../../../semantic/resolution/definitions.ts';
import { resolve } from '../../../semantic/resolution/values.ts';
import { hasNodeOfType, nodesOfType } from '../../../semantic/sources.ts';
import { calledOn, calleeName, isCallOf, stringValue, wrapped } from '../../../semantic/syntax/ast.ts';
import { parametersOf, patternOf, resultsOf } from '../../../semantic/syntax/functions.ts';
import { readsOfName } from '../../../semantic/syntax/variables.ts';
import type { CallExpression, FunctionNode, Node } from '../../../support/types.ts';

/** True for a `new Proxy(…)` whose `get` trap is not shown to forward every command as it is. */
export function isOpaqueProxy({ node }: Definition): boolean {
  if (node?.type !== 'NewExpression' || qualifiedNameOf(node.callee) !== 'Proxy') return false;
  const handler = node.arguments[1] && resolve(node.arguments[1]);
  const get = (handler?.type === 'ObjectExpression' ? handler.properties : []).find(
    (one) => propertyName(one) === 'get',
  );
  const trap = get?.type === 'Property' && (isFunction(get.value) ? get.value : targetOf(get.value));
  return !trap || !forwardsAll(trap);
}

function forwardsAll(trap: FunctionNode): boolean {
  const name = parametersOf(trap)[1];
  const reads = name ? readsOfName(patternOf(name)) : [];
  return (
    reads.some(selectsMember) &&
    reads.every((read) => selectsMember(read) || tellsNoCommand(read)) &&
    nodesOfType(trap.body, 'CatchClause').every((handler) => hasNodeOfType(handler, 'ThrowStatement')) &&
    resultsOf(trap).every(isMemberAsItIs)
  );
}

function selectsMember(name: Node): boolean {
  const { parent } = wrapped(name);
  if (parent?.type === 'MemberExpression') return parent.computed && parent.property === wrapped(name);
  return parent?.type === 'CallExpression' && qualifiedNameOf(parent.callee) === 'Reflect.get';
}

/** True for `name === 'then'`, `typeof name`, `name in client` and a log of the name. */
function tellsNoCommand(name: Node): boolean {
  const read = wrapped(name);
  const { parent } = read;
  if (logCallAround(read) || parent?.type === 'UnaryExpression') return true;
  if (parent?.type === 'BinaryExpression' && parent.operator === 'in') return true;
  const other = isEquality(parent) ? stringValue(otherOperand(parent, read)) : null;
  return other !== null && !commandSpec(other.toLowerCase());
}

/** True for what a trap returns if that is the client's member, bound or in a function that only calls it. */
const isMemberAsItIs: (result: Node) => boolean = recursive((result: Node) => {
  const node = resolve(result);
  if (node.type === 'ConditionalExpression')
    return isMemberAsItIs(node.consequent) && isMemberAsItIs(node.alternate);
  if (isFunction(node)) return resultsOf(node).every((reply) => isCallOfMember(reply, node));
  if (node.type !== 'CallExpression') return node.type === 'MemberExpression' || isEmptyValue(node);
  const bound = calleeName(node) === 'bind' && node.arguments.length === 1 && calledOn(node);
  return bound ? isMemberAsItIs(bound) : qualifiedNameOf(node.callee) === 'Reflect.get';
}, false);

/** True for a call of the member that gets the function's `...args` and nothing else, also once a connection is ready. */
const isCallOfMember: (reply: Node, fn: FunctionNode) => boolean = recursive(
  (reply: Node, fn: FunctionNode) => {
    const call = resolve(reply);
    if (call.type === 'AwaitExpression') return isCallOfMember(call.argument, fn);
    if (call.type !== 'CallExpression') return false;
    const [first, second] = call.arguments;
    if (calleeName(call) === 'then' && first && isFunction(first) && !second)
      return resultsOf(first).every((inner) => isCallOfMember(inner, fn));
    const [member, list] = splitForwarding(call);
    const [rest] = fn.params;
    return (
      !!member &&
      !!list &&
      isSelectedMember(member) &&
      rest?.type === 'RestElement' &&
      readsOfName(rest.argument).every((read) => wrapped(read) === list || logCallAround(read))
    );
  },
  false,
);

/** The function and the list of `f(...list)`, `f.apply(client, list)` or `Reflect.apply(f, client, list)`. */
function splitForwarding(call: CallExpression): [member?: Node | null, list?: Node | undefined] {
  const [first, second] = call.arguments;
  if (isCallOf(call, ['apply']))
    return [
      qualifiedNameOf(call.callee) === 'Reflect.apply' ? (first ?? null) : calledOn(call),
      call.arguments.at(-1),
    ];
  return first?.type === 'SpreadElement' && !second ? [call.callee, first.argument] : [];
}

/** A member with a fixed name, such as `helpers.scoped`, is the project's own function. */
function isSelectedMember(callee: Node): boolean {
  const node = resolve(callee);
  return node.type === 'MemberExpression' ? node.computed : isMemberAsItIs(node);
}
