/** What a request sends for a key in a run of two, and which token A presents once B holds it. */
import { callStack, isSharedTask, runsAtExit } from '../../../explore/call-stack.ts';
import { comparesToken } from '../../../explore/commands.ts';
import { readsValue } from '../../../explore/control-dependence.ts';
import type { Trace } from '../../../explore/trace.ts';
import type { Value } from '../../../interpreter/values.ts';
import { symbolicKeyOf } from '../../../models/redis/keys.ts';
import type { Command, KeyState } from '../../../models/redis/server.ts';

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

/** True in a later call of the acquiring function, such as a timer's next tick, which has a token of its own. */
function isOfLaterAcquire(command: Command, { commands, plan }: Trace): boolean {
  const first = commands[plan.overlap?.acquire ?? -1];
  if (!first) return false;
  const own = callStack(command).filter((call) => !callStack(first).includes(call));
  return commands.some(
    (other) =>
      other !== first && other.site === first.site && callStack(other).some((call) => own.includes(call)),
  );
}

/** True if A compares B's key with such a token, in Redis or after a GET. */
export function presentsToken(isForeign: (value: Value) => boolean, keyOfB: KeyState, trace: Trace): boolean {
  const late = commandsOf('A', keyOfB, trace).filter(
    (command) =>
      command.number > keyOfB.acquire.number &&
      !actsForAll(command, keyOfB, trace) &&
      !isOfLaterAcquire(command, trace),
  );
  const read = late.find(readsValue);
  if (!read) return late.some((command) => comparesToken(command) && command.args.some(isForeign));
  const end = trace.commands[read.number + 1]?.eventIndex ?? Infinity;
  return trace.run.equalityTests.some(
    ({ operands, eventIndex }) =>
      eventIndex > read.eventIndex && eventIndex <= end && operands.every(isForeign),
  );
}
