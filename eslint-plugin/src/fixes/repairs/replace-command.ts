/** Puts a new command in the place of an old one, so that the code around it keeps working. */
import { contains, isFunction } from 'lockproof-engine/syntax';
import { calledOn, functionOf, isCallback, unwrap, wrapped } from '../../semantic/ast.js';
import { replyNode } from '../../semantic/commands.js';
import { isDropped } from '../../semantic/reply-uses.js';
import { fileOf, isTypeScript, textOf } from '../../semantic/sources.js';
import { importOf } from '../../semantic/values.js';
import type { CallExpression, FunctionNode, Node } from '../../support/types.js';
import type { Site } from './sites.js';
import { giveUp, type Change } from './step.js';
import {
  awaitingStatement,
  block,
  changeRange,
  copyOf,
  findDefinition,
  indent,
  insert,
  replace,
  replaceStatement,
  rewriteRange,
} from './syntax.js';
import { COMMAND_STEPS as STEPS } from './texts.js';
import type { StepWriter } from './writer.js';

export function findCallback({ arguments: args }: CallExpression): Node | null {
  const last = args.at(-1);
  return last && args.length > 1 && isCallback(last) ? last : null;
}

const withCallback = (send: string, callback: string): string => `${send.slice(0, -1)}, ${callback}`;

/** The new command, with the old one's callback. */
export function keepCallback(call: CallExpression, send: string): Change {
  const callback = findCallback(call);
  if (!callback) return replace(call, send);
  const end =
    isFunction(callback) && callback.body.type === 'BlockStatement'
      ? callback.body.range[0] + 1
      : call.range[1];
  const head = rewriteRange(call, [callback.range[0], end], []).text;
  return changeRange(call, [call.range[0], end], withCallback(send, head));
}

export interface Check {
  /** For the reply. */
  readonly name: string;
  /** The statements that run if the reply is 0 or null. */
  readonly onFailure: readonly string[];
  readonly needsCallback?: boolean;
}

export function writeIf(test: string, lines: readonly string[]): string {
  const [line = ''] = lines;
  const isShort = lines.length === 1 && !/^\/\/|\n/.test(line) && test.length + line.length < 70;
  return isShort ? `if (${test}) ${line}` : block(`if (${test})`, lines);
}

function checkInCallback(writer: StepWriter, call: CallExpression, send: string, check: Check): Change {
  const callback = findCallback(call);
  const own = callback && isFunction(callback) ? callback : null;
  const [error = '', reply = ''] = ['error', check.name].map((wanted, index) => {
    const parameter = own?.params[index];
    if (!parameter) return writer.declare(call, wanted);
    return parameter.type === 'Identifier' ? parameter.name : giveUp('a pattern in a callback');
  });
  const parameters = [error, reply].map((name, index) =>
    own?.params[index] ? copyOf(own.params[index]) : name,
  );
  const list = `(${parameters.join(', ')})`;
  const head = `${own?.async ? 'async ' : ''}${own?.type === 'FunctionExpression' ? `function ${list}` : `${list} =>`}`;
  const test = writeIf(`!${error} && !${reply}`, check.onFailure);
  if (own?.body.type === 'BlockStatement')
    return changeRange(
      call,
      [call.range[0], own.body.range[0] + 1],
      withCallback(send, `${head} {\n${indent(test)}`),
    );
  const rest = own
    ? `${copyOf(own.body)};`
    : callback && `if (${textOf(callback)}) ${textOf(callback)}(${error}, ${reply});`;
  return replace(call, withCallback(send, `${block(head, rest ? [test, rest] : [test])})`));
}

/** The new command with a test of its reply. Code that uses the reply still gets it. */
export function checkReply(writer: StepWriter, call: CallExpression, send: string, check: Check): Change {
  if (findCallback(call) ?? check.needsCallback) return checkInCallback(writer, call, send, check);
  const statement = awaitingStatement(call);
  if (statement) return replaceStatement(statement, [writeIf(`!(await ${send})`, check.onFailure)]);
  const name = writer.declare(call, check.name);
  const result = isDropped(call) ? [] : [`return ${isTypeScript(call) ? `Number(${name})` : name};`];
  return replace(
    call,
    `${send}.then(${block(`(${name}) =>`, [writeIf(`!${name}`, check.onFailure), ...result])})`,
  );
}

/** Makes a wrapper's copy answer whether its new command has succeeded. */
export function returnOutcome(call: CallExpression, send: string): Change[] {
  const [fn, { parent }] = [functionOf(call), replyNode(call)];
  const statement = parent?.type === 'ReturnStatement' ? parent : awaitingStatement(call);
  const outcome = fn?.async ? `Boolean(await ${send})` : `${send}.then(Boolean)`;
  const change = statement
    ? replace(statement, `return ${outcome};`)
    : parent === fn
      ? replace(replyNode(call), outcome)
      : giveUp('a wrapper that uses the reply');
  return [change, ...(fn?.returnType ? [replace(fn.returnType, '')] : [])];
}

const MAX_COPIED_LINES = 20;

export function findWrapper({ call }: Site): FunctionNode {
  const fn = functionOf(call);
  return fn && !findCallback(call) && textOf(fn).split('\n').length <= MAX_COPIED_LINES
    ? fn
    : giveUp('the wrapper');
}

const copies = new WeakMap<StepWriter, Map<Node, string>>();

/**
 * Other keys go through a general wrapper too, so the lock gets a copy of it. Returns the change that makes the lock's call use that.
 * @param listChanges what differs in the copy, apart from its name
 */
export function copyWrapper(
  writer: StepWriter,
  site: Site,
  suffix: string,
  listChanges: () => Change[],
): Change {
  const { whole, name } = findDefinition(findWrapper(site)) ?? giveUp('a wrapper without a name');
  const callee = unwrap(site.own.callee);
  const called = callee.type === 'MemberExpression' ? callee.property : callee;
  if (textOf(called) !== textOf(name)) giveUp('several layers of wrappers');
  const known = copies.get(writer) ?? new Map<Node, string>();
  copies.set(writer, known);
  const isMember = 'key' in whole;
  let copy = known.get(site.call);
  if (!copy) {
    copy = writer.declare(fileOf(name).sourceCode.ast, textOf(name) + suffix);
    known.set(site.call, copy);
    if (writer.readText(fileOf(name).path).includes(copy)) giveUp('a member with the name of the copy');
    const { text } = rewriteRange(whole, whole.range, [replace(name, copy), ...listChanges()]);
    const isProperty = whole.type === 'Property';
    const isExported = whole.type === 'ExportNamedDeclaration' || whole.type === 'ExpressionStatement';
    const isLocal = !calledOn(site.own) && !!whole.parent && contains(whole.parent, wrapped(site.own));
    const parts = [STEPS.copyWrapper, !isMember && !isExported && !isLocal && STEPS.exportCopy];
    writer.write(insert(whole, whole.range[0], `${text}${isProperty ? ',' : ''}\n`), parts, {
      wrapper: textOf(name),
    });
  }
  if (calledOn(site.own) || fileOf(callee).path === fileOf(name).path) return replace(called, copy);
  return replace(
    called,
    writer.import(callee, copy, importOf(callee)?.module ?? giveUp('the import of a wrapper')),
  );
}
