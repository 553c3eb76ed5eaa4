/** Uses of a lock that a new token would break. */
import { filesNear } from '../project/nearby.js';
import { functionOf, parentOf, unwrap, wrapped } from '../syntax/ast.js';
import { replyNode } from '../syntax/commands.js';
import { resolve, variableOf } from '../syntax/values.js';
import type { CallExpression, Node, SourceCode } from '../types.js';
import type { Reason } from './by-hand.js';
import type { OwnToken } from './own-token.js';
import { isTest } from './uses.js';

export function findObstacle({ sourceCode, filename, commands, lock }: OwnToken): Reason | null {
  const { acquire } = lock;
  if (!acquire) return null;
  const onKey = commands.filter(({ keys: [key] }) => key && sourceCode.getText(unwrap(key)) === acquire.key);
  if (onKey.some(({ op }) => op === 'setex')) return 'otherCommand';
  const precedesAcquire = (call: Node): boolean =>
    functionOf(call) === functionOf(acquire.call) && call.range[0] < acquire.call.range[0];
  if (onKey.some(({ op, call }) => op === 'del' && precedesAcquire(call))) return 'wholeLock';
  const shortensTtl = (amount: Node | undefined): boolean => {
    const [renewed, first] = [amount, acquire.command?.options.ttl?.node].map(
      (node) => node && resolve(sourceCode, node),
    );
    return (
      renewed?.type === 'Literal' && first?.type === 'Literal' && Number(renewed.value) < Number(first.value)
    );
  };
  if (onKey.some(({ op, args }) => op === 'expire' && shortensTtl(args[0]))) return 'otherCommand';
  if (lock.token.isUnique) return null;
  if (onKey.some(({ op, call }) => op === 'get' && isReadAsData(sourceCode, call))) return 'ownerRead';
  const prefix = acquire.pattern?.split('*')[0];
  return prefix && filesNear(filename).some(({ text }) => text.includes(prefix)) ? 'wholeLock' : null;
}

function isReadAsData(sourceCode: SourceCode, get: CallExpression): boolean {
  const reply = wrapped(replyNode(get));
  const holder = parentOf(reply);
  const variable =
    holder?.type === 'VariableDeclarator' && holder.id.type === 'Identifier'
      ? variableOf(sourceCode, holder.id)
      : null;
  const reads = variable?.references.filter((use) => use.isRead()).map((use): Node => use.identifier) ?? [
    reply,
  ];
  return reads.some((read) => {
    const parent = parentOf(read);
    return !isTest(read) && !(parent?.type === 'BinaryExpression' && /^[!=]==?$/.test(parent.operator));
  });
}
