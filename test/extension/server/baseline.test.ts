/** The editor reads the baseline that the configuration names. */
import { symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { DiagnosticSeverity } from 'vscode-languageserver/node';
import { writeImport, writeLock } from '../../eslint-plugin/cli/baselines/faulty-helpers.ts';
import { FILE, writeRecorded } from '../../eslint-plugin/cli/baseline-project.ts';
import { GATE, GATE_IMPORT, USES } from '../../eslint-plugin/cli/gate-project.ts';
import { check } from '../../support/hosts/command-line.ts';
import type { OpenDocument } from '../support/open-document.ts';
import { MUTEX, mutexCaller } from '../support/samples.ts';
import { createWorkspace, shareServer } from '../../support/hosts/language-server.ts';

const server = await shareServer({ isExtension: true });
const { Error: ERROR, Hint: HINT } = DiagnosticSeverity;

const levelsIn = async (document: OpenDocument) =>
  (await document.diagnostics()).map(({ severity }) => severity);

it('underlines a new use that no run follows, and goes on after a merge conflict', async () => {
  const { folder, open, write, changeOnDisk } = createWorkspace(server, { 'gate.ts': GATE });
  await check(folder, '--no-eslint-config', '--baseline', 'known.json', '--update-baseline');
  write('lockproof.config.json', '{ "baseline": "known.json" }');
  write('bill.ts', GATE_IMPORT + USES.decorator('bill'));
  expect(await levelsIn(await open('bill.ts'))).toEqual([ERROR]);
  const helper = await open('gate.ts');
  expect(await levelsIn(helper)).toEqual([HINT, HINT]);

  await changeOnDisk('known.json', '<<<<<<< ours\n=======\n>>>>>>> theirs\n');
  await expect.poll(() => levelsIn(helper), { timeout: 60_000 }).toContain(ERROR);
});

it('shows recorded findings as hints with their fixes, and new ones as problems', async () => {
  const { folder, open, write, changeOnDisk } = createWorkspace(server, {
    'mutex.js': MUTEX,
    'backup.js': mutexCaller('backup'),
  });
  await check(folder, '--no-eslint-config', '--baseline', 'known.json', '--update-baseline');
  write('lockproof.config.json', '{ "baseline": "known.json" }');
  write('sweep.js', mutexCaller('sweep'));
  const helper = await open('mutex.js');
  expect(await levelsIn(helper)).toEqual([HINT, HINT]);
  expect(await levelsIn(await open('backup.js'))).toEqual([HINT, HINT]);
  expect(await levelsIn(await open('sweep.js'))).toContain(ERROR);
  expect((await helper.diagnostics())[0]?.message).toMatch(/^In the baseline: /);
  expect((await helper.codeActions(helper.rangeOf('redis.del')))[0]?.title).toMatch(/^Fix/);

  symlinkSync(folder, join(folder, 'link'));
  expect(await levelsIn(await open('link/stock.ts'))).toEqual([HINT, HINT]);

  await changeOnDisk('known.json', '{ "version": 2, "findings": [] }');
  await expect.poll(() => levelsIn(helper), { timeout: 60_000 }).toContain(ERROR);
});

it.each(['0.6.0', 'this version'] as const)(
  'underlines only the new caller of a wrapper that drops its work, with a baseline of %s',
  async (release) => {
    const { folder, open, write } = createWorkspace(server, writeRecorded('droppedWork', release));
    const flag = release === 'this version' ? '--update-baseline' : '--prune-baseline';
    await check(folder, '--no-eslint-config', '--baseline', FILE, flag);
    write('lockproof.config.json', `{ "baseline": "${FILE}" }`);
    write('app/pay.js', writeImport('droppedWork') + writeLock('droppedWork', 'pay'));
    const countProblems = async (file: string) =>
      (await levelsIn(await open(file))).filter((level) => level !== HINT).length;
    expect(await countProblems('app/pay.js')).toBe(1);
    for (const file of ['lib/locks.js', 'app/ship.js']) expect(await countProblems(file)).toBe(0);
  },
);
