/** A lock has the key that the project spells, however far from the command that is. */
import { describe, expect, test } from 'vitest';
import type { Files } from './judge.js';
import { blindLock, CLIENT, setUp } from './support.js';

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
