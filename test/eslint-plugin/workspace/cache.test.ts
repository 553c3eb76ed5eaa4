/** Results are reused until something that they read changes. */
import { rmSync } from 'node:fs';
import { basename } from 'node:path';
import tsParser from '@typescript-eslint/parser';
import { CancelledError } from 'eslint-plugin-lockproof/project';
import { assert, expect, test } from 'vitest';
import { tracked } from 'lockproof-engine/caches';
import { markRead } from 'lockproof-engine/reads';
import { BoundedCache } from '../../../eslint-plugin/src/project/cache/bounded-cache.ts';
import { Inputs } from '../../../eslint-plugin/src/workspace/inputs.ts';
import { setUp } from '../../support/hosts/api.ts';
import { CLIENT, CORRECT, WRONG } from '../project/samples.ts';

const owner = (value: string): string => `export function ownerId() { return ${value}; }`;
const FILES = {
  'owner.js': owner("'crane'"),
  'load.js': `import { ownerId } from './owner.js';${CORRECT.replace('crypto.randomUUID', 'ownerId')}`,
  'other.js': 'export {};',
};

test("an unsaved edit of a helper changes its caller's findings, until the buffer closes", async () => {
  const { project, at, findings } = setUp(FILES);
  expect(await findings('load.js')).toEqual(['4 fixedValue']);
  project.setText(at('owner.js'), owner('crypto.randomUUID()'));
  expect(await findings('load.js')).toEqual([]);
  project.setText(at('owner.js'), null);
  expect(await findings('load.js')).toEqual(['4 fixedValue']);
});

test('each file is parsed once, by the injected parser, while its content stays the same', async () => {
  const parsed: string[] = [];
  const { project, at, write, summarize, locks } = setUp(FILES, {
    parser(text, filePath) {
      parsed.push(basename(filePath));
      return tsParser.parseForESLint(text, { filePath }).ast;
    },
  });
  const summary = await summarize('load.js');
  await locks();
  project.setText(at('other.js'), 'export const a = 1;');
  write('owner.js', FILES['owner.js']);
  project.invalidate(at('owner.js'));
  expect(await summarize('load.js')).toBe(summary);
  expect(parsed).toEqual(['load.js', 'owner.js']);
  expect(JSON.parse(JSON.stringify(summary))).toStrictEqual(summary);
});

test('the other half of a lock is noticed when it is created, edited and deleted', async () => {
  const acquire = `${CLIENT}export const lock = (id, token) => redis.set('dock:lock:' + id, token, 'EX', 9, 'NX');`;
  const { project, at, write, findings } = setUp({
    'end.js': `${CLIENT}export const finish = (id) => redis.del('dock:lock:' + id);`,
  });
  expect(await findings('end.js')).toEqual([]);
  write('new/start.js', acquire);
  project.invalidate(at('new/start.js'));
  expect(await findings('end.js')).toEqual(['2 blindDelete']);
  project.setText(at('new/start.js'), '');
  expect(await findings('end.js')).toEqual([]);
  project.setText(at('new/start.js'), null);
  expect(await findings('end.js')).toEqual(['2 blindDelete']);
  rmSync(at('new'), { recursive: true });
  project.invalidate(at('new'));
  expect(await findings('end.js')).toEqual([]);
});

test('a change of the configuration applies to cached files', async () => {
  const { project, write, findings } = setUp({ 'a.js': WRONG });
  expect(await findings('a.js')).toHaveLength(1);
  write('lockproof.config.json', '{ "ignoreKeys": ["dock:"] }');
  project.invalidate();
  expect(await findings('a.js')).toEqual([]);
});

test.each([0, 1, 2])('a request that is cancelled at poll %i leaves no partial result', async (polls) => {
  const { project, at, findings } = setUp(FILES);
  let count = 0;
  await expect(project.summarize(at('load.js'), { isCancelled: () => count++ >= polls })).rejects.toThrow(
    CancelledError,
  );
  expect(await findings('load.js')).toEqual(['4 fixedValue']);
});

test('a plan that is cancelled early or late leaves the next plan whole', async () => {
  const open = async () => {
    const { project, summarize } = setUp({ 'a.js': WRONG });
    const [finding] = (await summarize('a.js')).findings;
    assert(finding);
    return async (isCancelled?: () => boolean) => {
      const fix = await project.planFix(finding, { isCancelled });
      return 'files' in fix ? fix.files.flatMap(({ edits }) => edits) : [];
    };
  };
  let polls = 0;
  const whole = await (await open())(() => ++polls < 0);
  expect(whole).not.toEqual([]);
  for (const stop of [0, polls >> 1, polls - 1]) {
    const plan = await open();
    let count = 0;
    await expect(plan(() => count++ >= stop)).rejects.toThrow(CancelledError);
    expect(await plan()).toEqual(whole);
  }
});

test('a full cache evicts the least recently used entries', () => {
  const cache = new BoundedCache<string>(new Inputs(), 3, () => 1, 3);
  for (const key of 'abcad') cache.get(key, () => 'kept');
  cache.trim();
  expect(['a', 'b', 'd'].map((key) => cache.get(key, () => 'evicted'))).toEqual(['kept', 'evicted', 'kept']);
});

test('a computation depends on what was read for the tracked values that it reuses, and on no others', () => {
  const inputs = new Inputs();
  const [shared, own] = [{ input: 'shared' }, { input: 'own' }];
  const read = tracked(({ input }: { input: string }) => {
    markRead(input);
  });
  let round = 'kept';
  const ask = tracked((key: string) => {
    read(key === 'unrelated' ? own : shared);
    return round;
  }, inputs);
  const askAll = () => ['first', 'unrelated', 'second'].map((key) => ask(key));
  askAll();
  round = 'new';
  expect(askAll()).toEqual(['kept', 'kept', 'kept']);
  inputs.markChanged('shared');
  expect(askAll()).toEqual(['new', 'kept', 'new']);
});

test('a tracked value is computed once, unless its computation throws', () => {
  let calls = 0;
  const value = tracked(() => {
    if (++calls === 1) throw new Error('cancelled');
    return calls;
  });
  expect(value).toThrow('cancelled');
  expect([value(), value()]).toEqual([2, 2]);
});

test('an edit of an unrelated lock keeps the summary of another', async () => {
  const other = WRONG.replaceAll('dock:', 'yard:');
  const { project, at, summarize } = setUp({ 'a.js': WRONG, 'b.js': other });
  const summary = await summarize('a.js');
  project.setText(at('b.js'), `${other}\nexport const limit = 1;`);
  expect(await summarize('a.js')).toBe(summary);
});
