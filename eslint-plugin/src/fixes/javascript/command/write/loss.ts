/** Code that reacts to a lost lease: a warning after a release, an error after a renewal. */
import { outlineScript } from 'lockproof-engine/lua';
import { isFunction } from 'lockproof-engine/syntax';
import { findAwaitingStatement } from '../../../../project/description/uses/check-branches.ts';
import type { JavaScriptUse } from '../../../../project/description/uses/index.ts';
import { calleeName, isOptionalChain } from '../../../../semantic/syntax/ast.ts';
import { chainedCall, resultsOf } from '../../../../semantic/syntax/functions.ts';
import { isTypeScript, textOf } from '../../../../semantic/sources.ts';
import { statementsIn } from '../../../../semantic/syntax/statements.ts';
import type { CallExpression, Node, TSESTree } from '../../../../support/types.ts';
import { decline, type DraftEdit } from '../../../draft/index.ts';
import {
  block,
  ifStatement,
  insertAfter,
  insertAt,
  insertBefore,
  lines,
  prepend,
  replaceStatement,
  stringLiteral,
} from '../../text/edits.ts';
import { writeWarning } from '../../text/logger.ts';
import type { Names } from '../../text/names.ts';
import { mayLackPromise } from '../channel.ts';
import type { WorkFailure } from '../match/work-failure.ts';
import { unquotedTextOf, type TokenRef } from '../token-ref.ts';

type UseRole = JavaScriptUse['role'];

/** @param key an expression, or the name of a variable that the fix declares */
export function writeLossWarning(at: Node, key: Node | string | null, role: UseRole = 'release'): string {
  const name =
    typeof key === 'string' ? (/^`(.*)`$/s.exec(key)?.[1] ?? `\${${key}}`) : key && writeKeyInMessage(key);
  const loss = `expired before ${role === 'release' ? 'release' : 'renewal'}`;
  if (!name) return writeWarning(at, stringLiteral(at, `Lock ${loss}`));
  return writeWarning(at, `\`${name.startsWith('lock') ? '' : 'Lock '}${name} ${loss}\``);
}

/** The name for a variable that says whether the command has succeeded. */
export const nameOutcome = (role: UseRole): string => (role === 'release' ? 'released' : 'renewed');

const SECOND_NAMES: Partial<Record<string, string>> = { released: 'wasReleased', renewed: 'wasRenewed' };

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
  const statement = findAwaitingStatement(caught ?? call);
  if (!statement) {
    const parameter = `(${flag}${isTypeScript(call) ? ': unknown' : ''}) =>`;
    const link = findBrokenLink(call);
    const then = `.then(${block(parameter, ifStatement(link ?? call, writeTest(flag), onLoss, 1))})`;
    return [insertAt(link ?? call, call.range[1], link ? lines('', then) : then)];
  }
  const name = names.declare(statement.parent, flag, SECOND_NAMES[flag] ?? flag);
  const check = ifStatement(statement, (caught ? `${name} !== undefined && ` : '') + writeTest(name), onLoss);
  return hasOwnLine(statement)
    ? [prepend(statement, `const ${name} = `), insertAfter(statement, check)]
    : [replaceStatement(statement, lines(`const ${name} = ${textOf(statement.expression)};`, check))];
}

/** The method of a call, if it starts a line of a chain. The next link then gets a line too. */
export const findBrokenLink = ({ callee }: CallExpression): Node | null =>
  callee.type === 'MemberExpression' && callee.object.loc.end.line < callee.property.loc.start.line
    ? callee.property
    : null;

const hasOwnLine = ({ loc, parent }: TSESTree.Statement): boolean =>
  !!statementsIn(parent) && loc.start.line > parent.loc.start.line;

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

export function writeWorkFailure(
  failure: WorkFailure,
  names: Names,
  renewal: Node,
  { isLogged = false } = {},
): LossHandler {
  const exit =
    (failure.kind === 'flag' ? failure.exit : failure.kind) === 'return'
      ? lines(...(isLogged ? [] : [writeLossWarning(renewal, null, 'renew')]), 'return;')
      : `throw new Error(${stringLiteral(renewal, 'the lock was lost')});`;
  if (failure.kind !== 'flag') return { statement: exit, edits: [] };
  const { start, steps } = failure;
  const flag = names.declare(start.parent ?? start, 'isLost');
  const tests =
    steps.length > 0
      ? steps.map((step) => insertBefore(step, ifStatement(step, flag, exit)))
      : [insertAfter(start, ifStatement(start, flag, exit))];
  return { statement: `${flag} = true;`, edits: [insertBefore(start, `let ${flag} = false;`), ...tests] };
}

/** Records a lost lease after the user's own release script, if its reply is dropped. */
export function checkScriptReply(
  names: Names,
  { call, command, key }: JavaScriptUse,
  token: TokenRef,
): DraftEdit[] {
  const statement = findAwaitingStatement(call);
  const returnsCount = outlineScript(command.script?.text ?? '')?.returnsCount;
  if (!statement || !hasOwnLine(statement) || !returnsCount) return [];
  const held = token.isNullable ? `${unquotedTextOf(token)} && ` : '';
  return checkReply(names, call, 'released', writeLossWarning(call, key), (name) => `${held}${name} === 0`);
}
