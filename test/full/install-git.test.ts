/** Installs the checked-out commit from its git URL, into a project without ESLint or TypeScript. */
import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect, test } from 'vitest';
import { createService, expectRepairInProduction, npx } from '../eslint-plugin/cli/installed-service.ts';
import { WRONG } from '../eslint-plugin/cli/samples.ts';
import { root } from '../support/project.ts';
import { install, run } from './support.ts';

const SLOW = { timeout: 900_000 };

async function findGitUrl(): Promise<string> {
  const { stdout: commit } = await run('git', ['rev-parse', 'HEAD'], { cwd: root });
  return `git+${pathToFileURL(root).href}#${commit.trim()}`;
}

test('check --fix repairs a service, and ESLint can use the plugin', SLOW, async () => {
  const cwd = createService();
  await install(cwd, [await findGitUrl()]);
  expect(['eslint', 'typescript'].filter((name) => existsSync(join(cwd, 'node_modules', name)))).toEqual([]);
  await expectRepairInProduction(cwd);

  await install(cwd, ['--save-dev', 'eslint@10']);
  await npx(cwd, 'lockproof', 'init', '--yes');
  writeFileSync(join(cwd, 'new.js'), WRONG);
  await expect(npx(cwd, 'eslint', 'new.js')).rejects.toMatchObject({
    stdout: expect.stringContaining('lockproof/no-blind-release') as string,
  });
});

test('pnpm builds it too', SLOW, async () => {
  const cwd = createService();
  const url = await findGitUrl();
  writeFileSync(join(cwd, 'pnpm-workspace.yaml'), `onlyBuiltDependencies: ["lockproof@${url}"]\n`);
  await run('npx', ['--yes', 'pnpm@10', 'add', url], { cwd });
  writeFileSync(join(cwd, 'new.js'), WRONG);
  await expect(npx(cwd, 'lockproof', 'check', 'new.js')).rejects.toMatchObject({
    stdout: expect.stringContaining('lockproof/no-blind-release') as string,
  });
});
