/** The law of guesses: code that the analysis cannot read, or has no steps left for, never creates a finding. `SEED=2` hides other places. */
import { describe, expect, test } from 'vitest';
import { analyse } from '../../../scripts/quality/differential/analysis.ts';
import { hideCode } from '../../../scripts/quality/differential/hidden-code.ts';
import { readSeeds, withClients } from '../../../scripts/quality/differential/seeds.ts';
import { draw, SEED } from '../../../scripts/quality/draw.ts';
import { listFindingsOfCutRuns } from '../../engine/step-limits.ts';
import { IS_DEEP } from '../../support/depth.ts';

const COUNT = IS_DEEP ? 4 : 1;

describe.each(readSeeds())('$name', (seed) => {
  test('gets no finding when one expression is hidden', async () => {
    const variants = hideCode(seed, SEED, COUNT);
    const reported = [];
    for (const { title, files } of variants) {
      const { kind, details } = await analyse(files);
      if (kind === 'reported') reported.push(`${title}: ${details}`);
    }
    expect(variants).not.toEqual([]);
    expect(reported).toEqual([]);
  });

  test('gets no further finding under ever smaller step limits', () => {
    const sources = Object.entries(withClients(seed.files)).filter(([name]) => /\.c?[jt]s$/.test(name));
    const files = Object.fromEntries(sources.map(([name, text]) => [name.replace(/\.ts$/, '.js'), text]));
    const factor = (IS_DEEP ? 0.85 : 0.5) + draw(seed.name, 'limits') / 10;
    const added = sources
      .filter(([name]) => name in seed.files)
      .flatMap(([name, main]) =>
        listFindingsOfCutRuns({ ...files, main }, factor).map((finding) => `${name}:${finding}`),
      );
    expect(added).toEqual([]);
  });
});
