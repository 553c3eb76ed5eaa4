import { extname } from 'node:path';
import { expect, it } from 'vitest';
import { folderOf, isUntitled, modelPathOf, pathOf } from '../../../extension/src/server/folders.ts';

const folders = ['/home/dev', '/home/dev/shop/api', '/home/dev/shop', '/home/dev/shop/api-old'].map(
  (path) => ({
    path,
    uri: `file://${path}`,
  }),
);
const rootOf = (path: string) => folderOf(path, folders)?.path;

it('finds the innermost folder that holds a file', () => {
  expect(rootOf('/home/dev/shop/api/src/stock.ts')).toBe('/home/dev/shop/api');
  expect(rootOf('/home/dev/shop/stock.ts')).toBe('/home/dev/shop');
});

it('finds none for a file outside of all folders', () => {
  expect(rootOf('/tmp/stock.ts')).toBeUndefined();
  expect(rootOf('/home/developer/stock.ts')).toBeUndefined();
});

it('places an untitled document outside all folders, also if it is going to be saved in one', () => {
  const paths = ['untitled:1', 'untitled:/home/dev/a.ts'].map((uri) => modelPathOf(uri, 'typescriptreact'));
  expect(paths.map((path) => [isUntitled(path), rootOf(path), extname(path)])).toEqual([
    [true, undefined, '.tsx'],
    [true, undefined, '.tsx'],
  ]);
});

it('puts the cell of a notebook beside it, also in a remote window', () => {
  const cell = 'tmp/a%20b.ipynb#W2s';
  expect(modelPathOf(`vscode-notebook-cell:/${cell}`, 'typescript')).toBe('/tmp/a b.ipynb-W2s.ts');
  expect(modelPathOf(`vscode-notebook-cell://host:1/${cell}`, 'javascript')).toBe('/tmp/a b.ipynb-W2s.js');
});

it('has no path for an untitled document or an invalid URI', () => {
  expect(pathOf('file:///home/dev/a%20b.ts')).toBe('/home/dev/a b.ts');
  expect(pathOf('untitled:Untitled-1')).toBeUndefined();
  expect(pathOf('file:///a%2Fb')).toBeUndefined();
});

it.each([
  ['file:///c%3A/Shop/a%20b.ts', 'C:\\Shop\\a b.ts'],
  ['file:///C:/Shop/a%20b.ts', 'C:\\Shop\\a b.ts'],
  ['file://wsl%24/Ubuntu/home/a.ts', '\\\\wsl$\\Ubuntu\\home\\a.ts'],
  ['file://wsl.localhost/Ubuntu/a.ts', '\\\\wsl.localhost\\Ubuntu\\a.ts'],
])('has one Windows path for %s', (uri, path) => {
  expect(pathOf(uri, true)).toBe(path);
});
