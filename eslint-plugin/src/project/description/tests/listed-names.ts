/**
 * Tells a string from which a test makes a stub from one that only spells the same word.
 *
 *     for (const name of ['get', 'del']) redis[name] = vi.fn();     makes a stub
 *     expect(['get', 'del']).toContain(route.verb);                 does not
 */
import { isFunction, isOfType, propertyName } from 'lockproof-engine/syntax';
import { qualifiedNameOf } from '../../../semantic/effects/built-ins.ts';
import { IMPORTS } from '../../../semantic/reach.ts';
import { targetOf } from '../../../semantic/resolution/definitions.ts';
import { nodesIn, sourceOf } from '../../../semantic/sources.ts';
import { calledOn, isCallOf, isWriteTarget, wrapped } from '../../../semantic/syntax/ast.ts';
import {
  chainedCall,
  hasSpreadArgument,
  isInvocation,
  parametersOf,
  type Invocation,
} from '../../../semantic/syntax/functions.ts';
import { readsOf, variablesIn } from '../../../semantic/syntax/variables.ts';
import { constantTextOf } from '../../../semantic/strings/evaluate.ts';
import type { Node } from '../../../support/types.ts';
import { isAssertion } from './frameworks.ts';

/** True in `['get', 'del']`, `stubs('get', 'del')` and `const DEL = 'del'`, if the test may build a double from that name. */
export const isListedName = (node: Node): boolean => isInList(node) && mayBecomeMember(node);

const isInList = ({ type, parent }: Node): boolean =>
  type === 'Literal' &&
  (parent.type === 'ArrayExpression' ||
    parent.type === 'VariableDeclarator' ||
    (parent.type === 'CallExpression' &&
      parent.arguments.length > 1 &&
      parent.arguments.every((one) => one.type === 'Literal' || constantTextOf(one) !== null)));

/** Follows the name, and each list that holds it, until it names a new member or reaches code that cannot be read. */
function mayBecomeMember(name: Node): boolean {
  const holders = new Set([name]);
  for (const holder of holders) {
    const next = listNextHolders(wrapped(holder));
    if (!next) return true;
    for (const node of next) holders.add(node);
  }
  return false;
}

const readsOfPattern = (pattern: Node): Node[] => variablesIn(pattern).flatMap(readsOf);

/** These methods of strings and lists only answer a question. */
const SEARCHES = ['has', 'includes', 'indexOf', 'startsWith', 'endsWith', 'test'];

/** Null where the value may name a member. */
function listNextHolders(value: Node): Node[] | null {
  const { parent } = value;
  switch (parent?.type) {
    case 'VariableDeclarator':
      return parent.parent.parent.type === 'ExportNamedDeclaration' ? null : readsOfPattern(parent.id);
    case 'ForOfStatement':
      return sourceOf(parent).getDeclaredVariables(parent.left).flatMap(readsOf);
    case 'Property':
      return parent.key === value ? null : [parent.parent];
    case 'MemberExpression':
      return parent.object === value ? listItemHolders(value, parent) : isWriteTarget(parent) ? null : [];
    case 'ArrayExpression':
    case 'ConditionalExpression':
    case 'LogicalExpression':
    case 'SpreadElement':
      return [parent];
    case 'ArrowFunctionExpression':
      return isInvocation(parent.parent) ? [parent.parent] : null;
    case 'CallExpression':
    case 'NewExpression':
      return listParameterReads(parent, value);
    default:
      return parent &&
        isOfType(parent, 'BinaryExpression', 'ExpressionStatement', 'SwitchCase', 'TemplateLiteral')
        ? []
        : null;
  }
}

/** The items of a list go to the callback of a method such as `map`, and to its result. */
function listItemHolders(list: Node, access: Node): Node[] | null {
  const call = chainedCall(list);
  if (!call) return propertyName(access) === 'length' ? [] : [access];
  // A proxy may answer for the names in a list.
  if (isCallOf(call, SEARCHES)) return nodesIn(sourceOf(call).ast).some(isProxy) ? null : [];
  const callbacks = call.arguments.map((one) => (isFunction(one) ? one : targetOf(one, IMPORTS)));
  return [call, ...callbacks.flatMap((fn) => (fn ? parametersOf(fn).flatMap(readsOfPattern) : []))];
}

const isProxy = (node: Node): boolean =>
  node.type === 'NewExpression' && qualifiedNameOf(node.callee) === 'Proxy';

function listParameterReads(call: Invocation, argument: Node): Node[] | null {
  if (isAssertion(call) || (call.type === 'CallExpression' && calledOn(call) && isCallOf(call, SEARCHES)))
    return [];
  if (qualifiedNameOf(call.callee) === 'Set') return [call];
  const helper = targetOf(call.callee, IMPORTS);
  const index = call.arguments.findIndex((one) => one === argument);
  const mayGetIt = (parameter: Node, position: number): boolean =>
    position === index || parameter.type === 'RestElement' || hasSpreadArgument(call);
  return helper && parametersOf(helper).filter(mayGetIt).flatMap(readsOfPattern);
}
