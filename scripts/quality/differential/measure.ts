/** Runs a large differential test for `npm run quality`, and prints its figures. */
import { createPatch } from 'diff';
import { SEED } from '../draw.ts';
import { compareSeed, findDisagreement, type Comparison } from './index.ts';
import { startOracle } from './oracle/index.ts';
import { readSeeds } from './seeds.ts';

interface Options {
  /** A part of the names of the seeds to use. */
  readonly only: string;
  /** The number of mutants of each seed. */
  readonly count: string;
  readonly list?: boolean;
}

export async function measureDifferences({ only, count, list }: Options): Promise<void> {
  if (!/^\d+$/.test(count)) throw new Error(`--count must be a whole number, not "${count}".`);
  const seeds = readSeeds().filter(({ name }) => name.includes(only));
  if (seeds.length === 0) throw new Error(`No seed has "${only}" in its name.`);
  const sample = { name: SEED, mutantsPerSeed: Number(count), analysed: ['broken', 'right'] } as const;
  const all: Comparison[] = [];
  const oracle = await startOracle();
  try {
    for (const seed of seeds) {
      const comparisons = await compareSeed(oracle, seed, sample);
      if (list) comparisons.forEach(printDisagreement);
      all.push(...comparisons);
    }
  } finally {
    await oracle.stop();
  }
  console.table(countVerdicts(all));
  const countOf = (matches: (comparison: Comparison) => boolean): number => all.filter(matches).length;
  console.table({
    'unusable mutants': countOf(({ behaviour }) => behaviour.kind === 'unusable'),
    survivors: countOf((comparison) => findDisagreement(comparison) === 'survivor'),
    'possible false alarms': countOf((comparison) => findDisagreement(comparison) === 'possible false alarm'),
  });
}

/** One row for the seeds, two for the mutants of each lifetime, and two for all mutants. */
function countVerdicts(all: readonly Comparison[]): object {
  const rows = new Map<string, Record<string, number>>();
  for (const { seed, mutant, behaviour, verdict } of all) {
    if (!verdict) continue;
    for (const title of mutant
      ? [seed.lifetime, 'all'].map((part) => `${behaviour.kind}: ${part}`)
      : ['seeds']) {
      const row = rows.get(title) ?? { reported: 0, 'exit code 0': 0, undecided: 0, pass: 0, unlisted: 0 };
      // Only a finding fails `check`, so an undecided lock gets through just as one that passes.
      for (const column of verdict.kind === 'reported' ? [verdict.kind] : [verdict.kind, 'exit code 0'])
        row[column] = (row[column] ?? 0) + 1;
      rows.set(title, row);
    }
  }
  return Object.fromEntries([...rows].sort(([a], [b]) => a.localeCompare(b)));
}

function printDisagreement(comparison: Comparison): void {
  const { seed, mutant, behaviour, verdict } = comparison;
  const disagreement = findDisagreement(comparison);
  if (!disagreement || !verdict) return;
  const breaches = Object.entries(behaviour.breaches).map(([name, scenario]) => `${name} (${scenario})`);
  console.log(`${disagreement}: ${seed.name} ${mutant?.title ?? ''}`);
  console.log(`  on Redis: ${[behaviour.kind, ...breaches].join(', ')}`);
  console.log(`  Lockproof: ${verdict.kind}, ${verdict.details || 'all shown'}`);
  for (const [name, text] of Object.entries(mutant?.files ?? {})) {
    const patch = createPatch(name, seed.files[name] ?? '', text, '', '', { context: 2 });
    if (text !== seed.files[name]) console.log(patch.slice(patch.indexOf('@@')));
  }
}
