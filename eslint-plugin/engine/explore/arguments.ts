/** Maps the values in a trace back to the argument expressions that produced them. */
import { unwrapTemplate, type Value } from '../interpreter/values.ts';
import { commandSpec, TTL_OPTIONS } from '../knowledge/commands.ts';
import { wordOf } from '../models/redis/arguments.ts';
import type { Command } from '../models/redis/server.ts';
import { propertyName, unwrapExpression, type Node } from '../syntax.ts';
import { callStack } from './call-stack.ts';
import { comparesToken } from './commands.ts';

export interface CommandArguments {
  readonly key: Node | null;
  /** The value that is stored, or that the stored one is compared with. */
  readonly value: Node | null;
  readonly ttl: Node | null;
}

/**
 * Finds the expressions of a command's key, value and TTL. Each is null if `call` does not spell it out.
 *
 * @param call any call on the command's call stack
 */
export function argumentsOf(command: Command, call: Node = command.site): CommandArguments {
  const { name, args, effects } = command;
  const { key, keyState } = effects.find((effect) => effect.keyState) ?? effects[0] ?? {};
  const spec = commandSpec(name);
  const option = args.findIndex((arg, index) => index > 1 && TTL_OPTIONS.has(wordOf(arg)));
  const ttlAt = spec?.ttl?.at ?? (option < 0 ? -1 : option + 1);
  const find = (value: Value | undefined): Node | null => (value ? argumentNode(command, value, call) : null);
  return {
    key: find(key),
    value: find(args[spec?.valueAt ?? -1] ?? (comparesToken(command) ? keyState?.value : undefined)),
    ttl: find(args[ttlAt] ?? (keyState?.expiry === command ? keyState.ttl?.value : undefined)),
  };
}

/** Finds the expression that passes a value at a call on the command's call stack, also inside array and object literals. */
export function argumentNode(command: Command, value: Value, call: Node = command.site): Node | null {
  const values =
    call === command.site ? command.written : callStack(command).findLast(({ site }) => site === call)?.args;
  const pairs = values && 'arguments' in call ? pairAll(call.arguments, values) : [];
  // Equal constants may be passed twice, so the identical value is preferred.
  const { id } = unwrapTemplate(value);
  const pair =
    pairs.find(([, given]) => given === value) ?? pairs.find(([, given]) => unwrapTemplate(given).id === id);
  return pair?.[0] ?? null;
}

type Pair = readonly [Node, Value];

/** Positions are unreliable after a spread, and when `call`, `apply` or `bind` has changed the argument count. */
function pairAll(nodes: readonly (Node | null)[], values: readonly Value[]): Pair[] {
  const spread = nodes.findIndex((node) => node?.type === 'SpreadElement');
  if (spread < 0 && nodes.length !== values.length) return [];
  return nodes
    .slice(0, spread < 0 ? undefined : spread)
    .flatMap((node, index) => pairParts(node, values[index]));
}

function pairParts(node: Node | null, value: Value | undefined): Pair[] {
  if (!node || !value) return [];
  const inner = unwrapExpression(node);
  const pairs: Pair[] = [[node, value]];
  if (inner.type === 'ArrayExpression' && value.kind === 'list')
    pairs.push(...pairAll(inner.elements, value.items));
  if (inner.type === 'ObjectExpression' && value.kind === 'object')
    for (const property of inner.properties)
      if (property.type === 'Property')
        pairs.push(...pairParts(property.value, value.properties.get(propertyName(property) ?? '')));
  return pairs;
}
