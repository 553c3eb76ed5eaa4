/**
 * Finds the class that a test passes a double off as. A `del` of one class says nothing about the `del` of another.
 *
 *     { provide: Cache, useValue: double }        double as unknown as Cache        new Prices(double), by its parameter's type
 */
import { ancestorsOf, contains, isFunction, propertyName } from 'lockproof-engine/syntax';
import { DISPATCH, IMPORTS, RECEIVERS } from '../../../semantic/reach.ts';
import {
  instantiate,
  targetOf,
  valuesOf,
  type Definition,
} from '../../../semantic/resolution/definitions.ts';
import { referencesIn } from '../../../semantic/resolution/references.ts';
import { fileOf, nodesIn } from '../../../semantic/sources.ts';
import {
  calledOn,
  functionOf,
  isCallOf,
  isClass,
  propertyValue,
  wrapped,
} from '../../../semantic/syntax/ast.ts';
import {
  invocationOf,
  isInvocation,
  isResult,
  parametersOf,
  patternOf,
} from '../../../semantic/syntax/functions.ts';
import { readsOfName } from '../../../semantic/syntax/variables.ts';
import { listHeritage, supertypesOf } from '../../../semantic/types/contracts.ts';
import { evaluateAnnotation, evaluateType } from '../../../semantic/types/declared-types.ts';
import type { CallExpression, Node } from '../../../support/types.ts';
import { isAssertion } from './frameworks.ts';
import type { Member } from './stubs.ts';
import type { Suite } from './suite.ts';

/** Whether a double takes the place of the object that a call is made on. */
export type Standing = 'receiver' | 'other' | 'unknown';

export function standingOf(suite: Suite, { parent }: Member, call: CallExpression): Standing {
  const double = parent.type === 'ClassBody' ? parent.parent : parent;
  const receiver = calledOn(call);
  const types = listTypesOf(suite, double);
  if (types.every((type) => !type)) return 'unknown';
  const own = (receiver ? valuesOf(receiver, DISPATCH) : []).flatMap(({ node }) =>
    node ? [node, ...supertypesOf(node)] : [],
  );
  if (types.some((type) => type && own.includes(type))) return 'receiver';
  // An interface, a heir of a package's class, and a double that returns itself may all end up as the receiver.
  const isClosed = (type: Node | null): boolean =>
    !!type &&
    isClass(type) &&
    [type, ...supertypesOf(type)].every((one) => !own.includes(one) && !hasForeignBase(one));
  return types.every(isClosed) && !mayReturnItself(double) && isResolved(call) ? 'other' : 'unknown';
}

/** False for a receiver that nothing is known about, which may be of any class. */
const isResolved = (call: CallExpression): boolean =>
  valuesOf(calledOn(call) ?? call.callee, DISPATCH).every(
    ({ kind }) => kind !== 'unknown' && kind !== 'shape',
  );

const hasForeignBase = (type: Node): boolean =>
  isClass(type) &&
  !!type.superClass &&
  valuesOf(type.superClass, IMPORTS).some(({ kind }) => kind !== 'value');

const mayReturnItself = (double: Node): boolean =>
  nodesIn(double).some(
    (node) =>
      isCallOf(node, ['mockReturnThis', 'returnsThis']) ||
      (node.type === 'ThisExpression' && node.parent.type !== 'MemberExpression'),
  );

/** One for each place that the double is handed to. Null stands for a place without a type of the project. */
function listTypesOf(suite: Suite, double: Node): (Node | null)[] {
  if (isClass(double) && listHeritage(double).length > 0) return supertypesOf(double);
  const [values, types] = [new Set([double]), [] as (Node | null)[]];
  for (const value of values) {
    const declared = listDeclared(value).flatMap(({ kind, node }) =>
      kind === 'instance' || kind === 'shape' ? node : [],
    );
    const next = declared.length > 0 ? [] : listNextValues(suite, value);
    types.push(...declared, ...(next ? [] : [null]));
    for (const node of next ?? []) values.add(node);
  }
  return types;
}

/** The type of a value's cast, of the parameter that gets it, or of the provider that it replaces. */
function listDeclared(value: Node): readonly Definition[] {
  const outer = wrapped(value);
  const cast = ancestorsOf(value)
    .filter((node) => node.type === 'TSAsExpression')
    .flatMap((node) => (contains(outer, node) ? evaluateType(node.typeAnnotation, RECEIVERS) : []))
    .filter(({ kind }) => kind === 'instance');
  if (cast.length > 0) return cast;
  const token = findProviderToken(outer);
  if (token) return instantiate(valuesOf(token, IMPORTS), IMPORTS);
  const { parent } = outer;
  if (!isInvocation(parent)) return [];
  const fn = targetOf(parent.callee, IMPORTS);
  const parameter = fn && parametersOf(fn)[parent.arguments.findIndex((one) => one === outer)];
  return parameter ? evaluateAnnotation(patternOf(parameter), RECEIVERS) : [];
}

const PROVIDES = ['useClass', 'useFactory', 'useValue'];

/** The `Cache` of `{ provide: Cache, useValue: value }` and of `overrideProvider(Cache).useValue(value)`. */
function findProviderToken({ parent }: Node): Node | undefined {
  if (parent?.type === 'Property')
    return PROVIDES.includes(propertyName(parent) ?? '')
      ? propertyValue(parent.parent, 'provide')
      : undefined;
  const overriding =
    parent?.type === 'CallExpression' && isCallOf(parent, PROVIDES) ? calledOn(parent) : null;
  return overriding?.type === 'CallExpression' ? overriding.arguments[0] : undefined;
}

/** The expressions that yield the same double next. Null where it cannot be followed. */
function listNextValues({ programs }: Suite, value: Node): Node[] | null {
  const paths = programs.map((program) => fileOf(program).path);
  if (value.type === 'ClassDeclaration') return referencesIn(paths, value);
  const outer = wrapped(value);
  const { parent } = outer;
  if (!parent) return null;
  const made = invocationOf(value);
  if (made) return [made];
  if (parent.type === 'MemberExpression' || parent.type.startsWith('TS') || isAssertion(parent)) return [];
  if (parent.type === 'VariableDeclarator')
    return parent.id.type === 'Identifier' ? referencesIn(paths, value) : [];
  if (parent.type === 'AssignmentExpression')
    return parent.left.type === 'Identifier' ? readsOfName(parent.left) : null;
  const fn = isResult(value) ? functionOf(value) : null;
  if (!fn || !isFunction(fn)) return null;
  return findProviderToken(fn) ? [fn] : fn.parent.type === 'CallExpression' ? null : referencesIn(paths, fn);
}
