/** Moleculer and Vue build an instance from a schema: its `methods`, and those of its `mixins`, are members of `this` in every handler. */
import { propertyName } from 'lockproof-engine/syntax';
import type { Node, TSESTree } from '../../support/types.ts';
import { parentOf, propertyValue } from '../syntax/ast.ts';
import { select, valuesOf, type Definition } from './definitions.ts';
import type { Reach } from '../reach.ts';

/**
 * The `methods` object that `this.name` reads.
 * @param owner the object literal whose function contains this `this`
 */
export function findMergedMethods(self: Node, owner: Node, reach: Reach): Definition | null {
  const access = parentOf(self);
  const name = access?.type === 'MemberExpression' && access.object === self ? propertyName(access) : null;
  if (name === null || propertyValue(owner, name)) return null;
  const schema = listEnclosingLiterals(owner).find(
    (one) => propertyValue(one, 'methods') ?? propertyValue(one, 'mixins'),
  );
  const objects = schema ? select(listWithMixins(schema, reach), 'methods', reach) : [];
  return objects.find(({ kind, node }) => kind === 'value' && propertyValue(node, name)) ?? null;
}

function listEnclosingLiterals(node: Node): TSESTree.ObjectExpression[] {
  if (node.type !== 'ObjectExpression') return [];
  return [node, ...(node.parent.type === 'Property' ? listEnclosingLiterals(node.parent.parent) : [])];
}

/** In the order of precedence: a schema, then its mixins, then theirs. */
function listWithMixins(schema: Node, reach: Reach): Definition[] {
  const schemas = new Map<Node | null, Definition>([[schema, { kind: 'value', node: schema }]]);
  for (const one of schemas.values()) {
    const elements = select([one], 'mixins', reach).flatMap(({ node }) =>
      node?.type === 'ArrayExpression' ? node.elements : [],
    );
    for (const mixin of elements.flatMap((element) => (element ? valuesOf(element, reach) : [])))
      schemas.set(mixin.node, mixin);
  }
  return [...schemas.values()];
}
