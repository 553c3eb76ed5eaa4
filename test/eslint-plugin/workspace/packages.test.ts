import { rmSync, utimesSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { installedMajor, moduleTypeOf } from '../../../eslint-plugin/src/workspace/packages.ts';
import { untilFileClockTicks } from '../../support/file-clock.ts';
import { projectForTest, writeFiles } from '../../support/project.ts';

let folder: string;

const at = (path: string): string => join(folder, path);

function manifest(path: string, json: object): string {
  writeFiles(at(path), { 'package.json': JSON.stringify(json) });
  return join(at(path), 'package.json');
}

beforeEach(() => {
  ({ folder } = projectForTest());
});

afterEach(() => {
  vi.useRealTimers();
});

describe('moduleTypeOf', () => {
  test.each([
    ['app.mjs', 'module'],
    ['app.mts', 'module'],
    ['app.cjs', 'commonjs'],
    ['app.cts', 'commonjs'],
  ])('%s by its ending alone', (file, type) => {
    manifest('.', { type: type === 'module' ? 'commonjs' : 'module' });
    expect(moduleTypeOf(at(file))).toBe(type);
    expect(moduleTypeOf(file)).toBe(type);
  });

  test('the nearest manifest decides', () => {
    manifest('.', { type: 'module' });
    manifest('packages/old', {});
    expect(moduleTypeOf(at('src/deep/app.js'))).toBe('module');
    expect(moduleTypeOf(at('packages/old/src/app.js'))).toBe('commonjs');
  });

  test('a block of a document is in the folder of the document', () => {
    manifest('.', { type: 'module' });
    writeFileSync(at('README.md'), '');
    expect(moduleTypeOf(at('README.md/0_0.js'))).toBe('module');
  });

  test('a manifest that is no JSON object, or larger than anybody writes, is passed over', () => {
    manifest('.', { type: 'module' });
    for (const [index, text] of [
      '{',
      'null',
      '"text"',
      '',
      `{ "a": "${'b'.repeat(1_000_000)}" }`,
    ].entries()) {
      writeFileSync(manifest(`p${String(index)}`, {}), text);
      expect(moduleTypeOf(at(`p${String(index)}/app.js`))).toBe('module');
    }
  });
});

describe('installedMajor', () => {
  test('the nearest installed one', () => {
    manifest('node_modules/redis', { version: '5.12.1' });
    manifest('old/node_modules/redis', { version: '4.7.1' });
    expect(installedMajor(at('src/app.ts'), 'redis')).toBe(5);
    expect(installedMajor(at('old/src/app.ts'), 'redis')).toBe(4);
  });

  test('what is installed counts more than what is asked for', () => {
    manifest('.', { dependencies: { redis: '^3.0.0' } });
    manifest('node_modules/redis', { version: '4.0.0-rc.1' });
    expect(installedMajor(at('app.ts'), 'redis')).toBe(4);
  });

  test.each([
    ['^4.6.0', 4],
    ['~5.1', 5],
    ['4.x', 4],
    ['npm:redis@3.1.2', 3],
    ['>=3 <5', null],
    ['latest', null],
    ['workspace:*', null],
    ['https://example.org/redis-4.tgz', null],
  ])('asked for as %s', (range, major) => {
    manifest('.', { devDependencies: { redis: range } });
    expect(installedMajor(at('app.ts'), 'redis')).toBe(major);
  });

  test('asked for by a manifest further up', () => {
    manifest('.', { dependencies: { redis: '^4.0.0' } });
    manifest('packages/a', { dependencies: { other: '1.0.0' } });
    expect(installedMajor(at('packages/a/app.ts'), 'redis')).toBe(4);
  });

  test('manifests with odd fields', () => {
    manifest('.', {
      dependencies: null,
      devDependencies: 'redis',
      peerDependencies: { ioredis: 4, redis: '*' },
    });
    manifest('node_modules/redis', { version: 4 });
    expect(installedMajor(at('app.ts'), 'redis')).toBe(null);
  });
});

describe('an editor sees changes', () => {
  test('within seconds, and asks no more than that', () => {
    vi.useFakeTimers({ toFake: ['performance'] });
    expect(installedMajor(at('app.ts'), 'redis')).toBe(null);
    manifest('node_modules/redis', { version: '5.0.0' });
    expect(installedMajor(at('app.ts'), 'redis')).toBe(null);
    vi.advanceTimersByTime(2_000);
    expect(installedMajor(at('app.ts'), 'redis')).toBe(5);
    rmSync(at('node_modules'), { recursive: true });
    vi.advanceTimersByTime(2_000);
    expect(installedMajor(at('app.ts'), 'redis')).toBe(null);
  });

  test('also where all files of packages have one date', async () => {
    vi.useFakeTimers({ toFake: ['performance'] });
    const date = new Date('1984-06-22T21:50:00Z');
    utimesSync(manifest('node_modules/redis', { version: '4.7.1' }), date, date);
    expect(installedMajor(at('app.ts'), 'redis')).toBe(4);
    await untilFileClockTicks();
    rmSync(at('node_modules'), { recursive: true });
    utimesSync(manifest('node_modules/redis', { version: '5.12.1' }), date, date);
    vi.advanceTimersByTime(2_000);
    expect(installedMajor(at('app.ts'), 'redis')).toBe(5);
  });
});

describe.each([
  null,
  undefined,
  '',
  '<input>',
  '<text>',
  'relative/app.js',
  'untitled:Untitled-1',
  'vscode-vfs://github/owner/app.js',
  '/nowhere/\0/app.js',
  '/',
])('the file name %j', (filename) => {
  test('tells nothing, and nothing is thrown', () => {
    expect(moduleTypeOf(filename)).toBe(null);
    expect(installedMajor(filename, 'redis')).toBe(null);
  });
});
