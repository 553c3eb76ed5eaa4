/** What the READMEs of the workspace and of the linter show works as it stands there. */
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { ESLint } from 'eslint';
import { describe, expect, test } from 'vitest';
import { newConfig } from '../eslint-plugin/src/cli/init/flat.ts';
import { wrapped } from '../eslint-plugin/src/cli/shared/terminal.ts';
import { applyDiff } from './eslint-plugin/rules/pages/diff.ts';
import { check, LINTER, project } from './support/hosts/command-line.ts';
import { readMarkdown } from './support/markdown.ts';

const root = join(import.meta.dirname, '..');
const READMES = ['README.md', 'README.zh-CN.md'];
const read = (path: string): string => readFileSync(join(root, path), 'utf8');
const configIn = (readme: string): string => /```js(?: flat)?\n([^]*?)```/.exec(read(readme))?.[1] ?? '';

const BODY = `{
  const ok = await redis.set('order:lock:1', 'locked', 'PX', 8000, 'NX');
  if (!ok) return;
  try {
    await work();
  } finally {
    if ((await redis.get('order:lock:1')) === 'locked') await redis.del('order:lock:1');
  }
}
`;
const TYPED = `import type { Redis } from 'ioredis';
export async function run(redis: Redis, work: () => Promise<void>): Promise<void> ${BODY}`;
const FOUND = ['lockproof/require-unique-token', 'lockproof/no-get-then-del'];

/** Runs `eslint .` in a process of its own, which loads no parser but the configuration's. */
function runEslint(cwd: string, ...flags: string[]): ESLint.LintResult[] {
  const args = [join(root, 'node_modules/eslint/bin/eslint.js'), '--format', 'json', '.', ...flags];
  const { stdout, stderr } = spawnSync(process.execPath, args, { cwd, encoding: 'utf8' });
  expect(stderr).toBe('');
  return JSON.parse(stdout) as ESLint.LintResult[];
}

/** Returns the rules that report each file with an error. */
function lintProject(cwd: string, ...flags: string[]): Record<string, string[]> {
  return Object.fromEntries(
    runEslint(cwd, ...flags)
      .filter(({ errorCount }) => errorCount > 0)
      .map(({ filePath, messages }) => [
        filePath.slice(cwd.length + 1),
        messages.map(({ ruleId, message }) => ruleId ?? message),
      ]),
  );
}

describe('the ESLint configuration', () => {
  const config = configIn('README.md');

  test.each(READMES)("is what init writes, in %s and in the plugin's", (name) => {
    expect(configIn(name)).toBe(newConfig('eslint-plugin-lockproof', 'ci'));
    expect(configIn(`eslint-plugin/${name}`)).toBe(newConfig('eslint-plugin-lockproof', 'ci'));
  });

  test('finds and fixes the race in JavaScript and TypeScript, without a further package', () => {
    const sources = {
      'a.js': `import { Redis } from 'ioredis';\nconst redis = new Redis();\nexport async function run(work) ${BODY}`,
      'b.ts': `${TYPED}@Injectable() export abstract class Shop<T> { constructor(@Inject(1) private a: T) {} }`,
      'c.tsx': `${TYPED}export const view = <b>{1 as number}</b>;`,
      'd.mts': `#!/usr/bin/env node\n${TYPED}`,
      'e.cts': TYPED,
    };
    const cwd = project([...LINTER, 'lockproof'], {
      'eslint.config.mjs': config,
      'types.d.ts': "declare module 'shop' { export const enum Size { small } }",
      ...Object.fromEntries(
        Object.entries(sources).map(([name, text]) => [name, text.replaceAll('lock:1', `lock:${name}`)]),
      ),
    });
    expect(lintProject(cwd)).toEqual(Object.fromEntries(Object.keys(sources).map((name) => [name, FOUND])));
    expect(lintProject(cwd, '--fix')).toEqual({});
  });

  test("leaves the project's parser its type information, before and after it", () => {
    const cwd = project([...LINTER, 'typescript-eslint'], {
      'shown.mjs': config,
      'eslint.config.mjs': `import tseslint from 'typescript-eslint';
import shown from './shown.mjs';
const own = (folder) => ({
  ...tseslint.configs.base,
  files: [folder + '/*.ts'],
  languageOptions: { parser: tseslint.parser, parserOptions: { project: true } },
  rules: { '@typescript-eslint/await-thenable': 'error' },
});
export default [own('before'), ...shown, own('after')];`,
      'tsconfig.json': '{ "compilerOptions": { "lib": ["es5"], "types": [] } }',
      'before/a.ts': `${TYPED}await 1;`,
      'after/a.ts': `${TYPED}await 1;`,
    });
    const rules = [...FOUND, '@typescript-eslint/await-thenable'];
    expect(lintProject(cwd)).toEqual({ 'before/a.ts': rules, 'after/a.ts': rules });
  });
});

/** Compares the page's first `text` block with the output. `vitest -u` writes the output into the page. */
async function expectOnPage(page: string, output: string): Promise<void> {
  const block = /^```text\n[^]*?^```$/m;
  expect(read(page)).toMatch(block);
  const expected = read(page).replace(block, () => `\`\`\`text\n${output}\`\`\``);
  await expect(expected).toMatchFileSnapshot(join(root, page));
}

describe.each(READMES)('%s', (readme) => {
  const fenced = (info: string): string =>
    readMarkdown(readme, read(readme)).fences.find((fence) => fence.info === info)?.code ?? '';
  const bugs = fenced('js wrong');
  const newProject = (language: string): string =>
    project([...LINTER, 'lockproof'], {
      'eslint.config.mjs': configIn(readme),
      'lockproof.config.json': JSON.stringify({ language }),
      'locks.js': bugs,
    });

  test('shows three bugs, and what ESLint prints for them', async () => {
    const results = runEslint(newProject(readme.includes('.zh-CN') ? 'zh-CN' : 'en'));
    const messages = results.flatMap((result) => result.messages);
    expect(messages.map(({ ruleId, severity }) => [ruleId, severity])).toEqual(
      [...FOUND, 'lockproof/no-unchecked-release'].map((rule) => [rule, 2]),
    );
    // ESLint prints each on one line, which is too wide for the page.
    const entries = messages.map(
      ({ line, column, ruleId, message }) =>
        `${String(line)}:${String(column)}  error  ${ruleId ?? ''}\n${wrapped(message, '  ', 100)}\n`,
    );
    await expectOnPage(readme, entries.join(''));
  });

  test('the diff is what --fix writes', () => {
    const cwd = newProject('en');
    expect(lintProject(cwd, '--fix')).toEqual({});
    expect(readFileSync(join(cwd, 'locks.js'), 'utf8')).toBe(applyDiff(bugs, fenced('diff')));
  });

  test('the whole lock gets the lease that its diff shows, from check and from ESLint', async () => {
    const diff = fenced('diff whole');
    const wrong = diff.replaceAll(/^\+.*\n/gm, '').replaceAll(/^[ -]/gm, '');
    const files = { 'eslint.config.mjs': configIn(readme), 'order.js': wrong };
    const ofCheck = project([...LINTER, 'lockproof'], files);
    const ofEslint = project([...LINTER, 'lockproof'], files);
    expect(await check(ofCheck, '--fix')).toMatchObject({ code: 0 });
    expect(lintProject(ofEslint, '--fix')).toEqual({});
    for (const cwd of [ofCheck, ofEslint])
      expect(readFileSync(join(cwd, 'order.js'), 'utf8')).toBe(applyDiff(wrong, diff));
  });

  test('the two commands are the ones of package.json', () => {
    const text = read(readme);
    expect(text).toContain('npm ci && npm run setup && npm run demo');
    expect(text).toContain('npm ci && npm run setup && npm test');
  });
});

test.each(['', 'eslint-plugin/', 'examples/'])(
  '%sREADME.md: both languages have the same headings and code',
  (folder) => {
    const shape = (readme: string): string[] =>
      read(readme)
        .match(/^#+ |^```.*$/gm)
        ?.map((line) => line.trim()) ?? [];
    expect(shape(`${folder}README.zh-CN.md`)).toEqual(shape(`${folder}README.md`));
  },
);
