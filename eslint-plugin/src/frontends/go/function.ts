/** Functions, with their parameters and results. */
import type { Node as Syntax } from 'web-tree-sitter';
import type { Node } from '../../types.js';
import type { Span } from '../tree.js';
import { isCommand } from './commands.js';
import { isContextType, plainType, receiverOf, resultsOf, type GoFile } from './file.js';
import { blockOf } from './statements.js';
import { zero } from './values.js';
import { field, partsOf } from '../syntax.js';

/** A type of another package that has the methods of a client is one, unless it has some for locks, too. */
export const isKnown = (type: string, { types, others, packages }: GoFile): boolean => {
  const [owner = '', name = ''] = type.split('.');
  const methods = packages.get(owner)?.methods.get(name)?.keys() ?? [];
  return types.has(type) || others.names.has(type) || (packages.has(owner) && isHelper([...methods]));
};

const isHelper = (methods: readonly string[]): boolean =>
  methods.length > 0 && (!methods.some(isCommand) || methods.some((name) => name.includes('Lock')));

export const annotation = (at: Span, type: string, { tree }: GoFile): Node =>
  tree.make(at, 'TSTypeAnnotation', {
    typeAnnotation: tree.make(at, 'TSTypeReference', { typeName: tree.name(at, type) }),
  });

/** A name, with its type where this file has that. */
function typed(at: Syntax, name: string, file: GoFile): Node {
  const { tree, typeOf } = file;
  const type = typeOf.get(name) ?? '';
  if (!isKnown(type, file)) return tree.name(at, name);
  return tree.make(at, 'Identifier', { name, typeAnnotation: annotation(at, type, file) });
}

export const parametersOf = (node: Syntax, file: GoFile, list = 'parameters'): Node[] =>
  partsOf(field(node, list)).flatMap((declaration) =>
    declaration
      .childrenForFieldName('name')
      .filter(() => !isContextType(plainType(field(declaration, 'type'))))
      .map((param) =>
        declaration.type === 'variadic_parameter_declaration'
          ? file.tree.make(param, 'RestElement', { argument: file.tree.name(param, param.text) })
          : typed(param, param.text, file),
      ),
  );

/** Calls in Go wait for their answers, so that all functions can wait. */
export function functionOf(node: Syntax, kind: string, name: Syntax | null, file: GoFile): Node {
  const { tree } = file;
  const results = resultsOf(node);
  const receiver = node.type === 'method_declaration' ? receiverOf(node).name : null;
  const body = field(node, 'body');
  const start = { startIndex: (body ?? node).startIndex, endIndex: (body ?? node).startIndex };
  const before = [
    ...(receiver === null
      ? []
      : [tree.declare(start, tree.name(start, receiver), tree.make(start, 'ThisExpression'), 'const')]),
    ...results.flatMap(({ at, name, type }) =>
      name === null ? [] : [tree.declare(at, tree.name(at, name), zero(at, type, tree))],
    ),
  ];
  const block = body ? blockOf(body, { ...file, results }, before) : tree.block(node, []);
  return tree.fn(node, kind, name && tree.name(name, name.text), parametersOf(node, file), block);
}
