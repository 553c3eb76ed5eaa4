/** An argument that cannot be read may contain anything: a unique token, the acquire's value, or an NX. */
import { initialValue } from '../../explore/commands.ts';
import { leavesOf, restsOn, type Guess } from '../../interpreter/values.ts';
import { hasUnreadOption, spreadsUnreadOptions } from '../../models/redis/arguments.ts';
import type { Command } from '../../models/redis/server.ts';
import type { Runs } from './runs.ts';

export const findRelayedValue = ({ lock }: Runs): Guess | undefined => {
  const value = initialValue(lock.keyState);
  return [value, ...leavesOf(value)].find(({ guess }) => guess?.kind === 'relay')?.guess;
};

/** A guess that both operands rest on, such as the result of one `getUser()`, is not what makes them differ. */
export const findUnreadOperand = ({ faulted, operands }: Runs): Guess | undefined =>
  faulted.run.guesses.find((guess) => {
    // A conversion such as `JSON.stringify` is no event, and is compared by what it is given.
    const isUnread = guess.kind === 'relay' || faulted.events[guess.eventIndex]?.site === guess.site;
    return (
      isUnread &&
      operands.some(([own, other]) => own.id !== other.id && restsOn(own, guess) !== restsOn(other, guess))
    );
  });

/** The frontends of Go, Java and Python read a client's options themselves. */
export function findUnreadOptions({ lock, usual }: Runs): Command | undefined {
  const { acquire } = lock.keyState;
  const isUnread = spreadsUnreadOptions(acquire) || (!usual.context.hasThreads && hasUnreadOption(acquire));
  return isUnread ? acquire : undefined;
}
