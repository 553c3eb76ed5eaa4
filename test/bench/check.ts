/**
 * `npm run bench -- check [--against CHECKOUT] [--rounds N] [--checkouts FOLDER] [--small] [PROJECT…]`
 *
 * Times `lockproof check` beside oxlint, and beside another built checkout of Lockproof. By default it fetches six large
 * projects with locks into `--checkouts`; with `--small`, ten labelled repositories. PROJECT is a folder, or part of a large project's name.
 */
import { cpSync, rmSync, symlinkSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { median } from '../../scripts/median.mjs';
import { checkOut } from '../../scripts/quality/checkout.ts';
import { readLabels } from '../../scripts/quality/sample.ts';
import { checkCommand, root, timeNode, withTemporaryFolder, type Timing } from './check-timing.ts';
import { arePaths, CHECKOUTS_OPTION, checkOutProjects } from './large-projects.ts';

const REPOSITORIES = [
  'woruz/multi-tenant-backend',
  'fcanmekikoglu/nest-distributed-lock-redis',
  'buildvector/reaction-duel',
  'lupppig/fx-exchange',
  'SotheriaHq/WEAZ_Backend',
  'DarKnight1346/AI-Engine',
  'tariqjamal057/localtalent_backend',
  'Steward-Fi/steward',
  'JackforJacks/gridworld',
  'MinhDuyDEV/ather-labs_booking-system',
];

const { values, positionals } = parseArgs({
  options: {
    against: { type: 'string' },
    rounds: { type: 'string', default: '3' },
    checkouts: CHECKOUTS_OPTION,
    small: { type: 'boolean' },
  },
  allowPositionals: true,
});
const against = values.against && resolve(values.against);

/** The projects' dependencies are not installed, so their ESLint configuration would not load. */
const argsFor = (checkout: string): string[] => [...checkCommand(checkout), '--no-eslint-config'];

const TOOLS = [
  { name: 'check', checkout: root, args: argsFor(root) },
  { name: 'oxlint', checkout: root, args: [join(root, 'node_modules/oxlint/bin/oxlint'), '--silent'] },
  ...(against ? [{ name: basename(against), checkout: against, args: argsFor(against) }] : []),
];

function listProjects(): string[] {
  if (arePaths(positionals)) return positionals;
  if (!values.small) return checkOutProjects(values.checkouts, positionals).map(({ folder }) => folder);
  const labelled = readLabels('javascript');
  return REPOSITORIES.flatMap((name) => labelled.find((each) => each.name === name) ?? []).map((repository) =>
    checkOut(repository, values.checkouts),
  );
}

/** Runs the tools in turns on a copy, with each tool's packages installed one folder above it. */
const measure = (project: string): (Timing & { name: string })[] =>
  withTemporaryFolder((folder) => {
    const [copy, packages] = [join(folder, 'project'), join(folder, 'node_modules')];
    const filter = (path: string): boolean => !/^(?:node_modules|\.?oxlint.*)$/.test(basename(path));
    cpSync(project, copy, { recursive: true, verbatimSymlinks: true, filter });
    return Array.from({ length: Number(values.rounds) }, () => TOOLS)
      .flat()
      .map(({ name, checkout, args }) => {
        rmSync(packages, { force: true });
        symlinkSync(join(checkout, 'node_modules'), packages);
        return { name, ...timeNode(args, copy) };
      });
  });

const results = listProjects().map((project) => {
  const timings = measure(project);
  const medianOf = (tool: string, measure: 'wall' | 'cpu' | 'megabytes'): number =>
    median(timings.filter(({ name }) => name === tool).map((timing) => timing[measure]));
  const cells = TOOLS.map(({ name }) => {
    const [wall, cpu] = [medianOf(name, 'wall'), medianOf(name, 'cpu')];
    return `${name} ${wall.toFixed(2)} s (CPU ${cpu.toFixed(2)}, ${medianOf(name, 'megabytes').toFixed(0)} MB)`;
  });
  console.log([...cells, basename(project)].join('\t'));
  return medianOf;
});

for (const { name } of TOOLS.slice(1)) {
  const ratio = (clock: 'wall' | 'cpu'): string =>
    median(results.map((medianOf) => medianOf('check', clock) / medianOf(name, clock))).toFixed(2);
  console.log(`median of check / ${name}: wall ${ratio('wall')}, CPU ${ratio('cpu')}`);
}
