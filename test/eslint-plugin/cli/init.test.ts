/** `lockproof init` adds the rules to the ESLint configuration of a project, in its style. */
import { existsSync, promises, readFileSync, statSync, utimesSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'eslint-plugin-lockproof/project';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { apply, listChangedLines } from '../../../eslint-plugin/src/cli/init/edits.ts';
import { addToEslintrc } from '../../../eslint-plugin/src/cli/init/eslintrc.ts';
import { addToFlat } from '../../../eslint-plugin/src/cli/init/flat.ts';
import { exported } from '../../../eslint-plugin/src/cli/init/syntax.ts';
import { lockproof, lockproofHere, project } from '../../support/hosts/command-line.ts';

const PACKAGES = ['eslint', 'eslint-plugin-lockproof', '@typescript-eslint/parser', 'typescript'];

/** Takes a lock that every release deletes. */
const WRONG = `export async function run(redis, work) {
  if (!(await redis.set('order:lock', 'locked', 'PX', 8000, 'NX'))) return;
  try { await work(); } finally { await redis.del('order:lock'); }
}
`;

const parseBody = (text: string) => parse('config.js', text).body;

describe('an eslint.config file', () => {
  const changeOf = (text: string): string[] | null => {
    const edits = addToFlat(text, parseBody(text), 'eslint-plugin-lockproof', 'recommended');
    return edits && listChangedLines(text, apply(text, edits));
  };
  const IMPORT = "+ import lockproof from 'eslint-plugin-lockproof';";

  test.each([
    ['a list', 'export default [\n  a,\n];\n', [IMPORT, '+   lockproof.configs.recommended,']],
    [
      'defineConfig with a list, in double quotes',
      'import { defineConfig } from "eslint/config";\n\nexport default defineConfig([a]);\n',
      [
        '+ import lockproof from "eslint-plugin-lockproof";',
        '- export default defineConfig([a]);',
        '+ export default defineConfig([a, lockproof.configs.recommended]);',
      ],
    ],
    [
      'configurations one after the other',
      "import tseslint from 'typescript-eslint'\nexport default tseslint.config(\n  a,\n  ...b\n)\n",
      [
        "+ import lockproof from 'eslint-plugin-lockproof'",
        '-   ...b',
        '+   ...b,',
        '+   lockproof.configs.recommended',
      ],
    ],
    [
      'CommonJS, by name',
      "'use strict';\nconst config = [{ rules: {} }];\nmodule.exports = config;\n",
      [
        '- const config = [{ rules: {} }];',
        "+ const lockproof = require('eslint-plugin-lockproof');",
        '+ const config = [{ rules: {} }, lockproof.configs.recommended];',
      ],
    ],
    [
      'one object',
      'export default { rules: {} };\n',
      [
        '- export default { rules: {} };',
        IMPORT,
        '+ export default [{ rules: {} }, lockproof.configs.recommended];',
      ],
    ],
    ['what is made elsewhere', "import config from './shared.js';\nexport default config;\n", null],
  ])('%s', (_name, text, change) => {
    expect(changeOf(text)).toEqual(change);
  });
});

describe('an .eslintrc', () => {
  test.each([
    [
      "module.exports = { extends: 'standard' };",
      "{ extends: ['standard', 'plugin:lockproof/legacy-recommended'] }",
    ],
    ['module.exports = { extends: [] };', "{ extends: ['plugin:lockproof/legacy-recommended'] }"],
    ['module.exports = { root: true };', "{ extends: ['plugin:lockproof/legacy-recommended'], root: true }"],
    ['module.exports = {};', "{ extends: ['plugin:lockproof/legacy-recommended'] }"],
  ])('%s', (text, after) => {
    const config = exported(parseBody(text));
    const edits = config && addToEslintrc(text, config, false, 'recommended');
    expect(apply(text, edits ?? [])).toBe(`module.exports = ${after};`);
  });
});

test.each(['init', 'init --ci'])('without an interactive terminal, %s writes nothing', async (command) => {
  const folder = project(PACKAGES, { 'src/a.js': WRONG });
  const asked = await lockproofHere(command.split(' '), { cwd: folder });
  expect(asked).toMatchObject({ code: 2 });
  expect(asked.stderr).toContain(`Run npx --no lockproof ${command} --yes`);
  expect(existsSync(join(folder, 'lockproof.config.json'))).toBe(false);
});

test('a project without ESLint gets lockproof.config.json, and the runtime as a production dependency', async () => {
  const runtime = { lockproof: 'file:lockproof.tgz' };
  // Another package has brought ESLint along.
  const folder = project(['eslint', 'eslint-plugin-lockproof'], {
    'package.json': JSON.stringify({ devDependencies: runtime }),
    'a.js': WRONG,
  });
  const readJson = (file: string): unknown => JSON.parse(readFileSync(join(folder, file), 'utf8'));
  const { code, stdout, stderr } = await lockproofHere(['init', '--ci', '--yes'], { cwd: folder });
  expect({ code, stderr }).toEqual({ code: 0, stderr: '' });
  expect(stdout).toContain('Checked 1 file: 2 findings');
  expect(stdout).toMatch(/To fail CI on a wrong lock, run there: .*lockproof\S* check$/m);
  expect(readJson('package.json')).toEqual({ dependencies: runtime, devDependencies: {} });
  const { $schema } = readJson('lockproof.config.json') as { $schema: string };
  expect(readJson($schema)).toHaveProperty('properties.exclude');
});

test('a project without a configuration gets one, and its first check', async () => {
  const manifest = JSON.stringify({ type: 'module', devDependencies: { eslint: '10' } });
  const folder = project(PACKAGES, { 'package.json': manifest, 'src/a.js': WRONG });
  const { code, stdout } = await lockproof(['init', '--yes'], { cwd: folder });
  expect(stdout).toContain('  + export default [lockproof.configs.typescript, lockproof.configs.ci];');
  expect(stdout).toContain('Checked 2 files: 2 findings');
  expect(code).toBe(0);
  const again = await lockproofHere(['init', '--json'], { cwd: folder });
  expect(JSON.parse(again.stdout)).toMatchObject({ config: 'eslint.config.mjs', changed: false });
  expect(stdout).not.toContain('no-blind-release');
  expect(stdout.match(/init --ci$/gm)).toHaveLength(1);
});

test.each([
  [[], 'recommended'],
  [['--ci'], 'ci'],
])('with the flags %j, a configuration with the preset recommended ends with %s', async (flags, preset) => {
  const config = (name: string) => `${PLUGIN}export default [lockproof.configs.${name}];\n`;
  const cwd = project(PACKAGES, { 'eslint.config.js': config('recommended') });
  await lockproofHere(['init', '--yes', ...flags], { cwd });
  expect(readFileSync(join(cwd, 'eslint.config.js'), 'utf8')).toBe(config(preset));
});

describe('in a project with a Dockerfile', () => {
  const VENDORED = {
    dependencies: { lockproof: 'file:vendor/lockproof-1.0.0.tgz' },
    devDependencies: { 'eslint-plugin-lockproof': 'file:vendor/eslint-plugin-lockproof-1.0.0.tgz' },
  };
  const COPY = 'COPY vendor/*lockproof*.tgz vendor/';

  function init(manifest: object, copy: string, ...flags: string[]) {
    const cwd = project([], {
      'package.json': JSON.stringify(manifest),
      Dockerfile: `FROM node:22\nWORKDIR /srv\nCOPY package*.json ./\n${copy}\nRUN npm ci\nCOPY . .\n`,
      'a.js': WRONG,
    });
    return lockproofHere(['init', '--yes', ...flags], { cwd });
  }

  test('init ends with the line that copies both tarballs', async () => {
    const { code, stdout } = await init(VENDORED, '');
    expect(code).toBe(0);
    expect(stdout.trimEnd().split('\n').at(-1)).toBe(
      `Dockerfile:5 installs the dependencies without Lockproof's tarball. Add “${COPY}” above that line.`,
    );
  });

  const MISSING = [{ kind: 'copy', path: 'Dockerfile', line: 5, remedy: COPY }];

  test.each([
    ['copies no tarball', VENDORED, '', MISSING],
    ["copies only the runtime's", VENDORED, 'COPY vendor/lockproof-*.tgz vendor/', MISSING],
    ['has the advised line', VENDORED, COPY, []],
    ['copies the folder', VENDORED, 'COPY vendor ./vendor', []],
    ['installs from git', { dependencies: { lockproof: 'git+https://example.com/lockproof.git' } }, '', []],
    [
      'has the tarball beside its manifest',
      { dependencies: { lockproof: './lockproof-1.0.0.tgz' } },
      '',
      [{ ...MISSING[0], remedy: 'COPY ./lockproof-*.tgz ./' }],
    ],
  ])('--json lists the faults of a build that %s', async (_name, manifest, copy, docker) => {
    expect(JSON.parse((await init(manifest, copy, '--json')).stdout)).toMatchObject({ docker });
  });
});

const PLUGIN = "import lockproof from 'eslint-plugin-lockproof';\n";
const OWN_PARSER = "import parser from '@typescript-eslint/parser';\n";

test.each([
  ['lints only JavaScript', 'export default [{ rules: {} }];\n', ['typescript', 'ci']],
  ['has only the preset', `${PLUGIN}export default [lockproof.configs.recommended];\n`, ['ci', 'typescript']],
  [
    'has a parser',
    `${OWN_PARSER}export default [{ files: ['src/*.ts'], languageOptions: { parser } }];\n`,
    ['ci'],
  ],
  ['has rules that would spread to it', "export default [{ rules: { 'no-undef': 2 } }];\n", ['ci']],
  ['ignores it', "export default [{ ignores: ['src/'] }];\n", ['ci']],
])('a project with TypeScript, whose configuration %s', async (_name, config, names) => {
  const folder = project(PACKAGES, { 'eslint.config.js': config, 'src/a.ts': WRONG });
  const { code, stderr } = await lockproofHere(['init', '--ci', '--yes'], { cwd: folder });
  expect({ code, stderr }).toEqual({ code: 0, stderr: '' });
  expect(readFileSync(join(folder, 'eslint.config.js'), 'utf8').match(/(?<=configs\.)\w+/g)).toEqual(names);
});

test('the new configuration is loaded although it is written in the same tick as the old one', async () => {
  const folder = project(PACKAGES, { 'eslint.config.js': 'export default [];\n', 'src/a.js': WRONG });
  // ESLint sees a file system whose clock stands at this tick.
  const tick = new Date(Date.now() + 3_600_000);
  utimesSync(join(folder, 'eslint.config.js'), tick, tick);
  const stat = vi.spyOn(promises, 'stat').mockImplementation((path) => {
    const stats = statSync(path);
    if (stats.mtime < tick) stats.mtime = tick;
    return Promise.resolve(stats);
  });
  onTestFinished(() => {
    stat.mockRestore();
  });
  const { code, stderr } = await lockproofHere(['init', '--yes'], { cwd: folder });
  expect(stat).toHaveBeenCalledWith(expect.stringContaining('eslint.config.js'));
  expect({ code, stderr }).toEqual({ code: 0, stderr: '' });
});

test.each([
  [
    'a configuration that ESLint does not load stays as it is',
    { 'eslint.config.js': "import gone from 'gone';\nexport default [gone];\n" },
    /eslint\.config\.js was not changed, because ESLint cannot load it \(Cannot find package 'gone'/,
  ],
  [
    'a change that ESLint does not take is undone',
    { 'eslint.config.js': 'export default [{ rules: {} }].filter(({ name }) => !name);\n' },
    /Add to eslint\.config\.js by hand/,
  ],
])('%s, and the first check comes all the same', async (_name, config, message) => {
  const folder = project(PACKAGES, { ...config, 'src/a.js': WRONG });
  const { code, stdout, stderr } = await lockproofHere(['init', '--yes'], { cwd: folder });
  expect(code).toBe(2);
  expect(stderr).toMatch(message);
  expect(stdout).toContain('Checked 2 files: 2 findings');
  expect(readFileSync(join(folder, 'eslint.config.js'), 'utf8')).toBe(config['eslint.config.js']);
});
