/** Lowers Go types with their methods to classes. */
import type { Node } from '../../support/types.ts';
import { isAcquireCall } from './contexts.ts';
import { receiverOf, resultsOf, type GoFile } from './file.ts';
import { lowerFunction, isProjectType, lowerParameters } from './function.ts';
import { partOf } from './imports.ts';
import { childrenOf, fieldText, type Syntax } from '../syntax.ts';
import { classNode, fieldNode, methodNode, syncMethodNode, typeNode } from '../declarations.ts';

/** The type's `New…` function becomes the class constructor. */
export function lowerClass(type: string, methods: readonly Syntax[], root: Syntax, file: GoFile): Node {
  const { tree, types, typeOf } = file;
  const factory = findFactory(type, root);
  const declared = types.get(type);
  const at = declared?.at ?? root;
  const fields = [...(declared?.fields.keys() ?? [])].filter((name) =>
    isProjectType(typeOf.get(name) ?? '', file),
  );
  const elsewhere = [...(file.others.methods.get(type) ?? [])];
  const body = [
    ...elsewhere.map(([name, from]) => {
      const model = tree.member(at, tree.name(at, partOf(type, from)), 'prototype');
      return fieldNode(at, tree.name(at, name), tree.member(at, model, name), tree);
    }),
    ...fields.map((name) =>
      fieldNode(at, tree.name(at, name), null, tree, {
        typeAnnotation: typeNode(at, typeOf.get(name) ?? '', tree),
      }),
    ),
    ...(factory ? [lowerConstructor(factory, file)] : []),
    ...methods.map((method) => {
      const key = tree.name(method, fieldText(method, 'name'));
      return methodNode(method, key, lowerFunction(method, 'FunctionExpression', null, file), tree);
    }),
  ];
  return classNode(at, tree.name(at, type), null, body, tree);
}

/** A function that also acquires the lock is not a plain constructor: it can fail on contention. */
const acquires = (fn: Syntax): boolean => fn.descendantsOfType('call_expression').some(isAcquireCall);

/** `func NewLock(client *redis.Client, key string) *Lock`, `func (c *Client) NewLock(key string) *Lock` */
function findFactory(type: string, root: Syntax): Syntax | undefined {
  const factories = childrenOf(root).filter(
    (node) =>
      (node.type === 'function_declaration' || receiverOf(node).name !== null) &&
      /^new/i.test(fieldText(node, 'name')) &&
      !acquires(node) &&
      // The declared result may be an interface.
      (resultsOf(node)[0]?.type.replace('*', '') === type || node.text.includes(`return &${type}{`)),
  );
  // Prefer the function with the literal over one that delegates, such as `NewDefaultLock`.
  return factories.find(({ text }) => text.includes(`${type}{`)) ?? factories[0];
}

function lowerConstructor(factory: Syntax, file: GoFile): Node {
  const { tree } = file;
  const given = (): Node[] => [
    ...lowerParameters(factory, file, 'receiver'),
    ...lowerParameters(factory, file),
  ];
  const name = fieldText(factory, 'name');
  const model = tree.member(factory, tree.name(factory, receiverOf(factory).type), 'prototype');
  const callee =
    factory.type === 'function_declaration'
      ? tree.name(factory, name)
      : tree.member(factory, tree.member(factory, model, name), 'call');
  const call = tree.invoke(factory, callee, given());
  const hasError = resultsOf(factory).length > 1;
  const assign = tree.callGlobal(factory, 'Object', 'assign', [
    tree.self(factory),
    hasError ? tree.member(factory, call, tree.literal(factory, 0)) : call,
  ]);
  const body = tree.block(factory, [tree.run(factory, assign)]);
  return syncMethodNode(factory, 'constructor', given(), body, tree);
}
