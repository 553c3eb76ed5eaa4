/** Replaces a hand-written release, with the client-side check in front of it, by the release of a lease. */
import { replyNode } from '../../../semantic/commands.js';
import { holderOf, isCondition, isDropped } from '../../../semantic/reply-uses.js';
import { textOf } from '../../../semantic/sources.js';
import type { Node } from '../../../support/types.js';
import { decline, type DraftEdit } from '../../plan/draft.js';
import { identifyClient } from '../lock/client.js';
import { onlyDeletes } from '../lock/index.js';
import { findPlainCheck, replaceKeepingComments } from '../lock/rewrite.js';
import type { Use } from '../lock/uses.js';
import { removeWithComments } from '../text/comments.js';
import { replace, replaceRange } from '../text/edits.js';
import { asTest, findDeclarator, retest, testOfReply } from './replies.js';

export interface Release {
  /** The code that has to run for the lock to be released: the call, or the check around it. */
  readonly anchor: Node;
  readonly command: Node;
  /** The code that the edits drop. */
  readonly replaced: readonly Node[];
  /** @param isHeld false if the variable may be empty there */
  readonly write: (lease: string, isHeld: boolean) => DraftEdit[];
}

/**
 * Declines a release that does more than remove this one key.
 * @param isUnread true if no code reads the reply, although it is returned
 */
export function readRelease(
  { call, command, guard, wrappers }: Pick<Use, 'call' | 'command' | 'guard' | 'wrappers'>,
  isUnread = false,
): Release {
  if (wrappers.length > 0) decline('sentElsewhere', call);
  const [client, , token] = call.arguments;
  if (command.op === 'releaseLease' && client && token && !guard)
    return {
      anchor: call,
      command: call,
      replaced: [call],
      write: (lease) => [replaceRange(call, [client.range[0], token.range[1]], lease)],
    };
  identifyClient(command);
  if (!['del', 'delex', 'script'].includes(command.op) || !onlyDeletes(command))
    decline('otherCommand', call);
  if (!guard)
    return {
      anchor: call,
      command: call,
      replaced: [call],
      write: (lease, isHeld) => replaceCall(call, lease, isHeld, isUnread),
    };
  const { removable, branch, test } = guard;
  const check = removable && test.node.parent === branch ? findPlainCheck(branch, replyNode(call)) : null;
  if (!removable || !check) decline('ownerRead', guard.read.call);
  return {
    anchor: removable[0] ?? check[0],
    command: call,
    replaced: [...removable, ...check],
    write: (lease, isHeld) => [
      ...removable.map((declaration) => removeWithComments(declaration, false)),
      ...replaceKeepingComments(check, `await ${lease}${isHeld ? '.' : '?.'}release();`),
    ],
  };
}

function replaceCall(call: Use['call'], lease: string, isHeld: boolean, isUnread: boolean): DraftEdit[] {
  const dot = isHeld ? '.' : '?.';
  const release = `${lease}${dot}release()`;
  if (isUnread || isDropped(call)) return [replace(call, release)];
  const test = testOfReply(call);
  const variable = holderOf(test.node);
  const isBoolean = isHeld && test.node !== call.parent;
  if (!variable && !isBoolean && !isCondition(test.node)) decline('replyPassedOn', call);
  const outcome = replace(test.node, asTest(test, `(await ${release})${dot}released`));
  if (!variable) return [outcome];
  const { id } = findDeclarator(variable, { ...test, isPositive: true });
  return [
    ...(textOf(id) === variable.name ? [] : [replace(id, variable.name)]),
    outcome,
    ...retest(variable, variable.name, [], isHeld),
  ];
}
