/** `check --fix` in a project that a real Biome checks. */
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { WRONG } from '../eslint-plugin/cli/samples.ts';
import { project } from '../support/hosts/command-line.ts';
import { root } from '../support/project.ts';
import { install, run } from './support.ts';

test('a file still passes `biome check` after its fix, unless the project is not trusted', async () => {
  const cwd = project([], { 'biome.json': '{}', 'trusted.js': WRONG, 'untrusted.js': WRONG });
  await install(cwd, ['--ignore-scripts', '@biomejs/biome@2']);
  const node = (...args: string[]): Promise<{ stdout: string }> => run(process.execPath, args, { cwd });
  const [biome, lockproof] = [
    'node_modules/@biomejs/biome/bin/biome',
    join(root, 'runtime/bin/lockproof.js'),
  ];
  await node(biome, 'check', '--write');

  expect((await node(lockproof, 'check', '--fix', 'trusted.js')).stdout).toContain(
    'Fixed 1 file: trusted.js',
  );
  await node(biome, 'check', 'trusted.js');

  await node(lockproof, 'check', '--fix', '--no-eslint-config', 'untrusted.js');
  await expect(node(biome, 'check', 'untrusted.js')).rejects.toThrow('organizeImports');
});
