/** Fixes that make code notice a lost lease, and stop a renewal with its work. */
import type { LockCall } from '../../../locks/index.js';
import { functionOf } from '../../../semantic/ast.js';
import { ancestorsOf, contains, isFunction, isLoop } from 'lockproof-engine/syntax';
import { replyNode } from '../../../semantic/commands.js';
import type { CallExpression } from '../../../support/types.js';
import { decline, type Draft, type DraftEdit } from '../../plan/draft.js';
import { valuesOf } from '../../../semantic/definitions.js';
import { isDropped, testsOf } from '../../../semantic/reply-uses.js';
import { nodesIn, sourceOf, textOf } from '../../../semantic/sources.js';
import { checkReplyInCallback } from '../lock/callback.js';
import { trackHeld } from '../lock/held.js';
import { checkReply, failWorkOnLoss, isOnTimer, writeIsFailure, writeLossWarning } from '../lock/loss.js';
import { existingRef, TokenPlan } from '../lock/token.js';
import {
  insertAfter,
  insertAt,
  insertBefore,
  lines,
  operandText,
  prepend,
  replaceStatement,
  statementOf,
  statementsIn,
} from '../text/edits.js';
import { findBatchReply } from './batch-reply.js';
import { Names } from '../text/names.js';

export function warnWhenLost({ call, command, keyNode }: LockCall, acquire: LockCall | null): Draft {
  const plan = new TokenPlan();
  const [token] = command?.args ?? [];
  const held =
    (acquire && trackHeld(plan, acquire.call, call)) ??
    (token && existingRef(token, call).isNullable ? operandText(token) : null);
  const isHandle =
    !!keyNode &&
    valuesOf(keyNode).some(({ kind, node }) => kind === 'shape' || node?.type === 'ObjectExpression');
  const [warning, condition] = [writeLossWarning(call, isHandle ? null : keyNode), held ? `${held} && ` : ''];
  if (command?.callback) {
    if (held) decline('answersCallback', call);
    return { title: 'warnWhenLost', edits: checkReplyInCallback(plan.names, command, warning) };
  }
  const batch = command?.queued ? findBatchReply(command) : null;
  const check = batch
    ? checkReply(plan.names, batch.exec, 'replies', warning, (name) => condition + batch.writeIsZero(name))
    : checkReply(plan.names, call, 'released', warning, (name) => condition + writeIsFailure(call, name));
  return { title: 'warnWhenLost', edits: [...plan.edits, ...check] };
}

const stopWhenLost = (edits: readonly DraftEdit[]): Draft => ({
  title: 'stopWhenLost',
  edits,
  caveats: [{ change: 'stopsWhenLost' }],
});

export function throwWhenLost(renewal: CallExpression): Draft | null {
  const names = new Names();
  const { statement, edits, throws } = failWorkOnLoss(names, renewal) ?? decline('onTimer', renewal);
  if (throws && replyNode(renewal).type !== 'AwaitExpression') return null;
  if (isDropped(renewal))
    return stopWhenLost([...edits, ...checkReply(names, renewal, 'renewed', statement)]);
  const branch = testsOf(renewal).find(({ isPositive }) => !isPositive)?.node.parent;
  const body = branch?.type === 'IfStatement' ? statementsIn(branch.consequent) : null;
  const [first, last] = [body?.[0], body?.at(-1)];
  return first && last
    ? stopWhenLost([...edits, throws ? insertAfter(last, statement) : insertBefore(first, statement)])
    : null;
}

export function rethrowLoss(renewal: CallExpression): Draft | null {
  if (isOnTimer(renewal)) decline('onTimer', renewal);
  const handler = ancestorsOf(renewal)
    .filter((node) => node.type === 'TryStatement')
    .find((node) => node.handler && contains(node.block, renewal))?.handler;
  const last = handler?.body.body.at(-1);
  return handler?.param?.type === 'Identifier' && last && functionOf(last) === functionOf(renewal)
    ? stopWhenLost([insertAfter(last, `throw ${handler.param.name};`)])
    : null;
}

export function stopRenewal(
  { parent: statement }: CallExpression,
  releases: readonly LockCall[],
): Draft | null {
  const ends = releases.flatMap(({ call }) => statementOf(call) ?? []);
  if (
    statement.type !== 'ExpressionStatement' ||
    ends.length < releases.length ||
    !ends.every((end) => contains(statement.parent, end))
  )
    return null;
  const name = new Names().declare(statement.parent, 'renewal');
  return {
    title: 'stopRenewal',
    edits: [
      prepend(statement, `const ${name} = `),
      ...ends.map((end) => prepend(end, lines(`clearInterval(${name});`, ''))),
    ],
    caveats: [{ change: 'stopsRenewal' }],
  };
}

/** Starts each round of the work's loop with a check of lockproof's lease, or of redlock's signal. */
export function checkLeaseInLoop(call: CallExpression, library: string | null): Draft | null {
  const work = call.arguments.at(-1);
  if (!work || !isFunction(work)) return null;
  const [parameter] = work.params;
  const loop = nodesIn(work).find(
    (node) => isLoop(node) && nodesIn(node).some(({ type }) => type === 'AwaitExpression'),
  );
  const body =
    loop && nodesIn(loop).findLast((node) => node.parent === loop && node.type.endsWith('Statement'));
  if (!body || functionOf(body) !== work || (parameter && parameter.type !== 'Identifier')) return null;
  const name = parameter?.name ?? new Names().declare(work, library === 'lockproof' ? 'lease' : 'signal');
  const check =
    library === 'lockproof' ? `${name}.throwIfLost();` : `if (${name}.aborted) throw ${name}.error;`;
  const first = statementsIn(body)?.[0] ?? body;
  const opening = parameter ? null : sourceOf(work).getFirstToken(work, ({ value }) => value === '(');
  const named = opening ? [insertAt(work, opening.range[1], name)] : [];
  return stopWhenLost([...named, replaceStatement(first, lines(check, textOf(first)))]);
}
