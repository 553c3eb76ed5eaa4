/** How the code uses the reply of a command. */
import type { CallExpression, Node } from '../support/types.js';
import { parentOf, wrapped } from './ast.js';
import { replyNode } from './commands.js';
import { bindingOf } from './variables.js';

/** True if the reply, or the variable that holds it, occurs in the condition of an `if`. */
export function isReplyTested(call: CallExpression): boolean {
  const reply = wrapped(replyNode(call));
  const up = parentOf(reply);
  const variable = up?.type === 'VariableDeclarator' && up.id.type === 'Identifier' ? bindingOf(up.id) : null;
  const reads = variable?.references.filter((reference) => reference.isRead()) ?? [];
  return [reply, ...reads.map(({ identifier }) => identifier as Node)].some(isInTest);
}

function isInTest(node: Node): boolean {
  let inner = node;
  for (let up = parentOf(inner); up; inner = up, up = parentOf(up)) {
    if (up.type === 'IfStatement') return up.test === inner;
    if (!up.type.endsWith('Expression')) return false;
  }
  return false;
}
