/** Reads type annotations without a type checker. */
import type { Node, TSESTree } from '../../support/types.ts';
import { classOf, membersOf, unwrap } from '../syntax/ast.ts';
import { propertyName } from 'lockproof-engine/syntax';
import { soleValueOf } from '../resolution/values.ts';
import { bindingOf } from '../syntax/variables.ts';

type TypeNode = TSESTree.TypeNode;

/** The type annotation of a variable, a parameter, a class field, or a field of a typed object. */
export function annotationOf(node: Node): TypeNode | null {
  if (node.type === 'Identifier') {
    const name = bindingOf(node)?.defs[0]?.name as Node | undefined;
    const field = name?.parent;
    if (field?.type === 'Property' && field.parent.type === 'ObjectPattern')
      return typeOfField(field.parent.typeAnnotation?.typeAnnotation ?? null, propertyName(field) ?? '');
    return name?.type === 'Identifier' ? (name.typeAnnotation?.typeAnnotation ?? null) : null;
  }
  const name = node.type === 'MemberExpression' ? propertyName(node) : null;
  if (node.type !== 'MemberExpression' || name === null) return null;
  const object = unwrap(node.object);
  if (object.type !== 'ThisExpression') return typeOfField(annotationOf(object), name);
  for (const member of classOf(node)?.body.body ?? []) {
    if (member.type === 'PropertyDefinition' && propertyName(member) === name)
      return member.typeAnnotation?.typeAnnotation ?? null;
  }
  // `constructor(private readonly redis: Redis)`
  const parameter = soleValueOf(node);
  return parameter?.type === 'Identifier' ? (parameter.typeAnnotation?.typeAnnotation ?? null) : null;
}

/** The one name in a type, also in `Redis | null`. */
export function namedType(type: TypeNode | null): TSESTree.Identifier | null {
  const parts = type?.type === 'TSUnionType' ? type.types : [type];
  const [name, another] = parts.flatMap((part) =>
    part?.type === 'TSTypeReference' && part.typeName.type === 'Identifier' ? [part.typeName] : [],
  );
  return another ? null : (name ?? null);
}

/** The alias or the interface of this file that a type names. */
function declaredType(type: TypeNode | null): Node | null {
  const name = namedType(type);
  return name && ((bindingOf(name)?.defs[0]?.node as Node | undefined) ?? null);
}

/** The type of a field in an alias, interface, class or type literal. */
function typeOfField(type: TypeNode | null, field: string): TypeNode | null {
  const named = declaredType(type) ?? type;
  const declared = named?.type === 'TSTypeAliasDeclaration' ? named.typeAnnotation : named;
  for (const member of declared ? membersOf(declared) : []) {
    const isField = member.type === 'TSPropertySignature' || member.type === 'PropertyDefinition';
    if (isField && propertyName(member) === field) return member.typeAnnotation?.typeAnnotation ?? null;
  }
  return null;
}

export const isPromiseType = (type: Node | undefined): type is TSESTree.TSTypeReference =>
  type?.type === 'TSTypeReference' && propertyName(type.typeName) === 'Promise';
