/**
 * Recognises a stand-in for the client whose `eval` does what the script of a release does, whichever script it is given.
 *
 *     eval: async (_script, _count, key, token) => (values.get(key) === token ? Number(values.delete(key)) : 0)
 */
import { contains, isFunction } from 'lockproof-engine/syntax';
import type { JavaScriptUse } from '../../../project/description/uses/index.ts';
import { listEffects } from '../../../semantic/effects/index.ts';
import { conditionsAround, isEquality, splitCondition } from '../../../semantic/flow/reply-uses.ts';
import { DISPATCH } from '../../../semantic/reach.ts';
import { select, valuesOf } from '../../../semantic/resolution/definitions.ts';
import { resolve } from '../../../semantic/resolution/values.ts';
import { nodesOfType, textOf } from '../../../semantic/sources.ts';
import { calledOn, calleeName, isCallOf } from '../../../semantic/syntax/ast.ts';
import { parametersOf } from '../../../semantic/syntax/functions.ts';
import { bindingOf, readsOfName } from '../../../semantic/syntax/variables.ts';
import type { CallExpression, FunctionNode, Node } from '../../../support/types.ts';
import type { ArgumentForm, Channel } from './channel.ts';

/** Where each client passes the key and the token: the index of the parameter, and the way into it. */
const OPERANDS: Partial<Record<ArgumentForm, Record<'key' | 'token', string>>> = {
  count: { key: '2', token: '3' },
  lists: { key: '1[0]', token: '2[0]' },
  object: { key: '1.keys[0]', token: '1.arguments[0]' },
};

/** True if each object of the project that may be the client of a release has such an `eval`. */
export function standInsAnswer({ role, command: { receiver } }: JavaScriptUse, { form }: Channel): boolean {
  const operands = form && OPERANDS[form];
  if (role !== 'release' || !receiver || !operands) return false;
  const standIns = valuesOf(receiver, DISPATCH).filter(({ kind }) => kind !== 'package' && kind !== 'shape');
  const methods = select(standIns, 'eval', DISPATCH);
  return (
    methods.length >= Math.max(1, standIns.length) &&
    methods.every(({ node }) => !!node && isFunction(node) && deletesForOwner(node, operands))
  );
}

function deletesForOwner(fn: FunctionNode, { key, token }: Record<'key' | 'token', string>): boolean {
  if (readsOfName(parametersOf(fn)[0]).length > 0) return false;
  const isOnKey = ({ arguments: [first] }: CallExpression): boolean => !!first && pathOf(first, fn) === key;
  const [removal, another] = nodesOfType(fn.body, 'CallExpression').filter(
    (call) => isCallOf(call, ['del', 'delete']) && isOnKey(call),
  );
  const store = removal && calledOn(removal);
  if (!store || another) return false;
  const isRead = (node: Node): boolean =>
    node.type === 'CallExpression' &&
    calleeName(node) === 'get' &&
    isOnKey(node) &&
    textOf(calledOn(node) ?? node) === textOf(store);
  const [condition, further] = conditionsAround(removal)
    .filter(([test]) => contains(fn, test))
    .flatMap(splitCondition);
  const [test, isTrue] = condition ?? [];
  if (further || !isEquality(test) || test.operator.startsWith('=') !== isTrue) return false;
  const sides = [test.left, test.right].map((side) => resolve(side));
  return (
    sides.some(isRead) &&
    sides.some((side) => pathOf(side, fn) === token) &&
    listEffects(fn.body).every(
      (effect) => effect === removal || isRead(effect) || isCallOf(effect, ['Number']),
    )
  );
}

/** Spells a value that comes from a parameter as `OPERANDS` does. */
function pathOf(value: Node, fn: FunctionNode): string | null {
  const node = resolve(value);
  if (node.type !== 'MemberExpression') {
    const declared = bindingOf(node)?.identifiers[0];
    return declared ? pathOfPattern(declared, fn) : null;
  }
  const step = node.computed ? `[${textOf(node.property)}]` : `.${textOf(node.property)}`;
  return pathOf(node.object, fn)?.concat(step) ?? null;
}

function pathOfPattern(pattern: Node, fn: FunctionNode): string | null {
  const { parent } = pattern;
  if (parent === fn) return String(parametersOf(fn).indexOf(pattern));
  if (parent?.type === 'Property')
    return pathOfPattern(parent.parent, fn)?.concat(`.${textOf(parent.key)}`) ?? null;
  if (parent?.type !== 'ArrayPattern') return null;
  return (
    pathOfPattern(parent, fn)?.concat(`[${parent.elements.findIndex((one) => one === pattern)}]`) ?? null
  );
}
