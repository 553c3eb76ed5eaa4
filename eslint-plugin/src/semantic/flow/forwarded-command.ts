/** Finds the command behind the outer layer of a store: the DEL that `drop(key) { return adapter.drop(key); }` leads to. */
import { contains } from 'lockproof-engine/syntax';
import type { CallExpression, Node } from '../../support/types.ts';
import type { RedisCommand } from '../redis/commands.ts';
import { resolve } from '../resolution/values.ts';
import { targetsOf } from '../resolution/targets.ts';
import { commandsIn, nodesOfType } from '../sources.ts';
import { senderOf } from '../syntax/functions.ts';
import { bindingOf, readsOf, variableNamesIn } from '../syntax/variables.ts';
import { findKeySource, withoutSpread } from './key-lists.ts';
import { logCallAround } from './trace.ts';

export interface ForwardedCommand {
  readonly call: CallExpression;
  readonly command: RedisCommand;
}

/** Null unless the key is a call's argument, and its function hands that key to no other code. */
export function findForwardedCommand(key: Node): ForwardedCommand | null {
  const fn = senderOf(key);
  if (!fn || commandsIn(fn).length > 0) return null;
  const calls = nodesOfType(fn.body, 'CallExpression');
  const call = calls.find((one) => one.arguments.map(withoutSpread).includes(key));
  const made = resolve(key);
  const isHandedElsewhere = (read: Node): boolean =>
    !contains(key, read) &&
    !contains(made, read) &&
    !logCallAround(read) &&
    calls.some((other) => other.arguments.some((one) => contains(one, read) && !contains(one, key)));
  const sources = [...[key, made].flatMap(variableNamesIn).map(bindingOf), findKeySource(key)?.variable]
    .filter((variable) => !!variable)
    .filter(({ scope }) => scope.variableScope.block === fn);
  if (!call || sources.length === 0 || sources.flatMap(readsOf).some(isHandedElsewhere)) return null;
  const [command] = targetsOf(call).functions.flatMap(commandsIn);
  return command ? { call, command } : null;
}
