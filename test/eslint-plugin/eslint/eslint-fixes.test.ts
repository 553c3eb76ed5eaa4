/** ESLint gets a lock's whole fix in one edit, or a message that names the command which has it. */
import { readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import type { Files } from '../../support/project.ts';
import { recordWork } from '../../support/work.ts';
import { fixProject, manifest } from '../fixes/fix-project.ts';
import { lint, type LintOptions } from '../../support/hosts/eslint.ts';
import { setUp } from '../../support/hosts/api.ts';
import { CLIENT } from '../project/samples.ts';

function setUpEslint(files: Files) {
  const { at, root } = setUp({ 'package.json': manifest(true), ...files });
  return (name: string, options: LintOptions = {}) =>
    lint(readFileSync(at(name), 'utf8'), at(name), { cwd: root, settings: { tests: false }, ...options });
}

const section = (name: string, acquire: string, release: string, key = name): string => `
export async function ${name}(id, work) {
  const key = \`${key}:lock:\${id}\`;
  if (!(await ${acquire})) return;
  try {
    await work();
  } finally {
    await ${release};
  }
}
`;

const inline = (name: string, key = name): string =>
  section(name, "redis.set(key, '1', 'EX', 30, 'NX')", 'redis.del(key)', key);

const HELPER = `${CLIENT}export async function lock(key) {
  return (await redis.set(key, '1', 'EX', 30, 'NX')) === 'OK';
}
export async function unlock(key) {
  await redis.del(key);
}
`;
const IMPORT = "import { lock, unlock } from './lock.js';\n";
const throughHelper = (name: string): string => section(name, 'lock(key)', 'unlock(key)');

const SPANS_FILES = 'The fix spans files. Run `npx --no lockproof check --fix`.';

const listPlans = async (action: () => unknown): Promise<string[]> =>
  (await recordWork(action)).flatMap(({ plan }) => plan ?? []);

describe('a fix that lies in the linted file', () => {
  test.each([
    ['more locks than ESLint has passes', Array.from({ length: 12 }, (_, n) => inline(`job${n}`)).join('')],
    ['two requests on one key', inline('pay', 'order') + inline('refund', 'order')],
    [
      'a lock that needs two fixes',
      inline('pay').replace(
        /, 'EX', 30, 'NX'\)\)\) return;/,
        ", 'NX'))) return;\n  await redis.expire(key, 30);",
      ),
    ],
  ])('is what check writes, in one edit: %s', async (_, code) => {
    const text = CLIENT + code;
    const { messages } = await setUpEslint({ 'jobs.js': text })('jobs.js');
    const { files, left } = await fixProject({ 'jobs.js': text });
    expect(left).toEqual([]);
    expect(messages).not.toEqual([]);
    for (const { fix } of messages)
      expect(fix && text.slice(0, fix.range[0]) + fix.text + text.slice(fix.range[1])).toBe(files['jobs.js']);
  });

  test('is applied beside a lock whose fix spans files', async () => {
    const eslint = setUpEslint({
      'lock.js': HELPER + inline('sweep'),
      'bill.js': IMPORT + throughHelper('bill'),
    });
    const { output, messages } = await eslint('lock.js', { fix: true });
    expect(output).toContain(HELPER.slice(CLIENT.length));
    expect(output).not.toContain(inline('sweep'));
    expect(messages.map(({ message }) => message.endsWith(SPANS_FILES))).toEqual([true, true]);
  });

  test('is applied although another file takes the same key correctly', async () => {
    const { files } = await fixProject({ 'pay.js': CLIENT + inline('pay', 'order') });
    const eslint = setUpEslint({ ...files, 'refund.js': CLIENT + inline('refund', 'order') });
    expect(await eslint('refund.js', { fix: true })).toMatchObject({ messages: [] });
  });

  test('leaves a lock whose findings a comment disables', async () => {
    const disabled = `/* lockproof-disable */${inline('bill')}/* lockproof-enable */`;
    const { output } = await setUpEslint({ 'jobs.js': CLIENT + inline('pay') + disabled })('jobs.js', {
      fix: true,
    });
    expect(output).toContain(disabled);
    expect(output).not.toContain(inline('pay'));
  });

  test('is a suggestion that names the mock which it would break, and edits no test', async () => {
    const eslint = setUpEslint({
      'redis.js': `${CLIENT}export { redis };`,
      'bill.js': `import { redis } from './redis.js';\n${inline('bill')}`,
      'bill.test.js': `import { bill } from './bill.js';
vi.mock('./redis.js', () => ({ redis: { set: vi.fn().mockResolvedValue('OK'), del: vi.fn() } }));
test('bills', () => bill(7, () => 'paid'));`,
    });
    const [first] = (await eslint('bill.js')).messages;
    expect(first?.fix).toBeUndefined();
    expect(first?.suggestions).not.toEqual([]);
    expect(first?.message).toMatch(/check --fix --unsafe-fixes`.*bill\.test\.js:2/);
  });
});

describe('a fix that spans files', () => {
  test.each<[string, Files]>([
    [
      'a helper with callers in other files',
      { 'lock.js': HELPER, 'bill.js': IMPORT + throughHelper('bill') },
    ],
    [
      'a helper that its own file calls too',
      { 'lock.js': HELPER + throughHelper('sweep'), 'bill.js': IMPORT + throughHelper('bill') },
    ],
    [
      'two files that race on one key',
      { 'lock.js': CLIENT + inline('pay', 'order'), 'bill.js': CLIENT + inline('bill', 'order') },
    ],
  ])('is neither planned nor begun: %s', async (_, files) => {
    const eslint = setUpEslint(files);
    const plans = await listPlans(async () => {
      const { output, messages } = await eslint('lock.js', { fix: true });
      expect(output).toBeUndefined();
      expect(messages).not.toEqual([]);
      for (const { message, suggestions } of messages) {
        expect(message).toContain(SPANS_FILES);
        expect(suggestions).toBeUndefined();
      }
    });
    expect(plans).toEqual([]);
  });

  test('is named in Chinese', async () => {
    const eslint = setUpEslint({ 'lock.js': HELPER, 'bill.js': IMPORT + throughHelper('bill') });
    const [first] = (await eslint('lock.js', { settings: { language: 'zh-CN' } })).messages;
    expect(first?.message).toMatch(/修复涉及多个文件。请运行 `npx --no lockproof check --fix`。$/);
  });

  test("keeps a caller's own fix from being applied without that of its helper", async () => {
    const forgetful = throughHelper('bill').replace('(await lock(key))', 'lock(key)');
    const eslint = setUpEslint({ 'lock.js': HELPER, 'bill.js': IMPORT + forgetful });
    const { output, messages } = await eslint('bill.js', { fix: true });
    expect(output).toBeUndefined();
    expect(messages).not.toEqual([]);
  });

  test('is finished by check where an earlier release has left its first step', async () => {
    const marker = '// lockproof: optional token (run eslint --fix again to finish)';
    const files = {
      'lock.js': `import { releaseLease } from 'lockproof';
${CLIENT}${marker}
export async function lock(key, token = '1') {
  return (await redis.set(key, token, 'EX', 30, 'NX')) === 'OK';
}
${marker}
export async function unlock(key, token) {
  if (token === undefined) await redis.del(key);
  else await releaseLease(redis, key, token);
}
`,
      'bill.js': IMPORT + throughHelper('bill'),
      'ship.js': IMPORT + throughHelper('ship'),
    };
    const { output, messages } = await setUpEslint(files)('bill.js', { fix: true });
    expect(output).toBeUndefined();
    expect(messages.map(({ message }) => message.endsWith(SPANS_FILES))).toEqual([true, true]);

    const fixed = await fixProject(files);
    expect(fixed.left).toEqual([]);
    expect(fixed.files['lock.js']).not.toMatch(/lockproof: optional|\.del\(/);
  });
});
