/**
 * `npm run bench -- work [--commits N] [--checkouts FOLDER] [--args=ARGUMENTS] [PROJECT…]`
 *
 * Counts the interpreter's steps and runs and the parsed files of a cold `lockproof check`, by purpose, by plan and by file.
 * PROJECT is a folder, or part of a large project's name. `--args` adds to the command, as in `--args='--json src'`.
 *
 * With `--commits`, it checks the last commits of a clone with one cache, and lists each result that was computed again with the input
 * that had changed. The steps and parses of a result do not include those of the results that it has asked for.
 */
import { existsSync } from 'node:fs';
import { relative, resolve, sep } from 'node:path';
import { parseArgs } from 'node:util';
import type { Work } from '../../eslint-plugin/src/project/cache/work.ts';
import { check, lockproofHere } from '../support/hosts/command-line.ts';
import { buildProject } from '../support/project.ts';
import { recordResults, recordWork, sumWork } from '../support/work.ts';
import { checkOutCommits, listHistories, type History } from './history.ts';
import { CHECKOUTS_OPTION, checkOutProjects } from './large-projects.ts';

const MAX_ROWS = 20;
const FLAGS = ['--no-eslint-config', '--threads', '1'];

const { values, positionals } = parseArgs({
  options: {
    args: { type: 'string', default: '' },
    commits: { type: 'string' },
    checkouts: CHECKOUTS_OPTION,
  },
  allowPositionals: true,
});

function printBy(work: readonly Work[], nameOf: (item: Work) => string): void {
  const rows = Array.from(Map.groupBy(work, nameOf), ([name, items]) => [name, sumWork(items)] as const);
  rows.sort(([, a], [, b]) => b.steps - a.steps);
  console.table({ ...Object.fromEntries(rows.slice(0, MAX_ROWS)), total: sumWork(work) });
}

async function countColdRun(folder: string): Promise<void> {
  const work = await recordWork(async () => {
    const { stdout, stderr } = await check(
      folder,
      ...FLAGS,
      '--no-cache',
      ...values.args.split(' ').filter(Boolean),
    );
    console.log(`${folder}: ${(stdout || stderr).trim().split('\n').at(-1) ?? ''}`);
  });
  printBy(work, ({ purpose }) => purpose);
  printBy(work, ({ plan }) => (plan === null ? 'analysis' : relative(folder, plan)));
  printBy(work, ({ path }) => relative(folder, path));
}

async function listRepeatedWork(history: History, count: number): Promise<void> {
  using project = buildProject();
  const [cwd, env] = [project.at('checkout'), { LOCKPROOF_CACHE_DIR: project.at('cache') }];
  const shorten = (text: string): string => text.replaceAll(cwd + sep, '').replaceAll(/\p{Cc}/gu, ' ');
  for (const commit of checkOutCommits(history, cwd, count)) {
    const results = await recordResults(() => lockproofHere(['check', ...FLAGS], { cwd, env }));
    const { steps, parses } = sumWork(results.flatMap(({ work }) => work));
    console.log(
      `${history.name} at ${commit.slice(0, 8)}: ${results.length} results, ${steps} steps, ${parses} parses`,
    );
    const repeated = results.flatMap(({ key, cause, work }) =>
      cause === null ? [] : { key, cause, ...sumWork(work) },
    );
    for (const each of repeated.sort((a, b) => b.steps - a.steps || b.parses - a.parses))
      console.log(
        `  ${each.steps} steps, ${each.parses} parses: ${shorten(each.key)}  ←  ${shorten(each.cause)}`,
      );
  }
}

if (values.commits !== undefined)
  for (const history of listHistories(positionals, values.checkouts))
    await listRepeatedWork(history, Number(values.commits));
else if (positionals.length > 0 && positionals.every(existsSync))
  for (const folder of positionals) await countColdRun(resolve(folder));
else for (const { folder } of checkOutProjects(values.checkouts, positionals)) await countColdRun(folder);
