/** Installs from the tarballs. test/full/install-git.test.ts does the same from a git URL. */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, test } from 'vitest';
import { INIT, run } from '../../full/support.ts';
import { root } from '../../support/project.ts';
import { createService, expectRepairInProduction, npx } from './installed-service.ts';

const read = (file: string): string => readFileSync(join(root, file), 'utf8');

function findDeadLinks(folder: string): string[] {
  const pages = readdirSync(folder, { recursive: true, encoding: 'utf8' }).filter((file) =>
    file.endsWith('.md'),
  );
  return pages.flatMap((page) =>
    [...readFileSync(join(folder, page), 'utf8').matchAll(/\]\((?!\w+:)([\w./-]+)[#)]/g)]
      .filter(([, target = '']) => !existsSync(join(folder, dirname(page), target)))
      .map(([link]) => `${page}: ${link}`),
  );
}

test('after the documented install, a repaired service runs without development dependencies', async () => {
  const cwd = createService();
  await run(process.execPath, [...INIT, cwd, '--yes'], { cwd: root });
  await npx(cwd, 'eslint', '.');
  for (const name of ['lockproof', 'eslint-plugin-lockproof']) {
    const installed = join(cwd, 'node_modules', name);
    expect(readFileSync(join(installed, 'LICENSE'), 'utf8')).toBe(read('LICENSE'));
    expect(findDeadLinks(installed)).toEqual([]);
  }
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

test.each(['', '/go', '/java', '/python', '/project'])(
  'an install from git has the plugin\'s entry "%s"',
  (entry) => {
    const [workspace, plugin] = ['.', 'eslint-plugin'].map(
      (folder) => (JSON.parse(read(`${folder}/package.json`)) as { exports: Record<string, object> }).exports,
    );
    const inWorkspace = JSON.stringify(plugin?.[`.${entry}`]).replaceAll('"./', '"./eslint-plugin/');
    expect(workspace?.[`./eslint-plugin${entry}`]).toEqual(JSON.parse(inWorkspace));
  },
);
