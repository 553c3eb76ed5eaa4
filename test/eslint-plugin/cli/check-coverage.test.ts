/** Nothing passes unchecked: a name or a `.gitignore` takes no file of the application out of a check. */
import { execFileSync } from 'node:child_process';
import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Linter } from 'eslint';
import lockproof from 'eslint-plugin-lockproof';
import { createProject } from 'eslint-plugin-lockproof/project';
import { describe, expect, test } from 'vitest';
import { lintFolder } from '../../support/hosts/eslint.ts';
import { WRONG as WRONG_GO } from '../../support/wrong-go.ts';
import {
  checkJson,
  LINTER,
  lockproofHere,
  project,
  type CheckJson,
} from '../../support/hosts/command-line.ts';
import { WRONG } from './samples.ts';

const git = (cwd: string, ...args: string[]) =>
  execFileSync('git', ['-c', 'user.name=a', '-c', 'user.email=a@example.com', ...args], {
    cwd,
    stdio: 'pipe',
  });

const wrongFiles = async (cwd: string): Promise<string[]> =>
  (await checkJson(cwd, '--rule', 'no-blind-release')).wrongFiles;

test('a lock whose findings are turned off is suppressed, and does not pass', async () => {
  const rules = { 'no-blind-release': 'off', 'require-unique-token': 'off' };
  const cwd = project([], { 'a.js': WRONG, 'lockproof.config.json': JSON.stringify({ rules }) });
  expect(await checkJson(cwd)).toMatchObject({ code: 0, summary: { pass: 0, suppressed: 1 } });
});

describe('a file that a .gitignore matches', () => {
  const LONG = `src/lib/${'a'.repeat(200)}.js`;
  const FILES = {
    '.gitignore': 'node_modules\nlib/\n*.gen.js\n',
    [LONG]: '',
    'src/lib/deep/锁.js': WRONG,
    'src/lib/loose.js': WRONG,
    'src/loose.gen.js': WRONG,
    'src/kept.gen.js': WRONG,
    'web/lib/loose.js': WRONG,
  };
  const TRACKED = ['src/kept.gen.js', 'src/lib/deep/锁.js'];

  test.each([
    ['a plain index', [], ['status']],
    ['SHA-256', ['--object-format=sha256'], ['status']],
    ['extended flags', [], ['add', '--intent-to-add', 'package.json']],
    ['compressed names', [], ['update-index', '--index-version', '4']],
    ['a split index', [], ['update-index', '--split-index']],
  ])('is checked if git tracks it, with %s', async (_name, flags, command) => {
    const cwd = project([], FILES);
    git(cwd, 'init', ...flags);
    git(cwd, 'add', '--force', LONG, ...TRACKED);
    git(cwd, ...command);
    expect(await wrongFiles(cwd)).toEqual(TRACKED);
  });

  test('is checked in a worktree', async () => {
    const cwd = project([], FILES);
    git(cwd, 'init');
    git(cwd, 'add', '--force', '.gitignore', ...TRACKED);
    git(cwd, 'commit', '-m', 'Start');
    git(cwd, 'worktree', 'add', 'second');
    expect(await wrongFiles(join(cwd, 'second'))).toEqual(TRACKED);
  });

  test('counts as a use of a key from the moment that git tracks it', async () => {
    const client = "import { Redis } from 'ioredis';\nconst redis = new Redis();\n";
    const cwd = project([], {
      '.gitignore': 'lib/\n',
      'start.js': `${client}export const start = (id) => redis.set('seat:lock:' + id, crypto.randomUUID(), 'EX', 8, 'NX');\n`,
      'lib/end.js': `${client}export const end = (id) => redis.del('seat:lock:' + id);\n`,
    });
    git(cwd, 'init');
    const model = createProject({ root: cwd });
    const countUses = async () =>
      (await model.locks([await model.summarize(join(cwd, 'start.js'))]))[0]?.uses.length;
    expect(await countUses()).toBe(1);
    git(cwd, 'add', '--force', 'lib');
    model.invalidate();
    expect(await countUses()).toBe(2);
  });
});

describe('a file with the name of a test', () => {
  const PYTHON = `import redis
client = redis.Redis()
def run(work):
    if not client.set("job:lock", "1", nx=True, ex=8):
        return
    try:
        work()
    finally:
        client.delete("job:lock")
`;

  test.each<[string, Record<string, string>]>([
    ['goods/spec/spec.service.js', { 'main.js': "import './goods/spec/spec.service.js';" }],
    ['ab-test.js', { 'main.cjs': "require('./ab-test');" }],
    [
      'e2e/keys.js',
      { 'main.js': "await import('./e2e/index.js');", 'e2e/index.js': "export * from './keys.js';" },
    ],
    [
      'lab/tests/run.ts',
      {
        'main.ts': "import '@lab/run';",
        'tsconfig.json': '{ "compilerOptions": { "paths": { "@lab/*": ["./lab/tests/*"] } } }',
      },
    ],
    ['app/api/tests/route.ts', {}],
    ['shop/spec/run.py', { 'shop/main.py': 'from shop.spec.run import run\n' }],
    ['spec/run.go', { 'main.go': 'package main\n\nimport (\n\t_ "example.com/shop/spec"\n)\n' }],
  ])('is checked as a part of the application: %s', async (name, others) => {
    const text = name.endsWith('.py') ? PYTHON : name.endsWith('.go') ? WRONG_GO : WRONG;
    expect(await wrongFiles(project([], { [name]: text, ...others }))).toEqual([name]);
  });

  test.each<Record<string, string>>([
    { 'a.test.js': "import './test/run.js';" },
    { 'vitest.setup.js': "import './test/run.js';" },
    { 'checks.js': "import './test/run.js';\ndescribe('run', () => {});" },
    { 'types.ts': "import type { run } from './test/run.js';" },
    { 'old.js': "// import './test/run.js';" },
    { 'all.js': "import './test/run.js';", 'test/run.js': `${WRONG}it('runs', () => run('a', () => {}));` },
  ])('stays a test beside %j', async (others) => {
    expect(await wrongFiles(project([], { 'main.js': '', 'test/run.js': WRONG, ...others }))).toEqual([]);
  });

  test('is linted by ESLint if the application imports it', async () => {
    const cwd = project([], { 'spec/a.js': WRONG, 'spec/b.js': WRONG, 'main.js': "import './spec/a.js';" });
    const overrideConfig = [lockproof.configs.recommended] as Linter.Config[];
    const results = await lintFolder(cwd, overrideConfig, { pattern: 'spec' });
    expect(results.map(({ messages }) => messages.length)).toEqual([2, 0]);
  });

  test('follows the imports of the application from run to run', async () => {
    const cwd = project(LINTER, { 'spec/a.js': WRONG, 'main.js': '' });
    const countAfter = async (name: string, text: string | null) => {
      if (text === null) rmSync(join(cwd, name));
      else writeFileSync(join(cwd, name), text);
      const env = { LOCKPROOF_CACHE_DIR: join(cwd, '.cache') };
      const { stdout } = await lockproofHere(['check', '--json'], { cwd, env });
      return (JSON.parse(stdout) as CheckJson).findings.length;
    };
    const IMPORT = "import './spec/a.js';";
    expect(await countAfter('main.js', 'export {};')).toBe(0);
    expect(await countAfter('main.js', IMPORT)).toBe(2);
    expect(await countAfter('main.js', 'export {};')).toBe(0);
    expect(await countAfter('new.js', IMPORT)).toBe(2);
    expect(await countAfter('new.js', null)).toBe(0);
  });
});
