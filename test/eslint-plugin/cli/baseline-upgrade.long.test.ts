/** What an earlier release has accepted stays accepted, although its findings move and its keys become known. */
import { readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { writeImport, writeLock, writeProject } from './baselines/faulty-helpers.ts';
import { NEW_LOCK, UNREAD_KEYS } from './baselines/unread-keys.ts';
import { FILE, record, writeRecorded } from './baseline-project.ts';
import { IMPORT, PLAIN } from './helper-project.ts';
import { check, checkJson } from './lockproof.ts';

async function listFailing(cwd: string, ...parts: string[]): Promise<string[]> {
  const failing: string[] = [];
  for (const part of parts) if ((await check(cwd, part)).code !== 0) failing.push(part);
  return failing;
}

describe('a finding that has moved to its helper', () => {
  const FILES = {
    ...writeProject('otherKey'),
    'lib/guard.js': '',
    'jobs/pack.js': '',
    [FILE]: '{ "findings": [] }',
  };
  const NEW_CALLER = writeImport('otherKey') + writeLock('otherKey', 'pack');

  test.each(['{ "exclude": ["*.js"] }', '{ "rules": { "require-release": "off" } }'])(
    'is hidden while all of its callers have the configuration %s',
    async (config) => {
      const { cwd, write, lint } = await record({ ...FILES, 'app/lockproof.config.json': config });
      expect([await listFailing(cwd, '.'), await lint()]).toEqual([[], []]);
      write('jobs/pack.js', NEW_CALLER);
      expect(await checkJson(cwd)).toMatchObject({ wrongFiles: ['lib/locks.js'] });
    },
  );

  test("is hidden while ESLint's levels and --exclude cover all of its callers", async () => {
    const { cwd, write } = await record({
      ...FILES,
      'eslint.config.js': `import lockproof from 'eslint-plugin-lockproof';
export default [lockproof.configs.recommended, { files: ['app/**'], rules: { 'lockproof/require-release': 'off' } }];`,
    });
    expect(await listFailing(cwd, '.', 'lib', 'app/bill.js')).toEqual([]);
    write('jobs/pack.js', NEW_CALLER);
    expect(await listFailing(cwd, '.', '--exclude=jobs')).toEqual(['.']);
  });

  test.each(['droppedWork', 'otherKey'] as const)('keeps its entries for %s in each part', async (fault) => {
    const { cwd, read } = await record(writeRecorded(fault, '0.6.0'));
    const recorded = read(FILE);
    for (const part of ['app', 'app/ship.js', '--exclude=app', '--exclude=lib'])
      expect(await check(cwd, '--prune-baseline', part)).toMatchObject({ code: 0 });
    expect(read(FILE)).toBe(recorded);
  });

  test('needs no entry for a caller that a comment has disabled', async () => {
    const caller = writeImport('timeout') + writeLock('timeout', 'pay');
    const { cwd, write } = await record({ ...writeRecorded('timeout', '0.6.0'), 'app/pay.js': caller });
    expect(await check(cwd)).toMatchObject({ code: 1 });
    write('app/pay.js', `// lockproof-disable no-ignored-lease-loss\n${caller}`);
    expect(await check(cwd)).toMatchObject({ code: 0 });
  });
});

test("a baseline of 0.7.0 accepts the unfollowed uses that it has not listed for a wrapper's work", async () => {
  const files = { 'app/pay.js': `${writeImport('returnedWork')}router.use(withLock);` };
  const { cwd } = await record({ ...writeRecorded('returnedWork', '0.7.0'), ...files });
  expect(await check(cwd)).toMatchObject({ code: 0 });
});

test('a baseline of 0.6.0 fails on the new calls that 0.6.0 would have followed', async () => {
  const { cwd } = await record({
    ...writeRecorded('blindRelease', '0.6.0'),
    'app/pay.js': `${writeImport('blindRelease')}import { waitUntil } from 'edge';
export const pay = (jobs, db) => jobs.push(withLock('lock:pay', () => db.save()));
export const tip = (db) => waitUntil(withLock('lock:tip', () => db.save()));
export const tax = (db) => withLock.call(null, 'lock:tax', () => db.save());`,
  });
  const { findings } = await checkJson(cwd);
  expect(findings[0]?.message.match(/pay\.js:\d/g)?.sort()).toEqual(['pay.js:3', 'pay.js:4', 'pay.js:5']);
});

describe.each([
  ['0.6.0', /"references": \[[^\]]*\],|"revision": \d+,/g],
  ['0.7.0', /"revision": \d+,/g],
])('a key that an entry in the format of %s does not know', (_, laterFields) => {
  const HEAD = "import { keyOf } from './keys.js';\n";
  const viaHelper = (key: string): string =>
    `{ const key = ${key}; if (await lock(key)) try { await db.save(); } finally { await unlock(key); } }\n`;
  const inline = (key: string): string =>
    viaHelper(key)
      .replace('unlock(key)', 'redis.del(key)')
      .replace('lock(key)', "redis.set(key, '1', 'EX', 600, 'NX')");

  test.each([
    ['through a helper', IMPORT, viaHelper],
    ['inline', "import { Redis } from 'ioredis';\nconst redis = new Redis();\n", inline],
  ])('still matches its lock %s, and no new one', async (_kind, head, take) => {
    const ship = (more = ''): string => `${HEAD}${head}export async function ship(db) {
${take("'lock:' + keyOf('dock')")}${take("keyOf('crane')")}${more}}\n`;
    const { cwd, read, write, lint } = await record({
      'keys.js': "export { keyOf } from 'keys';",
      'locks.js': PLAIN,
      'ship.js': ship(),
      'sweep.js': `${HEAD}${head}async function sweep(name, db) ${take("'lock:' + keyOf(name)")}
export const daily = (db) => sweep('daily', db);
export const weekly = (db) => sweep('weekly', db);`,
    });
    write(FILE, read(FILE).replaceAll(laterFields, ''));
    expect(read(FILE)).not.toContain('shop:');
    write('keys.js', "export const keyOf = (name) => 'shop:' + name;");
    expect((await check(cwd, '--json', '--prune-baseline')).stdout).toContain('shop:crane');
    expect([await listFailing(cwd, '.', 'ship.js', 'sweep.js'), await lint()]).toEqual([[], []]);
    write('ship.js', ship(take("'lock:' + keyOf('gate')")));
    expect(await listFailing(cwd, 'ship.js')).toEqual(['ship.js']);
  });
});

describe.each([
  ['0.7.0 has written without knowing a key', '5507643'],
  ['0.8.0 has written for a key from a builder', 'f9355e0'],
])('a baseline that %s', (_, commit) => {
  const text = readFileSync(join(import.meta.dirname, `fixtures/baselines/${commit}-keys.json`), 'utf8');
  const recorded = JSON.parse(text) as Record<string, unknown>;

  test.each(Object.entries(UNREAD_KEYS))('holds for %s, whole and by file', async (name, files) => {
    const { cwd, write, lint } = await record({ ...files, [FILE]: JSON.stringify(recorded[name]) });
    expect((await check(cwd, '--json')).stdout).toMatch(/"keyPattern": ?"(?:lock:)?port:dock:\*"/);
    expect([await listFailing(cwd, '.', ...Object.keys(files)), await lint()]).toEqual([[], []]);
    await check(cwd, '--prune-baseline');
    write('pack.js', NEW_LOCK);
    expect(await checkJson(cwd)).toMatchObject({ wrongFiles: ['pack.js'] });
  });
});

describe('a prune', () => {
  test.each([
    ['generalCache', 'lib/locks.js', 'app'],
    ['generalCache', 'lib/index.js', '.'],
    ['blindRelease', 'lib/guard.js', 'jobs'],
  ] as const)('keeps the entries of %s beside a broken %s, and says so', async (fault, file, part) => {
    const { cwd, read, write } = await record(writeRecorded(fault, '0.7.0'));
    const recorded = read(FILE);
    write(file, `${read(file)}const = {;`);
    expect((await check(cwd, '--prune-baseline', part)).stdout).toContain(
      `because ${file} could not be read or parsed`,
    );
    expect(read(FILE)).toBe(recorded);
  });

  test.each([
    [null, 'app/ship.js imports a file that does not exist'],
    ["export * from './generated.js';", 'lib/index.js imports a file that does not exist'],
  ])('keeps the entries behind an index with the text %s', async (text, reason) => {
    const { cwd, read, write } = await record(writeRecorded('generalCache', '0.7.0'));
    const recorded = read(FILE);
    if (text === null) rmSync(join(cwd, 'lib/index.js'));
    else write('lib/index.js', text);
    expect((await check(cwd, '--prune-baseline')).stdout).toContain(reason);
    expect(read(FILE)).toBe(recorded);
  });

  test('keeps the entry of a lock that has become undecided', async () => {
    const { cwd, read, write } = await record(writeRecorded('givesUp', '0.7.0'));
    const recorded = read(FILE);
    write(
      'app/bill.js',
      `import { ensure } from 'checks';\n${read('app/bill.js').replace('try', 'ensure(token);\ntry')}`,
    );
    write('lib/locks.js', read('lib/locks.js').replace('break;\n  return token', 'return token'));
    expect((await check(cwd, '--prune-baseline', 'app/bill.js')).stdout).toContain(
      'a lock in app/bill.js could not be analysed',
    );
    expect(read(FILE)).toBe(recorded);
  });

  test('removes entries although an unrelated file is broken', async () => {
    const { cwd, read, write } = await record({
      ...writeRecorded('generalCache', '0.7.0'),
      'draft.js': 'const = {;',
    });
    write('app/bill.js', writeImport('generalCache') + writeLock('generalCache', 'bill'));
    expect(await checkJson(cwd, '--prune-baseline')).toMatchObject({ code: 0, baseline: { repaired: 2 } });
    expect(read(FILE)).not.toContain('refund');
  });
});
