/** Lowers Go functions. */
import { hasLockWord } from 'lockproof-engine/vocabulary';
import type { Node } from '../../support/types.ts';
import { startOf } from '../tree.ts';
import { isCommand } from './commands.ts';
import { isContextType, plainType, receiverOf, resultsOf, type GoFile } from './file.ts';
import { lowerBlock } from './statements.ts';
import { zeroValue } from './values.ts';
import { field, childrenOf, type Syntax } from '../syntax.ts';
import { typeNode } from '../declarations.ts';

/** True for a project type. An imported type with command methods and no lock methods counts as a client instead. */
export const isProjectType = (type: string, { types, others, packages }: GoFile): boolean => {
  const [owner = '', name = ''] = type.split('.');
  const methods = packages.get(owner)?.methods.get(name)?.keys() ?? [];
  return types.has(type) || others.names.has(type) || (packages.has(owner) && isHelper([...methods]));
};

const isHelper = (methods: readonly string[]): boolean =>
  methods.length > 0 && (!methods.some(isCommand) || methods.some(hasLockWord));

/** An identifier, annotated if its type belongs to the project. */
function typedIdentifier(at: Syntax, name: string, file: GoFile): Node {
  const { tree, typeOf } = file;
  const type = typeOf.get(name) ?? '';
  if (!isProjectType(type, file)) return tree.name(at, name);
  return tree.make(at, 'Identifier', { name, typeAnnotation: typeNode(at, type, tree) });
}

export const lowerParameters = (node: Syntax, file: GoFile, list = 'parameters'): Node[] =>
  childrenOf(field(node, list)).flatMap((declaration) =>
    declaration
      .childrenForFieldName('name')
      .filter(() => !isContextType(plainType(field(declaration, 'type'))))
      .map((param) =>
        declaration.type === 'variadic_parameter_declaration'
          ? file.tree.make(param, 'RestElement', { argument: file.tree.id(param) })
          : typedIdentifier(param, param.text, file),
      ),
  );

/** Go calls block, so every function is lowered as async and every call is awaited. */
export function lowerFunction(node: Syntax, kind: string, name: Syntax | null, file: GoFile): Node {
  const { tree } = file;
  const results = resultsOf(node);
  const receiver = node.type === 'method_declaration' ? receiverOf(node).name : null;
  const body = field(node, 'body');
  const before = [
    ...(receiver === null ? [] : [tree.declareReceiver(startOf(body ?? node), receiver)]),
    ...results.flatMap(({ at, name, type }) =>
      name === null ? [] : [tree.declare(at, tree.name(at, name), zeroValue(at, type, tree))],
    ),
  ];
  const block = body ? lowerBlock(body, { ...file, results }, before) : tree.block(node, []);
  return tree.fn(node, kind, name && tree.id(name), lowerParameters(node, file), block);
}
