/** The documented install for a project without a package.json: both tarballs, globally. */
import { mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { WRONG } from '../support/wrong-go.ts';
import { install, pack, run } from './support.ts';

test('check reports the findings of a Go project, and writes nothing into it', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'lockproof-go-project-'));
  onTestFinished(() => {
    rmSync(folder, { recursive: true, force: true });
  });
  const [project, prefix] = [join(folder, 'project'), join(folder, 'global')];
  mkdirSync(project);
  writeFileSync(join(project, 'order.go'), WRONG);
  const tarballs = [await pack('runtime', folder), await pack('eslint-plugin', folder)];
  await install(project, ['--global', '--prefix', prefix, ...tarballs]);

  const env = { ...process.env, LC_ALL: 'C' };
  await expect(run(join(prefix, 'bin/lockproof'), ['check'], { cwd: project, env })).rejects.toMatchObject({
    code: 1,
    stdout: expect.stringContaining('order.go:8:8  error  lockproof/no-blind-release') as string,
  });
  expect(readdirSync(project)).toEqual(['order.go']);
});
