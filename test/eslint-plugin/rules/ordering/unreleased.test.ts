/** Locks that stay held although their function has a release. */
import { describe, expect, test } from 'vitest';
import { setUp } from '../../../support/hosts/api.ts';
import { CLIENT } from '../../project/samples.ts';
import { expectReports } from './support.ts';

const ABANDONED = '// ! abandonedWait';

/** @param waiting the body of a function that returns once `take()` has succeeded */
const afterWaiting = (waiting: string): string => `
  const pause = (ms) => new Promise((resolve) => setTimeout(resolve, ms));
  async function enter(key, token) {
    const take = () => redis.set(key, token, 'PX', 30_000, 'NX');
    ${waiting}
  }
  export async function settle(id) {
    const key = 'wallet:lock:' + id, token = randomUUID();
    await enter(key, token);
    try { await wallets.charge(id); } finally { await redis.eval(UNLOCK, 1, key, token); }
  }`;

const polling = (onTimeout: string, marker = ''): string =>
  afterWaiting(`await new Promise((resolve, reject) => {
    const poll = setInterval(async () => {
      if (!(await take())) return;
      clearInterval(poll); clearTimeout(limit); resolve();
    }, 50);
    const limit = setTimeout(() => { ${onTimeout}; reject(new Error('busy')); }, 3000); ${marker}
  });`);

const racing = (loop: string, onTimeout = '', marker = ''): string =>
  afterWaiting(`let isOver = false;
    const controller = new AbortController(), deadline = Date.now() + 3000;
    const retry = async () => { ${loop} };
    const limit = new Promise((_, reject) => setTimeout(() => { ${onTimeout}; reject(new Error('busy')); }, 3000)); ${marker}
    await Promise.race([retry(), limit]);`);

const LOOP = 'while (!(await take())) await pause(50);';
const until = (condition: string): string =>
  `while (!(await take())) { await pause(50); if (${condition}) throw new Error('busy'); }`;

expectReports('require-release', {
  'an interval that the timeout leaves running': polling('', ABANDONED),
  'an interval that the timeout clears': polling('clearInterval(poll)'),
  'a loop that loses a race': racing(LOOP, '', ABANDONED),
  'a loop that reads the flag of the timeout': racing(until('isOver'), 'isOver = true'),
  'a loop that reads an abort signal': racing(until('controller.signal.aborted'), 'controller.abort()'),
  'a loop that reads the clock': racing(until('Date.now() > deadline')),
  'three attempts under a limit for a slow Redis': racing(
    `for (let i = 0; i < 3; i++) { if (await take()) return; await pause(50); } throw new Error('busy');`,
  ),
  'a late success that releases': racing(
    `${LOOP} if (isOver) await redis.eval(UNLOCK, 1, key, token);`,
    'isOver = true',
  ),
  'a loop that loses a race with an imported sleep': `import { setTimeout as sleep } from 'node:timers/promises';
    ${afterWaiting(`const retry = async () => { while (!(await take())) await sleep(50); return true; };
    if (!(await Promise.race([retry(), sleep(3000, false)]))) throw new Error('busy'); ${ABANDONED}`)}`,
  'a loop without a timeout': afterWaiting(LOOP),
  'a leader that starts up after a while, and goes on campaigning': `
    const me = randomUUID();
    let leads = false;
    async function campaign() {
      while (!(await redis.set('leader:lock', me, 'PX', 30_000, 'NX'))) await new Promise((go) => setTimeout(go, 50));
      leads = true;
    }
    export const start = () => Promise.race([campaign(), new Promise((go) => setTimeout(go, 3000))]);
    export const stop = () => redis.eval(UNLOCK, 1, 'leader:lock', me);`,
});

const TAKE = `const key = 'wallet:lock:' + id, token = randomUUID();
  if (!(await redis.set(key, token, 'PX', 30_000, 'NX'))) return;`;

expectReports('require-release', {
  'an early return behind a validation that collects its complaints': `
    function validate({ name, items, note }) {
      const errors = [];
      if (!name) errors.push('name');
      if (items.length > 50) errors.push('items');
      if (note && note.length > 200) errors.push('note');
      return errors;
    }
    export async function order(id, body) {
      if (validate(body).length > 0) return 400;
      ${TAKE}
      if (await wallets.isFrozen(id)) return 403; // ! leavesLocked
      await wallets.charge(id);
      await redis.eval(UNLOCK, 1, key, token);
    }`,
});

describe('a release helper that returns early without a token', () => {
  const locks = (release: string): string => `${CLIENT}
export async function enter(key) {
  const token = crypto.randomUUID();
  return (await redis.set(key, token, 'PX', 30_000, 'NX')) && token;
}
${release}`;

  const caller = (call: string): string => `import { enter, leave } from './locks.js';
export async function ship(id) {
  const key = 'parcel:lock:' + id, token = await enter(key);
  if (!token) return;
  try {
    if (await parcels.isSent(id)) return;
    await parcels.send(id);
  } finally { if (!(await ${call})) console.warn('lost'); }
}`;

  const GUARDED =
    'export async function leave(key, token) { if (!token) return 0; return redis.delifeq(key, token); }';
  const judge = (release: string, call: string): Promise<string[]> =>
    setUp({ 'locks.js': locks(release), 'ship.js': caller(call) }).findings('ship.js');

  test.each([
    [GUARDED, 'leave(key)'],
    [GUARDED, 'leave(key, undefined)'],
    ['export const leave = async (key, owner) => (owner ? redis.delifeq(key, owner) : 0);', 'leave(key)'],
  ])('%s is reported once at %s', async (release, call) => {
    expect(await judge(release, call)).toEqual(['8 otherValueCompared']);
  });

  test.each([
    [GUARDED, 'leave(key, token)'],
    [
      'export async function leave(key, token, log) { if (!token) return 0; log?.(key); return redis.delifeq(key, token); }',
      'leave(key, token)',
    ],
  ])('%s is right for %s', async (release, call) => {
    expect(await judge(release, call)).toEqual([]);
  });
});
