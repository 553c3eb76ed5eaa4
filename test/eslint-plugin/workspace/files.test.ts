/** Files as they are saved, and an outcome for each. */
import { symlinkSync } from 'node:fs';
import tsParser from '@typescript-eslint/parser';
import { parse } from 'eslint-plugin-lockproof/project';
import { expect, test } from 'vitest';
import { MAX_FILE_BYTES } from '../../../eslint-plugin/src/project/model.ts';
import { setUp } from '../../support/hosts/api.ts';
import { blindLock, WRONG } from '../project/samples.ts';

const utf16 = (text: string): Buffer => Buffer.from(text, 'utf16le');
const COMMONJS = `const redis = new (require('ioredis'))();\n${blindLock().replace('export', 'exports.load =')};`;

test.each<[string, string, string | Buffer]>([
  ['a byte order mark', 'a.ts', `\uFEFF${WRONG}`],
  ['UTF-16 LE', 'a.ts', utf16(`\uFEFF${WRONG}// 锁`)],
  ['UTF-16 BE', 'a.ts', utf16(`\uFEFF${WRONG}`).swap16()],
  ['a comment in GBK', 'a.js', Buffer.concat([Buffer.from(`${WRONG}// `), Buffer.from([0xcb, 0xf8])])],
  ['CRLF after astral characters', 'a.js', `/* 🔒🔒 */${WRONG.replaceAll('\n', '\r\n')}`],
  ['sloppy CommonJS', 'a.js', `${COMMONJS}var package = 0644; with (Math) {} if (package) return;`],
  ['decorators in JavaScript', 'a.js', `${WRONG}@Service() export class A { constructor(@Inject() b) {} }`],
  ['Flow annotations', 'a.js', `/* @flow */${WRONG.replace('(id,', '(id: string,')}`],
  ['a grammar error that transpilers accept', 'a.ts', WRONG.replace('(id,', '(id?: string,')],
  ['a type assertion in a component', 'a.vue', `<script lang="ts">${WRONG}const a = <string>b;</script>`],
  ['an import assertion', 'a.js', `${WRONG}import data from './a.json' assert { type: 'json' };`],
  ['one long constant', 'a.js', `${WRONG}const LOGO = '${'A;'.repeat(9_000)}';`],
  [
    'Vue',
    'a.vue',
    `<!-- <script>( --><script setup lang="ts" generic="T extends A<B>">${WRONG}</script><p>{{ a }}</p>`,
  ],
  [
    'Svelte',
    'a.svelte',
    `<script module>let a = 1</script><script>${WRONG}</script><script type="application/ld+json">{"a":1,"b":2}</script>`,
  ],
  ['Astro', 'a.astro', `---\n${WRONG.replace('\n', ' ')}---\n<h1>Dock</h1>`],
  ['a script without an extension', 'run', `#!/usr/bin/env node\n${WRONG.replace('\n', ' ')}`],
])('reads %s', async (_, name, saved) => {
  const { project, at, summarize } = setUp({ [name]: saved });
  const { outcome, findings } = await summarize(name);
  const content = project.read(at(name));
  expect(outcome).toEqual({ status: 'analysed' });
  expect(findings.map(({ line, range }) => [line, content?.text.slice(...range)])).toEqual([
    [5, 'redis.del(key)'],
  ]);
});

test.each<[string, string | Buffer, object]>([
  ['broken.js', `${WRONG}const = 1;`, { status: 'failed', reason: 'syntax', line: 7 }],
  ['merge.ts', `${WRONG}<<<<<<< HEAD\na();\n=======\nb();\n>>>>>>> main\n`, { status: 'failed', line: 7 }],
  ['comment.ts', `a(); /* ${WRONG}`, { status: 'failed', reason: 'syntax' }],
  ['character.ts', `a(); \u001A ${WRONG}`, { status: 'failed', reason: 'syntax' }],
  ['string.ts', `a(); 'b\n${WRONG}`, { status: 'failed', reason: 'syntax' }],
  ['regex.ts', `a = /b\n${WRONG}`, { status: 'failed', reason: 'syntax' }],
  ['video.ts', 'G@ nx '.padEnd(188, '#').repeat(5), { status: 'skipped', reason: 'generated' }],
  ['broken-without-lock.js', 'const = 1;', { status: 'analysed' }],
  ['unlock.lua', "redis.call('del', KEYS[1]", { status: 'failed', reason: 'syntax' }],
  ['brackets.js', `${WRONG}a = ${'['.repeat(20_000)}${']'.repeat(20_000)}`, { status: 'failed' }],
  ['operators.ts', `${WRONG}a = 1${' + a'.repeat(200_000)}`, { status: 'failed' }],
  ['branches.ts', `${WRONG}if (a) b;${' else if (a) b;'.repeat(100_000)}`, { status: 'failed' }],
  ['large.ts', WRONG + '\n'.repeat(MAX_FILE_BYTES), { status: 'failed', reason: 'tooLarge' }],
  ['utf32.js', Buffer.from([0xff, 0xfe, 0, 0, 97, 0, 0, 0]), { status: 'failed', reason: 'encoding' }],
  ['utf16-without-mark.js', utf16(WRONG), { status: 'failed', reason: 'encoding' }],
  ['utf16be-without-mark.js', utf16(`// 锁\n${WRONG}`).swap16(), { status: 'failed', reason: 'encoding' }],
  ['chinese-first.js', utf16(`订单: {}\n${WRONG}`), { status: 'failed', reason: 'encoding' }],
  ['markup.vue', '<p>redis.del(lockKey)</p>', { status: 'analysed' }],
  ['a.test.js', WRONG, { status: 'skipped', reason: 'test' }],
  ['spec.js', `${WRONG}it('loads', load);`, { status: 'skipped', reason: 'test' }],
  ['a.e2e-spec.ts', `${WRONG}Deno.test(load);`, { status: 'skipped', reason: 'test' }],
  ['spec/spec.js', WRONG, { status: 'skipped', reason: 'test' }],
  ['bundle.js', WRONG + 'a();'.repeat(900), { status: 'skipped', reason: 'generated' }],
  ['notes.md', WRONG, { status: 'skipped', reason: 'unsupported' }],
])('the outcome of %s', async (name, content, outcome) => {
  expect(await setUp({ [name]: content }).summarize(name)).toMatchObject({ outcome, findings: [] });
});

test.each(['spec.js', 'openapi-spec.ts'])('%s is checked if it has no test', async (name) => {
  expect(await setUp({ [name]: WRONG }).findings(name)).toEqual(['5 blindDelete']);
});

test('a generated file is analysed on request', async () => {
  const { project, at } = setUp({ 'a.min.js': WRONG });
  expect((await project.summarize(at('a.min.js'), { explicit: true })).findings).toHaveLength(1);
});

test('a dangling link and a frontend that cannot load fail only their own files', async () => {
  const { at, summarize, findings } = setUp(
    { 'a.js': WRONG, 'b.py': 'def run(r):\n    r.set("job:lock", 1, nx=True)\n' },
    { loadFrontend: () => Promise.reject(new Error('out of memory')) },
  );
  symlinkSync(at('gone.js'), at('link.js'));
  expect((await summarize('link.js')).outcome).toMatchObject({ status: 'failed', reason: 'unreadable' });
  expect((await summarize('b.py')).outcome).toHaveProperty(
    'message',
    expect.stringContaining('out of memory'),
  );
  expect(await findings('a.js')).toEqual(['5 blindDelete']);
});

test("the derived tokens are those of ESLint's TypeScript parser", () => {
  const text = `${WRONG}class A<T> { #a?: Map<string, Set<T>> = b?.c ?? /[/'"]/g; /* ' */ d = (...e) => <p f="g">it's {1.5e3}</p>; }`;
  const spell = ({ tokens = [] }: { tokens?: { range: number[] }[] | undefined }) =>
    tokens.map(({ range }) => text.slice(...range));
  expect(spell(parse('a.tsx', text))).toEqual(
    spell(tsParser.parseForESLint(text, { filePath: 'a.tsx' }).ast),
  );
});

const tsconfig = (compilerOptions: object, rest = {}): string => JSON.stringify({ compilerOptions, ...rest });

test.each<[string, Record<string, string>, string]>([
  ['an implied root', { 'tsconfig.json': tsconfig({ outDir: 'lib' }), 'src/a.ts': WRONG }, 'skipped'],
  [
    'a rootDir',
    { 'tsconfig.json': tsconfig({ outDir: 'lib', rootDir: 'code' }), 'code/a.tsx': WRONG },
    'skipped',
  ],
  [
    'an included folder',
    { 'tsconfig.json': tsconfig({ outDir: './lib/' }, { include: ['x/y/**/*.ts'] }), 'x/y/a.ts': WRONG },
    'skipped',
  ],
  [
    'a configuration for the build',
    { 'tsconfig.json': '{', 'tsconfig.build.json': tsconfig({ outDir: 'lib' }), 'a.ts': WRONG },
    'skipped',
  ],
  ['allowJs', { 'tsconfig.json': tsconfig({ outDir: 'lib', allowJs: true }), 'src/a.js': WRONG }, 'skipped'],
  [
    'a namesake in JavaScript',
    { 'tsconfig.json': tsconfig({ outDir: 'lib' }), 'src/a.js': WRONG },
    'analysed',
  ],
  ['no source', { 'tsconfig.json': tsconfig({ outDir: 'lib' }), 'src/b.ts': WRONG }, 'analysed'],
  ['another outDir', { 'tsconfig.json': tsconfig({ outDir: 'li' }), 'src/a.ts': WRONG }, 'analysed'],
  ['noEmit', { 'tsconfig.json': tsconfig({ outDir: 'lib', noEmit: true }), 'src/a.ts': WRONG }, 'analysed'],
])('possible compiler output with %s', async (_, files, status) => {
  const { outcome } = await setUp({ ...files, 'lib/a.js': WRONG }).summarize('lib/a.js');
  expect(outcome).toMatchObject(status === 'skipped' ? { status, reason: 'generated' } : { status });
});

test("compiler output is no part of its source's lock, and is analysed on request", async () => {
  const { project, at, locks, place } = setUp({
    'tsconfig.json': tsconfig({ outDir: 'lib' }),
    'src/a.ts': WRONG,
    'lib/a.js': WRONG,
  });
  expect((await locks()).map(({ uses }) => uses.map(place))).toEqual([['src/a.ts:4', 'src/a.ts:5']]);
  expect((await project.summarize(at('lib/a.js'), { explicit: true })).findings).toHaveLength(1);
});
