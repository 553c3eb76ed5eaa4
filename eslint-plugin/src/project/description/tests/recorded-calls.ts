/**
 * Follows the calls that a stub has recorded, to see which of their arguments a test reads.
 *
 *     set.mock.calls.filter(([key]) => key.startsWith('a')).length     reads only the first
 */
import { isFunction, propertyName } from 'lockproof-engine/syntax';
import { textOf } from '../../../semantic/sources.ts';
import { isCallOf, wrapped } from '../../../semantic/syntax/ast.ts';
import { chainedCall } from '../../../semantic/syntax/functions.ts';
import { asConstant, bindingOf, readsOf } from '../../../semantic/syntax/variables.ts';
import type { Node } from '../../../support/types.ts';

/** Null stands for any argument. */
type Position = number | null;
type Reads = (value: Node, position: Position) => boolean;

const KEEPS_LIST = ['filter', 'reverse', 'slice', 'toReversed'];
const PICKS_CALL = ['at', 'find', 'findLast', 'pop', 'shift'];
const LEAVES_CALLS = ['every', 'findIndex', 'findLastIndex', 'flatMap', 'forEach', 'map', 'some'];
const EXPECTS_PRESENCE = ['toBeDefined', 'toBeFalsy', 'toBeTruthy', 'toBeUndefined'];

/** @param list an expression that yields recorded calls */
export const mayReadFromCalls: Reads = (list, position) => {
  const { parent } = wrapped(list);
  if (parent?.type === 'VariableDeclarator') {
    const { id } = parent;
    if (id.type !== 'ArrayPattern') return mayReadVariable(id, position, mayReadFromCalls);
    return id.elements.some((element) => !!element && mayReadByPattern(element, position));
  }
  if (parent?.type === 'ForOfStatement' && parent.left.type === 'VariableDeclaration')
    return parent.left.declarations.some(({ id }) => mayReadByPattern(id, position));
  if (parent && isCallOf(parent, ['expect'])) return !expectsCount(parent);
  if (parent?.type !== 'MemberExpression') return true;
  const call = chainedCall(list);
  if (!call) return propertyName(parent) !== 'length' && mayReadFromCall(parent, position);
  const mayRead = (argument: Node): boolean =>
    isFunction(argument)
      ? argument.params.slice(0, 1).some((one) => mayReadByPattern(one, position))
      : !isCallOf(call, ['at', 'slice']);
  if (call.arguments.some(mayRead)) return true;
  if (isCallOf(call, KEEPS_LIST)) return mayReadFromCalls(call, position);
  return isCallOf(call, PICKS_CALL) ? mayReadFromCall(call, position) : !isCallOf(call, LEAVES_CALLS);
};

/** @param recorded an expression that yields the arguments of one call */
const mayReadFromCall: Reads = (recorded, position) => {
  const { parent } = wrapped(recorded);
  if (parent?.type === 'VariableDeclarator') return mayReadByPattern(parent.id, position);
  if (parent && isCallOf(parent, ['expect'])) return !isCallOf(chainedCall(parent), EXPECTS_PRESENCE);
  if (parent?.type !== 'MemberExpression') return true;
  const name = propertyName(parent) ?? '';
  // The runner of Node.js keeps them in a member.
  if (name === 'arguments') return mayReadFromCall(parent, position);
  return position === null || !/^\d+$/.test(name) || Number(name) === position;
};

function mayReadByPattern(pattern: Node, position: Position): boolean {
  if (pattern.type !== 'ArrayPattern') return mayReadVariable(pattern, position, mayReadFromCall);
  const { elements } = pattern;
  if (position === null || elements.some((one) => one?.type === 'RestElement')) return true;
  const element = elements[position];
  return !!element && mayReadVariable(element, position, () => true);
}

function mayReadVariable(name: Node, position: Position, reads: Reads): boolean {
  const variable = asConstant(bindingOf(name));
  return !variable || readsOf(variable).some((read) => reads(read, position));
}

function expectsCount(subject: Node): boolean {
  const matcher = chainedCall(subject);
  return isCallOf(matcher, ['toHaveLength']) || matcher?.arguments.map(textOf).join() === '[]';
}
