/** What an earlier release has accepted stays accepted, although its findings move and its keys become known. */
import { readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { writeImport, writeLock } from './baselines/faulty-helpers.ts';
import { NEW_LOCK, UNREAD_KEYS } from './baselines/unread-keys.ts';
import { FILE, record, writeRecorded } from './baseline-project.ts';
import { IMPORT, PLAIN } from './helper-project.ts';
import { check, checkJson, project } from '../../support/hosts/command-line.ts';

async function listFailing(cwd: string, ...parts: string[]): Promise<string[]> {
  const failing: string[] = [];
  for (const part of parts) if ((await check(cwd, part)).code !== 0) failing.push(part);
  return failing;
}

describe('an outdated entry', () => {
  test.each(['droppedWork', 'otherKey'] as const)('of %s stays in a prune of a part', async (fault) => {
    const { cwd, read } = await record(writeRecorded(fault, '0.6.0'));
    const recorded = read(FILE);
    for (const part of ['app', 'app/ship.js', 'lib', '--exclude=app', '--exclude=lib'])
      expect(await checkJson(cwd, '--prune-baseline', part)).toMatchObject({ code: 0 });
    await check(cwd, '--prune-baseline', '--rule', 'no-ignored-lease-loss');
    expect(read(FILE)).toBe(recorded);
  });

  test('accepts a new caller and says so, until a prune has rewritten it', async () => {
    const caller = (name: string): string => writeImport('blindRelease') + writeLock('blindRelease', name);
    const { cwd, write } = await record({
      ...writeRecorded('blindRelease', '0.7.0'),
      'app/pay.js': caller('pay'),
    });
    const before = await check(cwd);
    expect([before.code, before.stdout + before.stderr]).toEqual([0, expect.stringContaining('old format')]);
    expect((await check(cwd, '--prune-baseline')).stdout).toContain('Rewrote the old entries');
    write('app/tip.js', caller('tip'));
    const { findings, baseline } = await checkJson(cwd);
    expect(findings.map(({ message }) => message.match(/\w+\.js:\d/g))).toEqual([['tip.js:3']]);
    expect(baseline).not.toHaveProperty('outdated');
  });

  test('is not rewritten into an entry for a new finding', async () => {
    const { cwd, read } = await record({ ...writeRecorded('otherKey', '0.6.0'), 'pack.js': NEW_LOCK });
    expect(await checkJson(cwd, '--prune-baseline')).toMatchObject({ baseline: { outdated: 'replaced' } });
    expect(read(FILE)).not.toContain('"pack.js"');
    expect(await checkJson(cwd)).toMatchObject({ wrongFiles: ['pack.js'] });
  });

  test('of version 1 is rewritten with paths from the baseline, beside one that the run cannot judge', async () => {
    const code = 'await redis.del(key);';
    const findings = [
      { file: 'api/locks.js', rule: 'lockproof/no-blind-release', code, count: 1 },
      { file: 'api/locks.js', rule: 'lockproof/no-stale-read', code, count: 1 },
    ];
    const cwd = project([], {
      'api/locks.js': PLAIN,
      'ci/known.json': JSON.stringify({ version: 1, findings }),
    });
    await check(cwd, '--baseline', 'ci/known.json', '--prune-baseline');
    expect(JSON.parse(readFileSync(join(cwd, 'ci/known.json'), 'utf8'))).toMatchObject({
      version: 2,
      findings: [
        { file: '../api/locks.js', rule: 'lockproof/no-blind-release', revision: 1 },
        { file: '../api/locks.js', rule: 'lockproof/no-stale-read' },
      ],
    });
  });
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
