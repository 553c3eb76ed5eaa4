/** The released interface for fixing a split lock: `partsBehind` and `repairOverFiles`. */
import { createRequire } from 'node:module';
import { Linter } from 'eslint';
import plugin from 'eslint-plugin-lockproof';
import { repairOverFiles } from 'eslint-plugin-lockproof/over-files';
import { assert, expect, test } from 'vitest';
import { CLIENT, setUp } from './support.ts';

const HELPER = `${CLIENT}export async function acquire(key) { return (await redis.set(key, '1', 'EX', 5, 'NX')) === 'OK'; }
export async function release(key) { await redis.del(key); }
`;
const CALLER = `import { acquire, release } from './lock.js';
export async function run(work) {
  if (!(await acquire('job:lock'))) return;
  try { await work(); } finally { await release('job:lock'); }
}
`;

test('the parts describe the runtime calls, and the fix reaches the caller', async () => {
  const { root, at } = setUp({ 'lock.js': HELPER, 'job.js': CALLER });
  const linter = new Linter({ cwd: root });
  const message = linter.verify(HELPER, [plugin.configs.recommended], at('lock.js')).at(-1);
  const parts = message && plugin.partsBehind(linter.getSourceCode(), message, at('lock.js'));
  assert(parts);
  expect(parts.acquire?.text).toBe('tryAcquireLease(redis, key, { ttlMs: 5000 })');
  expect(parts.edits[0]?.text).toContain("import { releaseLease, tryAcquireLease } from 'lockproof'");

  const worker = createRequire(import.meta.url).resolve('eslint-plugin-lockproof/over-files/worker');
  const outcome = await repairOverFiles(worker, {
    typescript: '',
    folder: root,
    parts: [parts],
    texts: new Map(),
  });
  assert('texts' in outcome);
  expect([...outcome.texts.keys()].sort()).toEqual([at('job.js'), at('lock.js')]);
});
