/** With `--no-eslint-config`, nothing of the checked project runs. Each of its programs leaves a file named `ran`. */
import { execFileSync } from 'node:child_process';
import { chmodSync, existsSync, utimesSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { expect, test } from 'vitest';
import { lockproof, project } from '../../support/hosts/command-line.ts';
import { WRONG } from './samples.ts';

const MODULE = "import { writeFileSync } from 'node:fs';\nwriteFileSync('ran', 'lockproof');\n";
const PLUGIN = JSON.stringify({
  name: 'eslint-plugin-lockproof',
  type: 'module',
  exports: { './project': './mark.js' },
});
const installed = (
  name: string,
  manifest = '{ "type": "module", "main": "mark.js" }',
): Record<string, string> => ({
  [`node_modules/${name}/package.json`]: manifest,
  [`node_modules/${name}/mark.js`]: MODULE,
});

test.each([
  [['check', '--threads', '2'], 1, { 'package.json': PLUGIN, 'mark.js': MODULE }],
  [['report', 'a.ts:6'], 0, installed('eslint-plugin-lockproof', PLUGIN)],
])('%j loads no module of the project', async (args, code, plugin) => {
  const cwd = project([], {
    'a.ts': WRONG,
    'eslint.config.js': MODULE,
    '.pnp.cjs': "require('node:fs').writeFileSync('ran', '');",
    'tsconfig.json': '{ "extends": "typescript" }',
    ...plugin,
    ...Object.fromEntries(
      ['eslint', 'typescript', 'oxc-parser', 'luaparse', 'pnpapi'].flatMap((name) =>
        Object.entries(installed(name)),
      ),
    ),
  });
  expect(await lockproof([...args, '--no-eslint-config'], { cwd })).toMatchObject({ code });
  expect(existsSync(join(cwd, 'ran'))).toBe(false);
});

test('--since starts no program of the repository', async () => {
  const cwd = project([], {
    'a.js': '',
    'b.js': '',
    '.gitattributes': '*.js filter=a=b\n',
    'node_modules/.bin/git': '',
  });
  const git = (...args: string[]): Buffer =>
    execFileSync('git', ['-c', 'user.name=a', '-c', 'user.email=a@example.com', ...args], { cwd });
  git('init', '--quiet', '--initial-branch=main');
  git('add', 'a.js', 'b.js');
  git('commit', '--quiet', '--message=start');
  const mark = `touch ${join(cwd, 'ran')}`;
  for (const key of ['core.fsmonitor', 'filter.a=b.clean', 'diff.external']) git('config', key, mark);
  for (const script of ['.git/hooks/post-index-change', 'node_modules/.bin/git']) {
    writeFileSync(join(cwd, script), `#!/bin/sh\n${mark}\n`);
    chmodSync(join(cwd, script), 0o755);
  }
  writeFileSync(join(cwd, 'a.js'), WRONG);
  utimesSync(join(cwd, 'b.js'), 1, 1);
  const env = { PATH: [join(cwd, 'node_modules/.bin'), process.env.PATH].join(delimiter) };
  expect(await lockproof(['check', '--since', 'main', '--no-eslint-config'], { cwd, env })).toMatchObject({
    code: 1,
  });
  expect(existsSync(join(cwd, 'ran'))).toBe(false);
});
