/** Code that reacts to a lost lease: a warning after a release, an error after a renewal. */
import { outlineScript } from 'lockproof-engine/lua';
import { isFunction } from 'lockproof-engine/syntax';
import type { JavaScriptUse } from '../../../../project/description/uses/index.js';
import { calleeName, isOptionalChain } from '../../../../semantic/ast.js';
import { replyNode } from '../../../../semantic/commands.js';
import { chainedCall, resultsOf } from '../../../../semantic/functions.js';
import { isTypeScript, textOf } from '../../../../semantic/sources.js';
import { statementsIn } from '../../../../semantic/statements.js';
import type { CallExpression, Node } from '../../../../support/types.js';
import { decline, type DraftEdit } from '../../../plan/draft.js';
import {
  append,
  block,
  ifStatement,
  insertAfter,
  insertBefore,
  lines,
  prepend,
  replaceRange,
  replaceStatement,
  stringLiteral,
} from '../../text/edits.js';
import { writeWarning } from '../../text/logger.js';
import type { Names } from '../../text/names.js';
import { mayLackPromise } from '../channel.js';
import type { StepDown } from '../match/step-down.js';
import type { WorkEnd, WorkFailure } from '../match/work-failure.js';
import { unquotedTextOf, type TokenRef } from '../token-ref.js';
import type { Target } from './atomic-call.js';

/** @param key an expression, or the name of a variable that the fix declares */
export function writeLossWarning(
  at: Node,
  key: Node | string | null,
  action: 'release' | 'renewal' = 'release',
): string {
  const name = typeof key === 'string' ? `\${${key}}` : key && writeKeyInMessage(key);
  return writeWarning(
    at,
    name
      ? `\`${name.startsWith('lock') ? '' : 'Lock '}${name} expired before ${action}\``
      : stringLiteral(at, `Lock expired before ${action}`),
  );
}

/** The key as a part of a template. Null if it is too long for a message, or evaluating it again may have an effect. */
function writeKeyInMessage(key: Node): string | null {
  const isName = (node: Node): boolean =>
    node.type === 'MemberExpression'
      ? !node.computed && isName(node.object)
      : node.type === 'Identifier' || node.type === 'ThisExpression';
  if (key.type !== 'TemplateLiteral') return isName(key) ? `\${${textOf(key)}}` : null;
  return key.loc.start.line === key.loc.end.line && key.expressions.every(isName)
    ? textOf(key).slice(1, -1)
    : null;
}

/** A call that `?.` has skipped replies nothing. */
export const writeIsFailure = (call: CallExpression, reply: string): string =>
  isOptionalChain(call) ? `${reply} === 0` : `!${reply}`;

/** Runs a statement if a call whose reply was dropped reports failure. The call itself stays as it is. */
export function checkReply(
  names: Names,
  call: CallExpression,
  flag: string,
  onLoss: string,
  writeTest = (name: string): string => writeIsFailure(call, name),
): DraftEdit[] {
  if (mayLackPromise(call)) decline('answersCallback', call);
  const caught = findSilentCatch(call);
  const reply = replyNode(caught ?? call);
  const statement = reply.parent;
  if (reply.type !== 'AwaitExpression' || statement?.type !== 'ExpressionStatement') {
    return [
      append(
        call,
        `.then(${block(`(${flag}${isTypeScript(call) ? ': unknown' : ''}) =>`, ifStatement(call, writeTest(flag), onLoss))})`,
      ),
    ];
  }
  const name = names.declare(statement.parent, flag);
  const check = ifStatement(statement, (caught ? `${name} !== undefined && ` : '') + writeTest(name), onLoss);
  const hasOwnLine =
    statementsIn(statement.parent) && statement.loc.start.line > statement.parent.loc.start.line;
  return hasOwnLine
    ? [prepend(statement, `const ${name} = `), insertAfter(statement, check)]
    : [replaceStatement(statement, lines(`const ${name} = ${textOf(reply)};`, check))];
}

/** The `.catch(() => {})` behind a call. Its result tells an error from any reply. */
function findSilentCatch(call: CallExpression): CallExpression | null {
  const next = chainedCall(call);
  const [handler] = next && calleeName(next) === 'catch' ? next.arguments : [];
  return handler && isFunction(handler) && resultsOf(handler).length === 0 ? next : null;
}

interface LossHandler {
  /** The statement to run when the command fails. */
  readonly statement: string;
  readonly edits: readonly DraftEdit[];
}

export function writeWorkFailure(failure: WorkFailure, names: Names, renewal: Node): LossHandler {
  const fail = `throw new Error(${stringLiteral(renewal, 'the lock was lost')});`;
  if (failure.kind === 'return')
    return { statement: lines(writeLossWarning(renewal, null, 'renewal'), 'return;'), edits: [] };
  if (failure.kind !== 'flag') return { statement: fail, edits: [] };
  const { start, end } = failure;
  const flag = names.declare(start.parent ?? start, 'isLost');
  return {
    statement: `${flag} = true;`,
    edits: [
      insertBefore(start, `let ${flag} = false;`),
      ...insertAtEnd(end, names, ifStatement(end.statement, flag, fail)),
    ],
  };
}

export function writeStepDown({ action, leaves }: StepDown): string {
  const code =
    'flag' in action
      ? `${textOf(action.flag)} = false`
      : (action.isAsync ? 'await ' : '') + textOf(action.call);
  return lines(`${code};`, ...(leaves ? ['return;'] : []));
}

function insertAtEnd({ position, statement }: WorkEnd, names: Names, code: string): DraftEdit[] {
  if (position !== 'withinReturn')
    return [(position === 'after' ? insertAfter : insertBefore)(statement, code)];
  const [result, [start]] = [names.declare(statement.parent ?? statement, 'result'), statement.range];
  return [
    replaceRange(statement, [start, start + 'return'.length], `const ${result} =`),
    insertAfter(statement, lines(code, `return ${result};`)),
  ];
}

/** Records a lost lease after the user's own release script, if its reply is dropped. */
export function checkScriptReply(
  { names }: Pick<Target, 'names'>,
  { call, command, key }: JavaScriptUse,
  token: TokenRef,
): DraftEdit[] {
  const reply = replyNode(call);
  const statement = reply.type === 'AwaitExpression' ? reply.parent : null;
  if (
    statement?.type !== 'ExpressionStatement' ||
    !statementsIn(statement.parent) ||
    !outlineScript(command.script?.text ?? '')?.returnsCount
  )
    return [];
  const name = names.declare(statement.parent, 'released');
  const test = `${token.isNullable ? `${unquotedTextOf(token)} && ` : ''}${name} === 0`;
  return [
    prepend(statement, `const ${name} = `),
    insertAfter(statement, ifStatement(statement, test, writeLossWarning(call, key))),
  ];
}
