/** A baseline accepts the locks that it has recorded and no others, however the project changes afterwards. */
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { format } from 'prettier';
import { describe, expect, test } from 'vitest';
import { IS_DEEP } from '../../support/depth.ts';
import { writeImport, writeLock, writeProject } from './baselines/faulty-helpers.ts';
import { FILE, record } from './baseline-project.ts';
import { CLIENT, GATE, GATE_IMPORT, inline, USES } from './gate-project.ts';
import { CALLERS, IMPORT, OPTIONAL, PLAIN, section } from './helper-project.ts';
import { check, checkJson } from '../../support/hosts/command-line.ts';

describe('a recorded helper', () => {
  test.each(Object.entries(USES))('fails on a new %s, with one message', async (kind, use) => {
    const head = kind === 'service' ? '' : GATE_IMPORT;
    const { cwd, write, lint } = await record({ 'gate.ts': GATE, 'ship.ts': head + use('ship') });
    expect(await check(cwd)).toMatchObject({ code: 0 });
    write('bill.ts', head + use('bill'));
    for (const path of ['.', 'bill.ts']) {
      const { code, findings } = await checkJson(cwd, path);
      expect(code).toBe(1);
      for (const { message } of findings) expect(message).toMatch(/its use at bill\.ts:\d+\.$/);
    }
    const message = expect.stringMatching(
      /gate\.ts:9`, which has a finding: .*delete.*lockproof check/i,
    ) as string;
    expect(await lint()).toMatchObject([{ file: 'bill.ts', messageId: 'callsRecordedHelper', message }]);
  });

  test.each([
    [
      1,
      'a wrapper from a factory',
      "const make = (prefix) => (name, work) => () => withGate(prefix + name, work);\nexport const it = make('api:');",
      "export const POST = it('bill', save);",
    ],
    [
      1,
      'wrapped middleware',
      'export const it = (name) => caught(async (request, next) => { await withGate(name, () => next()); });',
      "router.post('/', it('bill'), save);",
    ],
    [
      1,
      'an interceptor',
      "export class it { intercept(context, next) { return withGate('api', () => next.handle()); } }",
      '@UseInterceptors(it)\nexport class Bills {}',
    ],
    [1, 'middleware in a constant', "export const it = oneByOne('api');", "router.post('/', it, save);"],
    [1, 'a bound wrapper', 'export const it = gated.bind(null);', "export const POST = it('bill', save);"],
    [1, 'a traced wrapper', 'export const it = traced(gated);', "export const POST = it('bill', save);"],
    [
      1,
      'a runner of jobs',
      'export const it = (job) => new Worker(() => withGate(job.name, () => job.run()));',
      "it({ name: 'bill', run: () => db.save() });",
    ],
    [
      1,
      'an abstract job',
      'export abstract class it { abstract run(): unknown; start() { return withGate(this.name, () => this.run()); } }',
      'export class Bill extends it { run() { return db.save(); } }',
    ],
    [
      0,
      'a wrapped handler',
      "export const it = gated('ship', ({ db }) => db.save());",
      "router.post('/', it);",
    ],
  ])('makes check exit with %i on a new use of %s', async (code, _, declaration, use) => {
    const { cwd, write } = await record({ 'gate.ts': GATE + declaration });
    write('bill.ts', `import { it } from './gate.js';\n${use}`);
    expect(await check(cwd)).toMatchObject({ code });
  });

  test('whose finding is in a function without a lock fails only on the new uses that take one', async () => {
    const files = writeProject('timeout');
    const helper = files['lib/locks.js']?.replace(
      /await (Promise.race.*)([^]*)/,
      'await inTime(work);$2export const inTime = (work) => $1',
    );
    const { cwd, write } = await record({ ...files, 'lib/locks.js': helper ?? '' });
    write(
      'app/pay.js',
      "import { inTime } from '../lib/locks.js';\nexport const pay = (db) => inTime(() => db.save());",
    );
    expect(await check(cwd)).toMatchObject({ code: 0 });
    write('app/pay.js', writeImport('timeout') + writeLock('timeout', 'pay'));
    expect(await check(cwd)).toMatchObject({ code: 1 });
  });

  test('accepts namesakes, and unresolved calls that pass a token', async () => {
    const { cwd, write } = await record({ 'locks.js': OPTIONAL });
    write('car.js', 'export const park = (door, side) => door.lock(side);\n');
    write('bill.js', "export const end = (ctx, pass) => ctx.service.locks.unlock('lock:bill', pass);\n");
    expect((await checkJson(cwd)).findings).toEqual([]);
  });

  test.each(['with', 'without'])('accepts a further release of a known lock, %s references', async (kind) => {
    const { cwd, read, write } = await record({ 'locks.js': PLAIN, ...CALLERS });
    if (kind === 'without') write(FILE, read(FILE).replaceAll(/"references": \[[^\]]*\],/g, ''));
    const early = section('ship').replace('try', 'if (db.isClosed) return unlock(key);\n  try');
    write('ship.js', IMPORT + early);
    expect((await checkJson(cwd)).findings).toEqual([]);
    await check(cwd, '--prune-baseline');
    write('ship.js', IMPORT + early + section('again', 'ship'));
    expect(await check(cwd)).toMatchObject({ code: 1 });
  });

  test('accepts the uses that an entry without references could not record', async () => {
    const { cwd, read, write, lint } = await record({
      'gate.ts': GATE,
      'ship.ts': GATE_IMPORT + USES.decorator('ship'),
    });
    write(FILE, read(FILE).replaceAll(/"references": \[[^\]]*\],/g, ''));
    expect([(await checkJson(cwd)).findings, await lint()]).toEqual([[], []]);
  });
});

describe('a baseline without references', () => {
  const rewrite = (text: string, change: (entry: { callers: { file: string }[] }) => object): string => {
    const { findings } = JSON.parse(text) as { findings: Parameters<typeof change>[0][] };
    return JSON.stringify({
      version: 2,
      findings: findings.map((entry) => ({ ...entry, ...change(entry), references: undefined })),
    });
  };

  test.each([
    ['a promise in its helper', 'wait(key)'],
    ["a package's wrapper", '(await to(lock(key)))[1]'],
  ])('accepts a lock that goes through %s', async (_, acquire) => {
    const use = (name: string): string =>
      "import to from 'await-to-js';\n" +
      IMPORT.replace('{', '{ wait,') +
      section(name).replace('lock(key)', acquire);
    const { cwd, read, write, lint } = await record({
      'locks.js': `${PLAIN}export const wait = (key) => new Promise(async (done) => done(await lock(key)));`,
      'bill.ts': use('bill'),
      'ship.ts': use('ship'),
    });
    const forget = (name: string): void => {
      write(
        FILE,
        rewrite(read(FILE), ({ callers }) => ({ callers: callers.filter(({ file }) => file !== name) })),
      );
    };
    forget('bill.ts');
    forget('ship.ts');
    expect([(await checkJson(cwd)).findings, await lint()]).toEqual([[], []]);
  });

  test.each([
    ['lock:*', 0],
    ['lock:bill:*', 1],
  ])('with the key %s makes check exit with %i', async (key, code) => {
    const { cwd, read, write } = await record({ 'a.js': CLIENT + inline('ship') });
    write(
      FILE,
      rewrite(read(FILE), () => ({ key })),
    );
    expect(await check(cwd)).toMatchObject({ code });
  });

  test('covers the release of another key by the entry that quotes its call', async () => {
    const { cwd, read, write } = await record({
      'locks.js': `${CLIENT}export const lock = (key, token) => redis.set(key, token, 'EX', 600, 'NX');
export async function unlock(key, token) {
  await redis.eval("if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1]) end", 1, 'old:' + key, token);
}
${section('ship').replace('const key', 'const token = crypto.randomUUID(), key').replaceAll('(key)', '(key, token)')}`,
    });
    const { findings } = JSON.parse(read(FILE)) as { findings: { messageId: string }[] };
    const moved = findings.find(({ messageId }) => messageId === 'otherKeyReleased');
    expect(moved).toMatchObject({ within: 'unlock' });
    const atCaller = {
      code: 'await unlock(key, token);',
      expression: 'unlockkeytoken',
      within: 'ship',
      key: null,
      references: undefined,
    };
    write(
      FILE,
      JSON.stringify({
        version: 2,
        findings: findings.map((entry) => (entry === moved ? { ...entry, ...atCaller } : entry)),
      }),
    );
    expect(await check(cwd)).toMatchObject({ code: 0 });
  });

  test("covers a helper's findings by the entries at its caller, in a run over any files", async () => {
    const { cwd, read, write, lint } = await record({ 'locks.js': PLAIN, 'ship.js': CALLERS['ship.js'] });
    write(
      FILE,
      rewrite(read(FILE), ({ callers }) => ({ ...callers[0], callers: [] })),
    );
    for (const path of ['ship.js', 'locks.js'])
      expect(await check(cwd, '--prune-baseline', path)).toMatchObject({ code: 0 });
    expect(await lint()).toEqual([]);
    write('locks.js', PLAIN + inline('pack'));
    expect(await check(cwd)).toMatchObject({ code: 1 });
    write('locks.js', PLAIN);
    expect(await check(cwd, '--prune-baseline')).toMatchObject({ code: 0 });
    write('bill.js', IMPORT + section('bill'));
    expect(await check(cwd, 'bill.js')).toMatchObject({ code: 1 });
    expect(await lint('bill.js')).toMatchObject([{ messageId: 'callsRecordedHelper' }]);
  });
});

test('a copy above a recorded lock is blamed, and not the original', async () => {
  const { cwd, write } = await record({ 'a.js': CLIENT + inline('ship') });
  write('a.js', CLIENT + inline('copy', 'ship') + inline('ship'));
  expect((await checkJson(cwd)).findings).toMatchObject([{ line: 5 }, { line: 9 }]);
});

test('the entry of a lock that was repaired without pruning accepts no other', async () => {
  const { cwd, read, write } = await record({ 'a.js': CLIENT + inline('ship') });
  await check(cwd, '--fix', '--no-baseline');
  expect((await check(cwd)).stdout).toContain('--prune-baseline');
  write('a.js', read('a.js') + inline('copy', 'ship'));
  expect(await checkJson(cwd)).toMatchObject({ code: 1, baseline: { old: 0 } });
});

test('--fix removes the entries and callers that it repairs, and no others', async () => {
  const { cwd, read, write } = await record({
    'locks.js': PLAIN,
    ...CALLERS,
    'a.js': CLIENT + inline('pack'),
    'b.js': CLIENT + inline('bill'),
  });
  const recorded = read(FILE);
  await check(cwd, '--fix-dry-run', 'a.js');
  expect(read(FILE)).toBe(recorded);
  write('b.js', '');
  expect(await checkJson(cwd, '--fix')).toMatchObject({ code: 0, baseline: { pruned: true } });
  expect(new Set(read(FILE).match(/\w+\.js/g))).toEqual(new Set(['b.js', 'jobs.js', 'locks.js']));
  expect(await check(cwd)).toMatchObject({ code: 0 });
  write('ship.js', CALLERS['ship.js']);
  expect(await check(cwd)).toMatchObject({ code: 1 });
});

describe('--prune-baseline', () => {
  const FILES = Object.fromEntries(['a', 'b', 'c'].map((name) => [`${name}.js`, CLIENT + inline(name)]));

  test('removes what is gone from the checked and the deleted files, and adds nothing', async () => {
    const { cwd, read, write } = await record(FILES);
    write('a.js', CLIENT + inline('other'));
    rmSync(join(cwd, 'b.js'));
    expect(await check(cwd, '--prune-baseline', 'a.js')).toMatchObject({ code: 1 });
    expect(read(FILE).match(/\w+\.js/g)).toEqual(['c.js', 'c.js']);
  });

  test('keeps the entries of rules that do not run', async () => {
    const { cwd, read } = await record(FILES, '--preset', 'all');
    const recorded = read(FILE);
    await check(cwd, '--prune-baseline', '--rule', 'no-blind-release');
    expect(read(FILE)).toBe(recorded);
    await check(cwd, '--prune-baseline');
    expect(read(FILE).match(/require-renewal/g)).toHaveLength(3);
  });

  test.each([
    [[], 'a.js could not be checked'],
    [['--no-baseline'], 'cannot be combined with --no-baseline'],
    [['--baseline', 'other.json'], 'other.json does not exist'],
  ])('refuses to run with %j and a syntax error', async (flags, reason) => {
    const { cwd, read, write } = await record(FILES);
    const recorded = read(FILE);
    write('a.js', `${read('a.js')}}`);
    expect(await check(cwd, '--prune-baseline', ...flags)).toMatchObject({
      code: 2,
      stderr: expect.stringContaining(reason) as string,
    });
    expect(read(FILE)).toBe(recorded);
  });
});

test('a merge conflict is named, and ESLint goes on to report the locks', async () => {
  const { cwd, read, write, lint } = await record({ 'a.js': CLIENT + inline('ship') });
  write(FILE, `<<<<<<< ours\n${read(FILE)}=======\n>>>>>>> theirs\n`);
  const named = expect.stringContaining('has a merge conflict') as string;
  expect(await check(cwd)).toMatchObject({ code: 2, stderr: named });
  expect(await lint()).toMatchObject([{ message: named }, { line: 5 }, { line: 9 }]);
});

const FIRST_SEED = Number(process.env.SEED ?? 1);
const SEEDS = Array.from({ length: IS_DEEP ? 12 : 1 }, (_, index) => FIRST_SEED + index);

test.each(SEEDS)('check and ESLint fail exactly when a racing lock was added (seed %i)', async (seed) => {
  const draws = await fc.sample(fc.noBias(fc.nat(999)), { seed, numRuns: 500 });
  const random = (): number => (draws.pop() ?? 0) / 1000;
  const shuffle = <T>(items: readonly T[]): T[] =>
    items
      .map((item) => ({ item, rank: random() }))
      .sort((a, b) => a.rank - b.rank)
      .map(({ item }) => item);
  let count = 0;
  const writeLock = (kinds: readonly (typeof inline)[]): string =>
    `\n// part\n${(shuffle(kinds)[0] ?? inline)(`job${count++}`, random() < 0.5 ? 'stock' : 'seat')}`;
  const uses = Object.values(USES);
  const writeFile = (): string =>
    GATE_IMPORT + CLIENT + writeLock([inline]) + writeLock(uses) + writeLock(uses);
  const { cwd, read, write, lint } = await record({
    'gate.ts': GATE,
    'a.ts': writeFile(),
    'b.ts': writeFile(),
  });
  const history: string[] = [];
  for (const step of shuffle(['move', 'format', 'fix', 'prune', 'add', 'use', 'use'] as const)) {
    const file = random() < 0.5 ? 'a.ts' : 'b.ts';
    const before = read(file);
    const [head, ...parts] = before.split('// part\n');
    if (step === 'move') write(file, [head, ...shuffle(parts)].join('\n// part\n'));
    else if (step === 'format') write(file, await format(before, { parser: 'typescript', printWidth: 30 }));
    else if (step === 'fix') await check(cwd, '--fix', random() < 0.5 ? file : '.');
    else if (step === 'prune') await check(cwd, '--prune-baseline', file);
    else write(file, before + writeLock(step === 'add' ? [inline] : uses));
    history.push(`${step} ${file}`);
    const races = step === 'add' || (step === 'use' && read('gate.ts').includes('redis.del'));
    // ESLint may not have looked at the disk again so soon, but it takes the text of a linted file.
    expect(await lint('gate.ts')).toEqual([]);
    const fails = { check: (await check(cwd)).code !== 0, eslint: (await lint()).length > 0 };
    expect(fails, `${history.join(', ')}\n${read(file)}`).toEqual({ check: races, eslint: races });
    if (races) write(file, before);
  }
});
