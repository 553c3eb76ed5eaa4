/** Tracks computations that reuse each other's work, so that each depends on all that has been read before it ends. */
import type { Inputs } from './cache.js';

export class SharedReads {
  private readonly inputs: Inputs;
  /** The reads of each running computation, outermost first. */
  private readonly running: Set<string>[] = [];
  /** The inputs and earlier groups that `group` stands for. */
  private readonly covered = new Set<string>();
  private group: string | null = null;

  constructor(inputs: Inputs) {
    this.inputs = inputs;
  }

  track<T>(compute: () => T): T {
    const { inputs, running } = this;
    const reads = new Set<string>();
    running.push(reads);
    try {
      return inputs.untracked(() => inputs.track(reads, compute));
    } finally {
      for (const each of running) this.cover(each);
      running.pop();
      if (this.group !== null) inputs.markRead(this.group);
    }
  }

  private cover(reads: ReadonlySet<string>): void {
    const added = [...reads].filter((input) => !this.covered.has(input));
    if (added.length === 0) return;
    this.group = this.inputs.group(this.group === null ? added : [this.group, ...added]);
    for (const input of [this.group, ...added]) this.covered.add(input);
  }
}
