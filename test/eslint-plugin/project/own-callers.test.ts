/** A lock that is taken beside its helper stays listed when another file uses that helper too. */
import { expect, test } from 'vitest';
import { HELPERS, project, WORK } from './judge.ts';
import { setUp } from '../../support/hosts/api.ts';

const TESTED = 'if (!(await take(key, token))) return;';
const UNREAD = 'insist(await take(key, token));';

const pack = (key: string, guard: string) => `import { insist } from 'kit';
export async function pack(id) {
  const key = ${key}, token = crypto.randomUUID();
  ${guard}
  ${WORK}
}`;

async function listLocks(helpers: string) {
  const locks = await setUp(project(WORK, helpers)).locks();
  return locks.map(({ keyPattern, verdict }) => `${keyPattern} ${verdict}`).sort();
}

test.each([
  ["'pack:lock:' + id", TESTED, 'pack:lock:* pass'],
  ["'pack:lock:' + id", UNREAD, 'pack:lock:* undecided'],
  ["'pack:lock'", UNREAD, 'pack:lock undecided'],
  ['id', UNREAD, 'null undecided'],
])('a lock on %s with `%s` is listed', async (key, guard, listed) => {
  expect(await listLocks(HELPERS + pack(key, guard))).toEqual(['dock:lock:* pass', listed]);
});

test("a gap keeps it listed if its key has only the helper's prefix", async () => {
  const prefixed = HELPERS.replace('set(key', "set('app:' + key").replace('1, key', "1, 'app:' + key");
  expect(await listLocks(prefixed + pack('id', UNREAD))).toEqual(['app:* undecided', 'app:dock:lock:* pass']);
  expect(await listLocks(prefixed)).toEqual(['app:dock:lock:* pass']);
});

test('a lock at the top level is listed', async () => {
  const startUp = `const key = 'boot:lock:' + process.env.ZONE, token = crypto.randomUUID();
    if (await take(key, token)) { ${WORK} }`;
  const renamed = (HELPERS + startUp).replaceAll('take', 'acquire').replaceAll('free', 'release');
  expect(await listLocks(`${renamed} export { acquire as take, release as free };`)).toEqual([
    'boot:lock:* pass',
    'dock:lock:* pass',
  ]);
});

test('a further helper that nothing calls is no lock of its own', async () => {
  const wrapper = `export async function locked(key, work) {
    const token = crypto.randomUUID();
    ${TESTED}
    try { return await work(); } finally { await free(key, token); }
  }`;
  expect(await listLocks(HELPERS + wrapper)).toEqual(['dock:lock:* pass']);
});
