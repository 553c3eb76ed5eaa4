/**
 * Runs Lockproof on whole checkouts of public repositories, and prints the figures of docs/quality.md.
 *
 *   --measure NAME       accuracy (the default), well-kept, fixes, mutants or differential
 *   --sets NAME,NAME     use these JS/TS sets of sample.ts, or well-kept, instead of each language's sample
 *   --languages go,java  measure only the samples of these languages
 *   --only TEXT          measure only the repositories with this text in their names
 *   --checkouts DIR      keep the checkouts here, as LANGUAGE/OWNER+NAME, and reuse what is there
 *   --repositories       only print the name and commit of each selected repository
 *   --list               also print each error of the score, each fix's diff, or each surviving mutant.
 *                        Without it, nothing of a repository is shown, so a blind set stays blind
 *
 * For accuracy and well-kept:
 *
 *   --results DIR        keep each repository's JSON output here, and reuse what is there
 *   --checks             instead, count the reports of each check, with `strict` on the wider set
 *
 * The differential test needs no checkouts. There, --only selects seeds, and --list prints each disagreement:
 *
 *   --count NUMBER       the number of mutants of each seed
 */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { parseArgs } from 'node:util';
import { runCheck } from './check.ts';
import { checkOut, folderName } from './checkout.ts';
import { measureDifferences } from './differential/measure.ts';
import { computeFigures, computeFixRate, countByCheck, countMutants } from './figures.ts';
import { measureFixes, type FixResult } from './fix-rate.ts';
import { measureMutants, type MutantResult } from './mutants.ts';
import {
  readLabels,
  SAMPLE_SIZES,
  selectSample,
  SETS,
  WIDER_SET_SIZES,
  type Language,
  type Repository,
} from './sample.ts';
import { score, type CheckOutput, type Score } from './score.ts';
import { countByWorth, rateFindings, type RatedFinding } from './worth.ts';

/** Repositories whose figures are printed together. */
interface Group {
  readonly title: string;
  readonly language: Language;
  readonly repositories: readonly Repository[];
}

const { values: options } = parseArgs({
  options: {
    measure: { type: 'string', default: 'accuracy' },
    sets: { type: 'string' },
    languages: { type: 'string', default: Object.keys(SAMPLE_SIZES).join() },
    only: { type: 'string', default: '' },
    // Outside this project, whose installed packages would otherwise count as the checkout's.
    checkouts: { type: 'string', default: join(tmpdir(), 'lockproof-quality') },
    repositories: { type: 'boolean' },
    results: { type: 'string' },
    checks: { type: 'boolean' },
    count: { type: 'string', default: '200' },
    list: { type: 'boolean' },
  },
});

function choose<Table extends object>(what: string, name: string, table: Table): keyof Table {
  if (Object.hasOwn(table, name)) return name as keyof Table;
  throw new Error(`Unknown ${what} "${name}". Choose from ${Object.keys(table).join(', ')}.`);
}

const ALL_SETS = { ...SETS, 'well-kept': () => readLabels('well-kept') };
const sets = options.measure === 'well-kept' ? 'well-kept' : options.sets;

function selectGroups(): Group[] {
  const isSelected = ({ name }: Repository): boolean => name.includes(options.only);
  const sizes = options.checks ? WIDER_SET_SIZES : SAMPLE_SIZES;
  const groups: Group[] = sets
    ? sets.split(',').map((title) => ({
        title,
        language: 'javascript',
        repositories: ALL_SETS[choose('set', title, ALL_SETS)](),
      }))
    : options.languages.split(',').map((title) => {
        const language = choose('language', title, SAMPLE_SIZES);
        return { title, language, repositories: selectSample(readLabels(language), sizes[language]) };
      });
  return groups.map((group) => ({
    ...group,
    repositories: group.repositories.filter(isSelected),
  }));
}

/** A well-kept project may also be in a language's sample, at another commit. */
const folderOf = (language: Language): string => (sets === 'well-kept' ? sets : language);

const checkoutOf = (repository: Repository, language: Language): string =>
  checkOut(repository, join(options.checkouts, folderOf(language)));

/** Prints the figures of each group. If the groups are sets, it also prints those of all of them together. */
async function printFigures<Result>(
  groups: readonly Group[],
  measure: (repository: Repository, language: Language) => Result | Promise<Result>,
  summarize: (results: readonly Result[]) => object,
): Promise<void> {
  const print = (title: string, results: readonly Result[]): void => {
    console.log(title);
    console.table(summarize(results));
  };
  const all: Result[] = [];
  for (const { title, language, repositories } of groups) {
    const results: Result[] = [];
    for (const repository of repositories) results.push(await measure(repository, language));
    if (!options.checks) print(title, results);
    all.push(...results);
  }
  if (options.checks || (options.sets && groups.length > 1)) print('together', all);
}

function readOutput(repository: Repository, language: Language): string {
  const saved =
    options.results && join(options.results, folderOf(language), `${folderName(repository.name)}.json`);
  if (saved && existsSync(saved)) return readFileSync(saved, 'utf8');
  const output = runCheck(
    checkoutOf(repository, language),
    ...(options.checks ? ['--preset', 'strict'] : []),
  );
  if (saved) {
    mkdirSync(dirname(saved), { recursive: true });
    writeFileSync(saved, output);
  }
  return output;
}

const reportLabels = new Map(readLabels('reports').map(({ name, labels }) => [name, labels]));

function scoreRepository(repository: Repository, language: Language): Score {
  const output = JSON.parse(readOutput(repository, language)) as CheckOutput;
  const result = score(output, repository.labels, reportLabels.get(repository.name));
  for (const { outcome, rule, path, line } of options.list ? [...result.reports, ...result.faults] : [])
    if (outcome !== 'correct' && outcome !== 'reported')
      console.log(`${outcome}: ${repository.name} ${path}:${line} ${rule}`);
  return result;
}

function rateRepository(repository: Repository, language: Language): RatedFinding[] {
  const findings = rateFindings(
    JSON.parse(readOutput(repository, language)) as CheckOutput,
    repository.labels,
  );
  if (options.list)
    for (const { worth, place } of findings) console.log(`${worth}: ${repository.name} ${place}`);
  return findings;
}

async function fixRepository(repository: Repository, language: Language): Promise<FixResult | null> {
  const result = await measureFixes(checkoutOf(repository, language));
  if (result && options.list) {
    const { racing, safe, unsafe, newTypeErrors, changes } = result;
    console.log(
      `${repository.name}: ${racing} racing, ${safe} repaired by --fix, ${unsafe} with unsafe fixes`,
    );
    for (const line of [...newTypeErrors, ...changes.map(({ diff }) => diff)]) console.log(line);
  }
  return result;
}

async function mutateRepository(repository: Repository, language: Language): Promise<MutantResult[]> {
  const results = await measureMutants(checkoutOf(repository, language), repository.name);
  for (const { outcome, diff } of results) if (options.list && outcome === 'survived') console.log(diff);
  return results;
}

const MEASURES = {
  accuracy: (groups) => printFigures(groups, scoreRepository, options.checks ? countByCheck : computeFigures),
  'well-kept': (groups) => printFigures(groups, rateRepository, countByWorth),
  fixes: (groups) => printFigures(groups, fixRepository, computeFixRate),
  mutants: (groups) => printFigures(groups, mutateRepository, countMutants),
  differential: () => measureDifferences(options),
} satisfies Record<string, (groups: readonly Group[]) => Promise<void>>;

const selected = selectGroups();
if (options.repositories) {
  for (const { name, commit } of selected.flatMap(({ repositories }) => repositories))
    console.log(`${name} ${commit}`);
} else await MEASURES[choose('measure', options.measure, MEASURES)](selected);
