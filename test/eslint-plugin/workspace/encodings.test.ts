/** Files that Windows tools and editors have saved: each gives the result of a clean one, or a message that names the cause. */
import { ESLint } from 'eslint';
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { readBaseline } from '../../../eslint-plugin/src/api/baseline/format.ts';
import { plugin } from '../../support/hosts/eslint.ts';
import { setUp } from '../../support/hosts/api.ts';
import { CLIENT, WRONG } from '../project/samples.ts';

const utf16 = (text: string): Buffer => Buffer.from(text, 'utf16le');
const windows1252 = (text: string): Buffer => Buffer.from(text, 'latin1');

const READABLE: Record<string, (text: string) => string | Buffer> = {
  'UTF-8 with a mark and CRLF': (text) => `\uFEFF${text.replaceAll('\n', '\r\n')}`,
  'UTF-16 LE': (text) => utf16(`\uFEFF${text}`),
  'UTF-16 BE': (text) => utf16(`\uFEFF${text}`).swap16(),
};
const LOSSY = { 'Windows-1252': windows1252, 'UTF-16 without a mark': utf16 };

const CONFIG = '{\n  "exclude": ["größe.js"]\n}\n';
const BASELINE = JSON.stringify({
  version: 1,
  findings: [{ rule: 'lockproof/no-blind-release', file: 'größe.js', code: 'redis.del(key)', count: 1 }],
});

test.each(Object.entries(READABLE))('a configuration and a baseline in %s are read', async (_, save) => {
  const { summarize, at } = setUp({
    'lockproof.config.json': save(CONFIG),
    'größe.js': WRONG,
    'clean.json': BASELINE,
    'saved.json': save(BASELINE),
  });
  expect((await summarize('größe.js')).outcome).toMatchObject({ status: 'skipped', reason: 'excluded' });
  expect(readBaseline(at('saved.json'))).toHaveLength(1);
  expect(readBaseline(at('saved.json'))).toEqual(readBaseline(at('clean.json')));
});

test.each(Object.entries(LOSSY))('a configuration and a baseline in %s name that cause', async (_, save) => {
  const { summarize, at } = setUp({
    'lockproof.config.json': save(CONFIG),
    'größe.js': WRONG,
    'saved.json': save(BASELINE),
  });
  await expect(summarize('größe.js')).rejects.toThrow('lockproof.config.json: the file is not UTF-8');
  expect(() => readBaseline(at('saved.json'))).toThrow('saved.json: the file is not UTF-8');
});

test('a comment of a configuration may be in any encoding', async () => {
  const { summarize } = setUp({
    'lockproof.config.json': windows1252('{ "exclude": ["a.js"] } // für später'),
    'a.js': WRONG,
  });
  expect((await summarize('a.js')).outcome).toMatchObject({ reason: 'excluded' });
});

test.each([
  ['NFD', 'NFC'],
  ['NFC', 'NFD'],
])('an excluded name in %s matches the file in %s', async (written, saved) => {
  const name = 'büro/größe.js'.normalize(saved);
  const { summarize } = setUp({
    [`${'büro'.normalize(saved)}/lockproof.config.json`]: CONFIG.normalize(written),
    [name]: WRONG,
  });
  expect((await summarize(name)).outcome).toMatchObject({ reason: 'excluded' });
});

test('the other half of a lock is found in a UTF-16 file', async () => {
  const { findings } = setUp({
    'package.json': '{}',
    'start.js': utf16(
      `\uFEFF${CLIENT}export const start = (id) => redis.set('ramp:' + id + ':lock', '1', 'PX', 8000, 'NX');`,
    ),
    'end.js': `${CLIENT}export const end = (id) => redis.del('ramp:' + id + ':lock');`,
  });
  expect(await findings('end.js')).toEqual([expect.stringContaining('blindDelete')]);
});

test('an open file gets its fix once it has been saved as UTF-8', async () => {
  const text = `${WRONG}// größe\n`;
  const { project, at, write, summarize } = setUp({ 'a.js': windows1252(text) });
  project.setText(at('a.js'), text);
  const [finding] = (await summarize('a.js')).findings;
  if (!finding) throw new Error('The file has no finding');
  expect(await project.planFix(finding)).toMatchObject({ kind: 'declined', reason: 'notUtf8' });
  write('a.js', text);
  project.invalidate(at('a.js'));
  expect(await project.planFix(finding)).toMatchObject({ kind: 'safe' });
});

test('ESLint, which writes each fixed file as UTF-8, fixes only those that were', async () => {
  const saved = windows1252(`${WRONG}// größe\n`);
  const { root, at } = setUp({ 'legacy.mjs': saved, 'clean.mjs': WRONG.replace('dock:', 'ramp:') });
  const eslint = new ESLint({
    cwd: root,
    fix: true,
    overrideConfigFile: true,
    overrideConfig: { plugins: { lockproof: plugin }, rules: { 'lockproof/no-blind-release': 'error' } },
  });
  const results = await eslint.lintFiles(['clean.mjs', 'legacy.mjs']);
  await ESLint.outputFixes(results);
  expect(results.map(({ errorCount }) => errorCount)).toEqual([0, 1]);
  expect(results[1]?.messages[0]?.message).toContain('is not UTF-8');
  expect(readFileSync(at('legacy.mjs'))).toEqual(saved);
});
