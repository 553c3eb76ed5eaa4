/** A project with a configured baseline, as `check` and ESLint see it. */
import { readFileSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import type { Linter } from 'eslint';
import lockproof from 'eslint-plugin-lockproof';
import { lintFolder } from '../../support/hosts/eslint.ts';
import { writeProject, type Fault } from './baselines/faulty-helpers.ts';
import { check, LINTER, project } from '../../support/hosts/command-line.ts';

export const FILE = 'known.json';

/** Records a baseline, unless the files have one. */
export async function record(files: Record<string, string>, ...flags: string[]) {
  const cwd = project([...LINTER, 'lockproof'], {
    ...files,
    'lockproof.config.json': `{ "baseline": "${FILE}" }`,
  });
  if (!(FILE in files)) await check(cwd, '--baseline', FILE, '--update-baseline', ...flags);
  const overrideConfig = [lockproof.configs.typescript, lockproof.configs.ci] as Linter.Config[];
  return {
    cwd,
    read: (name: string): string => readFileSync(join(cwd, name), 'utf8'),
    write: (name: string, text: string): void => {
      writeFileSync(join(cwd, name), text);
    },
    lint: async (path = '.') => {
      const results = await lintFolder(cwd, overrideConfig, { pattern: path });
      return results.flatMap(({ filePath, messages }) =>
        messages.map((each) => ({ ...each, file: basename(filePath) })),
      );
    },
  };
}

const COMMITS = { '0.6.0': 'ceb51ba', '0.7.0': '5507643', '0.8.0': 'f9355e0', 'this version': null };
type Release = keyof typeof COMMITS;
export const RELEASES = Object.keys(COMMITS) as Release[];

/** The project of a faulty helper, with the baseline that an earlier release has written for it. */
export function writeRecorded(fault: Fault, release: Release): Record<string, string> {
  const commit = COMMITS[release];
  if (!commit) return writeProject(fault);
  const text = readFileSync(join(import.meta.dirname, `fixtures/baselines/${commit}-faults.json`), 'utf8');
  return {
    ...writeProject(fault),
    [FILE]: JSON.stringify((JSON.parse(text) as Record<Fault, unknown>)[fault]),
  };
}
