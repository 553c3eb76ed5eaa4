/** Plans the text and location of the race test. */
import { existsSync } from 'node:fs';
import { basename, dirname, extname, join, resolve } from 'node:path';
import { relativePath } from '../shared.ts';
import type { Texts } from '../texts.ts';
import { readProject, type Project } from './runner.ts';
import { renderTest } from './template.ts';

/** Where projects keep their tests; beside the module when there is none of these. */
const FOLDERS = ['test', 'tests', '__tests__'];

export interface PlannedTest {
  readonly path: string;
  readonly text: string;
  readonly runner: Project['runner'];
}

/**
 * @param module the file with the lock functions
 * @param options values for their parameters, by name, and where to write the test; the project's own place by default
 */
export function planTest(
  module: string,
  texts: Texts,
  { args = {}, out }: { args?: Readonly<Record<string, unknown>>; out?: string | undefined } = {},
): PlannedTest {
  const project = readProject(dirname(module), texts);
  const path = out === undefined ? chooseTestPath(module, project) : resolve(out);
  const { runner } = project;
  const from = relativePath(module, dirname(path));
  const specifier = from.startsWith('../') ? from : `./${from}`;
  const esm = /\.m[jt]s$/.test(path) || (project.esm && !/\.c[jt]s$/.test(path));
  return { path, runner, text: renderTest({ runner, esm, module: specifier, args }, texts) };
}

function chooseTestPath(module: string, { folder, runner }: Project): string {
  const tests = FOLDERS.map((name) => join(folder, name)).find((each) => existsSync(each));
  const extension = extname(module);
  // Vitest alone reads TypeScript in every project.
  const own = runner === 'vitest' ? extension : extension.replace(/tsx?$/, 'js');
  return join(tests ?? dirname(module), `${basename(module, extension)}.race.test${own}`);
}
