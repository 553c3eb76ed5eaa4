/** The build skips what is unchanged, and never leaves a stale output. */
import { execFileSync } from 'node:child_process';
import { mkdirSync, readdirSync, readFileSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, expect, test } from 'vitest';
import { updateStages } from '../../scripts/build/update.ts';
import { projectForSuite } from '../support/project.ts';

const TSC = join(import.meta.dirname, '../../node_modules/typescript-7/bin/tsc');
const { folder: root } = projectForSuite();

function write(path: string, value: string): void {
  writeFileSync(join(root, path), `export default '${value}';\n`);
}

function compile(): void {
  execFileSync(process.execPath, [TSC, '--build', '--noCheck'], { cwd: root });
}

const update = (build = compile): string[] =>
  updateStages(root, [{ name: 'app', inputs: ['src'], outputs: ['dist'], build }]);
const readOutput = (): string => readFileSync(join(root, 'dist/a.js'), 'utf8');

const compilerOptions = {
  composite: true,
  lib: ['es5'],
  rootDir: 'src',
  outDir: 'dist',
  tsBuildInfoFile: 'dist/.tsbuildinfo',
};
writeFileSync(join(root, 'tsconfig.json'), JSON.stringify({ compilerOptions, include: ['src'] }));
mkdirSync(join(root, 'src'));

beforeEach(() => {
  write('src/a.ts', 'first');
  write('src/b.ts', 'first');
  update();
});

test('skips a source that was only written again', () => {
  write('src/a.ts', 'first');
  expect(update()).toEqual([]);
});

test('builds a changed source that has an old file time', () => {
  write('src/a.ts', 'other');
  utimesSync(join(root, 'src/a.ts'), 1_000, 1_000);
  update();
  expect(readOutput()).toContain('other');
});

test('builds after tsc has compiled an edit that is undone', () => {
  write('src/a.ts', 'other');
  compile();
  write('src/a.ts', 'first');
  update();
  expect(readOutput()).toContain('first');
});

test.each(['dist', 'dist/a.js'])('restores %s', (path) => {
  rmSync(join(root, path), { recursive: true });
  update();
  expect(readOutput()).toContain('first');
});

test('restores an edited output while another source changes', () => {
  write('dist/a.js', 'other');
  write('src/b.ts', 'other');
  update();
  expect(readOutput()).toContain('first');
});

test('removes the output of a deleted source', () => {
  rmSync(join(root, 'src/b.ts'));
  update();
  expect(readdirSync(join(root, 'dist'))).not.toContain('b.js');
});

test('builds again after a failure', () => {
  write('src/a.ts', "'");
  expect(update).toThrow('Command failed');
  expect(update).toThrow('Command failed');
});

test('builds again after an edit during the build', () => {
  write('src/b.ts', 'other');
  update(() => {
    compile();
    write('src/a.ts', 'other');
  });
  update();
  expect(readOutput()).toContain('other');
});
