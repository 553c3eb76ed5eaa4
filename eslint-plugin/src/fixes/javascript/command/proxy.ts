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
import { qualifiedNameOf } from '../../../semantic/effects/built-ins.js';
import { isEquality, otherOperand } from '../../../semantic/flow/reply-uses.js';
import { logCallAround } from '../../../semantic/flow/trace.js';
import { targetOf, type Definition } from '../../../semantic/resolution/definitions.js';
import { resolve } from '../../../semantic/resolution/values.js';
import { nodesIn } from '../../../semantic/sources.js';
import { isCallOf, stringValue, wrapped } from '../../../semantic/syntax/ast.js';
import { parametersOf, patternOf } from '../../../semantic/syntax/functions.js';
import { readsOfName } from '../../../semantic/syntax/variables.js';
import type { FunctionNode, Node } from '../../../support/types.js';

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
    nodesIn(trap.body).filter(isFunction).every(passesArgumentsOn)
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

/** True for a function without parameters, and for one that only hands its `...args` to a call. */
function passesArgumentsOn({ params: [first], parent }: FunctionNode): boolean {
  // The handler of a promise gets the reply or the error, and not the command's arguments.
  if (!first || isCallOf(parent, ['catch', 'then'])) return true;
  return (
    first.type === 'RestElement' &&
    readsOfName(first.argument).every((read) => {
      const user = wrapped(read).parent;
      const isOnlyArgument =
        user?.type === 'SpreadElement' &&
        user.parent.type === 'CallExpression' &&
        user.parent.arguments.length === 1;
      return isOnlyArgument || isCallOf(user, ['apply']) || !!logCallAround(read);
    })
  );
}
