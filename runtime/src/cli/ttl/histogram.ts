import type { Distribution } from '../../metrics.ts';

/** Counts occurrences by value, so that repeated values take no extra memory. */
export class Histogram {
  readonly #counts = new Map<number, number>();

  add(value: number, count = 1): void {
    this.#counts.set(value, (this.#counts.get(value) ?? 0) + count);
  }

  merge(other: Histogram): void {
    for (const [value, count] of other.#counts) this.add(value, count);
  }

  /** In ascending order of value. */
  get entries(): [value: number, count: number][] {
    return [...this.#counts].sort(([a], [b]) => a - b);
  }

  get total(): number {
    return this.countAbove(-Infinity);
  }

  countAbove(limit: number): number {
    let sum = 0;
    for (const [value, count] of this.#counts) if (value > limit) sum += count;
    return sum;
  }

  get distribution(): Distribution | null {
    const { entries, total } = this;
    if (total === 0) return null;
    const quantile = (share: number): number => {
      let seen = 0;
      return entries.find(([, count]) => (seen += count) >= total * share)?.[0] ?? 0;
    };
    return {
      count: total,
      p50: quantile(0.5),
      p90: quantile(0.9),
      p95: quantile(0.95),
      p99: quantile(0.99),
      max: quantile(1),
    };
  }
}
