import { markRead, untracked } from 'lockproof-engine/reads';
import type { Inputs } from './inputs.ts';
import { LAYOUT } from './store.ts';
import { getOrInsert } from '../support/groups.ts';

/** Caches what follows from the layout alone: what manifests and configuration say, and where they are. No entry tracks inputs. */
export class LayoutCache<T> {
  private readonly values = new Map<string, T>();
  private readonly inputs: Inputs;
  private revision = 0;

  constructor(inputs: Inputs) {
    this.inputs = inputs;
  }

  /** Nothing is cached if `compute` throws. */
  get(key: string, compute: () => T): T {
    const { inputs, values } = this;
    if (this.revision !== inputs.revision && inputs.changedAt(LAYOUT) > this.revision) values.clear();
    this.revision = inputs.revision;
    markRead(LAYOUT);
    return getOrInsert(values, key, () => untracked(compute));
  }
}
