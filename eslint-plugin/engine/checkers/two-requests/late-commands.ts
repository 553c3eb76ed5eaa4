/** What a request sends for a key in a run of two, and which token A presents once B holds it. */
import { runsAtExit } from '../../classify/behaviour.js';
import { readsValue } from '../../explore/control-dependence.js';
import { comparesToken, isSharedTask } from '../../explore/key-context.js';
import type { Trace } from '../../explore/trace.js';
import type { Value } from '../../interpreter/values.js';
import { symbolicKeyOf } from '../../models/redis/keys.js';
import type { Command, KeyState } from '../../models/redis/server.js';

export const commandsOf = (request: 'A' | 'B', { symbolicKey }: KeyState, { commands }: Trace): Command[] =>
  commands.filter(
    ({ activation, effects }) =>
      activation.request === request &&
      effects.some(({ key, keyState }) => (keyState?.symbolicKey ?? symbolicKeyOf(key)) === symbolicKey),
  );

/** A timer that renews all of a service's locks acts for B too, and so does a shutdown that releases them. */
function actsForAll(command: Command, { acquire: ofB }: KeyState, { commands, plan }: Trace): boolean {
  const acquire = commands[plan.overlap?.acquire ?? -1] ?? ofB;
  return (
    runsAtExit(command) ||
    (isSharedTask(command, acquire) && command.effects.every(({ kind }) => kind !== 'delete'))
  );
}

/** True if A compares B's key with such a token, in Redis or after a GET. */
export function presentsToken(isForeign: (value: Value) => boolean, keyOfB: KeyState, trace: Trace): boolean {
  const late = commandsOf('A', keyOfB, trace).filter(
    (command) => command.number > keyOfB.acquire.number && !actsForAll(command, keyOfB, trace),
  );
  const read = late.find(readsValue);
  if (!read) return late.some((command) => comparesToken(command) && command.args.some(isForeign));
  const end = trace.commands[read.number + 1]?.eventIndex ?? Infinity;
  return trace.run.equalityTests.some(
    ({ operands, eventIndex }) =>
      eventIndex > read.eventIndex && eventIndex <= end && operands.every(isForeign),
  );
}
