/** A `return` that hands the lock to a caller is no leak, if the project's callers release it. */
import { describe } from 'vitest';
import type { Files } from '../../support/project.ts';
import { reportsEach, START } from './judge.ts';

const GUARDED = 'try { return await work(); } finally { await this.unlock(); }';

const mutex = (exit: string, caller = '', rest = GUARDED): Files => ({
  'mutex.js': `${START}export class Mutex {
  constructor(id) { this.key = 'dock:lock:' + id; this.token = crypto.randomUUID(); }
  async lock(work, options = {}) {
    if (!(await redis.set(this.key, this.token, 'PX', 8000, 'NX'))) return false;
    ${exit}
    ${rest}
  }
  async unlock() { if (!(await redis.eval(UNLOCK, 1, this.key, this.token))) console.warn('lost'); }
}`,
  'ship.js': `import { Mutex } from './mutex.js';
export const ship = (id) => new Mutex(id).lock(() => load(id));
${caller}`,
});

const calling = (given: string, work: string): string =>
  `export async function survey(id) { const mutex = new Mutex(id); if (!(await mutex.lock(${given}))) return; ${work} }`;
const RELEASES = 'try { await inspect(id); } finally { await mutex.unlock(); }';
const FORGETS = 'await inspect(id);';

describe.each([
  'if (!work) return true;',
  "if (typeof work !== 'function') return true;",
  'if (work === undefined) { return true; }',
])('%s', (exit) => {
  reportsEach({
    'hands the lock to a caller that releases it': [mutex(exit, calling('', RELEASES)), []],
    'is no leak while no caller takes it': [mutex(exit), []],
    'leaks if its only caller forgets the release': [
      mutex(exit, calling('', FORGETS)),
      ['leavesLocked', 'neverReleased'],
    ],
    'does not excuse a failure of the work': [
      mutex(exit, calling('', RELEASES), 'await work(); await this.unlock(); return true;'),
      ['throwsLocked'],
    ],
  });
});

describe('a return that an option chooses', () => {
  const EXIT = 'if (options.manual) return true;';
  const GIVEN = 'null, { manual: true }';
  reportsEach({
    'hands the lock to a caller that releases it': [mutex(EXIT, calling(GIVEN, RELEASES)), []],
    'leaks if that caller does not': [
      mutex(EXIT, calling(GIVEN, FORGETS)),
      ['leavesLocked', 'neverReleased'],
    ],
    'leaks if no caller shows what it is for': [mutex(EXIT), ['leavesLocked']],
  });
});

reportsEach({
  'a wrapper that keeps its token to itself hands nothing over': [
    {
      'mutex.js': `${START}export async function withLock(id, work) {
  const key = 'dock:lock:' + id, token = crypto.randomUUID();
  if (!(await redis.set(key, token, 'PX', 8000, 'NX'))) return false;
  if (!work) return true;
  try { return await work(); } finally { if (!(await redis.eval(UNLOCK, 1, key, token))) console.warn('lost'); }
}`,
    },
    ['leavesLocked'],
  ],
});
