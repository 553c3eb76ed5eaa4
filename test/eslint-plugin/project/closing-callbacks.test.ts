/** A callback that works and then releases has exits of its own. */
import { describe, expect, test } from 'vitest';
import { setUp } from '../../support/hosts/api.ts';
import type { Files } from '../../support/project.ts';
import { HELPERS, judgeEach, START } from './judge.ts';

const FREE = 'await free(key, token);';

describe.each([
  ['an option', 'return crane.start({ onDone: async (crate) => { BODY } });'],
  ['a method', 'crane.start({ async finished(crate) { BODY } });'],
  ['a named function', 'async function finish(crate) { BODY } crane.start(id, finish);'],
  ['a listener', "crane.start(id).once('done', async (crate) => { BODY });"],
])('%s that a library calls', (_, start) => {
  const ship = (body: string): Files => ({
    'ship.js': `import { crane, store } from 'harbour';
${HELPERS}export async function ship(id) {
  const key = 'dock:lock:' + id, token = crypto.randomUUID();
  if (!(await take(key, token))) return;
  ${start.replace('BODY', body)}
}`,
  });
  judgeEach({
    'leaks the lock if its work fails': [
      ship(`await store(crate); ${FREE}`),
      /exits refuted by throwsLocked/,
    ],
    'leaks the lock if it returns early': [
      ship(`if (crate.isEmpty) return; try { await store(crate); } finally { ${FREE} }`),
      /exits refuted by leavesLocked/,
    ],
    'is right with a `finally`': [
      ship(`try { await store(crate); } finally { ${FREE} }`),
      /^(?!wrong)(?!.*exits)/,
    ],
  });
});

const ANSWERS = `${START}export function take(key, done) {
  const token = crypto.randomUUID();
  redis.set(key, token, 'PX', 8000, 'NX', (error, reply) => {
    if (error || !reply) return done(error ?? new Error('busy'));
    done(null, token);
  });
}
export async function free(key, token) { if (!(await redis.eval(UNLOCK, 1, key, token))) console.warn('lost'); }
`;

const CALLER = `export function ship(id) {
  const key = 'dock:lock:' + id;
  take(key, async (error, token) => {
    if (error) return;
    await load(id);
    await free(key, token);
  });
}`;

test.each<[string, Files, number]>([
  ['in its file', { 'ship.js': ANSWERS + CALLER }, 10],
  [
    'in another file',
    { 'locks.js': ANSWERS, 'ship.js': `import { take, free } from './locks.js';\n${CALLER}` },
    1,
  ],
])("a leak in the callback of a helper %s names the caller's lines", async (_, files, above) => {
  const { findings } = await setUp(files).summarize('ship.js');
  expect(findings.map(({ line, message }) => [line, message.split(' is skipped')[0]])).toEqual([
    [above + 3, `If line ${above + 5} throws, the release of \`dock:lock:*\` on line ${above + 6}`],
  ]);
});
