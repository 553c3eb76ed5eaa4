/** The operands and replies of commands that a function such as `cache.del(key)` forwards for any key. */
import { functionOf } from '../../../semantic/ast.js';
import { replyNode } from '../../../semantic/commands.js';
import { resolve } from '../../../semantic/values.js';
import type { Node } from '../../../support/types.js';
import { qualifiedNameOf } from '../../../semantic/built-ins.js';
import { isEmptyValue } from '../../../semantic/definitions.js';
import { asParameter, resultsOf, type Invocation } from '../../../semantic/functions.js';
import { readsOfReply, testsPresence } from '../../../semantic/reply-uses.js';
import type { CallStack } from '../../../semantic/strings.js';
import type { JavaScriptUse } from './uses.js';
import { restIndexOf } from '../../../project/key-search/keys.js';

/** Translates an operand of a command to the argument that a wrapper's caller passes for it. */
export function liftOperand(operand: Node | null | undefined, wrappers: CallStack): Node | null {
  return wrappers.reduce<Node | null>((node, call) => node && argumentFor(node, call), operand ?? null);
}

/** A rest parameter stands for its argument only if that is the only one. */
function argumentFor(parameter: Node, { arguments: args }: Invocation): Node | null {
  const rest = restIndexOf(parameter);
  const argument = args[rest === args.length - 1 ? rest : (asParameter(parameter)?.index ?? -1)];
  return argument && argument.type !== 'SpreadElement' ? argument : null;
}

/** A wrapper that parses the value compares something else than Redis would. */
export function returnsRawValue({ wrappers, command }: JavaScriptUse): boolean {
  const fn = functionOf(command.call);
  return (
    wrappers.length === 0 ||
    (wrappers.length === 1 &&
      !!fn &&
      resultsOf(fn).every((result) => isEmptyValue(result) || result === replyNode(command.call)))
  );
}

/** A GET behind a wrapper that parses it may throw on a token, even if its caller only tests for presence. */
export const parsesValue = (use: JavaScriptUse): boolean =>
  use.command.op === 'get' &&
  !returnsRawValue(use) &&
  [use.command.call, ...use.wrappers.slice(0, -1)]
    .flatMap((call) => (call.type === 'CallExpression' ? readsOfReply(call) : []))
    .some((read) => !testsPresence(read) && !PASSES_ON.has(read.parent?.type ?? ''));

const PASSES_ON = new Set([
  'ArrowFunctionExpression',
  'ConditionalExpression',
  'LogicalExpression',
  'ReturnStatement',
]);

/** The `value` of a wrapper that stores `JSON.stringify(value)`. */
export function serialisedOperandOf({
  command: { value },
  wrappers,
}: Pick<JavaScriptUse, 'command' | 'wrappers'>): Node | null {
  const node = value && wrappers.length > 0 ? resolve(value) : null;
  const isJson = node?.type === 'CallExpression' && qualifiedNameOf(node.callee) === 'JSON.stringify';
  return isJson && node.arguments.length === 1 ? (node.arguments[0] ?? null) : null;
}
