/** The package as it is shipped. */
import { execFileSync } from 'node:child_process';
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { RULES } from 'eslint-plugin-lockproof/project';
import { expect, it } from 'vitest';
import { EDITOR_LANGUAGES } from '../../extension/src/protocol/languages.ts';
import { LINES } from '../../scripts/setup/vscode-lines.mjs';
import { findInstalledTool } from '../../scripts/tools/find-tool.ts';
import { projectForTest } from '../support/project.ts';

const root = resolve(import.meta.dirname, '../..');
const cwd = join(root, 'extension');
const VSCE = findInstalledTool('vsce');
const vsce = (...options: string[]) =>
  execFileSync(VSCE, [...options, '--no-dependencies'], { cwd, encoding: 'utf8' });

const manifest = JSON.parse(readFileSync(join(cwd, 'package.json'), 'utf8')) as {
  version: string;
  activationEvents: string[];
  engines: { vscode: string };
  devDependencies: Record<string, string>;
  contributes: { configuration: { properties: Record<string, { scope: string }> } };
};

it('holds the bundles, the licences, and nothing else', () => {
  expect(vsce('ls').trim().split('\n').sort()).toEqual([
    'LICENSE',
    'README.md',
    'dist/CHANGELOG.md',
    'dist/NOTICES.txt',
    'dist/analysis.js',
    'dist/config.schema.json',
    'dist/eslint-levels.js',
    'dist/extension.js',
    'dist/frontends.js',
    `dist/lockproof-${manifest.version}.tgz`,
    ...readdirSync(join(root, 'eslint-plugin/docs/rules'))
      .map((page) => `dist/rules/${page}`)
      .sort(),
    'dist/server.js',
    'dist/tree-sitter/tree-sitter-go.wasm',
    'dist/tree-sitter/tree-sitter-java.wasm',
    'dist/tree-sitter/tree-sitter-python.wasm',
    'dist/tree-sitter/web-tree-sitter.wasm',
    'dist/typescript.js',
    'dist/vendor.js',
    'dist/yaml.js',
    'images/icon.png',
    'l10n/bundle.l10n.zh-cn.json',
    'media/race.svg',
    'media/race.zh-cn.svg',
    'media/repaired.svg',
    'media/repaired.zh-cn.svg',
    'package.json',
    'package.nls.json',
    'package.nls.zh-cn.json',
  ]);
});

it('has a page with the example and then all rules, and without links or build steps', () => {
  const [page = '', changelog] = ['README.md', 'CHANGELOG.md'].map((name) =>
    readFileSync(join(cwd, 'dist', name), 'utf8'),
  );
  const [opening, rules] = page.split(/^## /m);
  expect(opening).toContain('```diff');
  expect(opening).toContain("deletes B's lock");
  for (const rule of Object.keys(RULES)) expect(rules).toContain(`\`${rule}\``);
  expect(page).not.toMatch(/\]\(|npm ci/);
  expect(changelog).not.toContain('](');
});

it('is at most 2.4 MB, with the runtime', () => {
  const vsix = projectForTest().at('lockproof.vsix');
  vsce('package', '--no-rewrite-relative-links', '--out', vsix);
  expect(statSync(vsix).size).toBeLessThanOrEqual(2_400_000);
});

it('names the packages that it bundles, with their licences', () => {
  const notices = readFileSync(join(cwd, 'dist/NOTICES.txt'), 'utf8');
  for (const name of [
    'enhanced-resolve',
    'ignore',
    'luaparse',
    'tree-sitter-go',
    'espree',
    '@typescript-eslint/typescript-estree',
    'typescript',
    'vscode-languageclient',
  ]) {
    expect(notices).toMatch(new RegExp(`^${name} \\d`, 'm'));
  }
});

// https://github.com/microsoft/vscode-eslint/issues/620
it('loads no linter into the process that all extensions share', () => {
  const bundle = (name: string) => readFileSync(join(cwd, 'dist', name), 'utf8');
  const ofRules = 'disallow DEL';
  expect(bundle('analysis.js')).toContain(ofRules);
  expect(bundle('extension.js')).not.toContain(ofRules);
  expect(bundle('extension.js').length).toBeLessThan(500_000);
});

// https://github.com/astral-sh/ruff-vscode/issues/886
it('lets each folder of a window have its own value of each setting', () => {
  const { properties } = manifest.contributes.configuration;
  expect(new Set(Object.values(properties).map(({ scope }) => scope))).toEqual(new Set(['resource']));
});

it('activates only for the languages that it checks', () => {
  expect(manifest.activationEvents).toEqual(
    Object.keys(EDITOR_LANGUAGES).map((language) => `onLanguage:${language}`),
  );
});

// Not every version of VS Code has its types published.
it('is typed against no newer VS Code than the oldest that it says it runs in', () => {
  const minorOf = (version = ''): number => Number(version.split('.')[1]);
  expect(minorOf(manifest.devDependencies['@types/vscode'])).toBeLessThanOrEqual(
    minorOf(manifest.engines.vscode),
  );
  expect(minorOf(manifest.engines.vscode)).toBe(minorOf(LINES.oldest.codeServer));
});
