/** What the READMEs of the workspace and of the linter show works as it stands there. */
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ESLint, Linter } from 'eslint';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { sidesOf } from './eslint-plugin/pages/diff.js';
import { plugin } from './eslint-plugin/plugin.js';

const root = join(import.meta.dirname, '..');
const READMES = ['README.md', 'README.zh-CN.md'];
const read = (path: string): string => readFileSync(join(root, path), 'utf8');

/** The lines for a flat configuration. */
function config(readme: string): string {
  const found = /```js flat\n([\s\S]*?)```/.exec(read(`eslint-plugin/${readme}`))?.[1];
  if (!found) throw new Error(`${readme} shows no configuration`);
  return found;
}

let folder: string;
beforeAll(() => {
  // Below the workspace, so that packages resolve as in a user's project.
  mkdirSync(join(root, 'node_modules/.cache'), { recursive: true });
  folder = mkdtempSync(join(root, 'node_modules/.cache/readme-'));
  writeFileSync(join(folder, 'package.json'), '{"type":"module"}');
});
afterAll(() => {
  rmSync(folder, { recursive: true, force: true });
});

const WRONG = `
  const ok = await redis.set('order:lock:1', 'locked', 'PX', 8000, 'NX');
  if (!ok) return;
  try { await work(); } finally { await redis.del('order:lock:1'); }
}
`;

async function lintWith(config: string, file: string, code: string): Promise<(string | null)[]> {
  writeFileSync(join(folder, 'eslint.config.js'), config);
  writeFileSync(join(folder, file), code);
  const eslint = new ESLint({
    cwd: folder,
    ignore: false,
    overrideConfigFile: join(folder, 'eslint.config.js'),
  });
  const [result] = await eslint.lintFiles([file]);
  return result?.messages.map((message) => message.ruleId ?? message.message) ?? [];
}

const FOUND = ['lockproof/require-unique-token', 'lockproof/no-blind-release'];

describe.each(READMES)('%s', (readme) => {
  test('the config for JavaScript', async () => {
    const code = `export async function run(redis, work) {${WRONG}`;
    expect(await lintWith(config(readme), `${readme}.js`, code)).toEqual(FOUND);
  });

  test('the config for TypeScript', async () => {
    const code = `import type { Redis } from 'ioredis';\nexport async function run(redis: Redis, work: () => Promise<void>) {${WRONG}`;
    expect(await lintWith(config(readme), `${readme}.ts`, code)).toEqual(FOUND);
  });

  test('the diff is what --fix writes', () => {
    const [before, after] = sidesOf(/```diff\n([^]*?)```/.exec(read(readme))?.[1] ?? '');
    const { output, fixed, messages } = new Linter({ cwd: root }).verifyAndFix(
      `import { Redis } from 'ioredis';\nconst redis = new Redis();\nexport async function order(key) {\n${before}}\n`,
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
