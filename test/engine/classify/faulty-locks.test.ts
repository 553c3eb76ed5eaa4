/** A fault is no evidence against a lock, and the owner of a hold may come from anywhere. */
import { expect, test } from 'vitest';
import { judged, START } from '../checkers/analyzed.ts';

const listDefects = (code: string): string[] =>
  judged(START + code).findings.flatMap(({ defect, confidence }) =>
    confidence === 'confirmed' ? defect : [],
  );

const eachCrate = (key: string, body: string): string => `export async function ship(ids) {
  for (const id of ids) {
    if (!(await redis.set(${key}, '1', 'EX', 600, 'NX'))) continue;
    const crate = await crates.find(id);
    ${body}
    await redis.del(${key});
  }
}`;

test.each([
  ["'crate:lock:' + id", 'if (crate.isEmpty) continue;'],
  ["'crate:lock:' + id", 'if (crate.isEmpty) { await crates.drop(id); continue; }'],
  [
    "'crate:lock:' + id",
    'if (crate.isEmpty) { await crates.drop(id); await post.tell(id); await stock.undo(id); return; }',
  ],
  ["'crate:lock:' + id", 'if (crate.isLast) { await crates.close(id); break; }'],
  ["'crate:' + id", 'if (crate.isEmpty) { await crates.drop(id); continue; }'],
])('%s is a lock that leaks at %s', (key, exit) => {
  expect(listDefects(eachCrate(key, `${exit} await trucks.load(crate); await crates.save(id);`))).toEqual(
    expect.arrayContaining(['fixedValue', 'leavesLocked', 'blindDelete']),
  );
});

test('a key that only a failed attempt deletes is no leak', () => {
  expect(
    listDefects(eachCrate("'crate:lock:' + id", 'if ((await trucks.load(crate)).ok) continue;')),
  ).toEqual([]);
});

const routes = (user: string, stored = 'userId', read = 'held'): string => `
  export async function POST(request, { params }) {
    ${user};
    const isNew = await redis.set('berth:' + params.id, ${stored}, 'EX', 300, 'NX');
    return new Response(null, { status: isNew ? 201 : 409 });
  }
  export async function DELETE(request, { params }) {
    ${user};
    const held = await redis.get('berth:' + params.id);
    if (!held || ${read} !== userId) return new Response(null, { status: 403 });
    await redis.del('berth:' + params.id);
    return new Response(null, { status: 204 });
  }`;

test.each([
  'const { userId } = await auth()',
  'const { userId } = await request.json()',
  "const userId = request.headers.get('x-user')",
  "const userId = (await cookies()).get('uid').value",
  'const userId = (await getSession()).user.id',
  'const userId = await identify(request)',
])('a hold is found after %s', (user) => {
  expect(listDefects(routes(user))).toContain('compareInClient');
  expect(listDefects(routes(user, 'JSON.stringify({ userId })', 'JSON.parse(held).userId'))).toContain(
    'compareInClient',
  );
});

test.each([
  ['{ userId }', 'fixedValue'],
  ['{ userId, since: Date.now() }', 'weakToken'],
])('a fixed owner in %s is reported', (record, defect) => {
  expect(
    listDefects(routes("const userId = 'web'", `JSON.stringify(${record})`, 'JSON.parse(held).userId')),
  ).toContain(defect);
});

test.each([
  ["'web'", true],
  ['randomUUID()', false],
])('a script compares the field %s of a record', (id, isFixed) => {
  const defects = listDefects(`
    export async function reserve(berth, userId) {
      const hold = { holdId: ${id}, userId, since: Date.now() };
      return (await redis.set('berth:' + berth, JSON.stringify(hold), 'EX', 300, 'NX')) && hold;
    }
    export const cancel = (berth, holdId) => redis.eval(
      "local held = redis.call('get', KEYS[1]) if held and cjson.decode(held).holdId == ARGV[1] then return redis.call('del', KEYS[1]) end return 0",
      1, 'berth:' + berth, holdId);`);
  expect(defects.includes('fixedValue')).toBe(isFixed);
});

const WEAK_HELPER = `async function acquireLock(key) {
  const token = process.pid + '-' + Date.now();
  if (!(await redis.set(key, token, 'EX', 10, 'NX'))) return null;
  return () => redis.eval(UNLOCK, 1, key, token);
}`;

test('a weak token does not hide a release function that is never called', () => {
  expect(
    listDefects(`${WEAK_HELPER}
    export async function rename(id) {
      const lock = await acquireLock('crate:' + id);
      if (!lock) throw new Error('taken');
      await crates.save(id);
    }`),
  ).toContain('neverReleased');
});

test('an unread function that is given the acquire and the work may stop a refused request', () => {
  const defects = listDefects(`import { bracket } from 'resources';
    ${WEAK_HELPER}
    export const rename = (id) => bracket(() => acquireLock('crate:' + id), async () => { await crates.save(id); });`);
  expect(defects).not.toContain('uncheckedAcquire');
});
