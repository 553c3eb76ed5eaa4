/** A recorded finding of a helper accepts only the locks that used it then. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { CALLERS, IMPORT, OPTIONAL, PLAIN, section } from './helper-project.ts';
import { check, checkJson, LINTER, project } from '../../support/hosts/command-line.ts';

type Files = Readonly<Record<string, string>>;

const HELPERS = { plain: PLAIN, optional: OPTIONAL };
const BASELINE = ['--baseline', 'known.json'];

/** What a released commit wrote for a helper and `CALLERS`. */
const written = (name: string): string =>
  readFileSync(join(import.meta.dirname, `fixtures/baselines/${name}.json`), 'utf8');

const createShop = (helper: string, files: Files = {}): string =>
  project([...LINTER, 'lockproof'], { 'locks.js': helper, ...CALLERS, ...files });

function write(folder: string, files: Files): void {
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
}

const GUARD = {
  'guard.js': `${IMPORT}export async function guard(key, work) {
  if (!(await lock(key))) return;
  try { await work(); } finally { await unlock(key); }
}`,
};

const WITH_TOKEN = `${IMPORT}export async function open(id, queue) {
  const pass = crypto.randomUUID();
  if (await lock('lock:door:' + id, pass)) await queue.add('close', { id, pass });
}
export const close = ({ data }) => unlock('lock:door:' + data.id, data.pass);
`;

describe.each(Object.entries(HELPERS))('check, with a %s helper', (_name, helper) => {
  test.each([
    ['in a new file', 'bill.js', IMPORT + section('bill')],
    ['in a recorded file', 'ship.js', CALLERS['ship.js'] + section('bill')],
    ['with a recorded key', 'ship.js', CALLERS['ship.js'] + section('again', 'ship')],
    ['in place of a recorded one', 'ship.js', IMPORT + section('ship', 'bill')],
    ["in the helper's file", 'locks.js', helper + section('bill')],
    [
      'behind another helper',
      'bill.js',
      "import { guard } from './guard.js';\nexport const bill = (id, work) => guard('lock:bill:' + id, work);",
    ],
  ])('fails on a new lock %s, and names its call', async (_place, name, text) => {
    const folder = createShop(helper, GUARD);
    await check(folder, ...BASELINE, '--update-baseline');
    write(folder, { [name]: text });
    const { code, findings } = await checkJson(folder, ...BASELINE);
    expect(code).toBe(1);
    for (const { file, message } of findings)
      expect(file === name && name !== 'locks.js' ? `use at ${name}` : message).toContain(`use at ${name}`);
  });

  test('accepts a renamed caller, and a new request that calls it', async () => {
    const folder = createShop(helper);
    await check(folder, ...BASELINE, '--update-baseline');
    write(folder, {
      'ship.js': `\n${IMPORT}${section('send', 'ship')}export const post = ({ id, db }) => send(id, db);`,
      'routes.js': "import { send } from './ship.js';\nexport const put = ({ id, db }) => send(id, db);",
    });
    expect(await check(folder, ...BASELINE)).toMatchObject({ code: 0 });
  });
});

test('check accepts a new lock that passes its token', async () => {
  const folder = createShop(OPTIONAL);
  await check(folder, ...BASELINE, '--update-baseline');
  write(folder, { 'door.js': WITH_TOKEN });
  expect((await checkJson(folder, ...BASELINE)).findings).toEqual([]);
});

test("check fails on a helper's first caller", async () => {
  const folder = project(LINTER, { 'locks.js': OPTIONAL });
  await check(folder, ...BASELINE, '--update-baseline');
  write(folder, { 'ship.js': CALLERS['ship.js'] });
  expect(await checkJson(folder, ...BASELINE)).toMatchObject({ code: 1, wrongFiles: ['ship.js'] });
});

test.each([
  'a620183',
  '7d99f4e',
  '3e93ae7',
  '57e6fa4',
  '52caca5',
  '69215ec',
  'c8ce601',
  'ceb51ba',
  '5507643',
  'f9355e0',
  'this version',
])('a baseline of %s holds before and after a safe fix', async (release) => {
  const folder = createShop(
    PLAIN,
    release.includes(' ') ? {} : { 'known.json': written(`${release}-plain`) },
  );
  if (release.includes(' ')) await check(folder, ...BASELINE, '--update-baseline');
  expect(await check(folder, ...BASELINE)).toMatchObject({ code: 0 });
  await check(folder, '--fix');
  expect(readFileSync(join(folder, 'ship.js'), 'utf8')).toContain('unlock(key, token)');
  expect(await checkJson(folder, ...BASELINE)).toMatchObject({
    code: 0,
    baseline: { old: 4, repaired: 0 },
  });
});

test('a baseline holds after a safe fix that leaves the finding only to the callers', async () => {
  const folder = createShop(
    PLAIN.replace('lock(key)', 'lock(key, options = {})').replace('600', 'options.seconds ?? 600'),
    {
      'ship.js': CALLERS['ship.js'].replace('lock(key)', 'lock(key, { seconds: 60 })'),
    },
  );
  await check(folder, ...BASELINE, '--update-baseline');
  await check(folder, '--fix');
  const { findings } = await checkJson(folder);
  expect(findings.filter(({ messageId }) => messageId === 'fixedValue').map(({ file }) => file)).toEqual([
    'jobs.js',
  ]);
  expect(await checkJson(folder, ...BASELINE)).toMatchObject({ code: 0, baseline: { repaired: 0 } });
});

test.each([
  // This release did not find the helper's default value.
  ['a620183', ['require-unique-token']],
  ...['7d99f4e', '3e93ae7', '57e6fa4', '52caca5', '69215ec', 'c8ce601', 'ceb51ba', '5507643', 'f9355e0'].map(
    (release): [string, string[]] => [release, []],
  ),
])('a baseline of %s keeps covering the callers that omit a token', async (release, before) => {
  const folder = createShop(OPTIONAL, { 'known.json': written(`${release}-optional`) });
  const listRules = async () => [
    ...new Set(
      (await checkJson(folder, ...BASELINE)).findings.map(({ rule }) => rule.replace('lockproof/', '')),
    ),
  ];
  expect(await listRules()).toEqual(before);
  await check(folder, ...BASELINE, '--prune-baseline');
  expect(await listRules()).toEqual(before);
  write(folder, { 'bill.js': IMPORT + section('bill') });
  expect(await listRules()).toEqual(['require-unique-token', 'no-blind-release']);
});
