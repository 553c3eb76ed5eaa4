/** What the READMEs of the workspace and of the linter show works as it stands there. */
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Linter, type ESLint } from 'eslint';
import { describe, expect, test } from 'vitest';
import { newConfig } from '../runtime/src/cli/init/flat.js';
import { sidesOf } from './eslint-plugin/pages/diff.js';
import { plugin } from './eslint-plugin/plugin.js';
import { lockproof } from './runtime/cli/lockproof.js';
import { LINTER, project } from './runtime/cli/project.js';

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
function lintProject(cwd: string, ...flags: string[]): Record<string, string[]> {
  const args = [join(root, 'node_modules/eslint/bin/eslint.js'), '--format', 'json', '.', ...flags];
  const { stdout, stderr } = spawnSync(process.execPath, args, { cwd, encoding: 'utf8' });
  expect(stderr).toBe('');
  return Object.fromEntries(
    (JSON.parse(stdout) as ESLint.LintResult[])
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

/** Returns what `check` prints for a file, in the language of the page. */
async function check(page: string, source: string): Promise<string> {
  const cwd = project([...LINTER, 'lockproof'], { 'src/order.js': source });
  const args = ['check', 'src/order.js', '--lang', page.includes('.zh-CN') ? 'zh-CN' : 'en'];
  const { stdout } = await lockproof(args, { cwd });
  // The hints name the command as it was started, which for a reader is through npx.
  return stdout.replaceAll(/node \S+lockproof\.js/g, 'npx --no lockproof').replaceAll(/ --lang \S+/g, '');
}

/** Compares the page's first `text` block with the output. `vitest -u` writes the output into the page. */
async function expectOnPage(page: string, output: string): Promise<void> {
  const block = /^```text\n[^]*?^```$/m;
  expect(read(page)).toMatch(block);
  const expected = read(page).replace(block, () => `\`\`\`text\n${output}\`\`\``);
  await expect(expected).toMatchFileSnapshot(join(root, page));
}

describe.each(READMES)('%s', (readme) => {
  const [before, after] = sidesOf(/```diff\n([^]*?)```/.exec(read(readme))?.[1] ?? '');
  const source = `import { Redis } from 'ioredis';\nconst redis = new Redis();\nexport async function order(key) {\n${before}}\n`;

  test('opens with what check prints for the code of the diff, up to the preview of the fix', async () => {
    const [finding = ''] = (await check(readme, source)).split(/^ +[+-] \|/m);
    expect(finding).toContain('--fix');
    await expectOnPage(readme, finding);
  });

  test('the diff is what --fix writes', () => {
    const { output, fixed, messages } = new Linter({ cwd: root }).verifyAndFix(
      source,
      [plugin.configs.recommended],
      { filename: join(root, 'order.js') },
    );
    expect({ fixed, messages }).toEqual({ fixed: true, messages: [] });
    expect(output).toContain(after);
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
