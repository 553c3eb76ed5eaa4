/** Builds the imports, exports and classes that all frontends lower their declarations to. */
import type { Node } from '../support/types.ts';
import { spanOf, type Span, type Tree } from './tree.ts';

interface Import {
  readonly source: string;
  readonly local: string;
  /** The name in the other module. Without it, the whole module is imported. */
  readonly name?: string;
}

export function importNode(at: Span, { source, local, name }: Import, tree: Tree): Node {
  const specifier =
    name === undefined
      ? tree.make(at, 'ImportNamespaceSpecifier', { local: tree.name(at, local) })
      : tree.make(at, 'ImportSpecifier', { imported: tree.name(at, name), local: tree.name(at, local) });
  return tree.make(at, 'ImportDeclaration', {
    source: tree.literal(at, source),
    specifiers: [specifier],
    attributes: [],
  });
}

export function exportNode(declaration: Node, tree: Tree): Node {
  return tree.make(spanOf(declaration), 'ExportNamedDeclaration', {
    declaration,
    specifiers: [],
    source: null,
    attributes: [],
  });
}

export const typeNode = (at: Span, type: string, tree: Tree): Node =>
  tree.make(at, 'TSTypeAnnotation', {
    typeAnnotation: tree.make(at, 'TSTypeReference', { typeName: tree.name(at, type) }),
  });

export const classNode = (at: Span, id: Node, superClass: Node | null, body: Node[], tree: Tree): Node =>
  tree.make(at, 'ClassDeclaration', { id, superClass, body: tree.make(at, 'ClassBody', { body }) });

export const fieldNode = (at: Span, key: Node, value: Node | null, tree: Tree, more?: object): Node =>
  tree.make(at, 'PropertyDefinition', { key, value, static: false, computed: false, ...more });

export const methodNode = (at: Span, key: Node, value: Node, tree: Tree, more?: object): Node =>
  tree.make(at, 'MethodDefinition', { key, value, kind: 'method', static: false, computed: false, ...more });

/** A constructor or an accessor. Unlike other lowered functions, it is not async. */
export function syncMethodNode(at: Span, name: string, params: Node[], body: Node, tree: Tree): Node {
  const value = tree.fn(at, 'FunctionExpression', null, params, body, { async: false });
  return methodNode(at, tree.name(at, name), value, tree, { kind: name === 'constructor' ? name : 'method' });
}
