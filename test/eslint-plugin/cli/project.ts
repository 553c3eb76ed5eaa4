/** Temporary user projects, with links to the workspace's packages. */
import { installRuntime } from '../../support/installed-runtime.ts';
import { projectForTest, type Contents } from '../../support/project.ts';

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
export function project(packages: readonly string[], files: Contents): string {
  // Projects without the linter run their code, and `prove` must share its copy of the runtime with that code.
  const isCopy = packages.includes('lockproof') && packages.includes('eslint-plugin-lockproof');
  const runtime = isCopy ? installRuntime() : undefined;
  const dependencies = packages.includes('lockproof') ? { lockproof: 'file:lockproof.tgz' } : undefined;
  const manifest = JSON.stringify({ type: 'module', dependencies });
  return projectForTest({ 'package.json': manifest, ...files }, { packages, runtime }).folder;
}
