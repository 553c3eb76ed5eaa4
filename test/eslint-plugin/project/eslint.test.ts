/** ESLint on a project tells what `lockproof check` tells. */
import { readFileSync } from 'node:fs';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { lint, type LintOptions } from '../lint.js';
import { plugin } from '../plugin.js';
import { CLIENT, CORRECT, setUp, WRONG } from './support.js';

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
  const HELD = {
    'gate.js': `${CLIENT}export const enter = async (key) => (await redis.set(key, 'in', 'PX', 8000, 'NX')) === 'OK';
export async function leave(key) { await redis.del(key); }`,
    'dock.js': `import { enter, leave } from './gate.js';
export async function load(work) {
  if (!(await enter('dock:lock'))) return;
  try { await work(); } finally { await leave('dock:lock'); }
}`,
  };

  test.each(['en', 'zh-CN'])('names the command in %s', async (language) => {
    const { messages } = setUpEslint(HELD, { settings: { language, fixes: 'suggest-only' } });
    const { message = '' } = (await messages('gate.js')).at(-1) ?? {};
    expect(message).not.toMatch(/by hand|手动/);
    const { byHand } = plugin.splitMessage(message);
    expect(byHand?.advice).toMatch(/ `npx --no lockproof check --fix --unsafe-fixes`$/);
    expect(byHand?.page).toContain('no-blind-release');
  });
});
