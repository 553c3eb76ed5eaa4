/** The server in editors that have neither the extension nor pull diagnostics. */
import { spawnSync } from 'node:child_process';
import { expect, it, onTestFinished } from 'vitest';
import { until } from '../../support/until.ts';
import { BUNDLE, LanguageServer } from '../support/language-server.ts';
import { createProject } from '../support/project.ts';
import { BLIND_KV, GUARDED_KV, KV_CALLER, MUTEX, mutexCaller } from '../support/samples.ts';
import { createWorkspace } from '../../support/hosts/language-server.ts';

it('pushes diagnostics, also for a change in another file, and fixes across files without trust', async () => {
  const project = createProject();
  // Only `rootUri` says that this `test` folder is the project, and not a folder of tests.
  const server = await LanguageServer.start(`${project.folder}/test`, { isMinimal: true });
  onTestFinished(async () => {
    await server.stop();
  });
  const files = {
    'test/kv.js': BLIND_KV,
    'test/payout.js': KV_CALLER,
    'test/mutex.js': MUTEX,
    'test/backup.js': mutexCaller('backup'),
  };
  const { open } = createWorkspace(server, files, project);
  expect(server.initialized.capabilities).not.toHaveProperty('diagnosticProvider');
  const pushed = ({ uri }: { uri: string }, count: number) =>
    until(`${count} diagnostics are pushed`, () => server.published.get(uri)?.length === count);

  const payout = await open('test/payout.js');
  await pushed(payout, 1);
  await open('test/kv.js', GUARDED_KV);
  await pushed(payout, 0);

  const mutex = await open('test/mutex.js');
  await pushed(mutex, 2);
  const [fix] = await mutex.codeActions(mutex.rangeOf('redis.del('));
  expect(fix?.title).toContain('(2 files)');
  expect(fix?.edit?.changeAnnotations).toMatchObject({ fix: { needsConfirmation: true } });
  await mutex.close();
  await pushed(mutex, 0);
});

it.each([
  ['--version', 0, /^\d+\.\d+\.\d+\n$/],
  ['--help', 0, /^Usage: /],
  ['--stdin', 2, /^Unknown option: --stdin\n\nUsage: /],
])('answers %s', (option, code, output) => {
  const { status, stdout, stderr } = spawnSync(process.execPath, [BUNDLE, option], {
    encoding: 'utf8',
    env: {},
  });
  expect(status).toBe(code);
  expect(stdout + stderr).toMatch(output);
});
