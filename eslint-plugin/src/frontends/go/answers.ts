/** Answers of Redis clients: go-redis hands on a command that is asked for its value and its error, others bring both at once. */
import type { Node as Syntax } from 'web-tree-sitter';
import type { Node } from '../../types.js';
import { radixCall } from './radix.js';
import { behind, originOf } from './origins.js';
import { ANSWERS, CONVERTS, NIL, type Question } from './clients.js';
import { isOwnCall, methodOf, sending } from './commands.js';
import { expression } from './expressions.js';
import { type GoFile } from './file.js';
import { libraryCall } from './libraries.js';
import { argumentsOf, field } from '../syntax.js';

/** What Go code asks of an answer: the value, the error, or both. */
export interface Answer {
  readonly value: Node;
  /** Null for a bare call: what it brings depends on who asks. */
  readonly asks: Question | null;
  readonly failsOnNil: boolean;
}

export function answerOf(node: Syntax, file: GoFile): Answer | null {
  const byLibrary = isOwnCall(node, file) ? null : libraryCall(node, file);
  if (byLibrary) return { value: byLibrary, asks: null, failsOnNil: true };
  const byRadix = radixCall(node, file);
  if (byRadix) return { value: byRadix, asks: 'value', failsOnNil: false };
  const own = sending(node, file);
  if (own) return { value: own.node, asks: null, failsOnNil: false };
  const converted = CONVERTS.test(field(node, 'function')?.text ?? '') ? argumentsOf(node)[0] : undefined;
  const inner = converted && answerOf(converted, file);
  if (inner) return { ...inner, failsOnNil: true };
  // `redis.String(reply, err)`
  if (converted) return { value: expression(converted, file), asks: 'both', failsOnNil: true };
  const method = methodOf(node, file);
  if (method?.args.length !== 0) return null;
  const asks = ANSWERS[method.name];
  if (!asks) return null;
  const sent = sending(method.on, file);
  if (sent) return { value: sent.node, asks, failsOnNil: sent.failsOnNil };
  // `func take(…) *redis.BoolCmd`, and then `take(…).Val()`
  const made = field(method.on, 'function')?.text.split('.').at(-1) ?? '';
  const command = method.on.type === 'call_expression' ? file.commands.get(made) : undefined;
  // SETNX answers no, and all others nothing.
  if (command) return { value: expression(method.on, file), asks, failsOnNil: command !== 'BoolCmd' };
  return keptAnswer(method.on, asks, file);
}

/** `cmd := client.SetNX(…)`, and then `cmd.Val()` */
function keptAnswer(name: Syntax, asks: Question, file: GoFile): Answer | null {
  if (name.type !== 'identifier' || isErrorName(name.text)) return null;
  const call = behind(name, file);
  const sent = sending(call, file);
  const isCalledSo = /cmd|res|ret|reply/i.test(name.text) || originOf(name, file)?.type.endsWith('Cmd');
  if (!sent && !isCalledSo) return null;
  const kept = expression(name, file);
  const value = sent && isQueued(call, file) ? file.tree.read(name, kept, `reply@${call.startIndex}`) : kept;
  return { value, asks, failsOnNil: sent?.failsOnNil ?? false };
}

/** A command in a pipeline has its answer once all are sent. */
function isQueued(call: Syntax, file: GoFile): boolean {
  const on = methodOf(call, file)?.on;
  const origin = on && originOf(on, file);
  return /Pipeline(?:r|\(\))$/.test(origin?.value?.text ?? origin?.type ?? '');
}

export const isErrorName = (name: string): boolean => /^err|err(?:or)?$/i.test(name);

/** What a house's own client brings where one value is wanted, and that is an error: `err := cache.Del(key)`. */
export function onlyError(node: Syntax, file: GoFile): Node | null {
  const answer = answerOf(node, file);
  if (answer?.asks !== null) return null;
  if (!/^setnx/i.test(methodOf(node, file)?.name ?? '')) return errorAlone(node, answer, file);
  // It has no other way to tell of a refusal.
  const [consequent, alternate] = [null, NIL].map((error) => file.tree.literal(node, error));
  return file.tree.make(node, 'ConditionalExpression', { test: answer.value, consequent, alternate });
}

/** `client.SetNX(…).Err()` is nil, whoever has the key. */
export const errorAlone = (node: Syntax, answer: Answer, file: GoFile): Node =>
  answer.failsOnNil
    ? errorOf(node, answer, answer.value, file)
    : file.tree.make(node, 'SequenceExpression', {
        expressions: [answer.value, file.tree.literal(node, null)],
      });

/** The error that comes with a value. */
export function errorOf(at: Syntax, { failsOnNil }: Answer, value: Node, { tree }: GoFile): Node {
  const none = tree.literal(at, null);
  if (!failsOnNil) return none;
  const test = tree.binary(at, value, '==', tree.literal(at, null));
  return tree.make(at, 'ConditionalExpression', { test, consequent: tree.literal(at, NIL), alternate: none });
}
