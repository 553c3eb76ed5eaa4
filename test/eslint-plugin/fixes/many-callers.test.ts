/** A store has hundreds of callers, so a search that is repeated for each of them never ends. */
import { expect, test } from 'vitest';
import { fixProject, manifest } from './fix-project.ts';

test('fixes a lock through a store whose key builder has two results', async () => {
  const callers = Array.from(
    { length: 300 },
    (_, index) => `export const forget${index} = () => discard('note:${index}');`,
  );
  const fixed = await fixProject({
    'package.json': manifest(false, { type: 'module' }),
    'store.js': `import { Redis } from 'ioredis';
const redis = new Redis();
function inArea(key) {
  if (key.startsWith('all:')) return key;
  return process.env.AREA + ':' + key;
}
export async function acquire(key, value) {
  return (await redis.set(inArea(key), value, 'EX', 30, 'NX')) === 'OK';
}
export async function discard(key) {
  await redis.del(inArea(key));
}
`,
    'notes.js': `import { discard } from './store.js';\n${callers.join('\n')}\n`,
    'bill.js': `import { acquire, discard } from './store.js';
export async function bill(id, charge) {
  const key = 'bill:lock:' + id;
  if (!(await acquire(key, '1'))) return;
  try {
    await charge();
  } finally {
    await discard(key);
  }
}
`,
  });
  expect(fixed.left).toEqual([]);
  expect(fixed.files['bill.js']).toContain('(key, token)');
});
