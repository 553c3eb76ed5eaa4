/** A lock has the key that the project spells, however far from the command that is. */
import { describe, expect, test } from 'vitest';
import type { Files } from '../../support/project.ts';
import { recordWork, sumWork } from '../../support/work.ts';
import { setUp } from '../../support/hosts/api.ts';
import { blindLock, CLIENT } from './samples.ts';

const hasKeysEach = (cases: Readonly<Record<string, readonly [Files, ...(string | null)[]]>>): void => {
  test.each(Object.entries(cases))('%s', async (_, [files, ...patterns]) => {
    const locks = await setUp(files).locks();
    expect(locks.map(({ keyPattern }) => keyPattern).sort()).toEqual(patterns);
  });
};

describe('a builder in another file', () => {
  const built = (key: string, builders: string): Files => ({
    'load.js': `${CLIENT}import * as names from './names.js';\n${blindLock(key)}`,
    'names.js': builders,
  });
  const JOINS = `export function compose(...parts) {
  if (parts.some((part) => part.length === 0)) throw new Error('A part is empty');
  const text = \`port:\${parts.join(':')}\`;
  if (!/^[\\w:]+$/.test(text)) throw new Error('Not a valid name');
  return text;
}`;
  const CHECKS = `export const prefix = 'port';
export function checked(text) {
  if (text.length > 200) throw new RangeError('Too long');
  return text.trim();
}`;
  hasKeysEach({
    'joins and validates': [built("names.compose('dock', id)", JOINS), 'port:dock:*'],
    'gets only literals': [built("names.compose('dock', 'all')", JOINS), 'port:dock:all'],
    'calls another builder': [
      built(
        'names.dockKey(id)',
        `${JOINS}\nconst DOCK = 'dock';\nexport function dockKey(id) { if (!id) throw new Error('No id'); return compose(DOCK, id); }`,
      ),
      'port:dock:*',
    ],
    'appends to a variable': [
      built(
        'names.spell(id)',
        "export function spell(id) { let text = 'dock'; text += ':'; text += id; return text; }",
      ),
      'dock:*',
    ],
    'only checks the key': [built('names.checked(`dock:${id}`)', CHECKS), 'dock:*'],
    'changes the case': [
      built('names.fold(`Dock:${id}`)', 'export const fold = (text) => `port:${text}`.toLowerCase();'),
      'port:dock:*',
    ],
    'uses concat': [
      built('names.of(id)', "const AREA = 'port';\nexport const of = (id) => AREA.concat(':dock:', id);"),
      'port:dock:*',
    ],
    'has no literal part': [built('names.checked(id)', CHECKS), null],
  });

  hasKeysEach({
    'lies in another package of the workspace': [
      {
        'package.json': '{ "private": true, "workspaces": ["apps/*", "packages/*"] }',
        'packages/names/package.json': '{ "name": "@port/names", "main": "./dist/index.js" }',
        'packages/names/src/index.ts': "export { names } from './table';",
        'packages/names/src/table.ts':
          "import { compose } from './compose';\nexport const names = { of: (area: string, name: string) => compose(area, name) };",
        'packages/names/src/compose.ts': JOINS,
        'apps/web/package.json': '{ "name": "web", "dependencies": { "@port/names": "workspace:*" } }',
        'apps/web/load.ts': `${CLIENT}import { names } from '@port/names';
const KEY = names.of('dock', 'all');
${blindLock('KEY')}`,
      },
      'port:dock:all',
    ],
  });
});

describe('a helper has the keys of its callers', () => {
  const through = (name: string): Files => ({
    'store.js': `${CLIENT}export const ${name} = async (key, value, seconds) => (await redis.set(key, value, 'EX', seconds, 'NX')) === 'OK';
export const drop = (key) => redis.del(key);`,
    'alone.js': `import { ${name}, drop } from './store.js';
export async function alone({ lockKey, work }) {
  if (!(await ${name}(lockKey, crypto.randomUUID(), 8))) return;
  try { await work(); } finally { await drop(lockKey); }
}`,
    'load.js': `import { alone } from './alone.js';
export const load = (id) => alone({ lockKey: \`dock:\${id}\`, work: () => unload(id) });`,
  });
  hasKeysEach(
    Object.fromEntries(
      ['setIfAbsent', 'setTextIfNotExistsWithTtl', 'setNxWithTtl', 'setWithTtlNx', 'set_if_missing'].map(
        (name) => [`over a wrapper named ${name}`, [through(name), 'dock:*']],
      ),
    ),
  );
});

describe('a helper in the file of its callers', () => {
  const GUARD = `async function guard(key, work) {
  if (!(await redis.set(key, crypto.randomUUID(), 'PX', 8000, 'NX'))) return;
  try { await work(); } finally { await redis.del(key); }
}
export const load = (id) => guard(\`dock:\${id}\`, () => unload(id));
`;
  const beside = (more: string): Files => ({ 'load.js': CLIENT + GUARD + more });
  hasKeysEach({
    'has their one key': [beside('export const clear = (id) => guard(`dock:${id}`, sweep);'), 'dock:*'],
    'has none beside a second key': [beside("export const clear = () => guard('yard', sweep);"), null],
    'has none beside an unknown key': [beside('export const clear = (key) => guard(key, sweep);'), null],
    'has none if it is handed on': [beside('registry.add(guard);'), null],
    'has none if it is published': [
      {
        ...beside('export { guard };'),
        'package.json': '{ "name": "guard", "version": "1.0.0", "exports": "./load.js" }',
      },
      null,
    ],
  });
});

describe('a builder on a receiver that no run knows', () => {
  const table = (prefix: string): string =>
    `module.exports = { redis: { names: { dockKey({ id }) { return \`${prefix}:\${id}\`; } } } };`;
  const loaded = (head: string, tables: Files): Files => ({
    'settings.js': 'module.exports = require(process.env.SETTINGS);',
    'load.js': `${CLIENT}${head}\n${blindLock('settings.redis.names.dockKey({ id })')}`,
    ...tables,
  });
  const OWN = "import settings from './settings.js';";
  hasKeysEach({
    'is defined once': [loaded(OWN, { 'config/base.js': table('dock') }), 'dock:*'],
    'is defined twice alike': [
      loaded(OWN, { 'config/base.js': table('dock'), 'config/cloud.js': table('dock') }),
      'dock:*',
    ],
    'is defined twice, once more generally': [
      loaded(OWN, { 'config/base.js': table('dock:${region}'), 'config/cloud.js': table('dock') }),
      'dock:*',
    ],
    'is defined twice differently': [
      loaded(OWN, { 'config/base.js': table('dock'), 'config/cloud.js': table('quay') }),
      null,
    ],
    'is defined only by a test': [loaded(OWN, { 'load.test.js': table('dock') }), null],
    'belongs to a package': [
      loaded("import settings from 'harbour';", { 'config/base.js': table('dock') }),
      null,
    ],
    'is injected': [
      {
        'names.ts':
          "export class Names { private area = 'dock'; keyFor(id: string) { return `${this.area}:${id}`; } }",
        'load.ts': `${CLIENT}import { Names } from './names.js';
export class Loader {
  constructor(private readonly names: Names) {}
  ${blindLock('this.names.keyFor(id)').replace('export async function', 'async')}
}`,
      },
      'dock:*',
    ],
  });
});

describe('a constant in a list of exports', () => {
  const listed = (exports: string): Files => ({
    'kinds.js': `const KINDS = { berth: 'dock' };\n${'// Padding that makes this more than a small utility.\n'.repeat(90)}${exports}`,
    'load.js': `${CLIENT}import { KINDS } from './kinds.js';\n${blindLock('`${KINDS.berth}-${id}`')}`,
  });
  hasKeysEach({
    'of an ES module': [listed('export { KINDS };'), 'dock-*'],
    'of CommonJS': [listed('module.exports = { KINDS };'), 'dock-*'],
  });
});

describe('a variable that is assigned before a block that no run reaches', () => {
  const assigned = (writes: string): Files => ({
    'load.js': `${CLIENT}export async function load(id, work) {
  let key;
  ${writes}
  for (const ship of new Map()) {
    if (key && !(await redis.set(key, crypto.randomUUID(), 'PX', 8000, 'NX'))) continue;
    try { await work(ship); } finally { await redis.del(key); }
  }
}`,
  });
  hasKeysEach({
    'has its one template': [assigned('if (id) key = `dock:${id}`;'), 'dock:*'],
    'is unknown with two': [assigned('if (id) key = `dock:${id}`; else key = `yard:${id}`;'), null],
  });
});

test('a builder whose text only the work gets is not run', async () => {
  const countSteps = async (body: string): Promise<number> => {
    const { summarize } = setUp({
      'names.js': `export function label(id) { ${body} return \`dock:\${id}\`; }`,
      'load.js': `${CLIENT}import { label } from './names.js';
${blindLock().replace('await work();', 'const title = label(id); await work(title);')}`,
    });
    return sumWork(await recordWork(() => summarize('load.js'))).steps;
  };
  expect(await countSteps('id += 1; '.repeat(20))).toBe(await countSteps('id += 1;'));
});
