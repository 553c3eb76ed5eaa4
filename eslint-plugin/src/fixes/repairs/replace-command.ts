/** Puts a new command in the place of an old one, so that the code around it keeps working. */
import { isFunction } from 'lockproof-engine/syntax';
import { findAwaitingStatement } from '../../project/description/uses/check-branches.ts';
import { isDropped } from '../../semantic/flow/reply-uses.ts';
import { isTypeScript, textOf } from '../../semantic/sources.ts';
import { isCallback } from '../../semantic/syntax/ast.ts';
import type { CallExpression, Node } from '../../support/types.ts';
import { giveUp, type Change } from './step.ts';
import { block, changeRange, copyOf, indent, replace, replaceStatement, rewriteRange } from './syntax.ts';
import type { StepWriter } from './writer.ts';

export function findCallback({ arguments: args }: CallExpression): Node | null {
  const last = args.at(-1);
  return last && args.length > 1 && isCallback(last) ? last : null;
}

const withCallback = (send: string, callback: string): string => `${send.slice(0, -1)}, ${callback}`;

/** The new command, with the old one's callback. */
export function keepCallback(call: CallExpression, send: string): Change {
  const callback = findCallback(call);
  if (!callback) return replace(call, send);
  const hasBlock = isFunction(callback) && callback.body.type === 'BlockStatement';
  const end = hasBlock ? callback.body.range[0] + 1 : call.range[1];
  const head = rewriteRange(call, [callback.range[0], end], []).text;
  return changeRange(call, [call.range[0], end], withCallback(send, head));
}

export interface Check {
  /** The name that the reply gets. */
  readonly name: string;
  /** The statements that run if the reply is 0 or null. */
  readonly onFailure: readonly string[];
  readonly needsCallback?: boolean | undefined;
}

export function writeIf(test: string, lines: readonly string[]): string {
  const [line = ''] = lines;
  const isShort = lines.length === 1 && !/^\/\/|\n/.test(line) && test.length + line.length < 70;
  return isShort ? `if (${test}) ${line}` : block(`if (${test})`, lines);
}

/** Replaces a statement that only awaits a command by a test of the new command's reply. */
export const testAwaited = (statement: Node, send: string, onFailure: readonly string[]): Change =>
  replaceStatement(statement, [writeIf(`!(await ${send})`, onFailure)]);

function checkInCallback(writer: StepWriter, call: CallExpression, send: string, check: Check): Change {
  const callback = findCallback(call);
  const own = callback && isFunction(callback) ? callback : null;
  const [error = '', reply = ''] = ['error', check.name].map((wanted, index) => {
    const parameter = own?.params[index];
    if (!parameter) return writer.names.declare(call, wanted);
    return parameter.type === 'Identifier' ? parameter.name : giveUp('a pattern in a callback');
  });
  const parameters = [error, reply].map((name, index) =>
    own?.params[index] ? copyOf(own.params[index]) : name,
  );
  const list = `(${parameters.join(', ')})`;
  const head = `${own?.async ? 'async ' : ''}${own?.type === 'FunctionExpression' ? `function ${list}` : `${list} =>`}`;
  const test = writeIf(`!${error} && !${reply}`, check.onFailure);
  const opening = withCallback(send, `${head} {\n${indent(test)}`);
  if (own?.body.type === 'BlockStatement')
    return changeRange(call, [call.range[0], own.body.range[0] + 1], opening);
  const rest = own
    ? `${copyOf(own.body)};`
    : callback && `if (${textOf(callback)}) ${textOf(callback)}(${error}, ${reply});`;
  return replace(call, [opening, ...(rest ? [indent(rest)] : []), '})'].join('\n'));
}

/** The new command with a test of its reply. Code that uses the reply still gets it. */
export function checkReply(writer: StepWriter, call: CallExpression, send: string, check: Check): Change {
  if (findCallback(call) ?? check.needsCallback) return checkInCallback(writer, call, send, check);
  const statement = findAwaitingStatement(call);
  if (statement) return testAwaited(statement, send, check.onFailure);
  const name = writer.names.declare(call, check.name);
  const result = isDropped(call) ? [] : [`return ${isTypeScript(call) ? `Number(${name})` : name};`];
  const handler = block(`(${name}) =>`, [writeIf(`!${name}`, check.onFailure), ...result]);
  return replace(call, `${send}.then(${handler})`);
}
