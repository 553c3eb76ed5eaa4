/** Variables, with their reads and writes. */
import { tracked } from 'lockproof-engine/caches';
import { propertyName } from 'lockproof-engine/syntax';
import type { Node, TSESTree, Variable } from '../../support/types.ts';
import { unwrap } from './ast.ts';
import { findFile, nodesIn } from '../sources.ts';
import { listWrites } from '../../frontends/parse/observed.ts';

/** Resolves a name to its variable in the scope of a node. The types that a frontend adds are in no scope. */
export function variableNamed(place: Node, name: string): Variable | null {
  let scope = findFile(place)?.sourceCode.getScope(place) ?? null;
  while (scope && !scope.set.has(name)) scope = scope.upper;
  return scope?.set.get(name) ?? null;
}

/** The variable that a node names. */
export const bindingOf = (node: Node): Variable | null =>
  node.type === 'Identifier' ? variableNamed(node, node.name) : null;

const listReads = tracked((variable: Variable) =>
  variable.references.filter((reference) => reference.isRead()).map(({ identifier }) => identifier),
);

export const readsOf = (variable: Variable): Node[] => [...listReads(variable)];

export function readsOfName(name: Node | null | undefined): Node[] {
  const variable = name && bindingOf(unwrap(name));
  return variable ? readsOf(variable) : [];
}

export const writesOf = tracked(listWrites);

export const isReassigned = (variable: Variable): boolean => writesOf(variable).some(({ init }) => !init);

export const isAppendedTo = (variable: Variable | null): boolean =>
  !!variable &&
  writesOf(variable).some(
    ({ identifier: { parent } }) => parent.type === 'AssignmentExpression' && parent.operator === '+=',
  );

function isPropertyName(node: Node): boolean {
  const { parent } = node;
  if (parent?.type === 'MemberExpression') return parent.property === node && !parent.computed;
  return parent?.type === 'Property' && parent.key === node && !parent.shorthand && !parent.computed;
}

/** The identifiers within a node, apart from the names of members and properties. */
export const variableNamesIn = (root: Node): Node[] =>
  nodesIn(root).filter((node) => node.type === 'Identifier' && !isPropertyName(node));

/** Null for a variable that is written again. */
export const asConstant = (variable: Variable | null | undefined): Variable | null =>
  variable && !isReassigned(variable) ? variable : null;

/** Null also for a parameter, a function and an import. */
export function declaratorOf(variable: Variable | null): TSESTree.VariableDeclarator | null {
  const node: Node | undefined = variable?.defs[0]?.node;
  return node?.type === 'VariableDeclarator' ? node : null;
}

export const variablesIn = (root: Node): Variable[] => nodesIn(root).flatMap((node) => bindingOf(node) ?? []);

const ADDS_ELEMENTS = new Set<string | null>(['push', 'splice', 'unshift']);

/** True for a list that may have more elements than its definition shows. */
export const gainsElements = (list: Variable | null): boolean =>
  !!list && readsOf(list).some(({ parent }) => parent && ADDS_ELEMENTS.has(propertyName(parent)));
