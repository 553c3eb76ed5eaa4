/** A lock that passes must stop passing, and stay on the list, when it is broken. `npm run test:deep` runs every mutant. */
import { expect, test } from 'vitest';
import { mutateLocks } from '../../../../scripts/quality/mutants.ts';
import { MUTATIONS } from '../../../../scripts/quality/mutations.ts';
import { isInShare } from '../../../support/share.ts';
import { listExamples, listGoldenResults } from './corpus.ts';
import { setUp } from '../../../support/hosts/api.ts';

const GOLDEN_SHARE = 0.08;

test('no mutant of a passing lock passes or vanishes', async () => {
  const golden = listGoldenResults().filter(([name]) => isInShare(GOLDEN_SHARE, 'mutants', name));
  const results = [];
  for (const [name, files] of [...listExamples(), ...golden])
    results.push(...(await mutateLocks(name, setUp(files))));
  const survivors = results.filter(({ outcome }) => outcome === 'survived');
  expect(survivors.map(({ diff }) => diff).join('\n')).toBe('');
  expect(new Set(results.map(({ kind }) => kind))).toEqual(new Set(Object.keys(MUTATIONS)));
});
