/** Types with their methods, as classes. */
import type { Node as Syntax } from 'web-tree-sitter';
import type { Node } from '../../types.js';
import type { Span } from '../tree.js';
import { receiverOf, resultsOf, type GoFile } from './file.js';
import { annotation, functionOf, isKnown, parametersOf } from './function.js';
import { partOf } from './imports.js';
import { field, partsOf } from '../syntax.js';

/** A type with its methods. What `NewLock(…)` makes of it is what its methods work on. */
export function classOf(type: string, methods: readonly Syntax[], root: Syntax, file: GoFile): Node {
  const { tree, types, typeOf } = file;
  const property = (place: Span, name: string, more: object): Node =>
    tree.make(place, 'PropertyDefinition', {
      key: tree.name(place, name),
      static: false,
      computed: false,
      ...more,
    });
  const maker = makerOf(type, root);
  const declared = types.get(type);
  const at = declared?.at ?? root;
  const member = (place: Span, name: string, kind: string, value: Node): Node =>
    tree.make(place, 'MethodDefinition', {
      key: tree.name(place, name),
      value,
      kind,
      static: false,
      computed: false,
    });
  const fields = [...(declared?.fields.keys() ?? [])].filter((name) => isKnown(typeOf.get(name) ?? '', file));
  const elsewhere = [...(file.others.methods.get(type) ?? [])];
  const body = [
    ...elsewhere.map(([name, from]) => {
      const model = tree.member(at, tree.name(at, partOf(type, from)), 'prototype');
      return property(at, name, { value: tree.member(at, model, name) });
    }),
    ...fields.map((name) =>
      property(at, name, { value: null, typeAnnotation: annotation(at, typeOf.get(name) ?? '', file) }),
    ),
    ...(maker ? [member(maker, 'constructor', 'constructor', constructorOf(maker, file))] : []),
    ...methods.map((method) =>
      member(
        method,
        field(method, 'name')?.text ?? '',
        'method',
        functionOf(method, 'FunctionExpression', null, file),
      ),
    ),
  ];
  return tree.make(at, 'ClassDeclaration', {
    id: tree.name(at, type),
    superClass: null,
    body: tree.make(at, 'ClassBody', { body }),
  });
}

/** A function that takes the lock, too, is more than a constructor: its callers hear of a refusal. */
const TAKES = /\.(?:try)?(?:lock|acquire|obtain|setnx)\(/i;

/** `func NewLock(client *redis.Client, key string) *Lock`, `func (c *Client) NewLock(key string) *Lock` */
function makerOf(type: string, root: Syntax): Syntax | undefined {
  const makers = partsOf(root).filter(
    (node) =>
      (node.type === 'function_declaration' || receiverOf(node).name !== null) &&
      /^new/i.test(field(node, 'name')?.text ?? '') &&
      !TAKES.test(node.text) &&
      // It may bring it as an interface.
      (resultsOf(node)[0]?.type.replace('*', '') === type || node.text.includes(`return &${type}{`)),
  );
  // `NewDefaultLock(key)` calls the one that makes it.
  return makers.find(({ text }) => text.includes(`${type}{`)) ?? makers[0];
}

function constructorOf(maker: Syntax, file: GoFile): Node {
  const { tree } = file;
  const given = (): Node[] => [...parametersOf(maker, file, 'receiver'), ...parametersOf(maker, file)];
  const name = field(maker, 'name')?.text ?? '';
  const model = tree.member(maker, tree.name(maker, receiverOf(maker).type), 'prototype');
  const callee =
    maker.type === 'function_declaration'
      ? tree.name(maker, name)
      : tree.member(maker, tree.member(maker, model, name), 'call');
  const call = tree.wait(maker, tree.call(maker, callee, given()));
  const hasError = resultsOf(maker).length > 1;
  const assign = tree.call(maker, tree.member(maker, tree.name(maker, 'Object'), 'assign'), [
    tree.make(maker, 'ThisExpression'),
    hasError ? tree.member(maker, call, tree.literal(maker, 0)) : call,
  ]);
  return tree.make(maker, 'FunctionExpression', {
    id: null,
    params: given(),
    body: tree.block(maker, [tree.run(maker, assign)]),
    async: false,
    generator: false,
  });
}
