/** The documented install for a project without a package.json: both tarballs, globally. */
import { mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { projectForTest } from '../support/project.ts';
import { WRONG } from '../support/wrong-go.ts';
import { install, pack, run } from './support.ts';

test('check reports the findings of a Go project, and writes nothing into it', async () => {
  const { folder } = projectForTest();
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
