/** Fixes that make code notice a lost lease, and stop a renewal with its work. */
import { failsHealthyWork, type Finding } from 'lockproof-engine';
import { contains, isFunction, isLoop } from 'lockproof-engine/syntax';
import type { LockCall } from '../../../locks/index.ts';
import { functionOf } from '../../../semantic/syntax/ast.ts';
import { replyNode, type RedisCommand } from '../../../semantic/redis/commands.ts';
import { targetOf, valuesOf } from '../../../semantic/resolution/definitions.ts';
import { isLogCall } from '../../../semantic/effects/logging.ts';
import { callersOf } from '../../../semantic/resolution/references.ts';
import { holderOf, isDropped, testsOf } from '../../../semantic/flow/reply-uses.ts';
import { hasNodeOfType, nodesIn, nodesOfType, spanOf, textOf } from '../../../semantic/sources.ts';
import { statementOf, statementsIn, statementStartingWith } from '../../../semantic/syntax/statements.ts';
import { asConstant, readsOf } from '../../../semantic/syntax/variables.ts';
import type { CallExpression } from '../../../support/types.ts';
import { decline, Obstacle, tag, type Draft, type DraftEdit } from '../../draft/index.ts';
import { matchHeldFlag } from '../command/match/held.ts';
import { isOnTimer, matchWorkFailure } from '../command/match/work-failure.ts';
import { existingRef } from '../command/token-ref.ts';
import { mayBeBatch } from '../../../project/description/premises/client.ts';
import { listTriesAround } from '../../../project/description/errors.ts';
import { writeHeldFlag } from '../command/write/held.ts';
import { checkReply, writeIsFailure, writeLossWarning, writeWorkFailure } from '../command/write/loss.ts';
import { insertParameter } from '../text/parameters.ts';
import {
  asCode,
  declareBefore,
  ifStatement,
  insertAfter,
  insertBefore,
  lines,
  operandText,
  prepend,
  replaceStatement,
} from '../text/edits.ts';
import { Names } from '../text/names.ts';
import { findBatchReply } from './batch-reply.ts';

export function warnWhenLost(
  { call, command, keyNode }: Pick<LockCall, 'call' | 'command' | 'keyNode'>,
  acquire: LockCall | null,
): Draft {
  if (command?.receiver && mayBeBatch(command.receiver)) decline('inPipeline', call);
  const names = new Names();
  const needed = acquire && matchHeldFlag(acquire.call, call);
  const flag = needed && writeHeldFlag(needed, names);
  const [token] = command?.args ?? [];
  const held = flag?.name ?? (token && existingRef(token, call).isNullable ? operandText(token) : null);
  const isHandle =
    !!keyNode &&
    valuesOf(keyNode).some(({ kind, node }) => kind === 'shape' || node?.type === 'ObjectExpression');
  const [warning, condition] = [writeLossWarning(call, isHandle ? null : keyNode), held ? `${held} && ` : ''];
  if (command?.callback) {
    if (held) decline('answersCallback', call);
    return { title: 'warnWhenLost', edits: tag('recordLoss', checkReplyInCallback(names, command, warning)) };
  }
  const unread = asConstant(holderOf(replyNode(call)));
  const declaration =
    unread &&
    readsOf(unread).length === 0 &&
    replyNode(call) !== call &&
    statementStartingWith(replyNode(call));
  if (declaration) {
    const check = ifStatement(declaration, condition + writeIsFailure(call, unread.name), warning);
    return {
      title: 'warnWhenLost',
      edits: tag('recordLoss', [...(flag?.edits ?? []), insertAfter(declaration, check)]),
    };
  }
  const batch = command?.queued ? findBatchReply(command) : null;
  if (!batch && !isDropped(call)) decline('replyPassedOn', call);
  const check = batch
    ? checkReply(names, batch.exec, 'replies', warning, (name) => condition + batch.writeIsZero(name))
    : checkReply(names, call, 'released', warning, (name) => condition + writeIsFailure(call, name));
  return { title: 'warnWhenLost', edits: tag('recordLoss', [...(flag?.edits ?? []), ...check]) };
}

/** Runs a statement at the start of the callback if the reply is 0. After an error there is no reply. */
function checkReplyInCallback(names: Names, { call, callback }: RedisCommand, onLoss: string): DraftEdit[] {
  const [error, reply] = callback?.params ?? [];
  if (!callback || reply || (error && error.type !== 'Identifier')) decline('answersCallback', call);
  const name = names.declare(callback, 'released');
  // Beside a declared error, the client may have no type from which to infer that of the reply.
  const type = error?.typeAnnotation ? ': unknown' : '';
  const parameters = insertParameter(
    callback,
    error ? name + type : `${names.declare(callback, '_error')}, ${name}`,
  );
  const { body } = callback;
  const first = body.type === 'BlockStatement' ? body.body[0] : body;
  if (!first || (first !== body && first.loc.start.line === body.loc.start.line)) decline('sharedLine', body);
  return [...parameters, ...declareBefore(first, ifStatement(first, `${name} === 0`, onLoss))];
}

const stopWhenLost = (edits: readonly DraftEdit[]): Draft => ({
  title: 'stopWhenLost',
  edits: tag('other', edits),
  caveats: [{ change: 'stopsWhenLost' }],
});

/** A helper need not return what its command has replied, so a run without a loss has to confirm that the new test reads it right. */
export function throwWhenLost(
  renewal: CallExpression,
  { baselineTrace }: Finding,
  releases: readonly LockCall[],
): Draft | null {
  if (isInHelperOfTimer(renewal) || releasesBeforeLastStep(renewal, releases)) decline('onTimer', renewal);
  const edits = stopAtRenewal(renewal, new Names());
  if (!edits) return returnOutcome(renewal);
  return {
    ...stopWhenLost(edits),
    verify: (verifier) => {
      const fixed = verifier.replay(baselineTrace);
      const isWrong = fixed && failsHealthyWork(baselineTrace, fixed);
      return isWrong ? new Obstacle('outcomeHidden', spanOf(renewal)) : null;
    },
  };
}

/** A helper that only renews and logs has no work to stop. It returns the outcome, if its callers are all outside the project. */
function returnOutcome(renewal: CallExpression): Draft | null {
  const [fn, outcome] = [functionOf(renewal), asConstant(holderOf(replyNode(renewal)))];
  const statements = statementsIn(fn?.body);
  const last = statements?.at(-1);
  if (!fn || !outcome || !last || fn.returnType || statementOf(renewal)?.parent !== fn.body) return null;
  const onlyRenews = nodesOfType(fn.body, 'CallExpression').every(
    (call) => contains(renewal, call) || isLogCall(call),
  );
  const { calls, escape } = callersOf(fn);
  if (!onlyRenews || hasNodeOfType(fn.body, 'ReturnStatement') || calls.length > 0 || escape) return null;
  return { title: 'returnOutcome', edits: tag('recordLoss', [insertAfter(last, `return ${outcome.name};`)]) };
}

/** Such a helper cannot stop the work: its error would reach only the timer, and it sees no flag of the work. */
function isInHelperOfTimer(renewal: CallExpression): boolean {
  const fn = functionOf(renewal);
  if (!fn || matchWorkFailure(renewal)?.kind === 'flag') return false;
  const { calls, passedOn } = callersOf(fn);
  return [...calls, ...passedOn].some(isOnTimer);
}

/** After an early release the timer's renewal fails too, although no work needs the lock any more. */
function releasesBeforeLastStep(renewal: CallExpression, releases: readonly LockCall[]): boolean {
  const failure = matchWorkFailure(renewal);
  const last = failure?.kind === 'flag' && failure.steps.at(-1);
  return (
    !!last &&
    releases.some(({ call }) => functionOf(call) === functionOf(last) && call.range[0] < last.range[0])
  );
}

function stopAtRenewal(renewal: CallExpression, names: Names): DraftEdit[] | null {
  const failure =
    matchWorkFailure(renewal) ?? decline(isOnTimer(renewal) ? 'onTimer' : 'lossSwallowed', renewal);
  const isLogged = !isDropped(renewal) || warnsItself(renewal);
  const { statement: exit, edits } = writeWorkFailure(failure, names, renewal, { isLogged });
  const leaves = failure.kind !== 'flag';
  if (leaves && replyNode(renewal).type !== 'AwaitExpression') return null;
  const { parent: own } = replyNode(renewal);
  // Work renews several times, so a helper's reply is tested in place rather than in one variable for each.
  if (leaves && own?.type === 'ExpressionStatement' && targetOf(renewal.callee)) {
    const test = writeIsFailure(renewal, `(${textOf(own.expression)})`);
    return [replaceStatement(own, ifStatement(own, test, exit))];
  }
  if (isDropped(renewal)) return [...edits, ...checkReply(names, renewal, 'renewed', exit)];
  const branch = testsOf(renewal).find(({ isPositive }) => !isPositive)?.node.parent;
  if (branch?.type !== 'IfStatement') return null;
  const { consequent } = branch;
  const body = statementsIn(consequent);
  if (!body) {
    const own = asCode(textOf(consequent), consequent);
    return [...edits, replaceStatement(consequent, leaves ? lines(own, exit) : lines(exit, own))];
  }
  const [first, last] = [body[0], body.at(-1)];
  return first && last ? [...edits, leaves ? insertAfter(last, exit) : insertBefore(first, exit)] : null;
}

function warnsItself({ callee }: CallExpression): boolean {
  const helper = targetOf(callee);
  return !!helper && nodesIn(helper).some(isLogCall);
}

export function rethrowLoss(renewal: CallExpression): Draft | null {
  if (isOnTimer(renewal)) decline('onTimer', renewal);
  const handler = listTriesAround(renewal).find((region) => region.handler)?.handler;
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
    edits: tag('other', [
      prepend(statement, `const ${name} = `),
      ...ends.map((end) => prepend(end, lines(`clearInterval(${name});`, ''))),
    ]),
    caveats: [{ change: 'stopsRenewal' }],
  };
}

/** Starts each round of the work's loop with a check of lockproof's lease, or of redlock's signal. */
export function checkLeaseInLoop(call: CallExpression, library: string | null): Draft | null {
  const work = call.arguments.at(-1);
  if (!work || !isFunction(work)) return null;
  const [parameter] = work.params;
  const loop = nodesIn(work).find((node) => isLoop(node) && hasNodeOfType(node, 'AwaitExpression'));
  const body =
    loop && nodesIn(loop).findLast((node) => node.parent === loop && node.type.endsWith('Statement'));
  if (!body || functionOf(body) !== work || (parameter && parameter.type !== 'Identifier')) return null;
  const name = parameter?.name ?? new Names().declare(work, library === 'lockproof' ? 'lease' : 'signal');
  const check =
    library === 'lockproof'
      ? `${name}.throwIfLost();`
      : ifStatement(body, `${name}.aborted`, `throw ${name}.error;`, 1);
  const first = statementsIn(body)?.[0] ?? body;
  const named = parameter ? [] : insertParameter(work, name);
  return stopWhenLost([...named, replaceStatement(first, lines(check, textOf(first)))]);
}
