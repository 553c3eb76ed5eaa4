/** The shop whose lock one function acquires and another releases. */
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { startRedisServer } from 'lockproof/testing';
import type { Project } from './project.js';

/** Moves the function that releases the lock to a file of its own, `src/unlock.ts`. */
export function splitLocks(shop: Project): void {
  const [imports = '', take = '', free = ''] = shop.read('src/locks.ts').split(/\n(?=\/\*\*)/);
  shop.write('src/locks.ts', `${imports}export { unlockOrder } from './unlock.js';\n\n${take}`);
  shop.write('src/unlock.ts', `${imports}\n${free}`);
}

/**
 * Does the shop still work: does it compile, do its tests pass, does its lock survive the race?
 * @throws when it does not, with what was said of it
 */
export async function tryShop({ folder }: Project): Promise<void> {
  const redis = await startRedisServer();
  const run = (script: string, ...args: string[]) =>
    promisify(execFile)(process.execPath, [`${folder}/node_modules/${script}`, ...args], {
      cwd: folder,
      env: { ...process.env, REDIS_URL: redis.url },
    });
  try {
    await run('typescript/bin/tsc', '--project', folder);
    await run('vitest/vitest.mjs', 'run');
  } finally {
    await redis.stop();
  }
}
