/**
 * Chooses the repair of a lock's own commands: what its acquire stores, and how each release and renewal compares that. The lifetime decides
 * who the owner is.
 *
 *     section       a new token for each acquire, which the request passes to its release
 *     hold          the owner's id, or a token that is saved with the record
 *     leadership    one id for each process
 */
import { isTokenDefect } from 'lockproof-engine';
import type { Text } from '../../support/text.js';
import type { Situation } from './step.js';
import { COMMAND_SUMMARIES as SUMMARIES } from './texts.js';

export const WITHOUT_NX = new Set(['checkThenSet', 'setWithoutNx']);
export const OF_ACQUIRE = new Set([...WITHOUT_NX, 'missingExpiry', 'nonAtomicExpiry']);

export const CHECKED_IN_CLIENT = new Set([
  'compareInClient',
  'comparesBytes',
  'compareThenRenew',
  'sharedWatch',
]);

const rewritesAcquire = ({ messageIds }: Situation): boolean => messageIds.some((id) => OF_ACQUIRE.has(id));

/** Without NX nothing shows who owns the key, so its blind release may be reported only after the repair. */
export const changesOwner = ({ messageIds }: Situation): boolean =>
  messageIds.some((id) => !OF_ACQUIRE.has(id) || WITHOUT_NX.has(id));

export const needsToken = (situation: Situation): boolean => {
  const { messageIds, value, lifetime, mayBeCompared } = situation;
  const isCheckedInClient = messageIds.some((id) => CHECKED_IN_CLIENT.has(id));
  // Only a comparison shows that what a caller passes is meant as a token.
  const isToken =
    value === 'random' || value === null || (value === 'given' && (mayBeCompared || isCheckedInClient));
  const isOwner = lifetime === 'section' ? isToken : value !== 'constant' || isCheckedInClient;
  return changesOwner(situation) && (!isOwner || messageIds.some(isTokenDefect));
};

type Owner = Exclude<keyof typeof SUMMARIES, 'atomicAcquire'>;

function chooseOwner(situation: Situation): Owner {
  const isNew = needsToken(situation);
  if (situation.lifetime === 'leadership') return isNew ? 'newLeaderId' : 'compareLeaderId';
  if (situation.lifetime === 'section') return isNew ? 'newToken' : 'compareToken';
  return isNew || situation.value === 'random' ? 'savedToken' : 'compareOwnerId';
}

export function summarizeCommands(situation: Situation): { id: string; summary: Text } {
  const { atomicAcquire } = SUMMARIES;
  if (situation.messageIds.every((id) => OF_ACQUIRE.has(id)) && !needsToken(situation))
    return { id: 'atomicAcquire', summary: atomicAcquire };
  const id = chooseOwner(situation);
  const { en, zh } = SUMMARIES[id];
  return {
    id,
    summary: rewritesAcquire(situation)
      ? {
          en: `${atomicAcquire.en}, ${en.includes(', and') ? '' : 'and '}${en}`,
          zh: `${atomicAcquire.zh}，${zh}`,
        }
      : { en, zh },
  };
}
