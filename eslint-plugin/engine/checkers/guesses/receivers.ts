/** An unread object may remember a reply, as in `machine.send({ isHeld }); if (!machine.matches('held')) return`. */
import type { Trace } from '../../explore/trace.js';
import { isArgument } from '../../interpreter/approximations.js';
import type { Branch } from '../../interpreter/run.js';
import { derivesFrom, type Guess, type Value } from '../../interpreter/values.js';
import { promiseUseOf } from '../../lock/promise-use.js';
import { listExclusive, listInformed } from './runs.js';

/**
 * The call that tells an object of the reply, before both runs test that object.
 * @param isRelevant selects among the branches of `trace`
 */
export function findRememberedReply(
  trace: Trace,
  other: Trace,
  isRelevant: (branch: Branch) => boolean,
): Guess | undefined {
  const relevant = new Set(trace.run.branches.filter(isRelevant).map(({ site }) => site));
  const tests = new Set(other.run.branches.flatMap(({ site }) => (site && relevant.has(site) ? site : [])));
  const isTestedLater = (call: Guess): boolean => {
    const receiver = receiverOf(call);
    return (
      receiver?.kind === 'unknown' &&
      call.activation.run.branches.some(
        ({ site, eventIndex, condition }) =>
          site && tests.has(site) && eventIndex > call.eventIndex && derivesFrom(condition, receiver),
      )
    );
  };
  const signals = [...listExclusive(trace, other), ...listExclusive(other, trace)].filter(isSignal);
  return [...listInformed(trace, other), ...signals].find(isTestedLater);
}

const receiverOf = ({ kind, activation, eventIndex }: Guess): Value | undefined =>
  kind === 'call' ? (activation.run.events[eventIndex]?.self ?? undefined) : undefined;

/** An awaited call is work, and one on an argument, such as `context.reply('busy')`, is a response. */
const isSignal = (call: Guess): boolean =>
  promiseUseOf(call.site) !== 'awaited' && !isArgument(receiverOf(call));
