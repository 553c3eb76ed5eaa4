/**
 * The steps that make an acquire one SET with NX and a TTL.
 *
 *     if ((await redis.setnx(key, id)) !== 1) return;          if ((await redis.set(key, id, 'EX', ttl, 'NX')) !== 'OK') return;
 *     await redis.expire(key, ttl);
 */
import { alwaysExits, contains } from 'lockproof-engine/syntax';
import { findAwaitingStatement } from '../../project/description/uses/check-branches.ts';
import { functionOf } from '../../semantic/syntax/ast.ts';
import { testsOf } from '../../semantic/flow/reply-uses.ts';
import { nodesIn, textOf } from '../../semantic/sources.ts';
import { statementsIn } from '../../semantic/syntax/statements.ts';
import type { CallExpression, Node } from '../../support/types.ts';
import type { Read } from './readers.ts';
import { keepCallback, testAwaited } from './replace-command.ts';
import { listValueUses } from './replies.ts';
import { findChannel, type Site } from './sites.ts';
import { giveUp, type Change } from './step.ts';
import { lacksNx } from './summary.ts';
import { copyOf, HOLE, isInScopeAt, replace, rewrite } from './syntax.ts';
import { STEPS } from './texts.ts';
import type { StepWriter } from './writer.ts';

/** The statements by which the user's own check leaves when it finds the key, if they can be written again at the acquire. */
function quoteRefusal(checks: readonly Read[], acquire: Node): string[] | null {
  const tests = checks.flatMap(({ call }) => (functionOf(call) === functionOf(acquire) ? testsOf(call) : []));
  const staysThere = (node: Node): boolean =>
    ['BreakStatement', 'ContinueStatement'].includes(node.type) ||
    tests.some((test) => textOf(test.node) === textOf(node));
  for (const { node, isPositive } of tests) {
    const branch = isPositive && node.parent?.type === 'IfStatement' ? node.parent.consequent : null;
    if (branch && alwaysExits(branch) && !nodesIn(branch).some(staysThere) && isInScopeAt(branch, acquire))
      return (statementsIn(branch) ?? [branch]).map((one) => copyOf(one));
  }
  return null;
}

/** What SET answers in place of the replies of SETNX. */
const SET_REPLIES: Partial<Record<string, string>> = { 0: 'null', 1: "'OK'", false: 'null', true: "'OK'" };

/** SETNX answers 1 or 0, so each comparison with those has to change with it. */
function replaceSetnx(writer: StepWriter, call: CallExpression, change: Change): void {
  const uses = listValueUses(call).map(({ node, comparison, operand }) => {
    const reply = operand && SET_REPLIES[textOf(operand)];
    return { node: comparison ?? node, change: reply ? replace(operand, reply) : null };
  });
  const around = uses.find((use) => use.change && contains(use.node, call));
  const replaced = around?.change ? rewrite(around.node, change, around.change) : change;
  writer.write(replaced, STEPS.replaceAcquire);
  for (const use of uses)
    if (use.change && use !== around) writer.write(rewrite(use.node, use.change), STEPS.replaceTest);
  if (uses.some((use) => !use.change)) giveUp('a reply that is used as a number');
}

/**
 * @param token the new value, if there is one
 * @param checks the reads by which a request looks whether the key is free
 */
export function rewriteAcquire(
  writer: StepWriter,
  site: Site,
  token: string | null,
  checks: readonly Read[],
): void {
  const { call, record, value } = site;
  const { ttl, set } = findChannel(writer, site);
  if (ttl.text === HOLE) giveUp('no TTL');
  const send = set(token ?? copyOf(value ?? giveUp('no value')));
  // Other code decides what follows an acquire that has NX already.
  if (lacksNx(writer.subject)) {
    const statement = findAwaitingStatement(call) ?? giveUp('a reply that is used');
    const refusal = quoteRefusal(checks, call) ?? giveUp('no branch for a busy lock');
    writer.write(testAwaited(statement, send, refusal), STEPS.replaceAcquire);
  } else if (record.name === 'setnx') replaceSetnx(writer, call, keepCallback(call, send));
  else writer.write(keepCallback(call, send), STEPS.replaceAcquire);
}
