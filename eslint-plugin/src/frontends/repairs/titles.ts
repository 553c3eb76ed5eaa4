/** What a repair is called in an editor's menu. */
import type { Defect } from 'lockproof-engine';
import type { Repair } from '../../fixes/repair.js';

export type Title = Repair['title'];

/** What a token of its own ends. */
export const OF_TOKEN: Partial<Record<Defect, Title>> = {
  fixedValue: 'ownToken',
  businessValue: 'ownToken',
  sharedToken: 'ownToken',
  weakToken: 'ownToken',
  blindDelete: 'releaseByToken',
  compareInClient: 'releaseByToken',
  releaseWithoutAcquire: 'releaseByToken',
  blindRenew: 'renewByToken',
  compareThenRenew: 'renewByToken',
};
