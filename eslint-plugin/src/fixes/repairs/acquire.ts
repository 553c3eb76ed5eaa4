/**
 * The steps that make an acquire one SET with NX and a TTL.
 *
 *     if ((await redis.setnx(key, id)) !== 1) return;          if ((await redis.set(key, id, 'EX', ttl, 'NX')) !== 'OK') return;
 *     await redis.expire(key, ttl);
 */
import { alwaysExits, contains } from 'lockproof-engine/syntax';
import { functionOf } from '../../semantic/syntax/ast.js';
import { isDropped, testsOf } from '../../semantic/flow/reply-uses.js';
import { nodesIn, textOf } from '../../semantic/sources.js';
import { statementsIn } from '../../semantic/syntax/statements.js';
import type { CallExpression, Node } from '../../support/types.js';
import type { Read } from './readers.js';
import { copyWrapper, findCallback, keepCallback, returnOutcome, testAwaited } from './replace-command.js';
import { listValueUses } from './replies.js';
import { findChannel, type Site } from './sites.js';
import { giveUp, sentences, type Change } from './step.js';
import { lacksNx } from './summary.js';
import { awaitingStatement, copyOf, HOLE, isInScopeAt, replace, rewrite } from './syntax.js';
import { STEPS } from './texts.js';
import type { StepWriter } from './writer.js';

export const THROW_BUSY = "throw new Error('The lock is busy');";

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
  const others = uses.flatMap((use) => (use.change ? [] : use.node));
  writer.say(STEPS.replyIsOk, others);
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
  const { call, own, record, passed } = site;
  const { ttl, set, isQueued } = findChannel(writer, site);
  let send = set((own === call ? token : null) ?? copyOf(site.value ?? giveUp('no value')));
  const isDecided = ttl.text !== HOLE && !isQueued;
  if (own !== call) {
    if (!isDecided) giveUp('the TTL of a wrapper');
    const rename = copyWrapper(writer, site, 'IfAbsent', () => returnOutcome(call, send));
    send = copyOf(own, rename, ...(token ? [replace(passed ?? giveUp('no value'), token)] : []));
  }
  // Other code decides what follows an acquire that has NX already.
  const statement = lacksNx(writer.subject) ? awaitingStatement(own) : null;
  const isTested = !lacksNx(writer.subject) || (!findCallback(own) && !isDropped(own));
  const refusal = checks.length > 0 ? quoteRefusal(checks, own) : [THROW_BUSY];
  if (isDecided && statement && refusal)
    writer.write(testAwaited(statement, send, refusal), own === call ? STEPS.replaceAcquire : STEPS.callCopy);
  else if (isDecided && isTested && own === call) {
    const change = keepCallback(call, send);
    if (record.name === 'setnx') replaceSetnx(writer, call, change);
    else writer.write(change, sentences(STEPS.replaceAcquire, checks.length > 0 && STEPS.stopIfRefused));
  } else {
    const text = sentences(
      isQueued ? STEPS.leavePipeline : STEPS.replaceBy,
      ttl.text === HOLE && STEPS.fillTtl,
      STEPS.stopIfRefused,
      checks.length > 0 && STEPS.refuseAsCheck,
    );
    writer.say(text, [own], { call: send });
  }
}
