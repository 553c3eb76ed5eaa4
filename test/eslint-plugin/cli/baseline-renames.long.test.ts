/** A baseline follows a renamed file, in `check` and in ESLint, and still fails on a new racing lock. */
import { mkdirSync, renameSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, test } from 'vitest';
import { FILE, record } from './baseline-project.ts';
import { CALLERS, IMPORT, PLAIN, section } from './helper-project.ts';
import { check, checkJson } from '../../support/hosts/command-line.ts';
import { WRONG } from './samples.ts';

const inline = (name: string, prefix = name): string =>
  WRONG.replace('run(key, work) {', `${name}(id, work) {\n  const key = '${prefix}:lock:' + id;`);
const withoutHead = (text: string): string => text.slice(text.indexOf('export'));

const SHOP = { 'locks.js': PLAIN, ...CALLERS, 'pay.js': inline('pay'), 'any.js': WRONG };

async function recordShop(files: Record<string, string> = SHOP) {
  const shop = await record(files);
  const move = (from: string, to: string): void => {
    mkdirSync(dirname(join(shop.cwd, to)), { recursive: true });
    renameSync(join(shop.cwd, from), join(shop.cwd, to));
  };
  return { ...shop, move };
}

test.each([
  ['a lock', 'pay.js', 'billing/charge.ts'],
  ['a lock without a known key', 'any.js', 'guard.js'],
  ['a caller', 'ship.js', 'send.js'],
  ['a helper', 'locks.js', 'mutex.js'],
])('follows the file of %s, and a prune writes its name', async (_, from, to) => {
  const { cwd, read, write, move, lint } = await recordShop();
  move(from, to);
  if (from === 'locks.js') for (const name of Object.keys(CALLERS)) write(name, read(name).replace(from, to));
  expect(await checkJson(cwd)).toMatchObject({ code: 0, baseline: { repaired: 0 } });
  expect([(await check(cwd, to)).code, await lint()]).toEqual([0, []]);

  const expected = read(FILE).replaceAll(`"${from}"`, `"${to}"`);
  expect((await check(cwd, '--prune-baseline')).stdout).toContain('now has the new name of 1 renamed file');
  expect(read(FILE)).toBe(expected);
});

test('follows a folder whose files differ only in their keys', async () => {
  const routes = ['cart', 'order', 'seat'].map(
    (name) => [`app/${name}/route.js`, inline('POST', name)] as const,
  );
  const { cwd, move } = await recordShop(Object.fromEntries(routes));
  move('app', 'src/api');
  move('src/api/cart', 'src/api/trolley');
  expect(await checkJson(cwd, '--baseline', FILE)).toMatchObject({
    code: 0,
    baseline: { old: 6, repaired: 0 },
  });
});

test.each<[string, string, Record<string, string>, number]>([
  [
    'a second lock in the renamed file',
    'pay.js',
    { 'b.js': inline('pay') + withoutHead(inline('tip', 'pay')) },
    2,
  ],
  ['a copy of the renamed file', 'pay.js', { 'b.js': inline('pay'), 'c.js': inline('pay') }, 2],
  ['the same code with another key', 'pay.js', { 'b.js': inline('pay', 'tip') }, 2],
  ['the same code with a narrower key', 'pay.js', { 'b.js': inline('pay').replace("' + id", "all'") }, 2],
  ['the same code with a key that was unknown', 'any.js', { 'b.js': inline('run', 'tip') }, 2],
  ['the same code in another function', 'any.js', { 'b.js': WRONG.replace('run', 'book') }, 2],
  ['a caller of the same name with another key', 'ship.js', { 'b.js': IMPORT + section('ship', 'tip') }, 2],
  [
    'a second caller in the renamed file',
    'ship.js',
    { 'b.js': IMPORT + section('ship') + section('tip', 'ship') },
    2,
  ],
])('fails on %s', async (_, removed, added, count) => {
  const { cwd, write, lint } = await recordShop();
  rmSync(join(cwd, removed));
  for (const [name, text] of Object.entries(added)) write(name, text);
  expect((await checkJson(cwd)).findings).toHaveLength(count);
  expect(await lint()).not.toEqual([]);
  await check(cwd, '--prune-baseline');
  expect((await check(cwd)).code).toBe(1);
});

test('a copy of a file that still exists is new', async () => {
  const { cwd, write } = await recordShop();
  write('b.js', inline('pay'));
  expect(await checkJson(cwd)).toMatchObject({ wrongFiles: ['b.js'] });
});

test('a fix in a renamed file keeps the entries that it has not repaired', async () => {
  const { cwd, read, move } = await recordShop({
    'locks.js': PLAIN,
    'jobs.js': CALLERS['jobs.js'] + section('ship'),
  });
  move('jobs.js', 'tasks.js');
  await check(cwd, '--fix');
  expect(read('tasks.js')).toContain('unlock(key, token)');
  expect(read(FILE)).not.toContain('jobs.js');
  expect((await check(cwd)).code).toBe(0);
});

test('an update of a part does not drop the entries of a renamed file', async () => {
  const { cwd, move } = await recordShop({ 'pay.js': inline('pay'), 'api/tip.js': inline('tip') });
  move('pay.js', 'charge.js');
  expect((await check(cwd, '--update-baseline', 'api')).stderr).toContain('leaves out charge.js');
});
