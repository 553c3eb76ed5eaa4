/** The suggestions for ordering defects, and the shapes in which they must be declined. */
import { expect, test } from 'vitest';
import { handler, openProgram } from './support.js';

const ACQUIRE = 'const lock = await redlock.acquire([key], 8000);';
const SET = "const token = randomUUID();\n  if (!(await redis.set(key, token, 'PX', 8000, 'NX'))) return;";
const RELEASE = 'await redis.eval(UNLOCK, 1, key, token);';

async function planFor(messageId: string, lines: readonly string[]) {
  const { summarize, project } = openProgram(handler(lines.join('\n  ')));
  const finding = (await summarize('main.ts')).findings.find((each) => each.messageId === messageId);
  if (!finding) throw new Error(`${messageId} is not reported`);
  return project.planFix(finding);
}

test.each([
  [
    'floatingRelease',
    [ACQUIRE, 'try { await mail.send(); } finally { lock.release(); }'],
    'await lock.release().catch(console.warn);',
  ],
  [
    'unawaitedWork',
    [ACQUIRE, 'Wallet.update({ amount }, { where: { id } });', 'await lock.release();'],
    'await Wallet.update(',
  ],
  [
    'earlyRelease',
    [ACQUIRE, 'try { return Wallet.destroy({ where: { id } }); } finally { await lock.release(); }'],
    'return await Wallet',
  ],
  [
    'leavesLocked',
    [SET, 'if (!amount) return;', 'await mail.send();', RELEASE],
    '  try {\n    if (!amount) return;\n    await mail.send();\n  } finally {\n',
  ],
  [
    'leavesLocked',
    [
      ACQUIRE,
      'const due = amount.due;',
      'if (!due) return;',
      'try {',
      '  await mail.send(due);',
      '} finally {',
      '  await lock.release();',
      '}',
    ],
    '  try {\n    const due = amount.due;\n    if (!due) return;\n    await mail.send(due);\n  } finally {\n',
  ],
  ['wrongUnit', [SET.replace("'PX', 8000", "'EX', 30 * 1000"), RELEASE], "'EX', 30,"],
  [
    'wrongUnit',
    [SET.replace("'PX', 8000", "'EX', amount.ttlMs"), RELEASE],
    "'EX', Math.ceil(amount.ttlMs / 1000),",
  ],
  [
    'waitExceedsTtl',
    [SET, 'try {', '  await mail.sleep(9000);', '} finally {', `  ${RELEASE}`, '}'],
    'withLock(redis, key',
  ],
  [
    'releaseBeforeCommit',
    [
      'const trx = await knex.transaction();',
      ACQUIRE,
      "await trx('wallets').insert({ id });",
      'await lock.release();',
      'await trx.commit();',
    ],
    'await trx.commit();\n  await lock.release();',
  ],
])('suggests a fix for %s', async (messageId, lines, expected) => {
  expect(await planFor(messageId, lines)).toMatchObject({
    kind: 'unsafe',
    files: [{ after: expect.stringContaining(expected) as string }],
  });
});

test.each([
  [
    'an async forEach',
    'unawaitedWork',
    [ACQUIRE, 'amount.forEach(async (part) => { await mail.send(part); });', 'await lock.release();'],
  ],
  [
    'a timer',
    'unawaitedWork',
    [ACQUIRE, 'setTimeout(async () => { await mail.send(); }, 10);', 'await lock.release();'],
  ],
  [
    'a query with a callback',
    'unawaitedWork',
    [
      ACQUIRE,
      "pool.query('UPDATE wallets SET amount = 0', (error) => console.log(error));",
      'await lock.release();',
    ],
  ],
  [
    'a catch that would swallow the throw',
    'leavesLocked',
    [
      ACQUIRE,
      'if (!amount) throw new Error();',
      'try { await mail.send(); } catch {} finally { await lock.release(); }',
    ],
  ],
  [
    'a name that the try declares again',
    'leavesLocked',
    [
      ACQUIRE,
      'if (!amount) return;',
      'try { const amount = 1; await mail.send(amount); } finally { await lock.release(); }',
    ],
  ],
  [
    'a variable that is read after the release',
    'throwsLocked',
    [ACQUIRE, 'const sent = await mail.send();', 'await lock.release();', 'console.log(sent);'],
  ],
  [
    'a second release',
    'throwsLocked',
    [ACQUIRE, 'if (!amount) return lock.release();', 'await mail.send();', 'await lock.release();'],
  ],
  [
    'a key that needs the transaction',
    'releaseBeforeCommit',
    ['await prisma.$transaction((tx) => locks.withLock(key + tx.name, () => tx.wallet.create({ id })));'],
  ],
])('declines %s', async (_, messageId, lines) => {
  expect(await planFor(messageId, lines)).toMatchObject({ kind: 'declined' });
});
