/** A watchdog in another file that only stops its own timer does not stop the work. */
import { describe } from 'vitest';
import type { Files } from '../../support/project.ts';
import { judgeEach, START } from './judge.ts';

const RENEW = `"if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('pexpire', KEYS[1], 8000) end return 0"`;
const STOP = `{
  console.debug('the watchdog stops');
  if (timer) {
    clearInterval(timer);
    console.debug('the watchdog has stopped');
  }
}`;

describe.each([
  ['a closure', '', `const stop = () => ${STOP};`],
  ['a function of the module', `function stop(timer) ${STOP}`, ''],
])('a timer that %s clears', (_, outer, inner) => {
  const section = (name: string): string => `export async function ${name}(id) {
  const work = new AbortController();
  const release = await acquire('${name}:lock:' + id, work);
  if (!release) return;
  try { await db.crates.update({ id }, { signal: work.signal }); } finally { await release(); }
}`;
  const ship = (onLoss: string): Files => ({
    'lock.js': `${START}${outer}
export async function acquire(key, work) {
  const token = crypto.randomUUID();
  if (!(await redis.set(key, token, 'PX', 8000, 'NX'))) return null;
  ${inner}
  const timer = setInterval(async () => {
    if (!(await redis.eval(${RENEW}, 1, key, token).catch(() => 0))) { stop(timer); ${onLoss} }
  }, 2000);
  return async () => {
    stop(timer);
    if (!(await redis.eval(UNLOCK, 1, key, token))) console.warn('lost');
  };
}
${section('yard')}`,
    'ship.js': `import { acquire } from './lock.js';\n${section('dock')}`,
  });
  judgeEach({
    'is no reaction to a lost lock': [ship("console.warn('lost');"), /^wrong/],
    'passes if the work is aborted too': [ship('work.abort();'), /^pass/],
  });
});
