/** Weighs what the code that a fix leaves alone does with the lock's key. */
import type { LockUse, UseFact } from '../../project/records.js';
import type { Change, Reason } from '../texts.js';
import { Obstacle, type Caveat } from './draft.js';

type Weight = 'harmless' | { readonly doubt: Change } | { readonly obstacle: Reason };

/** Each row is for a fix that keeps the stored value, and for one that changes it. */
const WEIGHTS: Readonly<Record<UseFact, readonly [Weight, Weight]>> = {
  acquire: ['harmless', 'harmless'],
  compareOwner: ['harmless', 'harmless'],
  forceRelease: ['harmless', 'harmless'],
  release: ['harmless', 'harmless'],
  renew: ['harmless', 'harmless'],
  testExists: ['harmless', 'harmless'],
  logsValue: ['harmless', 'harmless'],
  unreachable: ['harmless', 'harmless'],
  handsValueOn: ['harmless', { doubt: 'valueHandedOn' }],
  // Such code may overwrite the value, and then a release that compares it no longer deletes the key.
  notFollowed: [{ doubt: 'unknownUse' }, { doubt: 'unknownUse' }],
  unknown: [{ doubt: 'unknownUse' }, { obstacle: 'unknownUse' }],
  readValue: ['harmless', { obstacle: 'ownerRead' }],
  expectsOldValue: ['harmless', { obstacle: 'otherReleaser' }],
  overwrite: [{ obstacle: 'valueOverwritten' }, { obstacle: 'valueOverwritten' }],
};

/** Returns the doubts. @throws {Obstacle} */
export const weighUses = (uses: readonly LockUse[], changesValue: boolean): Caveat[] =>
  uses.flatMap(({ role, fact = role, path, range }) => {
    const weight = WEIGHTS[fact][changesValue ? 1 : 0];
    if (weight === 'harmless') return [];
    if ('obstacle' in weight) throw new Obstacle(weight.obstacle, { path, range });
    return { change: weight.doubt, at: { path, range } };
  });
