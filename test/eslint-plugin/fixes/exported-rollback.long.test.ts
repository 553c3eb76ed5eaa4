/** The function that rolls a hold back may also be the one that its owner calls later, from outside the project. */
import { describe, expect, test } from 'vitest';
import { START } from '../project/judge.ts';
import { fixProject } from './fix-project.ts';

const ACQUIRE = "redis.set('lock:seat:' + seat, userId, 'EX', 30, 'NX')";
const BY_SCRIPT = "await redis.eval(UNLOCK, 1, 'lock:seat:' + seat, userId);";
const BY_GET = "if ((await redis.get('lock:seat:' + seat)) === userId) await redis.del('lock:seat:' + seat);";
const BLINDLY = "await redis.del('lock:seat:' + seat);";

const reserve = (callee = 'cancel') => `reserve(seat, userId, db) {
  if (!(await ${ACQUIRE})) return;
  try { await db.bookings.create({ seat }); } catch (error) { await ${callee}(seat, userId); throw error; }
}`;

describe.each([BY_SCRIPT, BY_GET, BLINDLY])('with `%s`', (release) => {
  const cancel = `cancel(seat, userId) { ${release} }`;
  const functions = `async function ${reserve()}\nasync function ${cancel}\n`;

  test.each(
    Object.entries({
      'a module': { 'seats.js': `${START}${functions}export { reserve, cancel };` },
      CommonJS: {
        'seats.js': `${START.replace(/import.*?;/, "const { Redis } = require('ioredis');")}${functions}module.exports = { reserve, cancel };`,
      },
      'a class': {
        'seats.js': `${START}export class Seats { async ${reserve('this.cancel')}\nasync ${cancel} }`,
      },
      'an object': {
        'seats.js': `${START}export default { async ${reserve('this.cancel')},\nasync ${cancel} };`,
      },
      'two files': {
        'seats.js': `import { cancel } from './cancel.js';\n${START}export async function ${reserve()}`,
        'cancel.js': `${START}export async function ${cancel}`,
      },
    }),
  )('the hold in %s keeps its owner', async (_, given) => {
    const { files, locks } = await fixProject(given, { apply: 'unsafe' });
    expect(files['seats.js']).toContain(ACQUIRE);
    expect(locks.map(({ lifetime, verdict }) => `${lifetime} ${verdict}`)).toEqual(['hold pass']);
  });

  test('a private rollback is no later request', async () => {
    const { locks } = await fixProject({ 'seats.js': `${START}${functions}export { reserve };` });
    expect(locks.map(({ lifetime }) => lifetime)).toEqual(['section']);
  });
});

test.each([
  ['an argument of any name', 'userId', 'who'],
  ['a constant', "userId, 'EX'", "'1', 'EX'"],
])('a token in place of %s is safe only if the rollback is private', async (_, from, to) => {
  const text =
    `${START}export async function ${reserve()}\nasync function cancel(seat, userId) { ${BLINDLY} }\n`.replaceAll(
      from,
      to,
    );
  const fix = async (code: string) => (await fixProject({ 'seats.js': code })).files['seats.js'];
  expect(await fix(text)).toContain('randomUUID');
  expect(await fix(`${text}export { cancel };`)).not.toContain('randomUUID');
});

describe.each([BY_SCRIPT, BY_GET, BLINDLY])('with a constant and `%s`', (release) => {
  const withConstant = (code: string) => code.replace('userId', "'1'");
  const acquire = withConstant(ACQUIRE);
  const request = (callee: string, call = acquire) =>
    `export async function ${reserve(callee).replace(ACQUIRE, call)}\n`;
  const cancel = `export async function cancel(seat, userId) { ${withConstant(release)} }\n`;
  const undo = 'async function undo(seat, userId) { await cancel(seat, userId); }\n';

  test.each(
    Object.entries({
      'behind a private function': { 'seats.js': START + request('undo') + undo + cancel },
      'after a result instead of an error': {
        'seats.js': `${START}${cancel}export async function reserve(seat, userId, db) {
  if (!(await ${acquire})) return;
  const row = await db.bookings.create({ seat });
  if (!row) await cancel(seat, userId);
}`,
      },
      'in another file': {
        'seats.js': `import { cancel } from './store.js';\n${START}${request('cancel')}`,
        'store.js': START + cancel,
      },
      'beside an acquire helper': {
        'seats.js': `import { cancel, take } from './store.js';\n${request('cancel', 'take(seat)')}`,
        'store.js': `${START}${cancel}export async function take(seat) { return (await ${acquire}) === 'OK'; }`,
      },
    }),
  )('an exported rollback %s gets no token from a safe fix', async (_, given) => {
    for (const singleFile of [false, true]) {
      const { files, left } = await fixProject(given, { singleFile });
      expect(Object.values(files).join()).not.toContain('randomUUID');
      expect(left).not.toEqual([]);
    }
  });
});

describe('a general `unlock(key)` that is exported', () => {
  const fix = async (work: string) => {
    const { files, locks } = await fixProject({
      'seats.js': `${START}export async function unlock(key) { await redis.del(key); }
export async function reserve(seat, db, options) {
  const key = 'lock:seat:' + seat;
  // lockproof: lock
  if (!(await redis.set(key, '1', 'EX', 30, 'NX'))) return;
  ${work}
}`,
    });
    expect(locks).not.toEqual([]);
    return files['seats.js'];
  };

  test.each([
    'try { await db.book(seat); } catch (error) { await unlock(key); throw error; }',
    'await db.book(seat).catch(async (error) => { await unlock(key); throw error; });',
    'return db.book(seat).catch(() => unlock(key));',
    'await db.book(seat).then((row) => row.id, () => unlock(key));',
    'const undo = () => unlock(key); await db.book(seat).catch(undo);',
    'let isDone = false; try { await db.book(seat); isDone = true; } finally { if (!isDone) await unlock(key); }',
    'try { return await db.book(seat); } catch (error) { console.error(error); } await unlock(key);',
    'if (!(await db.book(seat))) await unlock(key);',
    '(await db.book(seat)) || (await unlock(key));',
    "const [result] = await Promise.allSettled([db.book(seat)]); if (result.status === 'rejected') await unlock(key);",
    'if (options.isClosed) { await unlock(key); return; } await db.book(seat);',
    'try { await db(seat); } catch (error) { await unlock(key); }',
    'db.book(seat, (error) => { if (error) unlock(key); });',
  ])('gets no token from a safe fix if it rolls back: %s', async (work) => {
    expect(await fix(work)).not.toContain('randomUUID');
  });

  test.each([
    'await db.book(seat).finally(() => unlock(key));',
    'await db.book(seat).catch(async (error) => { await unlock(key); throw error; }); await unlock(key);',
    'if (options.isPaid) { await db.book(seat); await unlock(key); } else await db.reject(seat);',
  ])('gets one if it ends a section: %s', async (work) => {
    expect(await fix(work)).toContain('randomUUID');
  });
});
