/** Finds what a parameter holds where its function gives it a new value, as in ``key = `${prefix}:${key}` ``. */
import type { Node } from '../../support/types.ts';
import { functionOf } from '../syntax/ast.ts';
import { declaredParameterOf } from '../syntax/functions.ts';
import { writesOf } from '../syntax/variables.ts';

/**
 * The expression that was last assigned to a parameter before a read, or `argument` if none was. Null for any other variable, and if
 * an assignment is conditional, or may run after the closure that has the read was made.
 */
export function findLastWrite(read: Node): Node | 'argument' | null {
  const { fn, variable } = declaredParameterOf(read) ?? {};
  if (!fn || !variable) return null;
  let last: Node | 'argument' = 'argument';
  for (const { identifier, init } of writesOf(variable)) {
    if (init) continue;
    const { parent: write } = identifier;
    if (write.type !== 'AssignmentExpression' || write.operator !== '=') return null;
    if (write.parent.type !== 'ExpressionStatement' || write.parent.parent !== fn.body) return null;
    if (write.range[1] <= read.range[0]) last = write.right;
    else if (functionOf(read) !== fn) return null;
  }
  return last;
}
