/** A signal ends a command however busy it is, and never in the midst of its writes. A command that missed one would never end. */
import { once } from 'node:events';
import { readdirSync, readFileSync } from 'node:fs';
import { createServer, type AddressInfo } from 'node:net';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { check, LINTER, lockproof, project } from '../../support/hosts/command-line.ts';
import { WRONG } from './samples.ts';

const FILES = { 'a.js': WRONG, 'b.js': WRONG };
const CODES = { SIGINT: 130, SIGTERM: 143, SIGHUP: 129 };
type Signal = keyof typeof CODES;

const read = (cwd: string, name: string): string => readFileSync(join(cwd, name), 'utf8');

/** Runs this module before the command, also in each worker thread. */
const preload = (code: string): Record<string, string> => ({
  NODE_OPTIONS: `--import=data:text/javascript,${encodeURIComponent(code)}`,
});

const BLOCK = 'Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0)';

/** Sends the signal from the first piece of the analysis that meets the condition, which then never returns. */
const stallAt = (condition: string, signal: Signal): string => `
import { subscribe } from 'node:diagnostics_channel';
subscribe('lockproof:work', ({ plan }) => {
  if (!(${condition})) return;
  process.kill(process.pid, '${signal}');
  ${BLOCK};
});`;

test.each<[string[], string, Signal]>([
  [['check'], 'true', 'SIGINT'],
  [['check', '--baseline', 'known.json', '--update-baseline'], 'true', 'SIGTERM'],
  [['check', '--fix'], "plan?.includes('b.js')", 'SIGINT'],
  [['check', '--json'], "plan?.includes('b.js')", 'SIGTERM'],
  [['report', 'a.js:6'], 'true', 'SIGTERM'],
])('%j, busy where %s, ends at %s and changes no file', async (args, condition, signal) => {
  const cwd = project(LINTER, FILES);
  const names = readdirSync(cwd);
  const run = await lockproof(args, { cwd, env: preload(stallAt(condition, signal)) });
  expect(run).toEqual({ code: CODES[signal], stdout: '', stderr: '' });
  expect(readdirSync(cwd)).toEqual(names);
  for (const name of Object.keys(FILES)) expect(read(cwd, name)).toBe(WRONG);
});

test('a signal ends busy worker threads too', async () => {
  const files = Object.fromEntries(Array.from({ length: 20 }, (_, index) => [`job${index}.js`, WRONG]));
  const env = preload(`
import { subscribe } from 'node:diagnostics_channel';
import { isMainThread } from 'node:worker_threads';
subscribe('lockproof:work', () => {
  if (!isMainThread) process.kill(process.pid, 'SIGTERM');
  ${BLOCK};
});`);
  const run = await lockproof(['check', '--threads', '2'], { cwd: project(LINTER, files), env });
  expect(run.code).toBe(143);
});

test("a listener of the project's own code does not hold a signal back", async () => {
  const config = "process.on('SIGINT', () => {}); // lockproof\nexport default [{}];";
  const cwd = project(LINTER, { ...FILES, 'eslint.config.js': config });
  expect((await lockproof(['check'], { cwd, env: preload(stallAt('true', 'SIGINT')) })).code).toBe(130);
});

test('init is as easy to stop after it has written its configuration', async () => {
  const cwd = project(['eslint-plugin-lockproof'], FILES);
  const run = await lockproof(['init', '--yes'], { cwd, env: preload(stallAt('true', 'SIGINT')) });
  expect(run.code).toBe(130);
  expect(JSON.parse(read(cwd, 'lockproof.config.json'))).toMatchObject({ preset: 'recommended' });
});

test('init takes back an ESLint configuration that it has not yet verified', async () => {
  const config = `import { readFileSync } from 'node:fs';
if (readFileSync('eslint.config.js', 'utf8').includes('lock' + 'proof')) {
  process.kill(process.pid, 'SIGINT');
  await new Promise(() => setInterval(() => {}, 1000));
}
export default [{}];
`;
  const cwd = project(LINTER, { ...FILES, 'eslint.config.js': config });
  expect((await lockproof(['init', '--yes'], { cwd })).code).toBe(130);
  expect(read(cwd, 'eslint.config.js')).toBe(config);
});

test.each(Object.keys(CODES) as Signal[])('%s between two writes lets the others finish', async (signal) => {
  const cwd = project(LINTER, { 'a.js': WRONG, 'b.js': WRONG.replace('run(', 'other(') });
  await check(cwd, '--no-cache', '--baseline', 'known.json', '--update-baseline');
  const names = readdirSync(cwd);
  const env = preload(`
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
const { renameSync } = fs;
fs.renameSync = (from, to) => {
  renameSync(from, to);
  process.kill(process.pid, '${signal}');
};
syncBuiltinESMExports();`);
  const run = await lockproof(['check', '--fix', '--baseline', 'known.json'], { cwd, env });
  expect(run.code).toBe(CODES[signal]);
  expect(run.stderr).toBe('lockproof: stopped after these files were written: a.js, b.js, known.json\n');
  for (const name of Object.keys(FILES)) expect(read(cwd, name)).not.toContain('redis.del(key)');
  expect(JSON.parse(read(cwd, 'known.json'))).toMatchObject({ findings: [] });
  expect(readdirSync(cwd)).toEqual(names);
});

test('a signal between the write and the summary does not hide the fixed files', async () => {
  const cwd = project(LINTER, FILES);
  const env = preload(`
const { write } = process.stdout;
process.stdout.write = (...args) => {
  process.stdout.write = write;
  process.kill(process.pid, 'SIGINT');
  return process.stdout.write(...args);
};`);
  const run = await lockproof(['check', '--fix'], { cwd, env });
  expect(run.code).toBe(130);
  expect(run.stdout).toMatch(/Fixed .*a\.js, b\.js/);
});

test('prove ends in a function of the project that never returns', async () => {
  const cwd = project([], {
    'lock.js': `export function acquire(redis, key) { process.kill(process.pid, 'SIGINT'); for (;;); }
export const release = (redis, key) => redis.del(key);`,
  });
  expect((await lockproof(['prove', 'lock.js', '--memory'], { cwd })).code).toBe(130);
});

test.each(['watch', 'doctor'])('%s does not wait for a server that never answers', async (command) => {
  const server = createServer((socket) => socket.on('error', () => undefined).resume()).listen(
    0,
    '127.0.0.1',
  );
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  const connected = once(server, 'connection');
  const run = await lockproof([command, `redis://127.0.0.1:${(server.address() as AddressInfo).port}`], {
    onOutput: (child) => void connected.then(() => child.kill('SIGTERM')),
  });
  expect(run).toMatchObject({ code: 143, stderr: '' });
});
