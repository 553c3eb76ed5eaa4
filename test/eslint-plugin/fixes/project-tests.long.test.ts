/** Runs the tests of the cases in `fixtures/fixes/tests` under Vitest, after their fix. */
import { spawnSync } from 'node:child_process';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { expect, test } from 'vitest';
import { projectForTest, writeFiles, type Files } from '../../support/project.ts';
import { V8_FLAGS } from '../../support/v8-flags.ts';
import { fixProject } from './fix-project.ts';
import { readCase } from './golden/case-file.ts';

const FOLDER = join(import.meta.dirname, '../fixtures/fixes/tests');
const MODULES = join(import.meta.dirname, '../../../node_modules');

/** One run for all projects. Each case replaces its client, so nothing connects. */
function runVitest(projects: ReadonlyMap<string, Files>): Record<string, string> {
  const packages = ['ioredis', 'ioredis-mock', 'lockproof', 'redis', 'vitest'];
  const { folder: root } = projectForTest({}, { packages });
  const configs = [...projects].map(([name, files]) => {
    writeFiles(join(root, name), files);
    return {
      ...('vitest.config.js' in files && { extends: join(root, name, 'vitest.config.js') }),
      root: join(root, name),
      test: { name, globals: true, pool: 'threads', server: { deps: { external: ['/runtime/dist/'] } } },
    };
  });
  const config = JSON.stringify({ test: { projects: configs } }).replaceAll(
    '"/runtime/dist/"',
    '/runtime.dist/',
  );
  writeFileSync(join(root, 'vitest.config.mjs'), `export default ${config};`);
  const args = [
    ...V8_FLAGS,
    join(MODULES, 'vitest/vitest.mjs'),
    'run',
    '--reporter=json',
    '--outputFile=results.json',
    '--maxWorkers=1',
  ];
  spawnSync(process.execPath, args, { cwd: root, env: { ...process.env, REDIS_URL: join(root, 'no.sock') } });
  const { testResults } = JSON.parse(readFileSync(join(root, 'results.json'), 'utf8')) as {
    testResults: { name: string; status: string }[];
  };
  return Object.fromEntries(testResults.map(({ name, status }) => [relative(root, dirname(name)), status]));
}

const withoutRelease = (files: Files): Files =>
  Object.fromEntries(
    Object.entries(files).map(([name, text]) => [
      name,
      text.replace(/await (?:releaseLease|unlock|redis\.eval|[\w.]+IfOwner)\(/g, 'Boolean('),
    ]),
  );

test('a test passes after its fix, and an updated one fails without the release', async () => {
  const [projects, expected] = [new Map<string, Files>(), new Map<string, string>()];
  const add = (name: string, files: Files, status: string): void => {
    projects.set(name, files);
    expected.set(name, status);
  };
  for (const name of readdirSync(FOLDER).filter((each) => !each.startsWith('jest-'))) {
    const { files, options, outcome } = readCase(readFileSync(join(FOLDER, name), 'utf8'));
    if (outcome === 'unchanged') continue;
    const fixed = await fixProject(files, options);
    add(name, fixed.files, 'passed');
    if (name.startsWith('updates-')) add(`${name} without release`, withoutRelease(fixed.files), 'failed');
  }
  expect(runVitest(projects)).toEqual(Object.fromEntries(expected));
});
