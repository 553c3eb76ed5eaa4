/**
 * A fixed sample of the differential test: every seed passes, and no mutant that is broken on Redis does. The known exceptions are
 * in a list that may only shrink. `-u` removes those that are mended. After a change of the seeds or the mutator, delete the list
 * and run with `-u` to record it anew.
 */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { compareSeed, findDisagreement } from '../../../scripts/quality/differential/index.ts';
import { startOracle } from '../../../scripts/quality/differential/oracle/index.ts';
import { readSeeds } from '../../../scripts/quality/differential/seeds.ts';

const SAMPLE = { name: 'ci', mutantsPerSeed: 24, analysed: ['broken'] } as const;
const LIST = join(import.meta.dirname, '../fixtures/known-survivors.txt');

const known = existsSync(LIST) ? readFileSync(LIST, 'utf8').split('\n') : null;
const isKnown = (line: string): boolean => known?.includes(line) ?? true;
const found: string[] = [];

const oracle = await startOracle();
afterAll(() => oracle.stop());

test.each(readSeeds())('$name has no new survivor', async (seed) => {
  const comparisons = await compareSeed(oracle, seed, SAMPLE);
  const lines = comparisons
    .filter(findDisagreement)
    .map(({ mutant }) => `${seed.name}: ${mutant?.title ?? 'the seed does not pass'}`);
  found.push(...lines.sort());
  expect(lines.filter((line) => !isKnown(line))).toEqual([]);
  expect(comparisons.map(({ behaviour }) => behaviour.kind)).toContain('broken');
});

test('each known survivor still survives', async () => {
  const lines = found.filter(isKnown).map((line) => `${line}\n`);
  await expect(lines.join('')).toMatchFileSnapshot(LIST);
});
