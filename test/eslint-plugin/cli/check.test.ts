/** `lockproof check` lints a project that has no ESLint config. */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import draft04 from 'ajv-draft-04';
import formats from 'ajv-formats';
import { expect, test } from 'vitest';
import { readSarifSchema } from '../../../scripts/setup/sarif-schema.ts';
import {
  check,
  LINTER,
  lockproof,
  lockproofHere,
  project,
  type CheckJson,
} from '../../support/hosts/command-line.ts';
import { WRONG } from './samples.ts';

const PARSER = ['@typescript-eslint/parser', 'typescript'];

const WRONG_TS = WRONG.replace('key, work', 'key: string, work: () => Promise<void>');
/** The reply of its release is dropped. */
const UNHEARD = `import { randomUUID } from 'node:crypto';
import { Redis } from 'ioredis';
const redis = new Redis();
const RELEASE = "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1]) end return 0";
export async function run(key, work) {
  const token = randomUUID();
  const ok = await redis.set(key, token, 'PX', 8000, 'NX');
  if (!ok) return;
  try { await work(); } finally {
    await redis.eval(RELEASE, 1, key, token); }
}
`;
const FOUND = ['4 lockproof/require-unique-token', '6 lockproof/no-blind-release'];

const found = (stdout: string): string[] =>
  (JSON.parse(stdout) as CheckJson).findings.map(({ line, rule }) => `${line} ${rule}`);

test('findings are printed with their place, and --fix fixes them', async () => {
  const folder = project([...LINTER, 'lockproof'], {
    'src/a.js': WRONG,
    'src/b.js': 'export const b = 1;\n',
  });
  const before = await lockproof(['check'], { cwd: folder, env: { CI: '' } });
  expect(before).toMatchObject({ code: 1, stderr: '' });
  expect(before.stdout).toMatch(/^src\/a\.js:6:\d+ {2}error {2}lockproof\/no-blind-release\n/);
  expect(before.stdout).toContain(' check --fix\nChecked 2 files: 2 findings; ');
  const fixed = await check(folder, 'src', '--fix');
  expect(fixed.stdout).toMatch(
    /^src\/a\.js:4 {2}fix {2}Give each request a token of its own\nFixed 1 file: src\/a\.js\nWork that can outlast the TTL still needs renewal; see .* explain require-renewal\nChecked 2 files: no findings; 1 lock: 1 pass, 0 wrong, 0 undecided\.\n$/,
  );
  expect(fixed.code).toBe(0);
  expect(readFileSync(join(folder, 'src/a.js'), 'utf8')).toContain('await releaseLease(lease)');
});

test('--fix advises no renewal for a lock that is still wrong', async () => {
  const folder = project(LINTER, { 'a.js': WRONG, 'lockproof.config.json': '{ "fixes": "suggest-only" }' });
  const { stdout } = await check(folder, '--fix');
  expect(stdout).toContain('1 lock: 0 pass, 1 wrong');
  expect(stdout).not.toContain('require-renewal');
});

test('a lock that one file takes and another releases is checked as one, also after a repair', async () => {
  const redis = "import { Redis } from 'ioredis';\nconst redis = new Redis();\n";
  const folder = project([...LINTER, 'lockproof'], {
    'app/[id]/start.js': `${redis}export const start = (id) => redis.set(\`order:lock:\${id}\`, 'x', 'EX', 8, 'NX');\n`,
    'finish.js': `${redis}export const finish = (id) => redis.del(\`order:lock:\${id}\`);\n`,
    'other.js': WRONG,
  });
  for (const args of [[], ['--fix']]) {
    const { stdout } = await check(folder, ...args);
    expect(stdout).toMatch(/^finish\.js:3:\d+ {2}error {2}lockproof\/no-blind-release$/m);
    expect(stdout).toMatch(/--> app\/\[id\]\/start\.js\n +3 \| .*redis\.set/);
  }
});

test('TypeScript, Lua and CommonJS are read, and told of by the names of the files; what .gitignore ignores is not', async () => {
  const more = ['d.js', 'e.js', 'f/a.js', 'g.js', 'h.js'];
  const folder = project([...LINTER, ...PARSER], {
    '.gitignore': 'build\n',
    'build/a.js': WRONG,
    'a.ts': WRONG_TS,
    'b.cjs': WRONG.replace("import { Redis } from 'ioredis'", "const { Redis } = require('ioredis')").replace(
      'export ',
      '',
    ),
    'unlock.lua': "return redis.call('del', KEYS[1])\n",
    ...Object.fromEntries(more.map((name) => [name, WRONG])),
  });
  const { findings } = JSON.parse((await check(folder, '--json')).stdout) as CheckJson;
  const files = [...new Set(findings.map(({ file }) => file))];
  expect(files).toEqual(['a.ts', 'b.cjs', ...more, 'unlock.lua']);
});

test('TypeScript is read without ESLint or a parser in the project', async () => {
  expect(found((await check(project([], { 'a.ts': WRONG_TS }), '--json')).stdout)).toEqual(FOUND);
});

test('a file that does not parse matters when it holds a lock', async () => {
  const folder = project(LINTER, { 'a.js': `${WRONG}}`, 'flow.js': 'type A = 1;\n' });
  const { code, stdout } = await check(folder, '--json');
  expect((JSON.parse(stdout) as CheckJson).unread).toMatchObject([{ file: 'a.js' }]);
  expect(code).toBe(2);
});

test('a baseline leaves old findings out, also when their lines move, and no new ones', async () => {
  const folder = project(LINTER, { 'a.js': WRONG });
  const baseline = ['--baseline', 'old.json'];
  const first = await check(folder, ...baseline, '--update-baseline');
  expect(first.stdout).toContain('2 findings written to old.json');
  expect(first.code).toBe(0);

  writeFileSync(join(folder, 'a.js'), `// moved\n\n${WRONG}`);
  const second = await check(folder, ...baseline);
  expect(second).toMatchObject({ code: 0 });
  expect(second.stdout).toContain('2 known findings in old.json are not shown.');

  writeFileSync(join(folder, 'b.js'), WRONG);
  const third = await check(folder, ...baseline, '--json');
  expect(found(third.stdout)).toEqual(FOUND);
  expect(third.code).toBe(1);

  writeFileSync(join(folder, 'a.js'), '');
  expect((await check(folder, 'a.js', ...baseline)).stdout).toContain('2 known findings no longer occur');
});

test('a missing baseline fails, and is not recorded', async () => {
  const folder = project(LINTER, { 'a.js': WRONG });
  const { code, stderr } = await check(folder, '--baseline', 'new.json');
  expect(stderr).toMatch(/new\.json does not exist.* check --baseline new\.json --update-baseline\n$/);
  expect({ code, isRecorded: existsSync(join(folder, 'new.json')) }).toEqual({ code: 2, isRecorded: false });
});

test.each([
  ['src', '--baseline needs a file, and src is a folder: write --baseline src/baseline.json'],
  ['package.json', 'package.json is not a baseline. Name a new file'],
])('--baseline %s is refused, and nobody is told to delete it', async (path, message) => {
  const folder = project(LINTER, { 'src/a.js': WRONG });
  const { code, stderr } = await check(folder, '--baseline', path);
  expect(code).toBe(2);
  expect(stderr).toContain(message);
  expect(stderr).not.toContain('delete');
});

test('a warning fails the run, except with --fail-on error', async () => {
  const folder = project(LINTER, { 'a.js': UNHEARD });
  const { code, stdout } = await check(folder);
  expect(stdout).toMatch(/^a\.js:10:\d+ {2}warning {2}lockproof\/no-unchecked-release$/m);
  expect(code).toBe(1);
  expect(await check(folder, '--fail-on', 'error')).toMatchObject({ code: 0 });
});

test('the findings are in the language of the command', async () => {
  const folder = project(LINTER, { 'a.js': WRONG });
  const { stdout } = await lockproofHere(['--lang', 'zh-CN', 'check', '--json'], { cwd: folder });
  const { findings } = JSON.parse(stdout) as { findings: { message: string; suggestions: string[] }[] };
  expect(findings).toHaveLength(2);
  for (const { message } of findings) expect(message).toMatch(/请求 A/);
});

test('generated and vendored files are skipped', async () => {
  const folder = project(LINTER, {
    '.yarn/releases/yarn-4.cjs': WRONG,
    'public/shop.min.js': WRONG,
    'public/shop.js': WRONG.repeat(3).replaceAll('\n', ' '),
    'public/bundle.js': `${WRONG}__webpack_require__(1);\n`,
    'public/vendor.js': `${WRONG}/'/.test(a);${'if(a){f()}'.repeat(600)}/'/.test(b);`,
    'src/a.js': WRONG,
  });
  const { findings, generated } = JSON.parse((await check(folder, '--json')).stdout) as CheckJson;
  expect(new Set(findings.map(({ file }) => file))).toEqual(new Set(['src/a.js']));
  expect(generated).toEqual(['public/bundle.js', 'public/shop.js', 'public/vendor.js']);
});

test('a folder without code hides nothing of the others', async () => {
  const folder = project(LINTER, { 'docs/a.md': '', 'src/a.js': WRONG });
  expect(await check(folder, 'docs', 'src')).toMatchObject({ code: 1 });
});

test.each([
  ['without code', {}, 'No file to check.', 2],
  ['with only a test', { 'a.test.js': WRONG }, 'No file to check.', 2],
  ['without a lock', { 'a.js': 'export const a = 1;\n' }, 'Checked 1 file: no Redis lock found.', 0],
])('a project %s gets a closing line', async (_name, files, line, exitCode) => {
  const { code, stdout } = await check(project(LINTER, files));
  expect(stdout.trimEnd().split('\n').at(-1)).toBe(line);
  expect(code).toBe(exitCode);
});

test('SARIF fits its schema, with paths from the root of the repository', async () => {
  const folder = project(LINTER, { '.git/HEAD': '', 'packages/shop/src/a b.js': WRONG });
  await check(join(folder, 'packages/shop'), '--format', 'sarif', '--output-file', 'reports/out.sarif');
  const sarif = JSON.parse(readFileSync(join(folder, 'packages/shop/reports/out.sarif'), 'utf8')) as {
    runs: { tool: object; results: { ruleId: string; locations: unknown[] }[] }[];
  };

  const ajv = formats.default(new draft04.default({ strict: false, unicodeRegExp: false }));
  expect(ajv.validate(readSarifSchema(), sarif) || ajv.errors).toBe(true);

  expect(JSON.stringify(sarif.runs[0]?.tool)).not.toMatch(/file:|\]\(/);
  expect(sarif.runs[0]?.results).toMatchObject([
    {
      ruleId: 'lockproof/require-unique-token',
      locations: [{ physicalLocation: { artifactLocation: { uri: 'packages/shop/src/a%20b.js' } } }],
    },
    { ruleId: 'lockproof/no-blind-release' },
  ]);
});

test.each([
  [['nowhere.js'], /no source file matches nowhere\.js/],
  [['--preset', 'loud'], /--preset does not accept loud; choose from recommended, strict, all/],
  [['--fail-on', 'info'], /choose from error, warning, undecided/],
  [['--rule', 'no-lock'], /--rule does not accept no-lock; choose from no-blind-release, /],
  [['--baseline', 'gone.json', '--rule', 'require-expiry'], /gone\.json does not exist/],
  [['--threads', '0'], /--threads does not accept 0/],
  [['--unsafe-fixes'], /--unsafe-fixes needs --fix/],
  [['--since', 'main'], /--since cannot compare with main/],
  [['--baseline', 'gone.json', '--since', 'HEAD'], /gone\.json does not exist/],
  [['--output-file', 'a.js'], /--output-file needs the name of a report to write, and a\.js is/],
  [['--update-baseline'], /names no baseline to update/],
  [['--update-baseline', '--since', 'HEAD'], /--update-baseline cannot be combined with --since/],
  [['--baseline', 'package.json', '--update-baseline'], /package\.json is not a baseline/],
  [['--baseline', 'a.js'], /a\.js is not valid JSON/],
  [
    ['--format', 'sarif', '--output-file', 'package.json/out.sarif'],
    /^lockproof: package\.json.out\.sarif could not be written \(E\w+: .*\)\n$/,
  ],
])('%j is refused with its cause', async (args, message) => {
  const folder = project(LINTER, { 'a.js': WRONG });
  const { code, stderr } = await check(folder, ...args);
  expect(code).toBe(2);
  expect(stderr).toMatch(message);
});
