/** Finds the code that stops compiling when a type gains a member, because it names that type or derives another from it. */
import { ancestorsOf, contains, functionName, isFunction, propertyName } from 'lockproof-engine/syntax';
import { qualifiedNameOf } from '../../../semantic/effects/built-ins.ts';
import { moduleNameOf } from '../../../semantic/resolution/references.ts';
import {
  fileOf,
  isTypeScript,
  nodesByName,
  nodesIn,
  nodesOfType,
  searchPrograms,
  sourceOf,
  textOf,
} from '../../../semantic/sources.ts';
import { functionOf, isClass, unwrap, wrapped } from '../../../semantic/syntax/ast.ts';
import { isResult, resultsOf } from '../../../semantic/syntax/functions.ts';
import { nameOfType } from '../../../semantic/types/contracts.ts';
import { closureOf } from '../../../support/groups.ts';
import type { Node } from '../../../support/types.ts';
import { matching } from '../../../workspace/text-facts.ts';
import type { Objection } from './objection.ts';

/** Generic types that ask for no member of their argument, or only for those that they name. */
const KEEPS_TYPE =
  /^(?:Array|Awaited|InstanceType|Map|NonNullable|Parameters|Partial|Pick|Promise|Readonly|ReturnType)$/;

/** @param gaining the classes, literals, interface bodies and modules that all get the member */
export const listDependentTypes = (gaining: readonly Node[]): Objection[] =>
  gaining.filter(isTypeScript).flatMap((type) => {
    const own =
      type.type === 'Program' ? moduleNameOf(fileOf(type).path) : (nameOfType(type) ?? nameOfHolder(type));
    const first = type.type === 'Program' ? listMentionsOfModule(type) : listNamed(type, own);
    return closureOf(first, (mention) => [
      ...listNamed(type, findAlias(mention)),
      ...listLookups(type, findMemberOfType(mention)),
    ])
      .flatMap((node) => (isInType(node) ? listDependents(node, gaining) : []))
      .map((at) => ({ at, name: own }));
  });

const listNamed = (from: Node, name: string | null): Node[] =>
  (name === null ? [] : searchPrograms(from, name))
    .filter(isTypeScript)
    .flatMap((program) => nodesByName(program).get(name) ?? [])
    .filter((node) => node.type === 'Identifier');

/** Each `typeof import('./cache')`, and the reads of each `import * as cache`. */
function listMentionsOfModule(module: Node): Node[] {
  const { path, project } = fileOf(module);
  const importsModule = (node: Node): boolean =>
    nodesOfType(node, 'Literal')
      .slice(0, 1)
      .some(({ value }) => project.resolve(fileOf(node).path, String(value)) === path);
  return searchPrograms(
    module,
    'typeof',
    matching(/\btypeof import\(|\bimport (?:type )?\* as (\w+)\b[^]*\btypeof \1\b(?!\.)/),
  )
    .flatMap((program) => nodesOfType(program, 'TSImportType', 'ImportNamespaceSpecifier'))
    .flatMap((node) => {
      if (node.type === 'TSImportType') return !node.qualifier && importsModule(node) ? node : [];
      return importsModule(node.parent) ? (nodesByName(sourceOf(node).ast).get(node.local.name) ?? []) : [];
    });
}

/** The name of the field that is declared with this type. */
function findMemberOfType(name: Node): string | null {
  const annotation = isInType(name) ? outermostType(name).parent : null;
  const typed = annotation?.type === 'TSTypeAnnotation' ? annotation.parent : null;
  const isField =
    typed?.type === 'TSPropertySignature' ||
    typed?.type === 'PropertyDefinition' ||
    typed?.parent?.type === 'TSParameterProperty';
  return typed && isField ? propertyName(typed) : null;
}

/** The types that may be that of a field: `Deps['cache']` and `typeof deps.cache`. */
function listLookups(from: Node, field: string | null): Node[] {
  if (field === null) return [];
  const word = RegExp.escape(field);
  const lookup = `\\[['"]${word}['"]\\]|\\btypeof [\\w.]+\\.${word}\\b`;
  const endsInLookup = new RegExp(`(?:${lookup})$`);
  return searchPrograms(from, field, matching(new RegExp(lookup)))
    .flatMap((program) => nodesOfType(program, 'TSIndexedAccessType', 'TSTypeQuery'))
    .filter((type) => endsInLookup.test(textOf(type)));
}

/** The variable of a module that holds a value, or the function that returns it. */
function nameOfHolder(value: Node): string | null {
  const [{ parent }, fn] = [wrapped(value), functionOf(value)];
  if (fn) return isResult(value) || parent?.type === 'VariableDeclarator' ? functionName(fn) : null;
  return parent?.type === 'VariableDeclarator' ? propertyName(parent.id) : null;
}

/** True for a name in a type, and for a lookup. */
const isInType = ({ type, parent }: Node): boolean =>
  /^TS(?:IndexedAccessType|TypeQuery)$/.test(type) ||
  /^TS(?:ImportType|TypeQuery|TypeReference)$/.test(parent?.type ?? '');

const outermostType = (name: Node): Node => listTypesAround(name).at(-1) ?? name;

/** The types around a name that have all of its members: up to a member of another type, a signature or an index. */
function listTypesAround(name: Node): Node[] {
  const all = ancestorsOf(name);
  const passesOn =
    /^TS(?:Type(?:Reference|Query|Operator|ParameterInstantiation)|(?:Import|Intersection|Union)Type)$/;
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
  const alias = isInType(name) ? outermostType(name).parent : null;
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
  const whole = outermostType(name);
  if (!onlyNames(whole)) return [whole];
  return listTypedValues(whole).map(unwrap).filter(isComposed);
}

/** False where another type may be computed from all members, as in a conditional or a mapped type. */
function onlyNames({ type, parent }: Node): boolean {
  if (parent?.type === 'TSIndexedAccessType') return parent.indexType.type === 'TSLiteralType';
  return (
    type === 'TSTypeParameterInstantiation' ||
    /^TS(?:Type(?:Annotation|AliasDeclaration|Assertion|Parameter)|(?:As|Satisfies)Expression|(?:Array|Tuple)Type)$/.test(
      parent?.type ?? '',
    )
  );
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
function listTypedValues({ parent: user }: Node): readonly Node[] {
  if (user?.type === 'TSSatisfiesExpression') return [user.expression];
  const typed = user?.type === 'TSTypeAnnotation' ? user.parent : null;
  if (!typed) return [];
  if (isFunction(typed)) return resultsOf(typed);
  if (typed.type === 'PropertyDefinition') return typed.value ? [typed.value] : [];
  const { parent } = typed;
  if (parent?.type === 'AssignmentPattern') return [parent.right];
  return parent?.type === 'VariableDeclarator' && parent.init ? [parent.init] : [];
}
