/** A lock is found only if the import of its acquire resolves. */
import { expect, test } from 'vitest';
import { setUp } from '../../support/hosts/api.ts';
import { blindLock, CLIENT } from '../project/samples.ts';

const HELPER = `${CLIENT}export const enter = (key, token) => redis.set(key, token, 'PX', 8000, 'NX');`;
const paths = { '@/*': ['./lib/src/*'] };
const workspace = { 'package.json': { workspaces: ['*'] } };

test.each<[string, string, Record<string, object | string>]>([
  [
    'a tsconfig with a byte order mark',
    '@/enter',
    { 'tsconfig.json': `\uFEFF${JSON.stringify({ compilerOptions: { paths } })}` },
  ],
  [
    'inherited paths with a new baseUrl',
    '@/enter',
    {
      'base.json': { compilerOptions: { paths } },
      'app/tsconfig.json': { extends: '../base', compilerOptions: { baseUrl: '..' } },
    },
  ],
  [
    'a base in a package',
    '@/enter',
    {
      'node_modules/base/tsconfig.json': { compilerOptions: { paths } },
      'tsconfig.json': { extends: 'base/tsconfig.json', compilerOptions: { baseUrl: '.' } },
    },
  ],
  [
    'bases that are not installed',
    '@/enter',
    {
      'base.json': { extends: 'absent', compilerOptions: { paths } },
      'tsconfig.json': { extends: ['./.generated/tsconfig.json', './base.json'] },
    },
  ],
  [
    'a referenced tsconfig',
    '@/enter',
    {
      'tsconfig.app.json': { compilerOptions: { paths } },
      'tsconfig.json': { references: [{ path: './tsconfig.app.json' }] },
    },
  ],
  ['the baseUrl of a jsconfig', 'src/enter', { 'jsconfig.json': { compilerOptions: { baseUrl: 'lib' } } }],
  ['#imports', '#lib/enter', { 'package.json': { imports: { '#lib/*': './lib/src/*.js' } } }],
  [
    'exports of a workspace that is not built',
    '@dock/lib/door',
    {
      ...workspace,
      'lib/package.json': {
        name: '@dock/lib',
        exports: { './door': { types: './dist/enter.d.ts', import: './dist/enter.js' } },
      },
    },
  ],
  ...['./*', 'lib'].map((glob): [string, string, Record<string, object>] => [
    `the workspaces ${glob}`,
    '@dock/lib',
    {
      'package.json': { workspaces: [glob] },
      'lib/package.json': { name: '@dock/lib', main: 'src/enter.js' },
    },
  ]),
  [
    'main of a pnpm workspace',
    'dock',
    { 'pnpm-workspace.yaml': '', 'lib/package.json': { name: 'dock', main: 'src/enter.ts' } },
  ],
  [
    "the package's own name",
    'dock/door',
    { 'package.json': { name: 'dock', exports: { './door': './lib/src/enter.ts' } } },
  ],
  [
    '#imports of a manifest with a byte order mark',
    '#enter',
    { 'package.json': `\uFEFF${JSON.stringify({ imports: { '#enter': './lib/src/enter.js' } })}` },
  ],
  [
    'a `file:` dependency that is not installed',
    'dock',
    {
      'app/package.json': { dependencies: { dock: 'file:../lib' } },
      'lib/package.json': { main: 'src/enter.js' },
    },
  ],
  ['an alias of module-alias', '@dock/enter', { 'package.json': { _moduleAliases: { '@dock': 'lib/src' } } }],
  ["a bundler's alias for the root", '@/lib/src/enter', { 'package.json': {} }],
  ['a folder with a manifest', '../lib', { 'lib/package.json': { main: 'src/enter.js' } }],
  [
    'a relative path beside broken manifests',
    '../lib/src/enter.js',
    { 'package.json': '{', 'tsconfig.json': { extends: './tsconfig.json' } },
  ],
])('resolves %s', async (_, specifier, manifests) => {
  const { summarize, at } = setUp({
    ...Object.fromEntries(
      Object.entries(manifests).map(([name, json]) => [
        name,
        typeof json === 'string' ? json : JSON.stringify(json),
      ]),
    ),
    'lib/src/enter.ts': HELPER,
    'app/load.ts': `import { enter } from '${specifier}';${CLIENT}${blindLock().replace(/redis\.set.*?\)/, 'enter(key, token)')}`,
  });
  const { locks, dependencies } = await summarize('app/load.ts');
  expect(locks[0]?.uses[0]?.callStack[0]?.path).toBe(at('lib/src/enter.ts'));
  expect(dependencies).toEqual([at('lib/src/enter.ts')]);
});
