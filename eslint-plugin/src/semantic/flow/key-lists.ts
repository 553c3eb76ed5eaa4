/** Finds the parameter whose list of keys a store's function sends, as a whole or item by item. */
import { contains } from 'lockproof-engine/syntax';
import type { CallExpression, FunctionNode, Node } from '../../support/types.ts';
import { recursive } from '../recursive.ts';
import { resolve } from '../resolution/values.ts';
import { fileOf } from '../sources.ts';
import { calledOn, calleeName, functionOf } from '../syntax/ast.ts';
import { isInvocation, listOfItem, parametersOf, type Invocation } from '../syntax/functions.ts';
import { bindingOf, gainsElements, variableNamesIn } from '../syntax/variables.ts';
import { copiesList, findStringArgument, type StringArgument } from './string-argument.ts';

/** The parameter that a key, or a list of keys, is made of. */
export const findKeySource = (key: Node): StringArgument | null =>
  findStringArgument(key) ?? findListParameter(key);

/** The same for a command that gets an item of a list, or a list that is computed from the parameter. */
export function findListParameter(key: Node): StringArgument | null {
  const isOfList =
    key.parent?.type === 'SpreadElement' || !!findOperand(resolve(key)) || listLoops(key).length > 0;
  return isOfList && !findStringArgument(key) ? findFirstParameter(key) : null;
}

/** The first parameter that an expression reads, through constants and the items of loops. */
const findFirstParameter = recursive((expression: Node): StringArgument | null => {
  for (const name of variableNamesIn(expression)) {
    const source = listOfItem(name) ?? resolve(name);
    const isEarlier = source !== name && fileOf(source) === fileOf(name) && source.range[1] <= name.range[0];
    const found =
      findStringArgument(name) ?? (isEarlier && functionOf(source) ? findFirstParameter(source) : null);
    if (found) return found;
  }
  return null;
}, null);

/** The lists whose items a key is made of. A callback within the key, as in `keys.filter((key) => key)`, sends no command for its items. */
function listLoops(key: Node): Node[] {
  const made = resolve(key);
  const lists = variableNamesIn(made).flatMap((name) => listOfItem(name) ?? []);
  return [...new Set(lists.filter((list) => !contains(made, list)))];
}

/** The methods whose result has at most one element for each of the list's. */
const ADDS_NO_ELEMENT = /^(?:filter|flat|map|slice|sort|toSorted)$/;

/** The one list from which an expression makes another that is no longer. */
function findOperand(made: Node): Node | null {
  if (made.type === 'ArrayExpression') {
    const [only, another] = made.elements;
    return only?.type === 'SpreadElement' && !another ? only.argument : null;
  }
  if (isInvocation(made) && copiesList(made)) return made.arguments[0] ?? null;
  return made.type === 'CallExpression' && ADDS_NO_ELEMENT.test(calleeName(made) ?? '')
    ? calledOn(made)
    : null;
}

/** The parameter from which a list is made without further elements. */
function findList(list: Node): StringArgument | null {
  if (gainsElements(bindingOf(list))) return null;
  const operand = findOperand(resolve(list));
  return findStringArgument(list) ?? (operand && operand.range[1] < list.range[1] ? findList(operand) : null);
}

/** For `keys.map(addPrefix)`, the parameter that has the list, and that call. */
export function findMappedList(expression: Node): (StringArgument & { readonly map: CallExpression }) | null {
  const map = resolve(expression);
  const list = map.type === 'CallExpression' && calleeName(map) === 'map' && calledOn(map);
  const argument = list && findStringArgument(list);
  return argument && bindingOf(list) === argument.variable ? { ...argument, map } : null;
}

/** For a key that is made of each item of a list, as in `for (const name of names) del(prefix + name)`, the parameter that has the list. */
export function findIteratedList(key: Node): StringArgument | null {
  const [list, another] = listLoops(key);
  return list && !another ? findList(list) : null;
}

/** The `keys` of `...keys`. Any other argument stays as it is. */
export const withoutSpread = (argument: Node): Node =>
  argument.type === 'SpreadElement' ? argument.argument : argument;

/** Reads `del(a, b)` as `del(a)` and `del(b)`, and likewise `del([a, b])`. Empty for a call that spells no list of several keys. */
export function splitByKey(call: Invocation, fn: FunctionNode): Invocation[] {
  const { arguments: args } = call;
  const rest = parametersOf(fn).findIndex(({ type }) => type === 'RestElement');
  if (rest >= 0 && args.length > rest + 1)
    return args.slice(rest).map((key) => ({ ...call, arguments: [...args.slice(0, rest), key] }));
  const list = args.find((one) => one.type === 'ArrayExpression');
  if (!list || list.elements.length < 2) return [];
  return list.elements.map((key) => ({
    ...call,
    arguments: args.map((one) => (one === list ? { ...list, elements: [key] } : one)),
  }));
}
