/** Whether a client's declared type lists only some commands, so that the runtime's parameter type would reject it. */
import { propertyName } from 'lockproof-engine/syntax';
import type { Node } from '../../support/types.ts';
import { DECLARED } from '../reach.ts';
import { recursive } from '../recursive.ts';
import { targetOf, valuesOf, type Definition } from '../resolution/definitions.ts';
import { soleValueOf } from '../resolution/values.ts';
import { isTypeScript } from '../sources.ts';
import { membersOf, unwrap } from '../syntax/ast.ts';
import { bindingOf } from '../syntax/variables.ts';
import { evaluateAnnotation } from './declared-types.ts';
import { annotationOf } from './type-annotations.ts';

/** True if its type is the project's own, such as a small interface or a `Pick`. */
export const hasOwnShape = (expression: Node): boolean =>
  isTypeScript(expression) && listDeclaredTypes(expression).some((type) => isOwnShape(type));

/** Follows a constant, a call and a field to their annotations, also into other files. */
const listDeclaredTypes: (expression: Node) => readonly Node[] = recursive((expression: Node) => {
  const node = unwrap(expression);
  const own = expression.type === 'TSAsExpression' ? expression.typeAnnotation : annotationOf(node);
  if (own) return [own];
  if (node.type === 'AwaitExpression') return listDeclaredTypes(node.argument);
  if (node.type === 'MemberExpression') return listFieldTypes(valuesOf(node.object, DECLARED), node);
  if (node.type === 'CallExpression') return [targetOf(node.callee)?.returnType?.typeAnnotation ?? []].flat();
  const field = bindingOf(node)?.identifiers[0]?.parent;
  if (field?.type === 'Property' && field.parent.type === 'ObjectPattern')
    return listFieldTypes(evaluateAnnotation(field.parent, DECLARED), field);
  const value = soleValueOf(node);
  return value ? listDeclaredTypes(value) : [];
}, []);

const listFieldTypes = (owners: readonly Definition[], field: Node): Node[] =>
  owners
    .flatMap(({ node }) => (node ? membersOf(node) : []))
    .filter((member) => member.type === 'TSPropertySignature' || member.type === 'PropertyDefinition')
    .filter((member) => propertyName(member) === propertyName(field))
    .flatMap(({ typeAnnotation }) => typeAnnotation?.typeAnnotation ?? []);

const isOwnShape: (type: Node) => boolean = recursive((type: Node) => {
  switch (type.type) {
    case 'TSMappedType':
    case 'TSTypeLiteral':
      return true;
    case 'TSUnionType':
      return type.types.some((part) => isOwnShape(part));
    case 'TSIntersectionType':
      return type.types.every((part) => isOwnShape(part));
    case 'TSTypeAliasDeclaration':
      return isOwnShape(type.typeAnnotation);
    case 'TSTypeParameter':
      return !!type.constraint && isOwnShape(type.constraint);
    case 'TSInterfaceBody':
      return isOwnShape(type.parent);
    case 'TSInterfaceDeclaration':
      return type.extends.every((base) => namesOwnShape(base.expression, base.typeArguments?.params[0]));
    case 'TSTypeReference':
      return namesOwnShape(type.typeName, type.typeArguments?.params[0]);
    default:
      return false;
  }
}, false);

function namesOwnShape(name: Node, argument: Node | undefined): boolean {
  const word = propertyName(name) ?? '';
  if (word === 'Pick') return true;
  if (/^(?:NonNullable|Promise|Readonly|Required)$/.test(word)) return !!argument && isOwnShape(argument);
  const local: Node | undefined = bindingOf(name)?.defs[0]?.node;
  const declared = local?.type.startsWith('TS') ? local : valuesOf(name)[0]?.node;
  return !!declared && isOwnShape(declared);
}
