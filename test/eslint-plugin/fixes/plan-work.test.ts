/** Counts the work of planning, which must not multiply with a helper's callers or a lock's findings. */
import { basename } from 'node:path';
import { Linter } from 'eslint';
import plugin from 'eslint-plugin-lockproof';
import { expect, test } from 'vitest';
import { recordWork } from '../../support/work.ts';
import { setUp } from '../../support/hosts/api.ts';
import { CLIENT, WRONG } from '../project/samples.ts';

const HELPER = `${CLIENT}
  export const lock = async (key, token) => (await redis.set(key, token, 'EX', 9, 'NX')) === 'OK';
  export async function unlock(key) { await redis.del(key); }`;

const caller = (name: string, section: (key: string) => string): string => `
  import { lock, unlock } from './docks.js';
  export async function ${name}(id) {
    if (!(await lock('${name}:lock:' + id, crypto.randomUUID()))) return;
    ${section(`'${name}:lock:' + id`)}
  }`;
const releasing = (key: string): string => `try { await lift(id); } finally { await unlock(${key}); }`;

/** One request acquires this lock and another releases it, so the helper's locks can only move one by one. */
const HANDED_OVER = {
  'begin.js': "import { lock } from './docks.js'; export const begin = () => lock('tow:lock', 'tug');",
  'end.js': "import { unlock } from './docks.js'; export const end = () => unlock('tow:lock');",
};

const NAMES = ['load', 'moor', 'sail', 'trim'];

async function setUpCallers(others: Record<string, string> = {}) {
  const callers = Object.fromEntries(NAMES.map((name) => [`${name}.js`, caller(name, releasing)]));
  const context = setUp({ 'docks.js': HELPER, ...HANDED_OVER, ...callers, ...others });
  const { findings } = await context.summarize('docks.js');
  const finding = findings.find(({ messageId }) => messageId === 'blindDelete');
  if (!finding) throw new Error('The helper has no finding.');
  const callIn = (name: string, call = 'unlock(') => {
    const start = context.project.read(context.at(name))?.text.indexOf(call) ?? 0;
    return { path: context.at(name), range: [start, start] as const };
  };
  return { ...context, finding, callIn };
}

/** The files whose fixed code has run, each once. */
const listVerified = async (plan: () => unknown): Promise<string[]> => [
  ...new Set(
    (await recordWork(plan)).flatMap(({ path, purpose, runs }) =>
      purpose === 'verify' && runs > 0 ? basename(path) : [],
    ),
  ),
];

/** It releases only after an error, so it is a likely lock, and no confirmed finding spares it the runs. */
const KEEPER = caller('keep', (key) => `try { await lift(id); } catch { await unlock(${key}); }`);

test("the helper's other locks are run once for the moves of all its callers", async () => {
  const { project, finding, callIn } = await setUpCallers({ 'keep.js': KEEPER });
  const move = (name: string) =>
    listVerified(async () => {
      expect(await project.planFix(finding, { caller: callIn(name) })).toMatchObject({
        kind: 'safe',
        id: 'passToken',
      });
    });
  expect(await move('load.js')).toEqual(['load.js', 'keep.js']);
  expect(await move('moor.js')).toEqual(['moor.js']);
});

test('another lock is run again for the move of a request that it calls', async () => {
  const keeper = `import { moor } from './moor.js';${KEEPER.replace('lift(id)', 'moor(id)')}`;
  const { project, finding, callIn } = await setUpCallers({ 'keep.js': keeper });
  await project.planFix(finding, { caller: callIn('load.js') });
  expect(await listVerified(() => project.planFix(finding, { caller: callIn('moor.js') }))).toContain(
    'keep.js',
  );
});

test('of many moves that a test makes unsafe, only the first is verified', async () => {
  const mock = `import { vi } from 'vitest'; import { unlock } from './docks.js'; vi.mock('./docks.js');
    ${NAMES.map((name) => `import { ${name} } from './${name}.js'; await ${name}(1); expect(unlock).toHaveBeenCalledWith('${name}:lock:1');`).join('\n')}`;
  const { project, finding } = await setUpCallers({ 'docks.test.js': mock });
  const verified = await listVerified(async () => {
    expect(await project.planFix(finding)).toMatchObject({ kind: 'unsafe', id: 'passToken' });
  });
  expect(verified).toEqual(['load.js']);
});

const FIXED_VALUE = WRONG.replace('crypto.randomUUID()', "'busy'");

async function lint(text: string, rules: readonly string[]): Promise<{ reports: number; parses: number }> {
  const config: Linter.Config = {
    plugins: { lockproof: plugin },
    rules: Object.fromEntries(rules.map((rule) => [`lockproof/${rule}`, 'error'])),
    settings: { lockproof: { cache: false } },
  };
  let reports = 0;
  const work = await recordWork(() => (reports = new Linter().verify(text, config, 'load.js').length));
  return { reports, parses: work.filter(({ purpose, parses }) => purpose === 'verify' && parses > 0).length };
}

test('ESLint plans one fix for two findings of a lock', async () => {
  const { parses } = await lint(FIXED_VALUE, ['no-blind-release']);
  expect(parses).toBeGreaterThan(0);
  expect(await lint(FIXED_VALUE, ['no-blind-release', 'require-unique-token'])).toEqual({
    reports: 2,
    parses,
  });
});

test.each([
  `/* eslint-disable */\n${WRONG}`,
  `/* eslint-disable lockproof/no-blind-release */\n${WRONG}`,
  WRONG.replace('  try', '// eslint-disable-next-line lockproof/no-blind-release\n  try'),
  WRONG.replace('del(key); }', 'del(key); } // eslint-disable-line'),
])('ESLint plans nothing for a disabled finding: case %#', async (text) => {
  expect(await lint(text, ['no-blind-release'])).toEqual({ reports: 0, parses: 0 });
});
