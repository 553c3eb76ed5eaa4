/** Finds the critical sections whose lock is the same for every caller. Their own file's analysis is all that they need. */
import { boundNames, nodesOfType, parameterNames, someOwnNode, type Node } from '../../syntax.ts';
import type { Region, ScannedCall } from './call-graph.ts';

/**
 * All sections start as closed, so that those which only call each other stay so.
 *
 * @param acquiresOf a section's acquires, and its calls of functions that acquire
 * @param isHelperCall true for a call of a function in the project, which may keep a token of its own
 * @param lockCalls the calls that may acquire by themselves, even if a section has the same name
 */
export function findClosedSections(
  sections: readonly Region[],
  acquiresOf: (section: Region) => readonly ScannedCall[],
  isHelperCall: (call: ScannedCall) => boolean,
  lockCalls: ReadonlySet<Node>,
): Set<Node> {
  const closed = new Set(sections);
  const staysClosed = (section: Region): boolean =>
    acquiresOf(section).every(
      (call) =>
        (!isHelperCall(call) || [...closed].some(({ name }) => name === call.name)) &&
        !(lockCalls.has(call.node) && takesInput(call, section.node)),
    );
  for (let size = Infinity; size > closed.size;) {
    size = closed.size;
    for (const section of closed) if (!staysClosed(section)) closed.delete(section);
  }
  return new Set([...closed].map(({ node }) => node));
}

/** True if an acquire's token or TTL may come from `this` or a parameter, directly or through local variables. */
function takesInput({ node: { arguments: operands } }: ScannedCall, fn: Node): boolean {
  const inputs = new Set(parameterNames(fn));
  const isInput = (node: Node): boolean =>
    node.type === 'ThisExpression' || (node.type === 'Identifier' && inputs.has(node.name));
  for (const node of nodesOfType(fn, 'VariableDeclarator', 'AssignmentExpression')) {
    const [target, value] = 'id' in node ? [node.id, node.init] : [node.left, node.right];
    if (value && someOwnNode(value, isInput)) for (const name of boundNames(target)) inputs.add(name);
  }
  // Without operands after the key, the receiver has them.
  return operands.length < 2 || operands.slice(1).some((operand) => someOwnNode(operand, isInput));
}
