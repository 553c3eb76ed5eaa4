/** Temporary user projects, with links to the workspace's packages. */
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { onTestFinished } from 'vitest';
import { installRuntime } from '../../support/installed-runtime.ts';
import { root } from './lockproof.ts';

export const LINTER = ['eslint', 'eslint-plugin-lockproof'];

/** A file with a fixed value on line 4 and a blind DEL on line 6. */
export const WRONG = `import { Redis } from 'ioredis';
const redis = new Redis();
export async function run(key, work) {
  const ok = await redis.set(key, 'locked', 'PX', 8000, 'NX');
  if (!ok) return;
  try { await work(); } finally { await redis.del(key); }
}
`;

/**
 * Makes a project that lasts as long as its test.
 *
 * @param packages their names, as below `node_modules`
 * @param files their texts by their paths
 */
export function project(
  packages: readonly string[],
  files: Readonly<Record<string, string | Buffer>>,
): string {
  const folder = mkdtempSync(join(tmpdir(), 'lockproof-cli-'));
  onTestFinished(() => {
    rmSync(folder, { recursive: true, force: true });
  });
  for (const name of packages) {
    const link = join(folder, 'node_modules', name);
    mkdirSync(dirname(link), { recursive: true });
    // Projects without the linter run their code, and `prove` must share its copy of the runtime with that code.
    const isCopy = name === 'lockproof' && packages.includes('eslint-plugin-lockproof');
    symlinkSync(isCopy ? installRuntime() : join(root, 'node_modules', name), link);
  }
  const dependencies = packages.includes('lockproof') ? { lockproof: 'file:lockproof.tgz' } : undefined;
  const manifest = JSON.stringify({ type: 'module', dependencies });
  for (const [file, text] of Object.entries({ 'package.json': manifest, ...files })) {
    mkdirSync(dirname(join(folder, file)), { recursive: true });
    writeFileSync(join(folder, file), text);
  }
  return folder;
}
