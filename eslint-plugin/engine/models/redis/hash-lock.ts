/** Models re-entrant locks in scripts: a hash whose field is the holder's token and whose value counts its acquires. */
import { constant, type Value } from '../../interpreter/values.ts';
import { holdsValue, type CommandContext } from './commands.ts';

/**
 * @param name in upper case
 * @returns undefined for any other command, and for other uses of a hash
 */
export function executeHashLockCommand(
  name: string,
  [key, field, amount]: readonly Value[],
  context: CommandContext,
): Value | undefined {
  if (!key || !field || field.kind === 'constant' || !/^H(?:EXISTS|INCRBY|SET)$/.test(name)) return undefined;
  const { server, command, range } = context;
  const keyState = server.find(key);
  const change = amount?.kind === 'constant' ? Number(amount.value) : NaN;
  if (!keyState) {
    const wasTested = command.effects.some((effect) => effect.kind === 'read' && effect.key.id === key.id);
    if (!wasTested || change !== 1) return undefined;
    server.recordEffect(command, 'acquire', key, server.put(command, key, field), range);
    return constant(1);
  }
  if (name === 'HEXISTS') {
    server.recordEffect(command, 'read', key, keyState, range);
    return constant(Number(holdsValue(keyState, field, context)));
  }
  if (name !== 'HINCRBY' || Number.isNaN(change)) return undefined;
  return constant((keyState.holdCount = (keyState.holdCount ?? 1) + change));
}
