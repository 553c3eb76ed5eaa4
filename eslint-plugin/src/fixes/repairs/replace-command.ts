/** Puts a new command in the place of an old one, so that the code around it keeps working. */
import { contains, isFunction } from 'lockproof-engine/syntax';
import { idOfLocation } from '../../project/verdict/fragments.js';
import { calledOn, functionOf, isCallback, unwrap, wrapped } from '../../semantic/syntax/ast.js';
import { replyNode } from '../../semantic/redis/commands.js';
import { isDropped } from '../../semantic/flow/reply-uses.js';
import { fileOf, isTypeScript, sourceOf, textOf } from '../../semantic/sources.js';
import { importOf } from '../../semantic/resolution/values.js';
import { getOrInsert } from '../../support/groups.js';
import type { CallExpression, Node } from '../../support/types.js';
import type { Site } from './sites.js';
import { giveUp, sentences, type Change } from './step.js';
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
import { STEPS } from './texts.js';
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
  const statement = awaitingStatement(call);
  if (statement) return testAwaited(statement, send, check.onFailure);
  const name = writer.names.declare(call, check.name);
  const result = isDropped(call) ? [] : [`return ${isTypeScript(call) ? `Number(${name})` : name};`];
  const handler = block(`(${name}) =>`, [writeIf(`!${name}`, check.onFailure), ...result]);
  return replace(call, `${send}.then(${handler})`);
}

/** Makes a wrapper's copy answer whether its new command has succeeded. */
export function returnOutcome(call: CallExpression, send: string): Change[] {
  const [fn, { parent }] = [functionOf(call), replyNode(call)];
  const statement = parent?.type === 'ReturnStatement' ? parent : awaitingStatement(call);
  const outcome = fn?.async ? `Boolean(await ${send})` : `${send}.then(Boolean)`;
  if (!statement && parent !== fn) giveUp('a wrapper that uses the reply');
  const change = statement ? replace(statement, `return ${outcome};`) : replace(replyNode(call), outcome);
  return [change, ...(fn?.returnType ? [replace(fn.returnType, '')] : [])];
}

const MAX_COPIED_LINES = 20;

/**
 * Other keys go through a general wrapper too, so the lock gets a copy of it. Returns the change that makes the lock's call use that.
 * @param listChanges what differs in the copy, apart from its name
 */
export function copyWrapper(
  writer: StepWriter,
  { call, own, record }: Site,
  suffix: string,
  listChanges: () => Change[],
): Change {
  const wrapper = functionOf(call);
  if (!wrapper || findCallback(call) || textOf(wrapper).split('\n').length > MAX_COPIED_LINES)
    giveUp('the wrapper');
  const { whole, name } = findDefinition(wrapper) ?? giveUp('a wrapper without a name');
  const callee = unwrap(own.callee);
  const called = callee.type === 'MemberExpression' ? callee.property : callee;
  if (textOf(called) !== textOf(name)) giveUp('several layers of wrappers');
  const copy = getOrInsert(writer.copies, idOfLocation(record), () => {
    const newName = writer.names.declare(sourceOf(name).ast, textOf(name) + suffix);
    if (writer.readText(fileOf(name).path).includes(newName)) giveUp('a member with the name of the copy');
    const code = copyOf(whole, replace(name, newName), ...listChanges());
    const separator = whole.type === 'Property' ? ',\n' : '\n';
    const isMember = 'key' in whole;
    const isExported = whole.type === 'ExportNamedDeclaration' || whole.type === 'ExpressionStatement';
    const isLocal = !calledOn(own) && !!whole.parent && contains(whole.parent, wrapped(own));
    const text = sentences(STEPS.copyWrapper, !isMember && !isExported && !isLocal && STEPS.exportCopy);
    writer.write(insert(whole, whole.range[0], code + separator), text, { wrapper: textOf(name) });
    return newName;
  });
  if (calledOn(own) || fileOf(callee).path === fileOf(name).path) return replace(called, copy);
  const { module } = importOf(callee) ?? giveUp('the import of a wrapper');
  return replace(called, writer.import(callee, copy, module));
}
