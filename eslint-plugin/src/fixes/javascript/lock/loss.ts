/** Code that reacts to a lost lease: a warning after a release, an error after a renewal. */
import { calleeName, functionOf, functionsAround, isOptionalChain } from '../../../semantic/ast.js';
import { alwaysExits, ancestorsOf, contains, functionName, propertyName } from 'lockproof-engine/syntax';
import type { CallExpression, Node, TSESTree } from '../../../support/types.js';
import { replyNode } from '../../../semantic/commands.js';
import { isDropped } from '../../../semantic/reply-uses.js';
import { decline, type DraftEdit } from '../../plan/draft.js';
import { isTypeScript, nodesIn, sourceOf, textOf } from '../../../semantic/sources.js';
import {
  append,
  block,
  firstCommonStatement,
  ifStatement,
  insertAfter,
  insertBefore,
  lines,
  prepend,
  replaceRange,
  replaceStatement,
  statementsIn,
  stringLiteral,
} from '../text/edits.js';
import { isLogCall } from '../../../semantic/logging.js';
import { writeWarning } from '../text/logger.js';
import type { Names } from '../text/names.js';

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
  const reply = replyNode(call);
  const statement = reply.parent;
  if (reply.type !== 'AwaitExpression' || statement?.type !== 'ExpressionStatement') {
    if (!isDropped(call)) decline('replyPassedOn', call);
    return [
      append(
        call,
        `.then(${block(`(${flag}${isTypeScript(call) ? ': unknown' : ''}) =>`, ifStatement(call, writeTest(flag), onLoss))})`,
      ),
    ];
  }
  const name = names.declare(statement.parent, flag);
  const check = ifStatement(statement, writeTest(name), onLoss);
  const hasOwnLine =
    statementsIn(statement.parent) && statement.loc.start.line > statement.parent.loc.start.line;
  return hasOwnLine
    ? [prepend(statement, `const ${name} = `), insertAfter(statement, check)]
    : [replaceStatement(statement, lines(`const ${name} = ${textOf(reply)};`, check))];
}

export const writeLossError = (at: Node): string =>
  `throw new Error(${stringLiteral(at, 'the lock was lost')});`;

export interface LossHandler {
  /** The statement to run when a renewal fails. */
  readonly statement: string;
  readonly edits: readonly DraftEdit[];
  /** True if it throws, so that the renewal has to be awaited. */
  readonly throws: boolean;
}

/** Fails the work at once or at its end. Null if the throw has to be deferred and no suitable `try` block encloses the work. */
export function failWorkOnLoss(names: Names, renewal: Node): LossHandler | null {
  const fail = writeLossError(renewal);
  const isTimed = isOnTimer(renewal);
  const swallowing = isTimed ? null : findSwallowingTry(renewal);
  if (!isTimed && !swallowing) return { statement: fail, edits: [], throws: true };
  const work = swallowing ?? findWorkBesideTimer(renewal);
  const start = work && firstCommonStatement([work, renewal]);
  // A handler that undoes or repeats the work would take the error for its failure, although it has succeeded by then.
  if (!work || !start?.parent || (!swallowing && work.handler && !logsAndRethrows(work.handler))) return null;
  const flag = names.declare(start.parent, 'isLost');
  const check = `if (${flag}) ${fail}`;
  const edits = swallowing ? [insertAfter(swallowing, check)] : checkAtEnd(names, work.block, check);
  return (
    edits && {
      statement: `${flag} = true;`,
      throws: false,
      edits: [insertBefore(start, `let ${flag} = false;`), ...edits],
    }
  );
}

const logsAndRethrows = ({ body: { body }, param }: TSESTree.CatchClause): boolean =>
  body.length > 0 &&
  body.every((one) =>
    one === body.at(-1)
      ? one.type === 'ThrowStatement' && !!param && textOf(one.argument) === propertyName(param)
      : one.type === 'ExpressionStatement' && isLogCall(one.expression),
  );

const isTimer = (node: Node): boolean =>
  node.type === 'CallExpression' && /^set(?:Interval|Timeout)$/.test(calleeName(node) ?? '');

/** True if a timer runs the node, directly or by the name of a function around it. */
export function isOnTimer(node: Node): boolean {
  const names = functionsAround(node).map(functionName);
  return nodesIn(sourceOf(node).ast).some(
    (timer) =>
      isTimer(timer) &&
      (contains(timer, node) ||
        nodesIn(timer).some((inner) => inner.type === 'Identifier' && names.includes(inner.name))),
  );
}

const findSwallowingTry = (node: Node): TSESTree.TryStatement | undefined =>
  ancestorsOf(node)
    .filter((one) => one.type === 'TryStatement')
    .findLast(
      (one) =>
        functionOf(one) === functionOf(node) &&
        contains(one.block, node) &&
        one.handler &&
        !alwaysExits(one.handler.body),
    );

const findWorkBesideTimer = (renewal: Node): TSESTree.TryStatement | undefined =>
  functionsAround(renewal)
    .slice(1)
    .flatMap((fn) =>
      nodesIn(fn)
        .filter((node) => node.type === 'TryStatement')
        .filter((node) => node.finalizer && functionOf(node) === fn && node.range[1] > renewal.range[1]),
    )[0];

/** In a variable, an object literal loses the narrow types that a declared or contextual result would give it. */
function mayBeStored(result: TSESTree.ReturnStatement): boolean {
  const fn = functionOf(result);
  return (
    result.argument?.type === 'ObjectExpression' &&
    (!isTypeScript(result) || (fn?.type === 'FunctionDeclaration' && !fn.returnType))
  );
}

/** Null if the block ends in a promise that is not awaited, or in a result that cannot wait in a variable. */
function checkAtEnd(names: Names, work: TSESTree.BlockStatement, check: string): DraftEdit[] | null {
  const last = work.body.at(-1);
  if (!last || last.type === 'ThrowStatement') return null;
  if (last.type !== 'ReturnStatement') return [insertAfter(last, check)];
  if (last.argument?.type === 'CallExpression') return null;
  if (!nodesIn(last).some(({ type }) => type === 'AwaitExpression')) return [insertBefore(last, check)];
  if (last.argument?.type !== 'AwaitExpression' && !mayBeStored(last)) return null;
  const result = names.declare(work, 'result');
  return [
    replaceRange(last, [last.range[0], last.range[0] + 'return'.length], `const ${result} =`),
    insertAfter(last, lines(check, `return ${result};`)),
  ];
}
