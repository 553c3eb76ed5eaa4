/** Questions about an expression that have one answer within its file. `definitions.ts` lists all that it may be. */
import { propertyName } from 'lockproof-engine/syntax';
import type { Node } from '../../support/types.ts';
import { unwrap } from '../syntax/ast.ts';
import { isEmptyValue, valuesOf } from './definitions.ts';
import { promiseInto } from '../syntax/functions.ts';
import { storedIn } from './members.ts';
import { FILE } from '../reach.ts';
import { bindingOf, writesOf } from '../syntax/variables.ts';

/** The only expression that a variable, a field or a member of a constant is given, apart from a placeholder such as `null`. */
export function soleValueOf(expression: Node): Node | null {
  const name = unwrap(expression);
  const [value = null, ...others] = listAssigned(name).filter((one) => !isEmptyValue(one));
  return others.length === 0 && value !== name ? value : null;
}

/** Null stands for a destructured or compound write, which gives a part of the value. */
function listAssigned(name: Node): readonly (Node | null)[] {
  if (name.type === 'MemberExpression') {
    const [holder, ...others] = valuesOf(name.object, FILE);
    const member = propertyName(name);
    // An object's methods may write to its properties, and only a class's writes are collected.
    if (name.object.type === 'ThisExpression' && holder?.node?.type === 'ObjectExpression') return [];
    return holder?.node && others.length === 0 && member !== null ? storedIn(holder.node, member) : [];
  }
  const variable = bindingOf(name);
  const [definition, ...others] = variable?.defs ?? [];
  if (!variable || !definition || others.length > 0) return [];
  if (definition.node.type !== 'VariableDeclarator') return [promiseInto(definition.name)];
  return writesOf(variable).map(({ identifier: { parent }, writeExpr }) => {
    const isWhole =
      parent.type === 'AssignmentExpression'
        ? parent.operator === '='
        : parent.type === 'VariableDeclarator' && !!parent.init;
    return isWhole ? (writeExpr ?? null) : null;
  });
}

const MAX_ALIASES = 6;

/** The expression behind a chain of names. */
export function resolve(expression: Node, depth = MAX_ALIASES): Node {
  const value = depth > 0 && soleValueOf(expression);
  return value ? resolve(value, depth - 1) : unwrap(expression);
}

/** The import that an expression names, under any alias. `member` is empty for a whole module or its default export. */
export function importOf(expression: Node): { module: string; member: string } | null {
  const [only, ...others] = valuesOf(expression, FILE);
  return only?.kind === 'package' && only.member !== null && others.length === 0
    ? { module: only.name, member: only.member }
    : null;
}
