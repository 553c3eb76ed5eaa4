/** Work that outlives the function which acquired the lock: `return work().finally(release)` and `void workAndRelease()`. */
import type { TracedWork } from 'lockproof-engine';
import { isPromiseMethod } from 'lockproof-engine/syntax';
import { calledOn, calleeName, functionOf } from '../../semantic/syntax/ast.ts';
import { nodesIn } from '../../semantic/sources.ts';
import type { CallExpression, FunctionNode, Node } from '../../support/types.ts';
import { findConsumer } from './calls.ts';

/** The functions that a search has entered. They may call each other. */
type Visited = Set<FunctionNode>;

/** The promise that the owner does not await, and that settles only after a release. */
export function findHandoff(traced: TracedWork): CallExpression | undefined {
  const { owner, acquire, releases } = traced;
  if ([...releases].every((release) => functionOf(release) === owner)) return undefined;
  return nodesIn(owner.body).find(
    (node): node is CallExpression =>
      node.type === 'CallExpression' &&
      functionOf(node) === owner &&
      node.range[0] >= acquire.range[1] &&
      isLeftRunning(node) &&
      [...releases].some((release) => settlesAfter(node, release, traced)),
  );
}

const isLeftRunning = ({ parent }: Node): boolean =>
  parent?.type === 'UnaryExpression'
    ? parent.operator === 'void' && isLeftRunning(parent)
    : parent?.type === 'ExpressionStatement' || parent?.type === 'ReturnStatement';

/** The calls of `first().then(…).finally(…)`, last first. */
export function listChain(call: CallExpression): CallExpression[] {
  const receiver = isPromiseMethod(calleeName(call)) ? calledOn(call) : null;
  return receiver?.type === 'CallExpression' ? [call, ...listChain(receiver)] : [call];
}

/** True if the call's promise has a handler, or stems from an async function, that runs the node. */
export function settlesAfter(
  call: CallExpression,
  node: Node,
  traced: TracedWork,
  seen: Visited = new Set(),
): boolean {
  return listChain(call).some((link) =>
    isPromiseMethod(calleeName(link))
      ? link.arguments.some((handler) => handler === functionOf(node))
      : [...(traced.callees.get(link) ?? [])].some((fn) => fn.async && isAwaitedBy(fn, node, traced, seen)),
  );
}

/** True in a function's own code, and in the handlers and functions that it awaits. */
export function isAwaitedBy(
  fn: FunctionNode,
  node: Node,
  traced: TracedWork,
  seen: Visited = new Set(),
): boolean {
  if (fn.generator || seen.has(fn)) return false;
  seen.add(fn);
  return (
    functionOf(node) === fn ||
    nodesIn(fn.body).some(
      (call) =>
        call.type === 'CallExpression' &&
        functionOf(call) === fn &&
        findConsumer(call)?.type === 'AwaitExpression' &&
        settlesAfter(call, node, traced, seen),
    )
  );
}
