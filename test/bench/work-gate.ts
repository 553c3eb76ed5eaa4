/**
 * `npm run bench -- work:gate [--record]`
 *
 * Fails if `lockproof check` takes over 5 % more steps, runs or parses on a fixture than `work-counts.json` records. `--record` writes
 * that file anew. A commit that raises a count says why.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { check } from '../support/hosts/command-line.ts';
import { buildProject } from '../support/project.ts';
import { recordWork, sumWork } from '../support/work.ts';
import { FIXTURES } from './work-fixtures.ts';

const TOLERANCE = 0.05;
const RECORD = join(import.meta.dirname, 'work-counts.json');
const FLAGS = ['--no-cache', '--no-eslint-config', '--threads', '1'];
const COMMANDS = [[], ['--json'], ['--fix-dry-run', '--unsafe-fixes']];

/** By fixture, command, part and unit. One count is one line of the record, and so of a commit's diff. */
type Counts = Record<string, number>;

async function countFixture(name: string, files: Readonly<Record<string, string>>): Promise<Counts> {
  using project = buildProject({ 'package.json': '{ "type": "module" }', ...files });
  const { folder } = project;
  const counts: Counts = {};
  for (const args of COMMANDS) {
    const title = `${name}: ${['check', ...args].join(' ')}`;
    const work = await recordWork(async () => {
      const { code, stdout, stderr } = await check(folder, ...FLAGS, ...args);
      if (code !== 0 && code !== 1) throw new Error(`${title} failed:\n${stdout}${stderr}`);
    });
    // A plan may be the first to need a file's analysis. That is still work of the analysis, wherever it happens.
    const parts = {
      analysis: sumWork(work.filter(({ purpose }) => purpose !== 'verify')),
      verification: sumWork(work.filter(({ purpose }) => purpose === 'verify')),
    };
    if (parts.analysis.runs === 0) throw new Error(`${title} has analysed nothing`);
    for (const [part, sum] of Object.entries(parts))
      for (const unit of ['steps', 'runs', 'parses'] as const)
        counts[`${title}: ${part} ${unit}`] = sum[unit];
  }
  return counts;
}

const { values } = parseArgs({ options: { record: { type: 'boolean' } } });
const counts: Counts = {};
for (const [name, files] of Object.entries(FIXTURES)) Object.assign(counts, await countFixture(name, files));

if (values.record) writeFileSync(RECORD, `${JSON.stringify(counts, null, 2)}\n`);
const recorded = JSON.parse(readFileSync(RECORD, 'utf8')) as Counts;
const rows = Object.entries(counts).map(([name, now]) => ({ name, before: recorded[name] ?? 0, now }));
const higher = rows.filter(({ before, now }) => now > before * (1 + TOLERANCE));
const lower = rows.filter(({ before, now }) => now < before * (1 - TOLERANCE));
for (const { name, before, now } of [...lower, ...higher]) console.log(`${name}: ${before} → ${now}`);
console.log(`${rows.length} counts: ${higher.length} higher and ${lower.length} lower than recorded`);
if (higher.length + lower.length > 0)
  console.log(
    'To accept them, run `npm run bench -- work:gate --record`, and give the reason in the commit.',
  );
process.exitCode = higher.length > 0 ? 1 : 0;
