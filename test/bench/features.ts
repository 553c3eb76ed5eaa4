/**
 * `npm run bench -- features [--only ROW,ROW] [--rounds N] [--against CHECKOUT] [--checkouts FOLDER] [PROJECT…]`
 *
 * Times each feature without a cache, on a copy of each project. PROJECT is a folder, or part of a large project's name.
 * `--against` also times another built checkout of Lockproof, in turns with this one. Linux only.
 */
import { basename, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { median } from '../../scripts/median.mjs';
import { root } from './check-timing.ts';
import { COMMANDS } from './features/commands.ts';
import { ProjectCopy, type Cost, type Feature } from './features/copy.ts';
import { EDITOR } from './features/editor.ts';
import { arePaths, CHECKOUTS_OPTION, checkOutProjects } from './large-projects.ts';

const FEATURES = new Map<string, Feature>(Object.entries({ ...COMMANDS, ...EDITOR }));

const { values, positionals } = parseArgs({
  options: {
    only: { type: 'string' },
    rounds: { type: 'string', default: '1' },
    against: { type: 'string' },
    checkouts: CHECKOUTS_OPTION,
  },
  allowPositionals: true,
});
const rows = (values.only?.split(',') ?? [...FEATURES.keys()]).map((name) => {
  const feature = FEATURES.get(name);
  if (!feature) throw new Error(`${name} is none of: ${[...FEATURES.keys()].join(', ')}`);
  return { name, feature };
});
const checkouts = values.against === undefined ? [root] : [root, resolve(values.against)];
const projects: { folder: string; lint?: string }[] = arePaths(positionals)
  ? positionals.map((folder) => ({ folder: resolve(folder) }))
  : checkOutProjects(values.checkouts, positionals);

interface Sample extends Cost {
  readonly project: string;
  readonly row: string;
  readonly checkout: string;
}

const samples: Sample[] = [];
for (const { folder, lint } of projects) {
  using copy = new ProjectCopy(folder, lint);
  console.log(`${basename(folder)}: FILE is ${copy.finding.file}, and ESLint reads ${copy.lintedFolder}`);
  for (let round = 0; round < Number(values.rounds); round++)
    for (const { name, feature } of rows)
      for (const checkout of checkouts) {
        copy.reset(checkout);
        samples.push({ project: folder, row: name, checkout, ...(await feature(copy, checkout)) });
      }
}

function findMedianCost(project: string, row: string, checkout: string): Cost {
  const costs = samples.filter(
    (each) => each.project === project && each.row === row && each.checkout === checkout,
  );
  const middle = (measure: keyof Cost): number => median(costs.map((cost) => cost[measure]));
  return { cpu: middle('cpu'), wall: middle('wall'), megabytes: middle('megabytes') };
}

const describe = ({ cpu, wall, megabytes }: Cost): string =>
  `${cpu.toFixed(2)} (${wall.toFixed(2)}, ${megabytes.toFixed(0)})`;

for (const checkout of checkouts) {
  console.log(`\n${checkout}: CPU seconds (wall seconds, peak MB)`);
  const cellsOf = (row: string): Record<string, string> =>
    Object.fromEntries(
      projects.map(({ folder }) => [basename(folder), describe(findMedianCost(folder, row, checkout))]),
    );
  console.table(Object.fromEntries(rows.map(({ name }) => [name, cellsOf(name)])));
}

for (const other of checkouts.slice(1)) {
  console.log(`\nCPU time over that of ${other}, median of the projects`);
  for (const { name } of rows) {
    const ratios = projects.map(
      ({ folder }) => findMedianCost(folder, name, root).cpu / findMedianCost(folder, name, other).cpu,
    );
    console.log(`${median(ratios).toFixed(2)}  ${name}`);
  }
}
