/**
 * Stores the baselines that a release writes for the faulty helpers and the unread keys, so that their tests need no git history.
 *
 * Usage: node test/eslint-plugin/cli/baselines/record-baselines.ts COMMIT BUILT_CHECKOUT
 */
import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { buildProject, type Files } from '../../../support/project.ts';
import { FAULTS, writeProject, type Fault } from './faulty-helpers.ts';
import { UNREAD_KEYS } from './unread-keys.ts';

function recordBaseline(program: string, files: Files): unknown {
  using project = buildProject({ 'package.json': '{}', ...files });
  const check = (...flags: string[]): string =>
    execFileSync(process.execPath, [program, 'check', ...flags], { cwd: project.folder, encoding: 'utf8' });
  // A release without this flag records a missing baseline by itself.
  check('--baseline', 'known.json', ...(/--update-baseline/.exec(check('--help')) ?? []));
  return JSON.parse(project.read('known.json'));
}

function recordBaselines(commit: string, checkout: string): void {
  const program = resolve(checkout, 'runtime/bin/lockproof.js');
  const faults = (Object.keys(FAULTS) as Fault[]).map((fault) => [fault, writeProject(fault)] as const);
  for (const [group, projects] of [
    ['faults', faults],
    ['keys', Object.entries(UNREAD_KEYS)],
  ] as const) {
    const lines = projects.map(
      ([name, files]) => `  "${name}": ${JSON.stringify(recordBaseline(program, files))}`,
    );
    writeFileSync(
      join(import.meta.dirname, `../fixtures/baselines/${commit}-${group}.json`),
      `{\n${lines.join(',\n')}\n}\n`,
    );
  }
}

const [commit, checkout] = process.argv.slice(2);
if (!commit || !checkout) throw new Error('Name the commit of a release, and a built checkout of it.');
recordBaselines(commit, checkout);
