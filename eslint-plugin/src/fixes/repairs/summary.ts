/**
 * Chooses the repair of a lock's own commands: what its acquire stores, and how each release and renewal compares that. The lifetime decides
 * who the owner is.
 *
 *     section       a new token for each acquire, which the request passes to its release
 *     hold          the owner's id, or a token that is saved with the record
 *     leadership    one id for each process
 */
import { isTokenDefect } from 'lockproof-engine';
import type { Text } from '../../support/text.ts';
import type { Situation } from './step.ts';
import { COMMAND_SUMMARIES as SUMMARIES } from './texts.ts';

const WITHOUT_NX = new Set(['checkThenSet', 'setWithoutNx']);
const OF_ACQUIRE = new Set([...WITHOUT_NX, 'missingExpiry', 'nonAtomicExpiry']);
const CHECKED_IN_CLIENT = new Set(['compareInClient', 'comparesBytes', 'compareThenRenew', 'sharedWatch']);

type Reported = Pick<Situation, 'messageIds'>;

export const lacksNx = ({ messageIds }: Reported): boolean => messageIds.some((id) => WITHOUT_NX.has(id));

export const rewritesAcquire = ({ messageIds }: Reported): boolean =>
  messageIds.some((id) => OF_ACQUIRE.has(id));

export const isCheckedInClient = ({ messageIds }: Reported): boolean =>
  messageIds.some((id) => CHECKED_IN_CLIENT.has(id));

/** Without NX nothing shows who owns the key, so its blind release may be reported only after the repair. */
export const changesOwner = ({ messageIds }: Situation): boolean =>
  messageIds.some((id) => !OF_ACQUIRE.has(id) || WITHOUT_NX.has(id));

export const needsToken = (situation: Situation): boolean => {
  const { messageIds, value, lifetime, mayBeCompared } = situation;
  const isChecked = isCheckedInClient(situation);
  // Only a comparison shows that what a caller passes is meant as a token.
  const isToken = value === 'random' || value === null || (value === 'given' && (mayBeCompared || isChecked));
  const isOwner = lifetime === 'section' ? isToken : value !== 'constant' || isChecked;
  return changesOwner(situation) && (!isOwner || messageIds.some(isTokenDefect));
};

/** False if an id, such as that of a user or of the process, names the owner. */
export const isOwnedByToken = (situation: Situation): boolean =>
  needsToken(situation) || situation.lifetime === 'section' || situation.value === 'random';

function chooseOwner(situation: Situation): keyof typeof SUMMARIES {
  const isNew = needsToken(situation);
  if (situation.lifetime === 'leadership') return isNew ? 'newLeaderId' : 'compareLeaderId';
  if (situation.lifetime === 'section') return isNew ? 'newToken' : 'compareToken';
  return isOwnedByToken(situation) ? 'savedToken' : 'compareOwnerId';
}

export function summarizeCommands(situation: Situation): { id: string; summary: Text } {
  const { atomicAcquire } = SUMMARIES;
  if (situation.messageIds.every((id) => OF_ACQUIRE.has(id)) && !needsToken(situation))
    return { id: 'atomicAcquire', summary: atomicAcquire };
  const id = chooseOwner(situation);
  if (!rewritesAcquire(situation)) return { id, summary: SUMMARIES[id] };
  const { en, zh } = SUMMARIES[id];
  const and = en.includes(', and') ? '' : 'and ';
  return { id, summary: { en: `${atomicAcquire.en}, ${and}${en}`, zh: `${atomicAcquire.zh}，${zh}` } };
}
