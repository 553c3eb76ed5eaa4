/** Installs from the tarballs. test/full/install-git.test.ts does the same from a git URL. */
import { mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { pack, root, run } from '../../full/support.js';
import { createService, expectRepairInProduction, npx } from './installed-service.js';

const read = (file: string): string => readFileSync(join(root, file), 'utf8');

test('after the documented install, a repaired service runs without development dependencies', async () => {
  const cwd = createService();
  mkdirSync(join(cwd, 'vendor'));
  for (const workspace of ['runtime', 'eslint-plugin']) await pack(workspace, join(cwd, 'vendor'));
  await run('sh', ['-c', /^npm install \.\/vendor.*/m.exec(read('runtime/docs/cli.md'))?.[0] ?? 'false'], {
    cwd,
  });
  await expectRepairInProduction(cwd);
  await expect(npx(cwd, 'lockproof', 'check')).rejects.toThrow('eslint-plugin-lockproof is not installed');
});

test("an install from git has the runtime's version and the plugin's dependencies", () => {
  const [workspace, runtime, plugin] = ['.', 'runtime', 'eslint-plugin'].map(
    (folder) => JSON.parse(read(`${folder}/package.json`)) as { version: string; dependencies?: object },
  );
  expect(workspace?.version).toBe(runtime?.version);
  expect(workspace?.dependencies).toEqual(plugin?.dependencies);
  expect(runtime).not.toHaveProperty('dependencies');
});
