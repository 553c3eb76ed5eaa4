/**
 * `npm run bench -- commits [--commits N] [--checkouts FOLDER] [PROJECT…]`
 *
 * What a cached `lockproof check` costs on consecutive commits, as a share of the CPU time of a cold run. It fails if the last cached
 * run prints anything else than the cold one. PROJECT is a clone, or part of a large project's name.
 */
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { median } from '../../scripts/median.mjs';
import { checkCommand, root, timeNode, withTemporaryFolder } from './check-timing.ts';
import { checkOutCommits, listHistories } from './history.ts';
import { CHECKOUTS_OPTION } from './large-projects.ts';

const { values, positionals } = parseArgs({
  options: { commits: { type: 'string', default: '5' }, checkouts: CHECKOUTS_OPTION },
  allowPositionals: true,
});

const COMMAND = [...checkCommand(root), '--no-eslint-config', '--threads', '1'];

const shares = listHistories(positionals, values.checkouts).map((history) =>
  withTemporaryFolder((folder) => {
    const [checkout, cache] = [join(folder, 'checkout'), join(folder, 'cache')];
    const [, ...cached] = Array.from(checkOutCommits(history, checkout, Number(values.commits)), () =>
      timeNode(COMMAND, checkout, cache),
    );
    const cold = timeNode([...COMMAND, '--no-cache'], checkout);
    if (cached.at(-1)?.stdout !== cold.stdout)
      throw new Error(`The cache changes the result of ${history.name}.`);
    // The mean, since the median would hide the commits that cost as much as a cold run.
    const share = cached.reduce((sum, { cpu }) => sum + cpu, 0) / cached.length / cold.cpu;
    const each = cached.map(({ cpu }) => cpu.toFixed(1)).join(', ');
    console.log(
      `${history.name}: cold ${cold.cpu.toFixed(1)} s, commits ${each} s, share ${share.toFixed(2)}`,
    );
    return share;
  }),
);

console.log(`A commit costs ${median(shares).toFixed(2)} of a cold run at the median.`);
