/**
 * A token belongs to one key, so the copy of a wrapper for a list takes one key. Code that needs the list gets one of that key alone:
 *
 *     async del(keys: Key[]) {          async delIfOwner(key: Key, token: string) {
 *                                         const keys = [key];
 *       keys.forEach(validate);           keys.forEach(validate);
 *       await redis.del(keys);            await releaseLease(redis, key, token);
 */
import { contains, isFunction, propertyName } from 'lockproof-engine/syntax';
import { mayBeList, suitsRuntime } from '../../../project/description/uses/key-operands.ts';
import { pairedSitesOf, type Site } from '../../../project/description/sites/index.ts';
import { getsAcquiredKey } from '../../../project/description/sites/same-key.ts';
import { keyParameterOf } from '../../../project/description/uses/generic-wrappers.ts';
import type { JavaScriptUse } from '../../../project/description/uses/index.ts';
import { isPure } from '../../../semantic/effects/purity.ts';
import { findIteratedList, findMappedList } from '../../../semantic/flow/key-lists.ts';
import { branchOf, formOf, type StringArgument } from '../../../semantic/flow/string-argument.ts';
import { logCallAround } from '../../../semantic/flow/trace.ts';
import { commandsIn, isTypeScript, nodesIn, textOf } from '../../../semantic/sources.ts';
import { parametersOf } from '../../../semantic/syntax/functions.ts';
import { statementsIn } from '../../../semantic/syntax/statements.ts';
import { asConstant, bindingOf, isReassigned, readsOf } from '../../../semantic/syntax/variables.ts';
import type { Signature } from '../../../semantic/types/contracts.ts';
import { hasType, mayHaveType } from '../../../semantic/types/infer.ts';
import type { CallExpression, FunctionNode, Node, TSESTree } from '../../../support/types.ts';
import { decline } from '../../draft/index.ts';

/** A parameter for a list of keys, and what its function does with that list apart from sending it. */
export interface ListParameter {
  readonly parameter: Node;
  readonly name: string;
  /** True if the parameter may be a single key already, and so keeps its name. */
  readonly takesOne: boolean;
  /** The type of one key. */
  readonly type: string;
  /** The statements that do nothing for one key, such as `if (keys.length === 0) return`. */
  readonly skipped: readonly Node[];
  /** The reads in log lines. */
  readonly logged: readonly Node[];
  /** True if other code reads the list. */
  readonly isRead: boolean;
  /** True if a loop sends one command for each key. That command keeps the loop's variable. */
  readonly isIterated?: boolean;
  /** The callback of `keys.map(…)`, if that makes the keys which are sent. */
  readonly mapper: Node | null;
}

/** The `[key]` that a wrapper's call passes. */
export const findPassedList = ({ call, key: { parent } }: JavaScriptUse): Node | null =>
  parent?.type === 'ArrayExpression' && call.arguments.includes(parent) ? parent : null;

/** The parameter that has the keys of a wrapper's command. */
export const findKeysParameter = (key: Node): StringArgument | null =>
  keyParameterOf(key) ?? findMappedList(key) ?? findIteratedList(key);

/** How one function of a store gets the lock's key, and passes it on. */
export interface KeyPassing {
  /** The function's command, or its call of the store's next layer. */
  readonly sent: CallExpression;
  /** The key or list in that call. */
  readonly key: Node;
  /** True if the function's caller passes an array. */
  readonly getsArray: boolean;
}

/** Null for a wrapper that takes one key. */
export function matchListParameter(
  use: JavaScriptUse,
  { sent, key, getsArray }: KeyPassing,
  site: Site | undefined,
): ListParameter | null {
  const given = findKeysParameter(key);
  const parameter = given && parametersOf(given.fn)[given.index];
  if (!given || !parameter) return null;
  const { fn, variable, isRest } = given;
  const map = findMappedList(key)?.map;
  const isIterated = !!findIteratedList(key);
  const getsList = isRest || getsArray;
  // The wrapper makes a list of the one key by itself.
  if (isIterated && !getsList) return passesOneString(use, site) ? null : decline('severalKeys', use.call);
  const type = typeOf(parameter);
  // A script needs one string, whereas a forwarder may hand on a key of any type.
  const mayTakeList =
    sent === use.command.call
      ? commandsIn(fn).length > 1 ||
        (isTypeScript(key) ? !!type && mayHaveType(key, 'object') : mayBeList(key))
      : type?.type === 'TSUnionType' && type.types.some(findElementType);
  if (!getsList && !map && formOf(key, given) !== 'list' && !mayTakeList) return null;
  // The tests of a parameter's type are decided for a string, which a rest parameter turns into a list.
  const decided = isRest || !getsList ? (statementsIn(fn.body) ?? []) : [];
  const tests = decided.filter((node) => node.type === 'IfStatement' && branchOf(node, given) === null);
  const isDerived = !!map || (formOf(key, given) === 'list' && (isRest || !getsList));
  const skipped = [...tests, ...(isDerived ? listSoleDeclaration(key, [sent, ...tests]) : [])];
  const stays = (node: Node): boolean => ![sent, ...skipped].some((part) => contains(part, node));
  const reads = readsOf(variable).filter(stays);
  const isRead = !reads.every((read) => getsList && logCallAround(read));
  const isString = passesOneString(use, site);
  const element = type && findElementType(type);
  const keepsType = !!element && (isRead || !isString);
  const fits = isRead
    ? getsList && fn.body.type === 'BlockStatement' && (!type || !!element)
    : !type || !!element || acceptsAnyString(type);
  const isOneKey = isString || (getsList && keepsType && !mayBeList(use.key));
  if (!fits || !isOneKey || isReassigned(variable) || commandsIn(fn).some(({ call }) => stays(call)))
    decline('severalKeys', use.call);
  return {
    parameter,
    name: variable.name,
    takesOne: !getsList,
    type: keepsType ? textOf(element) : 'string',
    skipped,
    logged: isRead ? [] : reads,
    isRead,
    isIterated,
    mapper: map ? (matchMapper(map) ?? decline('severalKeys', use.call)) : null,
  };
}

/** The list of another implementation or of a signature, whose copy has to take one key too. Null if it has none. */
export function matchOtherList(
  fn: FunctionNode | Signature,
  { parameter: own, takesOne, type }: ListParameter,
): ListParameter | null {
  const index = own.parent && isFunction(own.parent) ? parametersOf(own.parent).indexOf(own) : -1;
  const parameter = parametersOf(fn)[index];
  if (takesOne || !parameter) return null;
  const name = parameter.type === 'RestElement' ? parameter.argument : parameter;
  const variable = isFunction(fn) ? bindingOf(name) : null;
  const isRead = !!variable && readsOf(variable).length > 0;
  const declared = typeOf(parameter);
  const element = declared && findElementType(declared);
  const hasRoom = !isRead || ('body' in fn && fn.body?.type === 'BlockStatement' && (!declared || !!element));
  if (name.type !== 'Identifier' || !hasRoom || (variable && isReassigned(variable)))
    decline('severalKeys', fn);
  return {
    parameter,
    name: name.name,
    takesOne,
    type: element && type !== 'string' ? textOf(element) : 'string',
    skipped: [],
    logged: [],
    isRead,
    mapper: null,
  };
}

const typeOf = (parameter: Node): Node | undefined =>
  (parameter as TSESTree.Identifier | TSESTree.RestElement).typeAnnotation?.typeAnnotation;

function findElementType(list: Node): Node | null {
  if (list.type === 'TSArrayType') return list.elementType;
  if (list.type === 'TSTypeOperator')
    return list.typeAnnotation ? findElementType(list.typeAnnotation) : null;
  const isArray = list.type === 'TSTypeReference' && ARRAY_TYPES.has(propertyName(list.typeName));
  return isArray ? (list.typeArguments?.params[0] ?? null) : null;
}

const ARRAY_TYPES = new Set<string | null>(['Array', 'ReadonlyArray']);

/** The copy's key is a `string`. A narrower or generic type may be needed by the wrapper's other code. */
const acceptsAnyString = (type: Node): boolean =>
  type.type === 'TSUnionType' ? type.types.some(acceptsAnyString) : type.type === 'TSStringKeyword';

/** The statement `const full = keys.map(…)` or `const keys = [key].flat()`, if only the code that a copy drops reads its result. */
function listSoleDeclaration(key: Node, dropped: readonly Node[]): Node[] {
  const variable = asConstant(bindingOf(key));
  const statement = variable?.defs[0]?.parent;
  const isSole = statement?.type === 'VariableDeclaration' && statement.declarations.length === 1;
  const isDropped = (read: Node): boolean => dropped.some((part) => contains(part, read));
  return variable &&
    isSole &&
    statement.declarations[0].init?.type !== 'Identifier' &&
    readsOf(variable).every(isDropped)
    ? [statement]
    : [];
}

/** A function's name, or an arrow function of one plain parameter whose result can be computed twice. */
function matchMapper({ arguments: [mapper, self] }: CallExpression): Node | null {
  if (!mapper || self) return null;
  if (mapper.type !== 'ArrowFunctionExpression') return mapper.type === 'Identifier' ? mapper : null;
  const [item, index] = mapper.params;
  const isPlain = item?.type === 'Identifier' && !index && mapper.expression && !mapper.async;
  const hasShorthand = nodesIn(mapper.body).some((node) => node.type === 'Property' && node.shorthand);
  return isPlain && !hasShorthand && (isPure(mapper.body) || mapper.body.type === 'CallExpression')
    ? mapper
    : null;
}

/** JavaScript declares no types, so there it is enough that each request passes the key of its acquire. */
const passesOneString = ({ key }: JavaScriptUse, site: Site | undefined): boolean =>
  hasType(key, 'string') ||
  (!isTypeScript(key) &&
    suitsRuntime(key) &&
    (site ? pairedSitesOf(site) : []).every((one) =>
      one.partners.some((acquire) => getsAcquiredKey(acquire, one)),
    ));
