/** Variables, with their reads and writes. */
import { once } from '../support/once.js';
import type { Node, Variable } from '../support/types.js';
import { findFile } from './sources.js';
import { listWrites } from '../frontends/parse/observed.js';

/** Resolves a name to its variable in the scope of a node. The types that a frontend adds are in no scope. */
export function variableNamed(place: Node, name: string): Variable | null {
  let scope = findFile(place)?.sourceCode.getScope(place) ?? null;
  while (scope && !scope.set.has(name)) scope = scope.upper;
  return scope?.set.get(name) ?? null;
}

/** The variable that a node names. */
export const bindingOf = (node: Node): Variable | null =>
  node.type === 'Identifier' ? variableNamed(node, node.name) : null;

const listReads = once((variable: Variable) =>
  variable.references.filter((reference) => reference.isRead()).map(({ identifier }) => identifier),
);

export const readsOf = (variable: Variable): Node[] => [...listReads(variable)];

export const writesOf = once(listWrites);

export const isReassigned = (variable: Variable): boolean => writesOf(variable).some(({ init }) => !init);

export const isAppendedTo = (variable: Variable | null): boolean =>
  !!variable &&
  writesOf(variable).some(
    ({ identifier: { parent } }) => parent.type === 'AssignmentExpression' && parent.operator === '+=',
  );
