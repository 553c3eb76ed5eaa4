/** The object types that a fix can give a further member: those of options and of handles. */
import { instantiate, valuesOf } from '../../semantic/resolution/definitions.ts';
import { PROJECT } from '../../semantic/reach.ts';
import type { Node, TSESTree } from '../../support/types.ts';

export type Shape = TSESTree.TSInterfaceBody | TSESTree.TSTypeLiteral;

/** The members of a type that is written out in place, or that the project declares. */
export function findOwnShape(type: Node | undefined): Shape | null {
  if (type?.type === 'TSTypeLiteral') return type;
  const [only, another] =
    type?.type === 'TSTypeReference' ? instantiate(valuesOf(type.typeName), PROJECT) : [];
  return only?.kind === 'shape' && !another ? only.node : null;
}
