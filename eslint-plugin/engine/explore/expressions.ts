/** Finds the subexpression of a call that evaluates to a given value. */
import { evaluate } from '../interpreter/expressions.ts';
import { ignoreAborts } from '../interpreter/flow.ts';
import { finish } from '../interpreter/promises.ts';
import type { TraceEvent } from '../interpreter/run.ts';
import type { Scope } from '../interpreter/scope.ts';
import type { Value } from '../interpreter/values.ts';
import { childrenOf, isFunction, type Node } from '../syntax.ts';

/** Unlike `argumentsOf`, it also looks inside templates and operators. Null if the call does not mention the value. */
export function expressionOf(value: Value, { site, scope }: Pick<TraceEvent, 'site' | 'scope'>): Node | null {
  const find = (node: Node): Node | null => {
    if (isFunction(node)) return null;
    if (isPlain(node) && valueOf(node, scope)?.id === value.id) return node;
    if (node.type === 'Property') return find(node.value);
    if (node.type === 'MemberExpression' && !node.computed) return find(node.object);
    for (const child of childrenOf(node)) {
      const found = find(child);
      if (found) return found;
    }
    return null;
  };
  return find(site);
}

const PLAIN: ReadonlySet<string> = new Set([
  'BinaryExpression',
  'Identifier',
  'Literal',
  'MemberExpression',
  'ThisExpression',
  'TSAsExpression',
  'TSNonNullExpression',
  'UnaryExpression',
]);

/** True if an expression can be evaluated again without side effects. */
const isPlain = (node: Node): boolean => PLAIN.has(node.type) && childrenOf(node).every(isPlain);

const valueOf = (node: Node, scope: Scope): Value | undefined =>
  ignoreAborts(() => finish(scope.run, evaluate(node, scope)));
