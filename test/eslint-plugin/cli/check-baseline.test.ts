import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { format } from 'prettier';
import { describe, expect, test } from 'vitest';
import { check, checkJson, LINTER, project } from '../../support/hosts/command-line.ts';
import { WRONG } from './samples.ts';

/** As the first release wrote it, run in the project's root. */
const VERSION_1 = JSON.stringify({
  version: 1,
  findings: [
    {
      file: 'api/a.js',
      rule: 'lockproof/no-blind-release',
      code: 'try { await work(); } finally { await redis.del(key); }',
      count: 1,
    },
    {
      file: 'api/a.js',
      rule: 'lockproof/require-unique-token',
      code: "const ok = await redis.set(key, 'locked', 'PX', 8000, 'NX');",
      count: 1,
    },
  ],
});

/** As the third release wrote it: without the lock of each entry. */
const VERSION_2 = JSON.stringify({
  version: 2,
  findings: [
    {
      file: '../api/a.js',
      rule: 'lockproof/no-blind-release',
      code: 'try { await work(); } finally { await redis.del(key); }',
      expression: 'redis.delkey',
      count: 1,
    },
    {
      file: '../api/a.js',
      rule: 'lockproof/require-unique-token',
      code: "const ok = await redis.set(key, 'locked', 'PX', 8000, 'NX');",
      expression: 'redis.setkeylockedPX8000NX',
      count: 1,
    },
  ],
});

describe.each([
  ['a new baseline', {}],
  ['version 2', { 'ci/known.json': VERSION_2 }],
  ['version 1', { 'ci/known.json': VERSION_1 }],
  ['version 1 in UTF-16', { 'ci/known.json': Buffer.from(`\uFEFF${VERSION_1}`, 'utf16le') }],
])('%s', (_name, files) => {
  test('matches from a subfolder and after a formatter, but not a copy or another lock', async () => {
    const folder = project(LINTER, { 'api/a.js': WRONG, ...files });
    if (!('ci/known.json' in files)) await check(folder, '--baseline', 'ci/known.json', '--update-baseline');
    expect(await check(folder, '--baseline', 'ci/known.json')).toMatchObject({ code: 0 });
    const recheck = (text: string) => {
      writeFileSync(join(folder, 'api/a.js'), text);
      return checkJson(join(folder, 'api'), '--baseline', '../ci/known.json');
    };
    const formatted = await format(WRONG, { parser: 'babel', printWidth: 20, semi: false, useTabs: true });
    expect(await recheck(formatted)).toMatchObject({ code: 0, baseline: { old: 2, repaired: 0 } });
    const copy = WRONG.slice(WRONG.indexOf('export')).replace('run', 'again');
    expect(await recheck(WRONG + copy)).toMatchObject({ code: 1, baseline: { old: 2 } });
    expect(await recheck(WRONG.replaceAll('key', 'seat'))).toMatchObject({
      code: 1,
      baseline: { old: 0, repaired: 2 },
    });
  });
});

test.each([
  ['{ "version": 3, "findings": [] }', 'needs a newer Lockproof'],
  ['{ "findings": [null] }', 'entry 1 of known.json needs'],
  ['null', 'is not a baseline'],
])('%s is refused', async (text, message) => {
  const { code, stderr } = await check(project(LINTER, { 'known.json': text }), '--baseline', 'known.json');
  expect(stderr).toContain(message);
  expect(code).toBe(2);
});

test('a mistyped path creates no baseline', async () => {
  const folder = project(LINTER, { 'src/a.js': WRONG });
  expect(await check(folder, 'scr', '--baseline', 'known.json', '--update-baseline')).toMatchObject({
    code: 2,
  });
  expect(existsSync(join(folder, 'known.json'))).toBe(false);
});

test.each([
  [
    'its key',
    WRONG.replace('(key, work) {', "(id, work) {\n  const key = 'seat:lock:' + id;"),
    'seat',
    'room',
  ],
  ['its function, where the key has no literal part', WRONG, 'run', 'book'],
])(
  'an entry does not hide the same code for another lock, which differs in %s',
  async (_, text, name, other) => {
    const folder = project(LINTER, { 'a.js': text });
    await check(folder, '--baseline', 'known.json', '--update-baseline');
    writeFileSync(join(folder, 'a.js'), text.replace(name, other));
    expect(await checkJson(folder, '--baseline', 'known.json')).toMatchObject({
      code: 1,
      baseline: { old: 0, repaired: 2 },
    });
  },
);
