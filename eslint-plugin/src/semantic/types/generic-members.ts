/** Reads the declared type of a property that a generic type takes from its arguments, such as the `data` of a `Result<Store, Error>`. */
import { propertyName } from 'lockproof-engine/syntax';
import type { Node, TSESTree } from '../../support/types.ts';
import type { Reach } from '../reach.ts';
import { definitionsOf, targetOf } from '../resolution/definitions.ts';
import { soleValueOf } from '../resolution/values.ts';
import { isTypeScript } from '../sources.ts';
import { membersOf, unwrap } from '../syntax/ast.ts';
import { isPromiseType } from './type-annotations.ts';

/** The type argument that a property of a call's result has. Null unless the callee declares such a result. */
export function findTypeArgumentOf(object: Node, name: string | null, reach: Reach): Node | null {
  const call =
    isTypeScript(object) && unwrap(object.type === 'Identifier' ? (soleValueOf(object) ?? object) : object);
  const declared =
    call && call.type === 'CallExpression' && targetOf(call.callee, reach)?.returnType?.typeAnnotation;
  const result = declared && isPromiseType(declared) ? declared.typeArguments?.params[0] : declared;
  if (!result || result.type !== 'TSTypeReference' || !result.typeArguments) return null;
  const [generic, another] = definitionsOf(result.typeName, reach).map(({ node }) => node);
  if (another || (generic?.type !== 'TSTypeAliasDeclaration' && generic?.type !== 'TSInterfaceDeclaration'))
    return null;
  const parameters = (generic.typeParameters?.params ?? []).map((parameter) => parameter.name.name);
  // The failing side of a union declares no such property, or declares it as missing.
  const [type, other] = new Set(
    listVariants(generic)
      .flatMap(membersOf)
      .flatMap((member) =>
        member.type === 'TSPropertySignature' && propertyName(member) === name
          ? (member.typeAnnotation?.typeAnnotation ?? [])
          : [],
      )
      .filter((one) => !MISSING.has(one.type))
      .map((one) =>
        one.type === 'TSTypeReference' ? parameters.indexOf(propertyName(one.typeName) ?? '') : -1,
      ),
  );
  return other === undefined ? (result.typeArguments.params[type ?? -1] ?? null) : null;
}

const MISSING: ReadonlySet<string> = new Set(['TSNeverKeyword', 'TSNullKeyword', 'TSUndefinedKeyword']);

function listVariants(generic: TSESTree.TSInterfaceDeclaration | TSESTree.TSTypeAliasDeclaration): Node[] {
  if (generic.type === 'TSInterfaceDeclaration') return [generic];
  return generic.typeAnnotation.type === 'TSUnionType'
    ? generic.typeAnnotation.types
    : [generic.typeAnnotation];
}
