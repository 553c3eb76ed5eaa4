/** Derives the role of a command for one key from its effects in the Redis model. */
import { derivesFrom, leavesOf, type Value } from '../interpreter/values.ts';
import { commandSpec, roleOfKind, type Role } from '../knowledge/commands.ts';
import type { Command, Effect, EffectKind } from '../models/redis/server.ts';
import { consumerOf } from '../syntax.ts';
import { entryOf } from './call-stack.ts';
import type { Trace } from './trace.ts';

/** @param effect one of the command's effects; a script's other effects on the same key count too */
export function roleOf(command: Command, { key, keyState }: Effect): Role {
  const has = (...kinds: readonly EffectKind[]): boolean =>
    command.effects.some((effect) => effect.key.id === key.id && kinds.includes(effect.kind));
  if (has('acquire', 'increment') || keyState?.acquire === command) return 'acquire';
  if (has('delete')) return 'release';
  if (has('extend'))
    return keyState?.expiry === command && entryOf(command) === entryOf(keyState.acquire)
      ? 'acquire'
      : 'renew';
  if (has('write')) return 'overwrite';
  if (has('refused')) return 'acquire';
  const kind =
    command.effects.findLast((effect) => effect.key.id === key.id)?.attempted ??
    commandSpec(command.name)?.kind;
  if (kind === 'read') return roleOfRead(command);
  // A write without an effect had a condition such as XX.
  return kind === 'write' ? 'renew' : roleOfKind(kind);
}

function roleOfRead({ reply, activation, eventIndex, site }: Command): Role {
  const isCompared = activation.run.equalityTests.some(
    (test) =>
      reply && test.eventIndex > eventIndex && test.operands.some((operand) => isPartOfReply(operand, reply)),
  );
  if (isCompared) return 'compareOwner';
  const user = consumerOf(site);
  const isTested =
    user?.type === 'IfStatement' || (user?.type === 'UnaryExpression' && user.operator === '!');
  return isTested ? 'testExists' : 'readValue';
}

/** True if the run has read a key and compared its value with a variable before it sends this command. A constant names no owner. */
export const followsOwnerComparison = (command: Command, key: Value, { commands, run }: Trace): boolean =>
  commands.some(
    ({ effects, reply, eventIndex }) =>
      !!reply &&
      effects.some((effect) => effect.kind === 'read' && effect.key.id === key.id) &&
      run.equalityTests.some(
        (test) =>
          eventIndex < test.eventIndex &&
          test.eventIndex <= command.eventIndex &&
          test.operands.every(({ kind }) => kind !== 'constant') &&
          test.operands.some((operand) => isPartOfReply(operand, reply)),
      ),
  );

const isPartOfReply = (value: Value, reply: Value): boolean =>
  derivesFrom(value, reply) || leavesOf(reply).includes(value);
