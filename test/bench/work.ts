/**
 * `npm run bench:work -- [--checkouts FOLDER] [PROJECT…]`
 *
 * Counts the interpreter's steps and runs and the parsed files of a cold `lockproof check`, by purpose and by file. PROJECT is a
 * folder, or part of a large project's name.
 */
import { existsSync } from 'node:fs';
import { relative, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import type { Work } from '../../eslint-plugin/dist/project/work.js';
import { groupBy } from '../../runtime/src/cli/groups.js';
import { check } from '../runtime/cli/lockproof.js';
import { recordWork, sumWork } from '../support/work.js';
import { CHECKOUTS_OPTION, checkOutProjects } from './large-projects.js';

const MAX_ROWS = 20;

const { values, positionals } = parseArgs({
  options: { checkouts: CHECKOUTS_OPTION },
  allowPositionals: true,
});

function printBy(work: readonly Work[], nameOf: (item: Work) => string): void {
  const rows = Array.from(groupBy(work, nameOf), ([name, items]) => [name, sumWork(items)] as const);
  rows.sort(([, a], [, b]) => b.steps - a.steps);
  console.table({ ...Object.fromEntries(rows.slice(0, MAX_ROWS)), total: sumWork(work) });
}

const folders =
  positionals.length > 0 && positionals.every(existsSync)
    ? positionals.map((folder) => resolve(folder))
    : checkOutProjects(values.checkouts, positionals).map(({ folder }) => folder);

for (const folder of folders) {
  const work = await recordWork(async () => {
    const { stdout, stderr } = await check(folder, '--no-eslint-config', '--no-cache', '--threads', '1');
    console.log(`${folder}: ${(stdout || stderr).trim().split('\n').at(-1) ?? ''}`);
  });
  printBy(work, ({ purpose }) => purpose);
  printBy(work, ({ path }) => relative(folder, path));
}
