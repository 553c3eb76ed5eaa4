/** Differential testing: edits right programs blindly, and compares Lockproof's verdict on each mutant with what it does on Redis. */
import { drawWith } from '../draw.ts';
import { analyse, type Verdict } from './analysis.ts';
import { generateMutants, type Mutant } from './mutator/index.ts';
import type { Behaviour, Oracle } from './oracle/index.ts';
import type { Seed } from './seeds.ts';

export interface Comparison {
  readonly seed: Seed;
  /** Null for the seed itself. */
  readonly mutant: Mutant | null;
  readonly behaviour: Behaviour;
  /** Null if the mutant was not analysed. */
  readonly verdict: Verdict | null;
}

export interface Sample {
  /** Chooses the mutants. A larger sample of the same name contains the smaller one. */
  readonly name: string;
  readonly mutantsPerSeed: number;
  /** The mutants to analyse, which is most of the cost. */
  readonly analysed: readonly Behaviour['kind'][];
}

/** Compares the seed, and then its mutants. @throws Error if the seed is not right on Redis */
export async function compareSeed(oracle: Oracle, seed: Seed, sample: Sample): Promise<Comparison[]> {
  const original = await oracle.observe(seed.lifetime, seed.files);
  if (original.kind !== 'right')
    throw new Error(`The seed ${seed.name} is not right: ${JSON.stringify(original)}`);
  const comparisons: Comparison[] = [
    { seed, mutant: null, behaviour: original, verdict: await analyse(seed.files) },
  ];
  for (const mutant of generateMutants(seed.files, (title) => drawWith(sample.name, seed.name, title))) {
    if (comparisons.length > sample.mutantsPerSeed) break;
    const behaviour = await oracle.observe(seed.lifetime, mutant.files);
    const verdict = sample.analysed.includes(behaviour.kind) ? await analyse(mutant.files) : null;
    comparisons.push({ seed, mutant, behaviour, verdict });
  }
  return comparisons;
}

/** Names the way in which Lockproof contradicts the oracle, if it does. */
export function findDisagreement({ mutant, behaviour, verdict }: Comparison): string | null {
  if (!verdict) return null;
  if (!mutant) return verdict.kind === 'pass' ? null : 'seed that does not pass';
  if (behaviour.kind === 'broken')
    return verdict.kind === 'pass' || verdict.kind === 'unlisted' ? 'survivor' : null;
  return verdict.refutes ? 'possible false alarm' : null;
}
