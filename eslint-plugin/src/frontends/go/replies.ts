/**
 * Lowers Redis replies. go-redis returns a command object with accessors; other clients return a value and
 * an error.
 */
import { canonicalName } from './aliases.ts';
import type { Node } from '../../support/types.ts';
import { lowerRadixCall } from './radix.ts';
import { resolveValue, definitionOf } from './definitions.ts';
import { ACCESSORS, CONVERSION, NIL, type Accessor } from './clients.ts';
import { isOwnCall, methodOf, lowerCommand } from './commands.ts';
import { lowerExpression } from './expressions.ts';
import { type GoFile } from './file.ts';
import { lowerLibraryCall } from './libraries.ts';
import { argumentsOf, field, type Syntax } from '../syntax.ts';

/** A reply, and which part of it the code reads. */
export interface Reply {
  readonly value: Node;
  /** Null for a call without an accessor: the assignment decides which part is read. */
  readonly accessor: Accessor | null;
  readonly failsOnNil: boolean;
}

export function lowerReply(node: Syntax, file: GoFile): Reply | null {
  const byLibrary = isOwnCall(node, file) ? null : lowerLibraryCall(node, file);
  if (byLibrary) return { value: byLibrary, accessor: null, failsOnNil: true };
  const byRadix = lowerRadixCall(node, file);
  if (byRadix) return { value: byRadix, accessor: 'value', failsOnNil: false };
  const own = lowerCommand(node, file);
  if (own) return { value: own.node, accessor: null, failsOnNil: false };
  const converted = CONVERSION.test(canonicalName(field(node, 'function'), file.imports))
    ? argumentsOf(node)[0]
    : undefined;
  const inner = converted && lowerReply(converted, file);
  if (inner) return { ...inner, failsOnNil: true };
  // `redis.String(reply, err)`
  if (converted) return { value: lowerExpression(converted, file), accessor: 'both', failsOnNil: true };
  const method = methodOf(node, file);
  if (method?.args.length !== 0) return null;
  const accessor = ACCESSORS[method.name];
  if (!accessor) return null;
  const sent = lowerCommand(method.on, file);
  if (sent) return { value: sent.node, accessor, failsOnNil: sent.failsOnNil };
  // `func take(…) *redis.BoolCmd`, and then `take(…).Val()`
  const origin = resolveValue(method.on, file);
  const made = field(origin, 'function')?.text.split('.').at(-1) ?? '';
  const command = origin.type === 'call_expression' ? file.commands.get(made) : undefined;
  // A refused SETNX returns false; other commands return nil.
  if (command)
    return { value: lowerExpression(method.on, file), accessor, failsOnNil: command !== 'BoolCmd' };
  return lowerStoredReply(method.on, accessor, file);
}

/** `cmd := client.SetNX(…)`, and then `cmd.Val()` */
function lowerStoredReply(name: Syntax, accessor: Accessor, file: GoFile): Reply | null {
  if (name.type !== 'identifier' || isErrorName(name.text)) return null;
  const call = resolveValue(name, file);
  const sent = lowerCommand(call, file);
  const hasCommandName =
    /cmd|res|ret|reply/i.test(name.text) || definitionOf(name, file)?.type.endsWith('Cmd');
  if (!sent && !hasCommandName) return null;
  const command = lowerExpression(name, file);
  // The Redis model stores a queued command's reply under the offset of its call.
  const value =
    sent && isQueued(call, file) ? file.tree.read(name, command, `reply@${call.startIndex}`) : command;
  return { value, accessor, failsOnNil: sent?.failsOnNil ?? false };
}

/** A pipelined command has no reply until the pipeline is executed. */
function isQueued(call: Syntax, file: GoFile): boolean {
  const on = methodOf(call, file)?.on;
  const origin = on && definitionOf(on, file);
  return /Pipeline(?:r|\(\))$/.test(origin?.value?.text ?? origin?.type ?? '');
}

export const isErrorName = (name: string): boolean => /^err|err(?:or)?$/i.test(name);

/** Lowers a wrapper call that returns only an error: `err := cache.Del(key)`. */
export function lowerErrorResult(node: Syntax, file: GoFile): Node | null {
  const reply = lowerReply(node, file);
  if (reply?.accessor !== null) return null;
  if (!/^setnx/i.test(methodOf(node, file)?.name ?? '')) return lowerErrorAccessor(node, reply, file);
  // Such a wrapper can report contention only as an error.
  return file.tree.choose(node, reply.value, file.tree.literal(node, null), file.tree.literal(node, NIL));
}

/** `client.SetNX(…).Err()` is nil even when the key is held. */
export const lowerErrorAccessor = (node: Syntax, reply: Reply, file: GoFile): Node =>
  reply.failsOnNil
    ? errorOf(node, reply, reply.value, file)
    : file.tree.sequence(node, [reply.value, file.tree.literal(node, null)]);

/** The error that the client returns beside a value. */
export function errorOf(at: Syntax, { failsOnNil }: Reply, value: Node, { tree }: GoFile): Node {
  const none = tree.literal(at, null);
  if (!failsOnNil) return none;
  const test = tree.compareNull(at, value, '==');
  return tree.choose(at, test, tree.literal(at, NIL), none);
}
