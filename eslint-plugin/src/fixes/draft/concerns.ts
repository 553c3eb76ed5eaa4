/**
 * Sorts what is known about a lock into three classes. A harmless fact leaves its fix safe. A doubt makes it unsafe, and names the
 * line to review. An obstacle declines it, and names the line and what to write there.
 */
import type { LockUse, UseFact } from '../../project/records/index.ts';
import type { Span } from '../../support/types.ts';
import type { Change } from '../texts/changes.ts';
import type { Reason } from '../texts/reasons.ts';
import { Obstacle, type Caveat } from './index.ts';

type Weight = 'harmless' | { readonly doubt: Change } | { readonly obstacle: Reason };

interface Row {
  readonly weight: Weight;
  /** The lesser weight for a fix that leaves the stored value as it is. */
  readonly ifValueStays?: Weight;
}

const HARMLESS: Row = { weight: 'harmless' };

/** A `Reason` without a row is an obstacle: no edit of its layout would work. */
const CONCERNS: Readonly<Record<UseFact, Row> & Partial<Record<Reason, Row>>> = {
  acquire: HARMLESS,
  compareOwner: HARMLESS,
  forceRelease: HARMLESS,
  logsValue: HARMLESS,
  release: HARMLESS,
  renew: HARMLESS,
  testExists: HARMLESS,

  handsValueOn: { weight: { doubt: 'valueHandedOn' }, ifValueStays: 'harmless' },
  // Such code may overwrite the value, and then a release that compares it no longer deletes the key.
  notFollowed: { weight: { doubt: 'unknownUse' } },
  notSearched: { weight: { doubt: 'partialSearch' }, ifValueStays: 'harmless' },
  spellsKey: { weight: { doubt: 'unknownUse' }, ifValueStays: 'harmless' },
  unresolvedCall: { weight: { doubt: 'unresolvedCall' } },

  expectsOldValue: { weight: { obstacle: 'otherReleaser' }, ifValueStays: 'harmless' },
  overwrite: { weight: { obstacle: 'valueOverwritten' } },
  readValue: { weight: { obstacle: 'ownerRead' }, ifValueStays: 'harmless' },
  unknown: { weight: { obstacle: 'unknownUse' }, ifValueStays: { doubt: 'unknownUse' } },
};

function apply(weight: Weight, { path, range }: Span): Caveat[] {
  if (weight === 'harmless') return [];
  if ('obstacle' in weight) throw new Obstacle(weight.obstacle, { path, range });
  return [{ change: weight.doubt, at: { path, range } }];
}

/** Returns the doubt, if it is one. @throws {Obstacle} */
export const weighReason = (reason: Reason, at: Span): Caveat[] =>
  apply(CONCERNS[reason]?.weight ?? { obstacle: reason }, at);

/** Returns the doubts about the code that a fix leaves alone. @throws {Obstacle} */
export const weighUses = (uses: readonly LockUse[], changesValue: boolean): Caveat[] =>
  uses.flatMap((use) => {
    const { weight, ifValueStays = weight } = CONCERNS[use.fact ?? use.role];
    return apply(changesValue ? weight : ifValueStays, use);
  });
