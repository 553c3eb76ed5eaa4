/** A lock that is renewed during its work is not meant to expire, and a leader that never resigns gives its lock to nobody. */
import { describe } from 'vitest';
import type { Files } from '../../support/project.ts';
import { judgeEach, START } from './judge.ts';

const HEAD = `${START}const RENEW = "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('pexpire', KEYS[1], 8000) end return 0";`;

describe.each([
  [
    'a timer',
    (release: string) => `const stop = new AbortController();
  const timer = setInterval(async () => { if (!(await redis.eval(RENEW, 1, key, token).catch(() => 0))) stop.abort(); }, 2000);
  try { await load(id, stop.signal); } finally { clearInterval(timer); ${release} }`,
  ],
  [
    'its loop',
    (release: string) => `try {
    for (const crate of crates) { if (!(await redis.eval(RENEW, 1, key, token))) throw new Error('lost'); await load(crate); }
  } finally { ${release} }`,
  ],
])('a lock that %s renews', (_, work) => {
  const ship = (release: string): Files => ({
    'ship.js': `${HEAD}
export async function ship(id, crates) {
  const key = 'dock:lock:' + id, token = crypto.randomUUID();
  if (!(await redis.set(key, token, 'PX', 8000, 'NX'))) return;
  ${work(release)}
}`,
  });
  judgeEach({
    'needs a release': [ship(''), /^wrong;.* exits refuted by neverReleased ship.js:6/],
    'passes with one': [
      ship("if (!(await redis.eval(UNLOCK, 1, key, token))) console.warn('lost');"),
      /^pass/,
    ],
    'may be released by unread code that gets its token': [
      ship('await finish(key, token);'),
      /^pass; releases assumes callerReleases/,
    ],
    'may be released by another file': [
      {
        ...ship('await db.crates.update({ id, token });'),
        'arrive.js': `${START}
export async function arrive(id, token) {
  if (!(await redis.eval(UNLOCK, 1, 'dock:lock:' + id, token))) console.warn('lost');
}`,
      },
      /^pass(?!.*leftToExpire)/,
    ],
  });
});

describe('a leader that renews in one file', () => {
  const files: Files = {
    'me.js': "export const KEY = 'dock:leader';\nexport const ME = crypto.randomUUID();",
    'lead.js': `${HEAD}import { KEY, ME } from './me.js';
export function start() {
  setInterval(async () => {
    if ((await redis.set(KEY, ME, 'PX', 8000, 'NX')) || (await redis.eval(RENEW, 1, KEY, ME))) await schedule();
  }, 2000);
}`,
  };
  const resign = (release: string): Files => ({
    ...files,
    'resign.js': `${START}import { KEY, ME } from './me.js';\nexport async function resign() { ${release} }`,
  });
  judgeEach({
    'leaves its key to expire': [files, /^pass; releases assumes leftToExpire/],
    'passes if it resigns in another': [
      resign("if (!(await redis.eval(UNLOCK, 1, KEY, ME))) console.info('no leader');"),
      /^pass(?!.*leftToExpire)/,
    ],
  });
});

describe.each(['this.term', 'this.#term'])('a leader whose handle is in %s', (term) => {
  const leader = (member: string): Files => ({
    'leader.js': `${START}import Redlock from 'redlock'; const redlock = new Redlock([redis]);
export class Leader {
  ${term.slice('this.'.length)};
  start() { setInterval(() => this.tick(), 2000); }
  async tick() {
    try {
      if (${term}) await ${term}.extend(8000);
      else ${term} = await redlock.lock('dock:leader', 8000);
    } catch { ${term} = undefined; return; }
    await schedule();
  }
  ${member}
}`,
  });
  judgeEach({
    'leaves it to expire': [leader(''), /^pass; releases assumes leftToExpire/],
    'does not if it resigns': [
      leader(`async stop() { await ${term}?.unlock(); }`),
      /^pass(?!.*leftToExpire)/,
    ],
  });
});
