/** The shop whose lock one function acquires and another releases. */
import { execFile } from 'node:child_process';
import { symlinkSync } from 'node:fs';
import { promisify } from 'node:util';
import { startRedisServer } from 'lockproof/testing';
import { unpacked } from '../../../scripts/npm-package.mjs';
import type { Project } from '../../support/project.ts';

/** Moves the function that releases the lock to a file of its own, `src/unlock.ts`. */
export function splitLocks(shop: Project): void {
  const [imports = '', take = '', free = ''] = shop.read('src/locks.ts').split(/\n(?=\/\*\*)/);
  shop.write('src/locks.ts', `${imports}export { unlockOrder } from './unlock.js';\n\n${take}`);
  shop.write('src/unlock.ts', `${imports}\n${free}`);
}

/**
 * Compiles the shop and runs its tests, which include the race.
 * @throws with the failing tool's output
 */
export async function tryShop({ folder }: Project): Promise<void> {
  // Its imports end in `.js`, so the race needs the loader that such a project has.
  symlinkSync(await unpacked('tsx@4.23.18'), `${folder}/node_modules/tsx`);
  const redis = await startRedisServer();
  const run = (script: string, ...args: string[]) =>
    promisify(execFile)(process.execPath, [`${folder}/node_modules/${script}`, ...args], {
      cwd: folder,
      env: { ...process.env, REDIS_URL: redis.url },
    });
  try {
    await run('typescript-7/bin/tsc', '--project', folder);
    await run('vitest/vitest.mjs', 'run');
  } finally {
    await redis.stop();
  }
}
