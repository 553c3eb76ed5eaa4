/** The commands that a summary suggests. */
import { mkdirSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { check, LINTER, lockproof, project } from '../../support/hosts/command-line.ts';
import { root } from '../../support/project.ts';
import { WRONG } from './samples.ts';

test("a line break in a file's name stays inside the hint's line", async () => {
  const name = 'x\n::error::y.js';
  const { stdout } = await check(project(LINTER, { [name]: WRONG }), name);
  expect(stdout).toContain("$'x\\x0a::error::y.js'");
  expect(stdout).not.toMatch(/^\s*::error::/m);
});

const DECLARED = { devDependencies: { lockproof: 'file:lockproof.tgz' } };

test.each([
  ['package-lock.json', DECLARED, '.', 'npx --no lockproof'],
  ['pnpm-lock.yaml', DECLARED, 'src', 'pnpm exec lockproof'],
  ['README', { devEngines: { packageManager: { name: 'pnpm' } } }, '.', 'pnpm exec lockproof'],
  ['bun.lock', DECLARED, 'src', 'bun run lockproof'],
  ['yarn.lock', DECLARED, '.', 'yarn run lockproof'],
  // Yarn 1 would run the command in the package's folder, and so fix other files.
  ['yarn.lock', DECLARED, 'src', 'npx --no lockproof'],
])('beside %s and %j, a hint in %s starts with %s', async (file, manifest, folder, program) => {
  const cwd = project([], { 'package.json': JSON.stringify(manifest), [file]: '', 'src/a.js': '' });
  mkdirSync(join(cwd, 'node_modules/.bin'), { recursive: true });
  symlinkSync(join(root, 'runtime'), join(cwd, 'node_modules/lockproof'));
  symlinkSync(join(root, 'runtime/bin/lockproof.js'), join(cwd, 'node_modules/.bin/lockproof'));
  const { stdout } = await lockproof(['--help'], { cwd: join(cwd, folder) });
  expect(stdout).toContain(`${program} `);
});
