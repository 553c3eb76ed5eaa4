/** Finds the code that stops compiling when a type gains a member, because it names that type or derives another from it. */
import { ancestorsOf, contains, functionName, isFunction, propertyName } from 'lockproof-engine/syntax';
import { qualifiedNameOf } from '../../../semantic/effects/built-ins.js';
import {
  isTypeScript,
  nodesByName,
  nodesIn,
  nodesOfType,
  searchPrograms,
} from '../../../semantic/sources.js';
import { functionOf, isClass, unwrap, wrapped } from '../../../semantic/syntax/ast.js';
import { isResult, resultsOf } from '../../../semantic/syntax/functions.js';
import { nameOfType } from '../../../semantic/types/contracts.js';
import { closureOf } from '../../../support/groups.js';
import type { Node } from '../../../support/types.js';
import type { Objection } from './objection.js';

/** Generic types that ask for no member of their argument, or only for those that they name. */
const KEEPS_TYPE =
  /^(?:Array|Awaited|InstanceType|Map|NonNullable|Parameters|Partial|Pick|Promise|Readonly|ReturnType)$/;

/** @param gaining the classes, literals and interface bodies that all get the member */
export const listDependentTypes = (gaining: readonly Node[]): Objection[] =>
  gaining.filter(isTypeScript).flatMap((type) => {
    const listMentions = (name: string): Node[] =>
      searchPrograms(type, name)
        .filter(isTypeScript)
        .flatMap((program) => nodesByName(program).get(name) ?? [])
        .filter((node) => node.type === 'Identifier');
    const own = [nameOfType(type) ?? nameOfHolder(type) ?? []].flat();
    return closureOf(own, (name) => listMentions(name).flatMap((node) => findAlias(node) ?? []))
      .flatMap(listMentions)
      .flatMap((node) => (isInType(node) ? listDependents(node, gaining) : []))
      .map((at) => ({ at, name: own[0] ?? null }));
  });

/** The variable of a module that holds a value, or the function that returns it. */
function nameOfHolder(value: Node): string | null {
  const [{ parent }, fn] = [wrapped(value), functionOf(value)];
  if (fn) return isResult(value) || parent?.type === 'VariableDeclarator' ? functionName(fn) : null;
  return parent?.type === 'VariableDeclarator' ? propertyName(parent.id) : null;
}

const isInType = ({ parent }: Node): boolean =>
  parent?.type === 'TSTypeReference' || parent?.type === 'TSTypeQuery';

/** The types around a name that have all of its members: up to a member of another type, a signature or an index. */
function listTypesAround(name: Node): Node[] {
  const all = ancestorsOf(name);
  const passesOn =
    /^TS(?:Type(?:Reference|Query|Operator|ParameterInstantiation)|(?:Union|Intersection)Type)$/;
  return all.slice(
    0,
    all.findIndex(({ type }) => !passesOn.test(type)),
  );
}

/** A further name for the type: an alias of it, or a variable for `typeof`. */
function findAlias(name: Node): string | null {
  const { parent } = name;
  if (parent?.type === 'ImportSpecifier') return parent.local.name;
  if (parent?.type === 'NewExpression' && parent.callee === name) return nameOfHolder(parent);
  const alias = isInType(name) ? listTypesAround(name).at(-1)?.parent : null;
  return alias?.type === 'TSTypeAliasDeclaration' ? alias.id.name : null;
}

/** A `keyof` or a generic type that may list the members, and the objects that are put together as this type. */
function listDependents(name: Node, gaining: readonly Node[]): Node[] {
  const around = listTypesAround(name);
  const listsMembers = (type: Node): boolean =>
    type.type === 'TSTypeOperator'
      ? type.operator === 'keyof'
      : type.type === 'TSTypeReference' &&
        type.typeName !== name &&
        !KEEPS_TYPE.test(propertyName(type.typeName) ?? '');
  const isPartial = (type: Node): boolean =>
    type.type === 'TSTypeReference' && /^(?:Partial|Pick)$/.test(propertyName(type.typeName) ?? '');
  if (around.some(isPartial)) return [];
  const isComposed = (value: Node): boolean =>
    value.type === 'CallExpression'
      ? qualifiedNameOf(value.callee) === 'Object.assign'
      : (value.type === 'ObjectExpression' || isClass(value)) && !gaining.some((one) => contains(value, one));
  const generics = around.filter(listsMembers);
  if (generics.length > 0) return generics.filter((type) => !onlyHolds(type));
  return listTypedValues(around.at(-1)).map(unwrap).filter(isComposed);
}

/** True for a generic type of the project, such as `Result<T>`, that uses neither `keyof` nor a further generic type. */
function onlyHolds(type: Node): boolean {
  const name = type.type === 'TSTypeReference' ? propertyName(type.typeName) : null;
  const declarations = (name ? searchPrograms(type, name) : [])
    .flatMap((program) => nodesOfType(program, 'TSTypeAliasDeclaration', 'TSInterfaceDeclaration'))
    .filter(({ id }) => id.name === name);
  const mayList = (node: Node): boolean =>
    node.type === 'TSTypeOperator' ? node.operator === 'keyof' : node.type === 'TSTypeParameterInstantiation';
  return declarations.length > 0 && !declarations.flatMap(nodesIn).some(mayList);
}

/** The expressions that have to fit a written type. */
function listTypedValues(type: Node | undefined): readonly Node[] {
  const user = type?.parent;
  if (user?.type === 'TSSatisfiesExpression') return [user.expression];
  const typed = user?.type === 'TSTypeAnnotation' ? user.parent : null;
  if (!typed) return [];
  if (isFunction(typed)) return resultsOf(typed);
  if (typed.type === 'PropertyDefinition') return typed.value ? [typed.value] : [];
  const { parent } = typed;
  if (parent?.type === 'AssignmentPattern') return [parent.right];
  return parent?.type === 'VariableDeclarator' && parent.init ? [parent.init] : [];
}
