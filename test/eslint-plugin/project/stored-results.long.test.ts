/** Results that an earlier run has stored are used for as long as a cold run would give the same. */
import { readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { createProject, type Project, type ProjectOptions } from 'eslint-plugin-lockproof/project';
import * as fc from 'fast-check';
import { expect, onTestFinished, test, vi } from 'vitest';
import { IS_DEEP } from '../../support/depth.ts';
import { untilFileClockTicks } from '../../support/file-clock.ts';
import { recordWork, sumWork } from '../../support/work.ts';
import { CHANGED_DECLARATIONS } from './changed-declarations.ts';
import {
  anyChange,
  anyEdit,
  applyChange,
  INITIAL_FILES,
  LAYERED_FILES,
  listSources,
} from './changing-project.ts';
import { setUp } from '../../support/hosts/api.ts';
import { blindLock, CLIENT, CORRECT, WRONG } from './samples.ts';

/** All that `check` prints from. */
async function check(project: Project, root: string, paths = listSources(root)) {
  const summaries = [];
  const fixes = [];
  for (const path of paths) summaries.push({ ...(await project.summarize(path)), dependencies: [] });
  for (const finding of summaries.flatMap(({ findings }) => findings))
    fixes.push(await project.previewFix(finding));
  return { summaries, fixes, locks: await project.locks(summaries) };
}

function setUpCached(files: Record<string, string> = INITIAL_FILES) {
  const { root, at, write } = setUp(files);
  const cacheFolder = setUp({}).root;
  const open = (options?: Partial<ProjectOptions>): Project =>
    createProject({ root, cacheFolder, ...options });
  const run = async (options?: Partial<ProjectOptions>, paths?: string[]) => {
    const project = open(options);
    const result = await check(project, root, paths);
    project.cache.save();
    return result;
  };
  const listAnalysed = async (): Promise<string[]> => [
    ...new Set((await recordWork(run)).flatMap(({ path, runs }) => (runs > 0 ? basename(path) : []))),
  ];
  return {
    root,
    at,
    write,
    cacheFolder,
    open,
    run,
    listAnalysed,
    runCold: () => run({ cacheFolder: undefined }),
  };
}

test.each([
  ['new versions, renames, new files and deletions', INITIAL_FILES, anyChange],
  ['edits inside and between declarations, moved lines, overrides and providers', LAYERED_FILES, anyEdit],
])('after any %s, a cached run gives what a cold one does', async (_, files, change) => {
  const step = fc.record({
    changes: fc.array(change, { minLength: 1, maxLength: 2 }),
    skipped: fc.nat(12),
  });
  await fc.assert(
    fc.property(fc.array(step, { minLength: 5, maxLength: 5 }), fc.boolean(), async (steps, isAged) => {
      const { root, open, run, runCold } = setUpCached(files);
      // The stamps of files that were just written are not trusted, so half of the runs take place a minute later.
      const clock = vi
        .spyOn(Date, 'now')
        .mockImplementation(() => new Date().getTime() + (isAged ? 60_000 : 0));
      onTestFinished(() => {
        clock.mockRestore();
      });
      await run();
      const editor = open();
      for (const { changes, skipped } of steps) {
        await untilFileClockTicks();
        for (const each of changes) applyChange(root, each);
        editor.invalidate();
        // A run over some files stores the results of the others again.
        await run({}, listSources(root).slice(skipped));
        const cold = await runCold();
        expect(await run()).toEqual(cold);
        expect(await check(editor, root)).toEqual(cold);
      }
    }),
    {
      numRuns: Number(process.env.PROGRAMS ?? (IS_DEEP ? 50 : 2)),
      seed: Number(process.env.SEED ?? 1),
      endOnFailure: true,
    },
  );
});

test.each([
  [
    'a reader of the key',
    'c/new.js',
    `${CLIENT}export const holder = async (id) => show(await redis.get('dock:lock:' + id));`,
  ],
  [
    'a mock of the client',
    '__mocks__/ioredis.js',
    "export const Redis = vi.fn(() => ({ set: async () => 'OK', del: async () => 1 }));",
  ],
])('%s counts, although the run that first saw it checked only another file', async (_, name, text) => {
  const { run, runCold, write, at } = setUpCached();
  // Old files are trusted by their stamps, so the last run finds no change at all.
  const clock = vi.spyOn(Date, 'now').mockImplementation(() => new Date().getTime() + 60_000);
  onTestFinished(() => {
    clock.mockRestore();
  });
  await run();
  await untilFileClockTicks();
  write(name, text);
  write('end.js', CORRECT.replace('dock:', 'tug:'));
  await run({}, [at('end.js')]);
  expect(await run()).toEqual(await runCold());
});

test.each([
  ['a new file without a lock', 'c/new.js', 'console.log(42);'],
  ['an edit of such a file', 'a/other.js', "import '../c/new.js';"],
  [
    'a new script in the manifest',
    'package.json',
    '{ "name": "port", "dependencies": {}, "scripts": { "start": "node ." } }',
  ],
  [
    'a new version of the package',
    'package.json',
    '{ "name": "port", "dependencies": {}, "version": "2.0.0" }',
  ],
  [
    'a dependency that no result asks about',
    'package.json',
    '{ "name": "port", "dependencies": { "zod": "4" } }',
  ],
  [
    'a compiler option that no import depends on',
    'tsconfig.json',
    '{ "extends": "./base.json", "compilerOptions": { "strict": true } }',
  ],
  ['a new shell script', 'deploy.sh', 'echo deployed'],
  ['a new test of other code', 'keys.test.js', "import './keys.js';\ntest('starts', vi.fn());"],
  ['a file that is written again', 'gate.js', INITIAL_FILES['gate.js'] ?? ''],
])('nothing is parsed or run after %s', async (_, name, text) => {
  const { run, write } = setUpCached();
  expect(await recordWork(run)).not.toEqual([]);
  write(name, text);
  expect(await recordWork(run)).toEqual([]);
});

test.each([
  [
    'an edit of a method beside the lock',
    'crane.ts',
    'return loads.length;',
    'const { length } = loads;\n\nreturn length;',
  ],
  [
    "an edit of a function in the helper's file",
    'store.ts',
    'return load * 2;',
    'console.log(load);\nreturn load;',
  ],
  ['a comment above the lock', 'crane.ts', 'export class', '// A remark.\nexport class'],
  ['a comment between two methods', 'store.ts', '  async free', '  // A remark.\n  async free'],
])('%s repeats no run', async (_, name, before, after) => {
  const { root, run, runCold, listAnalysed } = setUpCached(LAYERED_FILES);
  expect((await run()).locks.map(({ verdict }) => verdict)).toContain('pass');
  applyChange(root, { name, edit: (text) => text.replace(before, after) });
  expect(await listAnalysed()).toEqual([]);
  expect(await run()).toEqual(await runCold());
});

test.each([
  ['a new method', 'store.ts', '  async take', '  rest() {\n return 1;\n }\n  async take'],
  [
    'a new import for other code',
    'crane.ts',
    'function describe(id: string) {',
    "import { tons } from './units';\nfunction describe(id: string) {",
  ],
  [
    'a new parameter of another method',
    'store.ts',
    'label(name: string)',
    'label(name: string, isShort = false)',
  ],
  [
    'a new export behind a barrel',
    'tokens.ts',
    'export function',
    'export type Weight = number;\nexport function',
  ],
  ['a new field of a schema', 'schemas.ts', 'id: z.string()', 'id: z.string(),\n  note: z.string()'],
  ['a new line in the barrel', 'index.ts', 'export *', "export * from './units';\nexport *"],
])('%s repeats no run of a lock that has not read the file', async (_, name, before, after) => {
  const { root, run, runCold, listAnalysed } = setUpCached(LAYERED_FILES);
  await run();
  applyChange(root, { name, edit: (text) => text.replace(before, after) });
  const analysed = await listAnalysed();
  expect(analysed).toContain(name === 'schemas.ts' ? 'orders.ts' : 'crane.ts');
  expect(analysed).not.toContain('gate.ts');
  expect(await run()).toEqual(await runCold());
});

test.each(CHANGED_DECLARATIONS)(
  'a cached run notices that $title',
  async ({ files, edit, rule, isRepair = false }) => {
    const { root, at, open, run } = setUpCached({ 'package.json': '{}', ...files });
    const [options, paths] = [{ preset: 'strict' } as const, Object.keys(files).map(at)];
    const isReported = ({ summaries }: Awaited<ReturnType<typeof run>>): boolean =>
      summaries.some(({ findings }) => findings.some((each) => each.rule === `lockproof/${rule}`));
    const editor = open(options);
    await check(editor, root, paths);
    expect(isReported(await run(options, paths))).toBe(isRepair);
    const [name, from, to] = edit;
    await untilFileClockTicks();
    applyChange(root, { name, edit: (text) => text.replace(from, to) });
    editor.invalidate();
    const cold = await run({ ...options, cacheFolder: undefined }, paths);
    expect(isReported(cold)).toBe(!isRepair);
    expect(await run(options, paths)).toEqual(cold);
    expect(await check(editor, root, paths)).toEqual(cold);
  },
);

test('a module that is deleted together with its line in a barrel repeats only the readers of the barrel', async () => {
  const barrel = LAYERED_FILES['index.ts'];
  const { at, write, run, runCold, listAnalysed } = setUpCached({
    ...LAYERED_FILES,
    'index.ts': `export * from './old';\n${barrel}`,
    'old.ts': 'export const age = 9;',
  });
  await run();
  rmSync(at('old.ts'));
  write('index.ts', barrel);
  expect(await listAnalysed()).not.toContain('gate.ts');
  expect(await run()).toEqual(await runCold());
});

test('an edit of another function in a module that the work calls repeats no run, but a purge of the key does', async () => {
  const report = `${CLIENT}export function round(size) { return size; }\nexport async function report(id) { await send(id); }\n`;
  const { write, run, runCold, listAnalysed } = setUpCached({
    'package.json': '{}',
    'dock.js': `import { report } from './end.js';${CORRECT.replace('await work()', 'await report(id)')}`,
    'end.js': report,
  });
  await run();
  write('end.js', report.replace('return size', 'return Math.round(size)'));
  expect(await listAnalysed()).toEqual([]);
  write('end.js', report.replace('send(id)', "redis.del(await redis.keys('dock:*'))"));
  expect(await listAnalysed()).toContain('dock.js');
  expect(await run()).toEqual(await runCold());
});

test('a fix follows the tests that load its file, and the engines of its own package', async () => {
  const double = "vi.mock('ioredis', () => ({ Redis: vi.fn(() => ({ set: vi.fn(), del: vi.fn() })) }));";
  // `engines` decides whether a fix may import the runtime.
  const manifest = { dependencies: { lockproof: '*' } };
  const { write, run, runCold, listAnalysed } = setUpCached({
    'package.json': JSON.stringify(manifest),
    'a/package.json': '{ "name": "a" }',
    'a/other.js': "import { PREFIX } from '../keys.js';",
    'keys.js': "export const PREFIX = 'quay:';",
    'dock.js': WRONG.replace('crypto.randomUUID()', "'1'"),
    'port.test.js': `import './a/other.js';\n${double}\ntest('starts', start);`,
  });
  let { fixes } = await run();
  write('a/other.js', 'export {};');
  write('a/package.json', '{ "name": "a", "engines": { "node": ">=12" } }');
  expect(await listAnalysed()).toEqual([]);
  for (const [name, text] of [
    ['a/other.js', "import { load } from '../dock.js';\nload(7, work);"],
    ['package.json', JSON.stringify({ ...manifest, engines: { node: '>=12' } })],
  ] as const) {
    write(name, text);
    const cached = await run();
    expect(cached.fixes, name).not.toEqual(fixes);
    expect(cached).toEqual(await runCold());
    ({ fixes } = cached);
  }
});

test('a finding keeps its lines, also in its message and its id, when the code above it grows', async () => {
  const { project, at, summarize } = setUp(LAYERED_FILES);
  const describe = async () =>
    (await summarize('gate.ts')).findings.map(({ line, lockId, message }) => [
      line,
      lockId,
      /line \d+/.exec(message)?.[0],
    ]);
  expect(await describe()).toContainEqual([10, 'gate.ts:10:11', 'line 9']);
  project.setText(at('gate.ts'), LAYERED_FILES['gate.ts'].replace('return day', '\n\nreturn day'));
  expect(sumWork(await recordWork(describe)).runs).toBe(0);
  expect(await describe()).toContainEqual([12, 'gate.ts:12:11', 'line 11']);
});

test('typing in another function repeats no run, although the text does not parse in between', async () => {
  const { project, at, summarize } = setUp(LAYERED_FILES);
  const type = async (code: string) => {
    project.setText(at('gate.ts'), LAYERED_FILES['gate.ts'].replace('return day', `${code}\nreturn day`));
    return (await summarize('gate.ts')).outcome.status;
  };
  await type('');
  const work = await recordWork(async () => {
    expect([await type('tally('), await type('tally()')]).toEqual(['failed', 'analysed']);
  });
  expect(sumWork(work).runs).toBe(0);
});

test('a deleted module repeats only the files that import it', async () => {
  const { at, run, listAnalysed } = setUpCached();
  await run();
  rmSync(at('keys.js'));
  expect(await listAnalysed()).not.toContain('dock.js');
});

test("the fix of one lock does not depend on another lock's file", async () => {
  const lock = (name: string): string => WRONG.replaceAll('dock', name).replace('load', name);
  const { run, write, listAnalysed } = setUpCached({
    'package.json': '{}',
    'dock.js': lock('dock'),
    'end.js': lock('end'),
  });
  await run();
  write('dock.js', `${lock('dock')}// A remark.`);
  expect(await listAnalysed()).toEqual(['dock.js']);
});

test('the results of an unsaved buffer do not count for the file on disk', async () => {
  const { root, at, open, run, runCold } = setUpCached();
  const editor = open();
  editor.setText(at('dock.js'), CORRECT);
  await check(editor, root);
  editor.cache.save();
  expect(await run()).toEqual(await runCold());
});

test('a file that changes on disk just before it is opened loses its stored result', async () => {
  const { root, at, write, open, run, runCold } = setUpCached();
  await run();
  const editor = open();
  write('dock.js', CORRECT);
  editor.setText(at('dock.js'), CORRECT);
  expect(await check(editor, root)).toEqual(await runCold());
});

test("a host's other settings for one file are noticed", async () => {
  const { at, run, runCold } = setUpCached();
  const ignoring = await run({
    configFor: (path) => (path === at('dock.js') ? { settings: { ignoreKeys: ['dock:'] } } : undefined),
  });
  const cold = await runCold();
  expect(ignoring).not.toEqual(cold);
  expect(await run()).toEqual(cold);
});

test('the results of two threads are stored together', async () => {
  const { root, open, listAnalysed } = setUpCached();
  const [main, worker] = [open(), open()];
  await check(main, root, listSources(root).slice(0, 3));
  await check(worker, root, listSources(root).slice(3));
  main.cache.import(worker.cache.export() ?? new Uint8Array());
  main.cache.save();
  expect(await listAnalysed()).toEqual([]);
});

test.each<[string, (bytes: Buffer) => Buffer | string]>([
  ['empty', () => ''],
  ['cut short', (bytes) => bytes.subarray(0, bytes.length >> 1)],
  [
    'altered',
    (bytes) => Buffer.from(bytes.toString('latin1').replaceAll('dock:lock', 'duck:lock'), 'latin1'),
  ],
])('a cache that is %s is replaced', async (_, damage) => {
  const { cacheFolder, run, listAnalysed } = setUpCached();
  const first = await run();
  const path = join(cacheFolder, readdirSync(cacheFolder)[0] ?? '');
  writeFileSync(path, damage(readFileSync(path)));
  expect(await run()).toEqual(first);
  expect(await listAnalysed()).toEqual([]);
});

test('a folder that cannot be written changes no result', async () => {
  const { at, run, runCold } = setUpCached();
  expect(await run({ cacheFolder: at('dock.js/cache') })).toEqual(await runCold());
});

test('nothing is stored with the setting off, or after a parser has failed', async () => {
  const { cacheFolder, run, write } = setUpCached();
  await run({
    parser: () => {
      throw new RangeError('out of memory');
    },
  });
  write('lockproof.config.json', '{ "cache": false }');
  await run();
  expect(readdirSync(cacheFolder)).toEqual([]);
});

test('the oldest caches are removed, and no file of another tool', async () => {
  const { cacheFolder, run, listAnalysed } = setUpCached();
  writeFileSync(join(cacheFolder, 'other.cache'), '');
  for (let index = 0; index < 40; index++) writeFileSync(join(cacheFolder, `lockproof-${index}.cache`), '');
  await run();
  expect(readdirSync(cacheFolder)).toHaveLength(33);
  expect(readdirSync(cacheFolder)).toContain('other.cache');
  expect(await listAnalysed()).toEqual([]);
});

test('a stored refusal ends with the command that caused it', async () => {
  const { run, runCold, write } = setUpCached();
  write('a/other.js', `${CLIENT}export const mark = (id) => redis.set('dock:lock:' + id, 'closed');`);
  expect((await run()).fixes).toContainEqual(expect.objectContaining({ reason: 'valueOverwritten' }));
  write('a/other.js', '');
  expect(await run()).toEqual(await runCold());
});

test('a new .gitignore applies to the unchanged folders below it', async () => {
  const { project, at, write } = setUp({ 'package.json': '{}', 'load.js': '', 'a/b/old.js': '' });
  expect(project.countSources(at('load.js'))).toBe(2);
  await untilFileClockTicks();
  write('a/.gitignore', 'old.js');
  project.invalidate();
  expect(project.countSources(at('load.js'))).toBe(1);
});

test('a new file beside the packages of a workspace repeats no analysis', async () => {
  const { run, write } = setUpCached();
  write('package.json', '{ "workspaces": ["a/*"] }');
  await run();
  write('a/answer.js', 'console.log(42);');
  expect(await recordWork(run)).toEqual([]);
});

test('a fix depends on a file with a piece of its key only once that piece becomes the key', async () => {
  const report = (rest: string): string =>
    `import { KIND } from './kinds.js';${CLIENT}export function report(id) { return ${rest}; }`;
  const { write, run, runCold, listAnalysed } = setUpCached({
    'package.json': '{}',
    'dock.js': WRONG.replace('crypto.randomUUID()', "'1'"),
    'kinds.js': "export const KIND = 'dock';",
    'door.js': "export const ACTION = 'lock';",
  });
  const { fixes } = await run();
  write('report.js', report("KIND + ':size:' + id"));
  expect(await listAnalysed()).toEqual([]);
  write('report.js', report("redis.get(KIND + ':lock:' + id)"));
  const cached = await run();
  expect(cached.fixes).not.toEqual(fixes);
  expect(cached).toEqual(await runCold());
});

test("a fix depends on the writes to a wrapper's method, and not on the rest of their files", async () => {
  const mocks = (rest: string): string => `import { store } from './store.js';
    export function detach(other) { other.del = null; }
    export function tune() { ${rest} }`;
  const { write, run, runCold, listAnalysed } = setUpCached({
    'package.json': '{}',
    'store.js': `${CLIENT}class Store {
      set(key, value, ttl) { return redis.set(key, value, 'PX', ttl, 'NX'); }
      del(key) { return redis.del(key); }
    }
    export const store = new Store();`,
    'dock.js': `import { store } from './store.js';
    export async function load(id, work) {
      if (!(await store.set('dock:lock:' + id, '1', 8000))) return;
      try { await work(); } finally { await store.del('dock:lock:' + id); }
    }`,
    'tuning.js': mocks('return 1;'),
  });
  const { fixes } = await run();
  write('tuning.js', mocks('return 2;'));
  expect(await listAnalysed()).toEqual([]);
  write('tuning.js', mocks('store.del = (key) => forget(key);'));
  const cached = await run();
  expect(cached.fixes).not.toEqual(fixes);
  expect(cached).toEqual(await runCold());
});

test('a reason that names a line outlives an edit of another file that the plan has read', async () => {
  const keys = "export const PREFIX = 'dock:lock:';";
  const { write, run, runCold, listAnalysed } = setUpCached({
    'package.json': '{}',
    'keys.js': keys,
    'dock.js': `import { PREFIX } from './keys.js';${CLIENT}${blindLock('PREFIX + id')}
      export const mark = (id, state) => redis.set(PREFIX + id, state);`,
  });
  expect(JSON.stringify((await run()).fixes)).toMatch(/\(line \d+\)/);
  write('keys.js', `// The prefixes.\n${keys}`);
  expect(await listAnalysed()).toEqual([]);
  expect(await run()).toEqual(await runCold());
});
