/** The law of guesses: code that the analysis cannot read, or has no steps left for, never creates a finding. `SEED=2` hides other places. */
import { describe, expect, test } from 'vitest';
import { analyse } from '../../scripts/quality/differential/analysis.js';
import { hideCode } from '../../scripts/quality/differential/hidden-code.js';
import { readSeeds, withClients } from '../../scripts/quality/differential/seeds.js';
import { draw, SEED } from '../../scripts/quality/draw.js';
import { analyzeFiles } from '../engine/project.js';

const COUNT = process.env.FULL ? 4 : 1;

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

  test('gets no further finding with fewer steps', () => {
    const sources = Object.entries(withClients(seed.files)).filter(([name]) => /\.c?[jt]s$/.test(name));
    const files = Object.fromEntries(sources.map(([name, text]) => [name.replace(/\.ts$/, '.js'), text]));
    const find = (limit = {}) =>
      sources
        .filter(([name]) => name in seed.files)
        .flatMap(([name, main]) =>
          analyzeFiles({ ...files, main }, limit)
            .findings.filter(({ confidence }) => confidence === 'confirmed')
            .map(({ defect, site }) => `${name}:${site.loc.start.line} ${defect}`),
        );
    const usual = find();
    const added = Array.from({ length: 3 * COUNT }, (_, round) => {
      const stepsPerRun = Math.round(15 * 12 ** draw(seed.name, String(round)));
      return find({ stepsPerRun }).flatMap((each) =>
        usual.includes(each) ? [] : `${each} in ${stepsPerRun} steps`,
      );
    });
    expect(added.flat()).toEqual([]);
  });
});
