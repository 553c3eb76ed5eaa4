/** How the code uses the reply of a command. */
import { ancestorsInFunction, isOfType } from 'lockproof-engine/syntax';
import type { CallExpression, Node } from '../../support/types.ts';
import { replyNode } from '../redis/commands.ts';
import { readsOfName } from '../syntax/variables.ts';

/** True if the reply, or the variable that holds it, occurs in the condition of an `if`. */
export function isReplyTested(call: CallExpression): boolean {
  const reply = replyNode(call);
  const stored = reply.parent?.type === 'VariableDeclarator' ? readsOfName(reply.parent.id) : [];
  return [reply, ...stored].some(isInTest);
}

function isInTest(node: Node): boolean {
  const { parent } = node;
  if (parent?.type === 'IfStatement') return parent.test === node;
  return !!parent?.type.endsWith('Expression') && isInTest(parent);
}

/** False if the statement of a call returns it, tests it, or declares a variable for it that is read. */
export function mayDropReply(call: Node): boolean {
  const user = ancestorsInFunction(call).find((node) =>
    isOfType(node, 'ExpressionStatement', 'VariableDeclarator'),
  );
  return user?.type === 'VariableDeclarator' ? readsOfName(user.id).length === 0 : !!user;
}
