/** Replaces a hand-written release command, with the client-side check in front of it, by a release of the runtime. */
import { calleeName, functionOf, isOptionalChain } from '../../../semantic/ast.js';
import { replyNode } from '../../../semantic/commands.js';
import { chainedCall, isErrorHandled } from '../../../semantic/functions.js';
import { holderOf, isCondition, isDropped, widenTest } from '../../../semantic/reply-uses.js';
import { textOf } from '../../../semantic/sources.js';
import { bindingOf, isReassigned } from '../../../semantic/variables.js';
import type { CallExpression, Node, Variable } from '../../../support/types.js';
import { catchObstacle, decline, Obstacle, type DraftEdit } from '../../plan/draft.js';
import { identifyClient, onlyForwards } from '../lock/client.js';
import { onlyDeletes } from '../lock/index.js';
import { findPlainCheck, removeRead } from '../lock/merge-guard.js';
import { replaceKeepingComments } from '../lock/rewrite.js';
import type { JavaScriptUse } from '../lock/uses.js';
import { formatCall, replace, replaceOperand, replaceRange, textBefore } from '../text/edits.js';
import type { Names } from '../text/names.js';
import { asTest, findDeclarator, replaceParameter, retest } from './replies.js';

/** A lease, or the client, key and token that stand for one. */
type Subject = { readonly lease: string; readonly isHeld: boolean } | { readonly token: string };

export interface Release {
  /** The code that has to run for the lock to be released: the call, or the check around it. */
  readonly anchor: Node;
  /** The code that the edits drop. */
  readonly replaced: readonly Node[];
  /** The GET in front of it, if more than the release depends on that. */
  readonly keptRead: Node | null;
  readonly write: (names: Names, subject: Subject) => DraftEdit[];
}

/**
 * Declines a release that does more than remove this one key.
 * @param isUnread true if no code reads the reply, although it is returned
 */
export function readRelease(use: JavaScriptUse, isUnread = false): Release {
  const { command, guard, wrappers } = use;
  const { call } = isBypassed(use) ? use : command;
  if (guard && wrappers.length > 0 && call !== use.call) decline('sentElsewhere', guard.read.call);
  const [client, , token] = call.arguments;
  const plain = { anchor: call, replaced: [call], keptRead: guard?.read.call ?? null };
  if (command.op === 'releaseLease' && client && token)
    return {
      ...plain,
      write: (_, subject) =>
        'lease' in subject ? [replaceRange(call, [client.range[0], token.range[1]], subject.lease)] : [],
    };
  if (command.keys.length !== 1 || !['del', 'delex', 'script'].includes(command.op) || !onlyDeletes(command))
    decline('notPlainRelease', call);
  identifyClient(command, call !== command.call);
  if (isOptionalChain(call)) decline('otherClient', call);
  const writeCall = (names: Names, subject: Subject, before: string, isRead: boolean): string => {
    const throws = isErrorHandled(call) && (!chainedCall(call) || hasCatch(call));
    if ('lease' in subject && !throws && (subject.isHeld || !isRead))
      return `${subject.lease}${subject.isHeld ? '.' : '?.'}release()`;
    const operands = [command.receiver, ...command.keys].flatMap((node) => (node ? textOf(node) : []));
    const args = 'lease' in subject ? [subject.lease] : [...operands, subject.token];
    return formatCall(call, before, names.import(call, 'releaseLease'), [
      ...args,
      ...(throws ? [['throws: true']] : []),
    ]);
  };
  const { removable, branch, test } = guard ?? {};
  const check =
    removable && branch && test?.node.parent === branch && findPlainCheck(branch, replyNode(call));
  if (!check)
    return {
      ...plain,
      write: (names, subject) =>
        isUnread || isDropped(call)
          ? [replace(call, writeCall(names, subject, textBefore(call), !!chainedCall(call)))]
          : readOutcome(call, (before) => writeCall(names, subject, before, true)),
    };
  return {
    anchor: removable[0] ?? check[0],
    replaced: [...removable, ...check],
    keptRead: null,
    write: (names, subject) => [
      ...removable.map(removeRead),
      ...replaceKeepingComments(check, `await ${writeCall(names, subject, 'await ', false)};`),
    ],
  };
}

/** True for a generic `cache.del(key)` whose call can be replaced, because it does nothing but send the DEL. */
export function isBypassed({ call, command, wrappers }: JavaScriptUse): boolean {
  const fn = functionOf(command.call);
  return (
    command.op === 'del' && wrappers.length === 1 && !!fn && onlyForwards(fn, command) && isDropped(call)
  );
}

function hasCatch(call: CallExpression): boolean {
  const next = chainedCall(call);
  return !!next && (calleeName(next) === 'catch' || next.arguments.length > 1 || hasCatch(next));
}

/** The code that read the 1 or 0 of the command reads `released`. Where it needs the number, it still gets one. */
function readOutcome(call: CallExpression, write: (before: string) => string): DraftEdit[] {
  const reply = replyNode(call);
  const edits = catchObstacle(() =>
    reply === call ? readInCallback(call, write) : readAwaited(reply, write),
  );
  if (edits && !(edits instanceof Obstacle)) return edits;
  const release = write(textBefore(call));
  return reply.type === 'AwaitExpression'
    ? [replaceOperand(reply, `(await ${release}).released ? 1 : 0`)]
    : [replace(call, `${release}.then(({ released }) => (released ? 1 : 0))`)];
}

const patternFor = ({ name }: Variable): string =>
  name === 'released' ? '{ released }' : `{ released: ${name} }`;

function readInCallback(call: CallExpression, write: (before: string) => string): DraftEdit[] | null {
  const next = chainedCall(call);
  const [callback] = next && calleeName(next) === 'then' ? next.arguments : [];
  const [parameter] = callback && 'params' in callback ? callback.params : [];
  const variable = parameter && bindingOf(parameter);
  if (!variable || isReassigned(variable)) return null;
  return [
    replace(call, write(textBefore(call))),
    replaceParameter(parameter, patternFor(variable)),
    ...retest(variable, variable.name, [], true),
  ];
}

function readAwaited(reply: Node, write: (before: string) => string): DraftEdit[] | null {
  const test = widenTest(reply);
  const variable = holderOf(test.node);
  const outcome = (): DraftEdit =>
    replace(
      test.node,
      asTest(test, `(await ${write(`${textBefore(test.node)}(await ).released`)}).released`),
    );
  if (!variable) return test.node !== reply || isCondition(reply) ? [outcome()] : null;
  const declarator = findDeclarator(variable, { ...test, isPositive: true });
  // A variable that is assigned later may still be undefined where it is compared.
  if (declarator.init !== test.node || !test.isPositive) return test.node === reply ? null : [outcome()];
  const target = `${patternFor(variable)} = await `;
  return [
    replace(declarator, target + write(textBefore(declarator) + target)),
    ...retest(variable, variable.name, [], true),
  ];
}
