/** Reads the name in a type annotation. */
import type { Node } from '../../syntax.ts';

/** `Store` in `: Store`, `: Store | null` and `: Promise<Store>`. JavaScript-only parsers omit annotations. */
export function typeNameIn(type: Node | null | undefined): string | null {
  if (type?.type === 'TSTypeAnnotation') return typeNameIn(type.typeAnnotation);
  if (type?.type === 'TSUnionType') {
    const [only, another] = type.types.filter((each) => !/^TS(?:Null|Undefined)Keyword$/.test(each.type));
    return another ? null : typeNameIn(only);
  }
  if (type?.type !== 'TSTypeReference' || type.typeName.type !== 'Identifier') return null;
  const { name } = type.typeName;
  return name === 'Promise' ? typeNameIn(type.typeArguments?.params[0]) : name;
}
