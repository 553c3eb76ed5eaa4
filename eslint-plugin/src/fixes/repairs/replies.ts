/** What the code around a command does with its reply. */
import { ancestorsOf, propertyName } from 'lockproof-engine/syntax';
import { calleeName, wrapped } from '../../semantic/syntax/ast.ts';
import { qualifiedNameOf } from '../../semantic/effects/built-ins.ts';
import { callbackOf } from '../../semantic/redis/commands.ts';
import { isEmptyValue } from '../../semantic/resolution/definitions.ts';
import { chainedCall } from '../../semantic/syntax/functions.ts';
import { isLogCall } from '../../semantic/effects/logging.ts';
import { holderOf, isEquality, otherOperand, testsPresence } from '../../semantic/flow/reply-uses.ts';
import { readsOf, readsOfName } from '../../semantic/syntax/variables.ts';
import type { CallExpression, Node, TSESTree } from '../../support/types.ts';

/** A use that depends on more than whether the reply is empty. */
export interface ValueUse {
  readonly node: Node;
  /** The field of the parsed reply that is used, such as `owner.id`. A computed part is `?`. */
  readonly field: string | null;
  readonly comparison: TSESTree.BinaryExpression | null;
  /** What the comparison's other side is. */
  readonly operand: Node | null;
}

/** Follows a reply through variables, callbacks and conversions. A log line is no use. */
export function listValueUses(call: CallExpression): ValueUse[] {
  const uses: ValueUse[] = [];
  const seen = new Set<Node>();
  const follow = (value: Node, field: string | null): void => {
    const node = wrapped(value);
    const { parent } = node;
    if (seen.has(node) || !parent || parent.type === 'ExpressionStatement') return;
    seen.add(node);
    const [variable, chained] = [holderOf(node), chainedCall(node)];
    const [handler] = chained?.arguments ?? [];
    const method = chained && calleeName(chained);
    const isConverted =
      parent.type === 'CallExpression' &&
      ['JSON.parse', 'String'].includes(qualifiedNameOf(parent.callee) ?? '');
    if (testsPresence(node) || ancestorsOf(node).some(isLogCall)) return;
    if (variable) for (const read of readsOf(variable)) follow(read, field);
    else if (chained && (method === 'toString' || method === 'catch')) follow(chained, field);
    else if (method === 'then' && handler && 'params' in handler)
      for (const read of readsOfName(handler.params[0])) follow(read, field);
    else if (parent.type === 'MemberExpression' && !chained)
      follow(parent, [field ?? [], propertyName(parent) ?? '?'].flat().join('.'));
    else if (parent.type === 'LogicalExpression' && parent.operator === '&&' && parent.left === node) return;
    else if (
      isConverted ||
      ['AwaitExpression', 'ConditionalExpression', 'LogicalExpression'].includes(parent.type)
    )
      follow(parent, field);
    else {
      const comparison = isEquality(parent) ? parent : null;
      const operand = comparison && otherOperand(comparison, node);
      if (!isEmptyValue(operand)) uses.push({ node, field, comparison, operand });
    }
  };
  const callback = callbackOf(call);
  for (const reply of callback ? readsOfName(callback.params[1]) : [call]) follow(reply, null);
  return uses;
}
