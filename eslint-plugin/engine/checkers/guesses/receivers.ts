/** Unread code may remember a reply, as in `machine.send({ isHeld }); if (!machine.matches('held')) return`. */
import type { Located } from '../../explore/call-stack.ts';
import type { Trace } from '../../explore/trace.ts';
import { isArgument } from '../../interpreter/approximations.ts';
import type { Branch } from '../../interpreter/run.ts';
import { derivesFrom, fingerprintAll, restsOn, type Guess, type Value } from '../../interpreter/values.ts';
import { isLogMethod } from '../../knowledge/logging.ts';
import { promiseUseOf } from '../../lock/promise-use.ts';
import type { Command } from '../../models/redis/server.ts';
import { lastName } from '../../syntax.ts';
import { listExclusive, listInformed } from './runs.ts';

/**
 * The call that tells unread code of the reply, before both runs ask such code.
 * @param isRelevant selects among the branches of `trace`
 */
export function findRememberedReply(
  trace: Trace,
  other: Trace,
  isRelevant: (branch: Branch) => boolean,
): Located | undefined {
  const relevant = new Set(trace.run.branches.filter(isRelevant).map(({ site }) => site));
  const tests = new Set(other.run.branches.flatMap(({ site }) => (site && relevant.has(site) ? site : [])));
  const isTestedAfter = (call: Guess, asks: (condition: Value) => boolean): boolean =>
    call.activation.run.branches.some(
      ({ site, eventIndex, condition }) =>
        site && tests.has(site) && eventIndex > call.eventIndex && asks(condition),
    );
  const isReceiverTested = (call: Guess): boolean => {
    const receiver = receiverOf(call);
    return receiver?.kind === 'unknown' && isTestedAfter(call, (test) => derivesFrom(test, receiver));
  };
  // A getter answers from memory, whereas an awaited call asks another system.
  const isGetterTested = (call: Guess): boolean =>
    !isLogMethod(lastName(call.site)) &&
    call.activation.run.guesses.some(
      (getter) =>
        getter.kind === call.kind &&
        getter.eventIndex > call.eventIndex &&
        promiseUseOf(getter.site) !== 'awaited' &&
        isTestedAfter(call, (test) => restsOn(test, getter)),
    );
  const signals = [...listExclusive(trace, other), ...listExclusive(other, trace)].filter(isSignal);
  return (
    listInformed(trace, other).find((call) => isReceiverTested(call) || isGetterTested(call)) ??
    signals.find(isReceiverTested) ??
    findStoreInMap(trace, other) ??
    findStoreInMap(other, trace)
  );
}

const receiverOf = ({ kind, activation, eventIndex }: Guess): Value | undefined =>
  kind === 'call' ? (activation.run.events[eventIndex]?.self ?? undefined) : undefined;

/** An awaited call is work, and one on an argument, such as `context.reply('busy')`, is a response. */
const isSignal = (call: Guess): boolean =>
  promiseUseOf(call.site) !== 'awaited' && !isArgument(receiverOf(call));

/** The model takes `state.set('held', reply)` for a command. Its receiver is no client if its `get` is used without waiting. */
function findStoreInMap({ commands }: Trace, other: Trace): Command | undefined {
  const isInformed = ({ site, args }: Command): boolean =>
    other.commands.every((twin) => twin.site !== site || fingerprintAll(twin.args) !== fingerprintAll(args));
  const isReadAtOnce = (store: Command): boolean =>
    commands
      .slice(store.number)
      .some(
        ({ name, receiver, site }) =>
          name === 'get' && receiver?.id === store.receiver?.id && promiseUseOf(site) === 'kept',
      );
  return commands.find(
    (store) => store.name === 'set' && store.client === null && isInformed(store) && isReadAtOnce(store),
  );
}
