/** Counts all findings and keeps a bounded number of them, by fault and key pattern. */
import { toKeyPattern } from '../redis/key-pattern.ts';
import type { Fault, Finding } from './finding.ts';
import { KeyGroups } from './key-groups.ts';

const MAX_EXAMPLES = 3;
/** Beyond these limits, only the examples of a group are added to the JSON output. */
const MAX_KEPT_PER_GROUP = 1_000;
const MAX_KEPT = 10_000;
/** These faults describe the code rather than one event, so each is reported once per pattern. */
const REPORTED_ONCE: ReadonlySet<Fault> = new Set(['endless', 'unreleased']);

export type FindingGroup = Readonly<{ fault: Fault; kind: string } & Pick<Tally, 'count' | 'examples'>>;

class Tally {
  count = 0;
  examples: Finding[] = [];

  merge({ count, examples }: Pick<Tally, 'count' | 'examples'>): void {
    this.count += count;
    this.examples = [...this.examples, ...examples].slice(0, MAX_EXAMPLES);
  }
}

export class Findings {
  readonly kept: Finding[] = [];
  total = 0;
  notShown = 0;
  readonly #tallies = new Map<Fault, KeyGroups<Tally>>();

  /** Returns true if the finding is among the first of its group and should be printed. */
  add(finding: Finding): boolean {
    const tallies = this.#tallies.get(finding.fault) ?? new KeyGroups(() => new Tally());
    this.#tallies.set(finding.fault, tallies);
    const tally = tallies.get(toKeyPattern(finding.key));
    if (tally.count > 0 && REPORTED_ONCE.has(finding.fault)) return false;
    tally.merge({ count: 1, examples: [finding] });
    this.total += 1;
    const isExample = tally.count <= MAX_EXAMPLES;
    if (isExample || (tally.count <= MAX_KEPT_PER_GROUP && this.kept.length < MAX_KEPT))
      this.kept.push(finding);
    if (!isExample) this.notShown += 1;
    return isExample;
  }

  /** Deleted locks first, then by frequency. */
  get groups(): FindingGroup[] {
    return [...this.#tallies]
      .flatMap(([fault, { entries }]) =>
        entries.map(([kind, { count, examples }]) => ({ fault, kind, count, examples })),
      )
      .sort((a, b) => Number(b.fault === 'deleted') - Number(a.fault === 'deleted') || b.count - a.count);
  }
}
