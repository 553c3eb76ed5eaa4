/** The commands that the pages show for this repository, typed as they stand there, in their order. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { projectForSuite, projectForTest, root } from '../support/project.ts';
import { clones, ofRepository } from './commands.ts';
import { run, writeProject } from './support.ts';

/** These run with every change. */
const continuous = readFileSync(join(root, '.ci/run'), 'utf8').split('\n');
const isContinuous = (command: string): boolean =>
  continuous.some((line) => line === command || line.includes(` ${command} -- `));

const steps = new Set(ofRepository.flatMap(({ command }) => command.split(' && ')));
const commands = [...steps].filter((step) => !isContinuous(step));
const isForEditor = (command: string): boolean => command.startsWith('code ');
const SLOW = 900_000;

/** `diff` finds that the two shops differ, and `check` finds the sample project's wrong lock. */
const exitCodeOf = (command: string): number => (/^diff | check /.test(command) ? 1 : 0);
/** What a server says when it is there; a later command ends it. */
const SERVES = /http:\/\/(?:localhost|127\.0\.0\.1):\d+/;
/** Outside of `test/`, whose files `check` would skip. */
const { folder: yourProject } = projectForSuite({}, { template: join(root, 'test/full/fixtures/shop') });
writeProject(yourProject, 'module', {});
const servers: Promise<unknown>[] = [];

test.each(clones)('$command', async ({ command }) => {
  const { folder: cwd } = projectForTest();
  const script = `${command.replace('REPOSITORY_URL', '"$0"')} && cat package.json`;
  const { stdout } = await run('sh', ['-c', script, root], { cwd });
  expect(JSON.parse(stdout)).toMatchObject({ name: 'lockproof' });
});

test.each(commands.filter((command) => !isForEditor(command)))(
  '%s',
  async (command) => {
    const [program = '', ...args] = command
      .split(' ')
      .map((word) => (word === '../your-project' ? yourProject : word));
    // The test has no terminal to answer in.
    if (command.startsWith('npm run init')) args.push('--yes');
    const child = spawn(program, args, { cwd: root, env: { ...process.env, VITEST: undefined } });
    const said = { stdout: '', stderr: '' };
    const ended = once(child, 'close').then(([code]: unknown[]) => code);
    const serves = new Promise((resolve) => {
      for (const name of ['stdout', 'stderr'] as const) {
        child[name].on('data', (chunk: Buffer) => {
          said[name] += chunk.toString();
          if (SERVES.test(said[name])) resolve('serves');
        });
      }
    });
    const outcome = await Promise.race([ended, serves]);
    if (outcome === 'serves') servers.push(ended);
    else expect(outcome, said.stderr).toBe(exitCodeOf(command));
    expect(said.stdout).not.toBe('');
    expect(said.stderr).not.toMatch(/^ +at /m);
  },
  SLOW,
);

// The tests' VS Code stands in for `code`, so that the developer's own editor is left alone.
test.each(commands.filter(isForEditor))(
  '%s',
  async (command) => {
    const prepared = await run('node', ['scripts/setup/e2e.mjs'], { cwd: root });
    const { vscode } = JSON.parse(prepared.stdout) as { vscode: string };
    const { folder: home } = projectForTest();
    const args = [join(vscode, 'server/out/server-main.js'), ...command.split(' ').slice(1)];
    const { stdout } = await run(join(vscode, 'node'), args, { cwd: root, env: { HOME: home } });
    expect(stdout).toContain('successfully installed');
  },
  SLOW,
);

test('what was started has ended', async () => {
  for (const ended of servers) expect(await ended).toBe(0);
});
