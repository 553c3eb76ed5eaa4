/** What the code around a call does with its result. */
import { calledName, isPromiseMethod, rejectionHandlerOf, unwrapExpression, type Node } from '../syntax.ts';

/** `voided` is a deliberate `dropped`. `kept` stands for any use that cannot be followed. */
export type PromiseUse = 'awaited' | 'returned' | 'caught' | 'dropped' | 'voided' | 'kept';

export function promiseUseOf(node: Node): PromiseUse {
  const { parent } = node;
  switch (parent?.type) {
    case 'AwaitExpression':
    case 'YieldExpression':
      return 'awaited';
    case 'ReturnStatement':
    case 'ArrowFunctionExpression':
      return 'returned';
    case 'ExpressionStatement':
      return 'dropped';
    case 'UnaryExpression':
      return parent.operator === 'void' ? 'voided' : 'kept';
    case 'LogicalExpression':
    case 'ConditionalExpression':
      return promiseUseOf(parent);
    case 'MemberExpression': {
      const call = parent.parent;
      if (call.type !== 'CallExpression' || !isPromiseMethod(calledName(call))) return 'kept';
      return rejectionHandlerOf(call) ? 'caught' : promiseUseOf(call);
    }
    default:
      return parent && unwrapExpression(parent) !== parent ? promiseUseOf(parent) : 'kept';
  }
}

/** True for a call that is made only for its effect. */
export const isDiscarded = (call: Node): boolean =>
  promiseUseOf(call.parent?.type === 'AwaitExpression' ? call.parent : call) === 'dropped';

/** True if the caller goes on without waiting for the call, whether or not it handles a failure. */
export function isDetached(call: Node): boolean {
  const use = promiseUseOf(call);
  const chained = call.parent?.type === 'MemberExpression' ? call.parent.parent : call.parent;
  return use === 'caught' && chained ? isDetached(chained) : use === 'dropped' || use === 'voided';
}
