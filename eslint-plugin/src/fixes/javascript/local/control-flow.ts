/** Fixes for when the work and the release run. */
import { ancestorsOf, contains, isFinallyBlock } from 'lockproof-engine/syntax';
import { findAwaitingStatement } from '../../../project/description/uses/check-branches.ts';
import type { LockCall } from '../../../locks/index.ts';
import { functionOf } from '../../../semantic/syntax/ast.ts';
import { replyNode } from '../../../semantic/redis/commands.ts';
import {
  holderOf,
  isCondition,
  outcomeAt,
  readsOfReply,
  widenTest,
} from '../../../semantic/flow/reply-uses.ts';
import { sourceOf, textOf } from '../../../semantic/sources.ts';
import { statementsIn } from '../../../semantic/syntax/statements.ts';
import { variableNamed } from '../../../semantic/syntax/variables.ts';
import type { Node } from '../../../support/types.ts';
import { tag, type Draft } from '../../draft/index.ts';
import { mayLackPromise } from '../command/channel.ts';
import {
  append,
  ifStatement,
  indentOf,
  lines,
  prepend,
  replace,
  replaceRange,
  replaceStatement,
  stringLiteral,
} from '../text/edits.ts';

export function removeDelete({ call, command }: LockCall): Draft | null {
  const statement = replyNode(call).parent;
  if (statement?.type !== 'ExpressionStatement' || command?.keys.length !== 1) return null;
  const note = '/* a 0 means that the lock was lost: it is left to its next holder */';
  return {
    title: 'keepLostLock',
    edits: tag('recordLoss', [replace(statement, statementsIn(statement.parent) ? note : `{ ${note} }`)]),
  };
}

export function throwWhenBusy({ call, command }: LockCall): Draft | null {
  const statement = findAwaitingStatement(call);
  if (!statement || command?.options.get) return null;
  const failure = `throw new Error(${stringLiteral(call, 'the lock is busy')});`;
  const code = ifStatement(statement, `!(${textOf(statement.expression)})`, failure);
  return {
    title: 'throwWhenBusy',
    edits: tag('other', [replaceStatement(statement, code)]),
    caveats: [{ change: 'stopsWhenBusy' }],
  };
}

/** A promise is always truthy, so the branch for a busy lock runs only once the reply is awaited. */
export function awaitAcquire({ call }: LockCall): Draft | null {
  const reads = readsOfReply(call);
  const isOnlyTested = reads.length > 0 && reads.every((read) => isCondition(widenTest(read).node));
  if (
    replyNode(call) !== call ||
    !functionOf(call)?.async ||
    !isOnlyTested ||
    mayLackPromise(call) ||
    holderOf(call)?.identifiers[0]?.typeAnnotation
  )
    return null;
  const edits = holderOf(call) ? [prepend(call, 'await ')] : [prepend(call, '(await '), append(call, ')')];
  return { title: 'awaitAcquire', edits: tag('other', edits), caveats: [{ change: 'stopsWhenBusy' }] };
}

export const awaitWork = (work: Node): Draft => ({
  title: 'awaitWork',
  edits: tag({ kind: 'waitForWork', work }, [prepend(work, 'await ')]),
  caveats: [{ change: 'holdsLonger' }],
});

/** Only where the acquire and its test are the first statements of the block. */
export function acquireBeforeTry(acquire: LockCall, release: LockCall): Draft | null {
  const source = sourceOf(release.call);
  const region = ancestorsOf(release.call).find(isFinallyBlock)?.parent;
  if (region?.type !== 'TryStatement') return null;
  const [first, second] = region.block.body;
  const last = first?.type === 'IfStatement' ? first : second;
  if (!first || !contains(first, acquire.call) || last?.type !== 'IfStatement') return null;
  if (last.alternate || outcomeAt(last.consequent, acquire.call) === true) return null;
  if (source.getDeclaredVariables(first).some(({ name }) => variableNamed(region, name))) return null;
  const moved = source.text
    .slice(first.range[0], last.range[1])
    .replaceAll(`\n${indentOf(first)}`, `\n${indentOf(region)}`);
  const next = source.getTokenAfter(last, { includeComments: true })?.range[0] ?? last.range[1];
  return {
    title: 'acquireFirst',
    edits: tag('other', [prepend(region, lines(moved, '')), replaceRange(first, [first.range[0], next], '')]),
    caveats: [{ change: 'leavesTry' }],
  };
}
