/** Finds the reply of a queued command among those of its pipeline or MULTI. */
import { dialectOf } from 'lockproof-engine/clients';
import { findAwaitingStatement } from '../../../project/description/uses/check-branches.ts';
import { calleeName, isOptionalChain } from '../../../semantic/syntax/ast.ts';
import { batchOf, replyNode, type RedisCommand } from '../../../semantic/redis/commands.ts';
import { listChain } from '../../../semantic/syntax/functions.ts';
import { holderOf } from '../../../semantic/flow/reply-uses.ts';
import { isTypeScript } from '../../../semantic/sources.ts';
import { statementOf } from '../../../semantic/syntax/statements.ts';
import { isReassigned, readsOf } from '../../../semantic/syntax/variables.ts';
import type { CallExpression, Node } from '../../../support/types.ts';
import { decline } from '../../draft/index.ts';
import { identifyClient } from '../command/client.ts';

export interface BatchReply {
  /** The `exec()`, which is awaited as a statement. */
  readonly exec: CallExpression;
  /** Writes the test that the command has replied 0. A failed or aborted batch does not pass it. */
  readonly writeIsZero: (replies: string) => string;
}

export function findBatchReply(command: RedisCommand): BatchReply {
  const { call, receiver, keys } = command;
  const batch = batchOf(receiver) ?? decline('inPipeline', call);
  const calls = listQueuedCalls(batch, statementOf(call)?.parent);
  const exec = calls.at(-1);
  const { library, certainty } = identifyClient({ ...command, queued: false, keys: keys.slice(0, 1) });
  const { batchItem } = dialectOf(library);
  const index = calls.indexOf(call);
  if (
    !exec ||
    calls.find((one) => one && calleeName(one) === 'exec') !== exec ||
    exec.arguments.length > 0 ||
    index <= calls.lastIndexOf(null) ||
    certainty !== 'traced' ||
    !batchItem ||
    isOptionalChain(exec) ||
    !findAwaitingStatement(exec)
  )
    decline('inPipeline', call);
  return {
    exec,
    writeIsZero(replies) {
      const position = calls.includes(null) ? `${replies}.length - ${calls.length - 1 - index}` : index;
      if (batchItem === 'pair') return `${replies}?.[${position}]?.[1] === 0`;
      // The type that node-redis declares for a reply does not include numbers.
      return isTypeScript(call) ? `Number(${replies}[${position}]) === 0` : `${replies}[${position}] === 0`;
    },
  };
}

/** The calls on a batch, in their order. Null stands for any number of commands: those of a loop, a branch or another function. */
function listQueuedCalls(batch: CallExpression, block: Node | undefined): (CallExpression | null)[] {
  const first = [...batch.arguments.map(() => null), ...listChain(batch)];
  const variable = holderOf(first.at(-1) ?? batch);
  if (!variable) return first;
  // A batch from outside the block may have been filled in an earlier iteration.
  if (isReassigned(variable) || statementOf(batch)?.parent !== block) return [];
  const later = readsOf(variable).flatMap((read) => {
    const chain = listChain(read);
    const last = chain.at(-1);
    const statement = last && replyNode(last).parent;
    return statement?.type === 'ExpressionStatement' && statement.parent === block ? chain : null;
  });
  return [...first, ...later];
}
