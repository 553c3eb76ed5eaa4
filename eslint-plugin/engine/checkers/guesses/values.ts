/** "The value is fixed" and "the release gets another value" are guesses if that value has come out of unread code. */
import { initialValue } from '../../explore/commands.js';
import { leavesOf, restsOn, type Guess } from '../../interpreter/values.js';
import type { Runs } from './runs.js';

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
