import type { Inputs } from './cache.js';
import { LAYOUT } from './store.js';

/** Caches what follows from the layout alone: which files exist, and what manifests and configuration say. No entry tracks inputs. */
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
    if (this.revision !== inputs.revision && inputs.hasChanged([LAYOUT], this.revision)) values.clear();
    this.revision = inputs.revision;
    inputs.markRead(LAYOUT);
    let value = values.get(key);
    if (value === undefined) values.set(key, (value = inputs.untracked(compute)));
    return value;
  }
}
