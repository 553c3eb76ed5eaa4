/** Evaluates class, enum and namespace declarations. */
import { tracked } from '../caches.ts';
import { boundNames, type Node, type TSESTree } from '../syntax.ts';
import { defineClass, keyName } from './classes.ts';
import { evaluate } from './expressions.ts';
import type { Flow } from './flow.ts';
import { readVariable } from './patterns.ts';
import type { Scope } from './scope.ts';
import { runBlock } from './statements.ts';
import { constant, plainObject, type Value } from './values.ts';

export type Definition =
  TSESTree.ClassDeclaration | TSESTree.TSEnumDeclaration | TSESTree.TSModuleDeclaration;

export function* define(node: Definition, scope: Scope): Flow {
  const definition =
    node.type === 'ClassDeclaration'
      ? yield* defineClass(node, scope)
      : node.type === 'TSEnumDeclaration'
        ? yield* defineEnum(node, scope)
        : yield* defineNamespace(node, scope);
  if (node.id?.type === 'Identifier') scope.declare(node.id.name, definition);
  return definition;
}

/** The members of an enum of strings, which need no evaluation; undefined for any other enum. */
const stringMembersOf = tracked(({ body: { members } }: TSESTree.TSEnumDeclaration) => {
  const strings = members.flatMap(({ id, initializer }) =>
    initializer?.type === 'Literal' && typeof initializer.value === 'string'
      ? [[keyName(id), constant(initializer.value)] as const]
      : [],
  );
  return strings.length === members.length ? strings : undefined;
});

/** As in TypeScript, numeric members get a reverse mapping, and initialisers can use earlier members. */
function* defineEnum(node: TSESTree.TSEnumDeclaration, outer: Scope): Flow {
  const constants = stringMembersOf(node);
  const definition = plainObject(`enum:${outer.activation.idAt(node)}`, constants);
  if (constants) return definition;
  const scope = outer.inner();
  let next: Value = constant(0);
  for (const { id, initializer } of node.body.members) {
    const name = keyName(id);
    const value = initializer ? yield* evaluate(initializer, scope) : next;
    definition.properties.set(name, value);
    scope.declare(name, value);
    if (value.kind !== 'constant' || typeof value.value !== 'number') continue;
    definition.properties.set(String(value.value), constant(name));
    next = constant(value.value + 1);
  }
  return definition;
}

function* defineNamespace(node: TSESTree.TSModuleDeclaration, outer: Scope): Flow {
  const definition = plainObject(`namespace:${outer.activation.idAt(node)}`);
  // `declare namespace` has no code.
  if (node.body?.type !== 'TSModuleBlock') return definition;
  const scope = outer.inner();
  yield* runBlock(node.body.body, scope);
  for (const statement of node.body.body)
    if (statement.type === 'ExportNamedDeclaration' && statement.declaration)
      for (const name of declaredBy(statement.declaration))
        definition.properties.set(name, readVariable(name, scope));
  return definition;
}

/** The names that a statement declares. */
export function declaredBy(node: Node): string[] {
  if (node.type === 'VariableDeclaration') return node.declarations.flatMap(({ id }) => boundNames(id));
  return 'id' in node && typeof node.id === 'object' ? boundNames(node.id) : [];
}
