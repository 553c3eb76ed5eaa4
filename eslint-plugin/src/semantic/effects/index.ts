/** What a piece of code does that a fix may neither skip nor delay. */
import { contains } from 'lockproof-engine/syntax';
import type { Node } from '../../support/types.ts';
import { isInvocation } from '../syntax/functions.ts';
import { isLogCall } from './logging.ts';
import { isPure } from './purity.ts';
import { nodesIn } from '../sources.ts';

/** The calls and changes in a piece of code, apart from logging. */
export function listEffects(code: Node): Node[] {
  const logs = nodesIn(code).filter(isLogCall);
  return nodesIn(code).filter((node) =>
    isInvocation(node)
      ? !logs.some((log) => contains(log, node)) && !isPure(node)
      : node.type === 'AssignmentExpression' ||
        node.type === 'UpdateExpression' ||
        node.type === 'TaggedTemplateExpression' ||
        (node.type === 'UnaryExpression' && node.operator === 'delete'),
  );
}
