/** ESLint on a project tells what `lockproof check` tells. */
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { lint, plugin, type LintOptions } from '../../support/hosts/eslint.ts';
import { root as repository } from '../../support/project.ts';
import { setUp } from '../../support/hosts/api.ts';
import { CLIENT, CORRECT, WRONG } from '../project/samples.ts';

function setUpEslint(files: Readonly<Record<string, string>>, options: LintOptions = {}) {
  const project = setUp({ 'package.json': '{ "private": true, "type": "module" }', ...files });
  const { at, root } = project;
  const cwd = vi.spyOn(process, 'cwd').mockReturnValue(root);
  onTestFinished(() => {
    cwd.mockRestore();
  });
  const messages = async (name: string, text = readFileSync(at(name), 'utf8')) =>
    (await lint(text, at(name), { cwd: root, ...options })).messages;
  return { ...project, messages };
}

describe('the preset ci', () => {
  const UNCHECKED = CORRECT.replace(/if \(!\((await redis\.eval.*token\))\)\).*;/, '$1;');
  const LOGS_TOKEN = CORRECT.replace('await work();', 'console.log(token); await work();');

  test.each([
    ['a warning', UNCHECKED, {}, 1],
    ['a rule that is off', UNCHECKED, { rules: { 'no-unchecked-release': 'off' } }, 0],
    ['a strict rule', LOGS_TOKEN, {}, 0],
    ['a strict rule that the file turns on', LOGS_TOKEN, { rules: { 'no-token-in-logs': 'warn' } }, 1],
    [
      "the file's preset",
      LOGS_TOKEN,
      { preset: 'strict', rules: { 'require-renewal': 'off', 'no-unchecked-release': 'off' } },
      1,
    ],
    ['a minified file', `${WRONG}${'work(1);'.repeat(4000)}`, {}, 0],
  ])('has an error for each finding of check: %s', async (_name, code, config, count) => {
    const files = { 'dock.js': code, 'lockproof.config.json': JSON.stringify(config) };
    const { messages, findings } = setUpEslint(files, { config: 'ci' });
    const errors = (await messages('dock.js')).filter(({ severity }) => severity === 2);
    expect(errors.map(({ line, messageId }) => `${line} ${messageId}`)).toEqual(await findings('dock.js'));
    expect(errors).toHaveLength(count);
  });
});

describe('a finding that only check can fix', () => {
  test.each(['en', 'zh-CN'])('names the command in %s', async (language) => {
    const { messages } = setUpEslint({ 'gate.js': WRONG }, { settings: { language, fixes: 'suggest-only' } });
    const { message = '' } = (await messages('gate.js')).at(-1) ?? {};
    expect(message).not.toMatch(/by hand|手动/);
    // The doubt follows the command.
    expect(message).toMatch(/ `npx --no lockproof check --fix --unsafe-fixes`.*`fixes`/);
  });
});

describe('the file that breaks the lock of another', () => {
  const SCRIPT = /"if redis.*?"/.exec(CORRECT)?.[0] ?? '';
  const using = (part: string | RegExp, replacement: string): string =>
    `import { part } from './part.js';\n${CORRECT.replace(part, replacement)}`;
  const TOKEN = using('crypto.randomUUID()', 'part()');
  const PID = 'export const part = () => String(process.pid);';
  const RELEASE = using(/redis\.eval.*token\)(?=\)\))/, 'part.remove(key, token)');
  const BLIND = `${CLIENT}export const part = { remove: (key) => redis.del(key) };`;
  const rulesIn = async (files: Readonly<Record<string, string>>, name = 'part.js') =>
    (await setUpEslint(files, { config: 'ci' }).messages(name)).map(({ ruleId }) =>
      ruleId?.replace('lockproof/', ''),
    );

  test.each([
    "typeof value === 'object' ? JSON.stringify(value) : value",
    'JSON.stringify(value)',
    'String(value)',
  ])('is not a wrapper that only passes the value on, as %s', async (text) => {
    const files = {
      'dock.js': using("redis.set(key, token, 'PX', 8000, 'NX')", "part.add(key, 'busy')"),
      'part.js': `${CLIENT}export const part = { add(key, value) { const text = ${text}; return redis.set(key, text, 'PX', 8000, 'NX'); } };`,
    };
    expect(await rulesIn(files, 'dock.js')).toContain('require-unique-token');
    expect(await rulesIn(files)).not.toContain('require-unique-token');
  });

  test.each([
    ['a weak token', TOKEN, PID, 'require-unique-token'],
    [
      'a constant',
      using('crypto.randomUUID()', 'part'),
      'export const part = process.pid;',
      'require-unique-token',
    ],
    [
      'a token that is made once',
      TOKEN,
      'const id = crypto.randomUUID(); export const part = () => id;',
      'require-unique-token',
    ],
    [
      'a memoized token',
      TOKEN,
      'let id; export const part = () => (id ??= crypto.randomUUID());',
      'require-unique-token',
    ],
    [
      'a script',
      using(SCRIPT, 'part'),
      `export const part = "return redis.call('del', KEYS[1])";`,
      'no-unguarded-script',
    ],
    [
      'a key',
      using('`dock:lock:${id}`', 'part(id)'),
      'export const part = (id) => `lock:${id}:${Date.now()}`;',
      'require-shared-key',
    ],
    ['options', using("'PX', 8000, 'NX'", '...part'), "export const part = ['NX'];", 'require-expiry'],
    ['a helper that ignores the token', RELEASE, BLIND, 'no-blind-release'],
    [
      'a helper that changes the stored token',
      using(/redis\.set.*'NX'\)/, 'part.put(key, token)'),
      `${CLIENT}export const part = { put: (key, value) => redis.set(key, JSON.stringify(value), 'PX', 8000, 'NX') };`,
      'require-release',
    ],
    [
      'a helper without NX',
      using(/redis\.set.*'NX'\)/, 'part.put(key, token)'),
      `${CLIENT}export const part = { put: (key, value) => redis.set(key, value, 'PX', 8000) };`,
      'no-unchecked-acquire',
    ],
  ])('is reported: %s', async (_name, dock, part, rule) => {
    expect(await rulesIn({ 'dock.js': dock, 'part.js': part })).toEqual([rule]);
  });

  test.each([
    ['a good token', TOKEN, 'export const part = () => crypto.randomUUID();'],
    [
      'a good generator that is called once',
      `${using('crypto.randomUUID()', 'once')}const once = part();`,
      'export const part = () => crypto.randomUUID();',
    ],
    ['a plain DEL', RELEASE.replace('remove(key, token)', 'remove(key)'), BLIND],
    ['an unrelated import', using('crypto.randomUUID()', "'1'").replace('work()', 'part()'), PID],
    ['a disable comment', `/* eslint-disable lockproof/require-unique-token */${TOKEN}`, PID],
    ['a rule that a comment turns off', `/* eslint lockproof/require-unique-token: off */${TOKEN}`, PID],
  ])('is not reported: %s', async (_name, dock, part) => {
    expect(await rulesIn({ 'dock.js': dock, 'part.js': part })).toEqual([]);
  });

  test('is found behind a re-export, and names the lock', async () => {
    const files = { 'dock.js': TOKEN, 'part.js': "export * from './ids.js';", 'ids.js': PID };
    const message = (await setUpEslint(files, { config: 'ci' }).messages('ids.js'))[0]?.message ?? '';
    expect(message).toMatch(/^This breaks the lock in `dock\.js:5`: two requests can get the same token/);
  });
});

describe('a helper that breaks its unchanged caller', () => {
  const GRANTED = "(await redis.set(key, token, 'PX', ttl, 'NX')) === 'OK'";
  const GATE = `${CLIENT}export async function acquire(key, token, ttl) { return ${GRANTED}; }
export async function release(key, token) { ${/if \(!\(await redis\.eval.*;/.exec(CORRECT)?.[0] ?? ''} }`;
  const DOCK = `import { acquire, release } from './gate.js';
export async function load(id, work) {
  const key = 'dock:lock:' + id, token = crypto.randomUUID();
  const held = await acquire(key, token, 30_000);
  if (!held) return;
  try { await work(); } finally { await release(key, token); }
}`;
  const lintHelper = async (gate: string, dock: string) => {
    const { messages, findings } = setUpEslint({ 'gate.js': gate, 'dock.js': dock }, { config: 'ci' });
    expect(await findings('dock.js')).toHaveLength(1);
    return (await messages('gate.js')).map(({ messageId }) => messageId);
  };

  test.each([
    ['returns an object', GRANTED, `{ isHeld: ${GRANTED} }`, DOCK],
    ['returns a word', GRANTED, `${GRANTED} ? 'held' : 'busy'`, DOCK],
    ['returns null instead of false', GRANTED, `${GRANTED} || null`, DOCK.replace('!held', 'held === false')],
    ['takes seconds', "'PX'", "'EX'", DOCK],
  ])('is reported if it %s', async (_name, from, to, dock) => {
    expect(await lintHelper(GATE.replace(from, to), dock)).toEqual(['breaksLock']);
  });

  test('has the only finding if it adds a prefix on acquire only', async () => {
    const files = { 'gate.js': GATE.replace('set(key', "set('app:' + key"), 'dock.js': DOCK };
    const { messages, findings } = setUpEslint(files, { config: 'ci' });
    expect(await findings('dock.js')).toEqual([]);
    expect(await messages('gate.js')).toMatchObject([{ messageId: 'otherKeyReleased' }]);
  });

  test.each([
    ['ignores the result', 'if (!held) return;', ''],
    ['goes on after a refusal', 'return;', "console.warn('busy');"],
    ['releases another key', 'release(key', "release('bay:' + key"],
  ])('is not reported if the caller %s', async (_name, from, to) => {
    expect(await lintHelper(GATE, DOCK.replace(from, to))).toEqual([]);
  });
});

test('a message names a key that arrives through a callback', async () => {
  const code = `${WRONG.replace('export ', '').replace('`dock:lock:${id}`', 'id')}
export const later = (ready, bay, work) => ready.then(() => load(\`bay:lock:\${bay}\`, work));`;
  expect((await setUpEslint({ 'dock.js': code }).messages('dock.js'))[0]?.message).toContain('`bay:lock:*`');
});

test("oxlint's jsPlugins report across files, and fix", () => {
  const { rules, settings } = plugin.configs.ci;
  const jsPlugins = [join(repository, 'eslint-plugin/dist/plugin.js')];
  const { root, at } = setUpEslint({
    '.oxlintrc.json': JSON.stringify({ jsPlugins, categories: { correctness: 'off' }, rules, settings }),
    'bay.js': WRONG.replace('dock:', 'bay:'),
    'dock.js': `import { owner } from './owner.js';\n${CORRECT.replace('crypto.randomUUID()', 'owner')}`,
    'owner.js': "export const owner = 'me';",
  });
  const oxlint = join(repository, 'node_modules/.bin/oxlint');
  const { status, stdout } = spawnSync(oxlint, ['--fix', 'bay.js', 'owner.js'], {
    cwd: root,
    encoding: 'utf8',
  });
  expect(stdout).toContain('This breaks the lock in `dock.js:5`');
  expect(status).toBe(1);
  expect(readFileSync(at('bay.js'), 'utf8')).not.toContain('redis.del(');
});

test('a parser that does not load is named as the cause', () => {
  const { root } = setUpEslint({ 'dock.js': WRONG });
  const cli = join(repository, 'runtime/bin/lockproof.js');
  const { status, stdout, stderr } = spawnSync(process.execPath, ['--no-addons', cli, 'check'], {
    cwd: root,
    encoding: 'utf8',
  });
  expect((stdout + stderr).replaceAll(/\s+/g, ' ')).toContain('the parser oxc-parser did not load');
  expect(status).toBe(2);
});
