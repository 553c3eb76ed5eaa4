/** A project as users have it: sources of its own, the client library and the runtime installed. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { installRuntime } from '../../support/installed-runtime.ts';
import { buildProject, root, type Project } from '../../support/project.ts';

const all = join(root, 'test/extension/fixtures');
const fixtures = join(all, 'wrong-lock');

/** A source file with a wrong lock (a fixed value, a blind DEL), and what repairing it has to give. */
export const wrongLock = readFileSync(join(fixtures, 'project/stock.ts'), 'utf8');
export const repairedLock = readFileSync(join(fixtures, 'repaired/stock.ts'), 'utf8');

/** A shop of 12 files, in which one function acquires a lock and another releases it, for callers in other files and tests. */
export const createShop = (packages: readonly string[] = []): Project =>
  createProject(
    ['typescript', 'typescript-7', 'vitest', '@types/node', ...packages],
    join(all, 'split-lock'),
  );

/**
 * Puts a project into a temporary folder: by default one with `stock.ts`, the file that holds the wrong lock.
 * @param packages what is installed beside ioredis and the runtime
 */
export function createProject(
  packages: readonly string[] = [],
  template = join(fixtures, 'project'),
): Project {
  return buildProject(
    {},
    { template, packages: ['lockproof', 'ioredis', ...packages], runtime: installRuntime() },
  );
}
