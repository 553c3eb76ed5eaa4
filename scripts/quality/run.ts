/**
 * Runs `lockproof check` on whole checkouts of the fixed sample, and prints the figures of docs/quality.md.
 *
 *   --languages go,java  measure only these
 *   --checkouts DIR      keep the checkouts here, as LANGUAGE/OWNER+NAME
 *   --results DIR        keep each repository's JSON output here, and reuse what is there
 *   --checks             instead, count the reports of each check, with `strict` on the wider set
 *   --list               also print each false alarm, unlabelled report and unreported fault
 */
import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { parseArgs } from 'node:util';
import { checkOut, folderName } from './checkout.js';
import { computeFigures, countByCheck } from './figures.js';
import {
  readLabels,
  SAMPLE_SIZES,
  selectSample,
  WIDER_SET_SIZES,
  type Language,
  type Repository,
} from './sample.js';
import { score, type CheckOutput, type Score } from './score.js';

const CLI = join(import.meta.dirname, '../../runtime/bin/lockproof.js');

const { values: options } = parseArgs({
  options: {
    languages: { type: 'string', default: Object.keys(SAMPLE_SIZES).join() },
    // Outside this project, whose installed packages would otherwise count as the checkout's.
    checkouts: { type: 'string', default: join(tmpdir(), 'lockproof-quality') },
    results: { type: 'string' },
    checks: { type: 'boolean' },
    list: { type: 'boolean' },
  },
});

function parseLanguage(name: string): Language {
  if (Object.hasOwn(SAMPLE_SIZES, name)) return name as Language;
  throw new Error(`Unknown language "${name}". Choose from ${Object.keys(SAMPLE_SIZES).join(', ')}.`);
}

function runCheck(repository: Repository, language: Language): string {
  const saved = options.results && join(options.results, language, `${folderName(repository.name)}.json`);
  if (saved && existsSync(saved)) return readFileSync(saved, 'utf8');
  const { stdout, stderr } = spawnSync(
    process.execPath,
    [CLI, 'check', '--json', ...(options.checks ? ['--preset', 'strict'] : [])],
    {
      cwd: checkOut(repository, join(options.checkouts, language)),
      encoding: 'utf8',
      maxBuffer: Infinity,
    },
  );
  if (!stdout.includes('"findings"'))
    throw new Error(`check failed in ${repository.name}: ${stdout}${stderr}`);
  if (saved) {
    mkdirSync(dirname(saved), { recursive: true });
    writeFileSync(saved, stdout);
  }
  return stdout;
}

function listErrors({ name }: Repository, { reports, faults }: Score): void {
  for (const { outcome, rule, path, line } of [...reports, ...faults])
    if (outcome !== 'correct' && outcome !== 'reported')
      console.log(`${outcome}: ${name} ${path}:${line} ${rule}`);
}

const reportLabels = new Map(readLabels('reports').map(({ name, labels }) => [name, labels]));
const sizes = options.checks ? WIDER_SET_SIZES : SAMPLE_SIZES;
const allScores = options.languages
  .split(',')
  .map(parseLanguage)
  .flatMap((language) => {
    console.log(language);
    const scores = selectSample(readLabels(language), sizes[language]).map((repository) => {
      const output = JSON.parse(runCheck(repository, language)) as CheckOutput;
      const result = score(output, repository.labels, reportLabels.get(repository.name));
      if (options.list) listErrors(repository, result);
      return result;
    });
    if (!options.checks) console.table(computeFigures(scores));
    return scores;
  });
if (options.checks) console.table(countByCheck(allScores));
