/**
 * Whether a proxy around a client, or an override within it, treats every command alike. A fix sends EVAL where the code sent DEL, so a proxy that prefixes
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
import { isEmptyValue, targetOf, type Definition } from '../../../semantic/resolution/definitions.ts';
import { resolve } from '../../../semantic/resolution/values.ts';
import { hasNodeOfType, nodesByName, nodesOfType, searchPrograms } from '../../../semantic/sources.ts';
import {
  calledOn,
  calleeName,
  classOf,
  isCallOf,
  isWriteTarget,
  stringValue,
  wrapped,
} from '../../../semantic/syntax/ast.ts';
import { parametersOf, patternOf, resultsOf } from '../../../semantic/syntax/functions.ts';
import { readsOfName } from '../../../semantic/syntax/variables.ts';
import type { FunctionNode, Node } from '../../../support/types.ts';
import { matching } from '../../../workspace/text-facts.ts';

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
function isMemberAsItIs(result: Node): boolean {
  const node = resolve(result);
  if (node.type === 'ConditionalExpression') return [node.consequent, node.alternate].every(isMemberAsItIs);
  if (isFunction(node)) return resultsOf(node).every((reply) => isCallOfMember(reply, node));
  if (node.type !== 'CallExpression') return node.type === 'MemberExpression' || isEmptyValue(node);
  const bound = calleeName(node) === 'bind' && node.arguments.length === 1 && calledOn(node);
  return bound ? isMemberAsItIs(bound) : qualifiedNameOf(node.callee) === 'Reflect.get';
}

/** True for a call that gets the function's `...args` and nothing else, also once a connection is ready. */
function isCallOfMember(reply: Node, fn: FunctionNode): boolean {
  const call = resolve(reply);
  if (call.type === 'AwaitExpression') return isCallOfMember(call.argument, fn);
  if (call.type !== 'CallExpression') return false;
  const [first, second] = call.arguments;
  if (calleeName(call) === 'then' && first && isFunction(first) && !second)
    return resultsOf(first).every((inner) => isCallOfMember(inner, fn));
  const [rest] = fn.params;
  const spread = first?.type === 'SpreadElement' && !second ? first.argument : undefined;
  const list = isCallOf(call, ['apply']) ? call.arguments.at(-1) : spread;
  return (
    rest?.type === 'RestElement' &&
    readsOfName(rest.argument).every((read) => wrapped(read) === list || logCallAround(read)) &&
    !!list
  );
}

const MAY_REPLACE_SENDING = matching(/\bsuper\.sendCommand\(|\.sendCommand =[^=]/);

/** True if the project overrides the method through which a client sends each command. */
export const replacesSending = (from: Node): boolean =>
  searchPrograms(from, 'sendCommand', MAY_REPLACE_SENDING)
    .flatMap((program) => nodesByName(program).get('sendCommand') ?? [])
    .some((node) => (node.type === 'MethodDefinition' ? !!classOf(node)?.superClass : isWriteTarget(node)));
