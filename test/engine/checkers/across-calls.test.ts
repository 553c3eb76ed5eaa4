/** Defects that show only when an acquire is seen together with a distant release, listener or error handler. */
import { expect, test } from 'vitest';
import { expectMarked, judged, START } from './analyzed.ts';

const around = (release: string): string => `${START}
  export async function weigh(crate) {
    const key = 'lock:crate:' + crate, token = randomUUID();
    if (!(await redis.set(key, token, 'EX', 9, 'NX'))) return;
    try { return await scale.read(crate); } finally {
      ${release}
    }
  }`;

expectMarked(['otherKeyReleased'], {
  'the prefix is missing': around('await redis.eval(UNLOCK, 1, crate, token); // ! otherKeyReleased'),
  'the prefix is doubled': around("await redis.eval(UNLOCK, 1, 'lock:' + key, token); // ! otherKeyReleased"),
  'a DEL misspells the key': around("await redis.del('lock:crates:' + crate); // ! otherKeyReleased"),
  'a cache entry is cleared beside the release': around(
    "await redis.del(key); await redis.del('crate:' + crate);",
  ),
  'a wrapper may add the prefix': around('await lockCache.del(crate);'),
  'unread code builds the key': around('await redis.eval(UNLOCK, 1, keyOf(crate), token);'),
  'unread code may release': around("await giveBack(key); await redis.del('crate:' + crate);"),
});

expectMarked(['failingRelease'], {
  'nothing catches the error': around(
    'console.info(await redis.eval(UNLOCK, 1, key, token)); // ! failingRelease',
  ),
  'a worse defect of the call is reported instead': around('await redis.del(key);'),
  'a handler catches it': around(
    'console.info(await redis.eval(UNLOCK, 1, key, token).catch(console.warn));',
  ),
  'a try catches it': around(
    'try { console.info(await redis.eval(UNLOCK, 1, key, token)); } catch (error) { console.warn(error); }',
  ),
});

const onError = (handler: string, mark = ''): string => `${START}
  export async function lock(key, token, isLenient = true) {
    try { return (await redis.set(key, token, 'EX', 9, 'NX')) === 'OK'; } catch (error) { ${handler} } ${mark}
  }
  export const unlock = (key, token) => redis.eval(UNLOCK, 1, key, token);`;

expectMarked(['errorCountsAsAcquired'], {
  'an error returns true': onError('return true;', '// ! errorCountsAsAcquired'),
  'an error returns false': onError('return false;'),
  'an error has its own result': onError("return 'down';"),
  'the caller chooses': onError('if (!isLenient) throw error; return true;'),
  'a handler supplies the OK': around('await redis.del(key);').replace(
    "'NX'))) return;",
    "'NX').catch(() => 'OK'))) return; // ! errorCountsAsAcquired",
  ),
});

const JOB = `async (job) => {
  job.data.isHolder = !!(await redis.set('lock:feed', randomUUID(), 'EX', 9, 'NX'));
  if (job.data.isHolder) await pull();
  return job.data.isHolder;
}`;
const WORKER = `import { Worker } from 'bullmq'; ${START} const worker = new Worker('feed', ${JOB});`;

expectMarked(['releaseWithoutAcquire', 'lostRelease'], {
  'a refused job completes too': `${WORKER}
    worker.on('completed', () => redis.del('lock:feed')); // ! releaseWithoutAcquire`,
  'a refused job of Bull': `import Queue from 'bull'; ${START} const queue = new Queue('feed'); queue.process(${JOB});
    queue.on('completed', () => redis.del('lock:feed')); // ! releaseWithoutAcquire`,
  'the listener asks the result': `${WORKER} worker.on('completed', (_, held) => held && redis.del('lock:feed'));`,
  'the listener asks the job': `${WORKER} worker.on('completed', (done) => done.data.isHolder && redis.del('lock:feed'));`,
});

const claim = (seconds: number): string => `${START}
  export async function pay(id) {
    if (!(await redis.set('payment:' + id, 'open', 'EX', ${seconds}, 'NX'))) return;
    try { await redis.set('payment:' + id, await charge(id), 'EX', 86400); }
    catch (error) { await redis.del('payment:' + id); throw error; } }`;

expectMarked(['blindDelete', 'compareInClient'], {
  'a short claim is deleted on failure': `${claim(10)} // ! blindDelete`,
  'a long claim only deduplicates': claim(86_400),
  'one handler takes and ends a hold': `${START}
    export async function onMessage({ type, seat, guest }) {
      if (type === 'pick') return redis.set('seat:' + seat, guest, 'EX', 90, 'NX');
      if ((await redis.get('seat:' + seat)) === guest) await redis.del('seat:' + seat); // ! compareInClient
    }`,
  'commands in a pipeline over HTTP': `
    const post = async (all) => (await fetch(\`\${process.env.UPSTASH_URL}/pipeline\`, { body: JSON.stringify(all) })).json();
    export async function run() {
      const [{ result }] = await post([['SET', 'lock:run', '1', 'NX', 'EX', 9]]);
      if (result) try { await work(); } finally { await post([['DEL', 'lock:run']]); } // ! blindDelete
    }`,
});

const REDLOCK = "import Redlock from 'redlock'; const redlock = new Redlock([redis]);";

expectMarked(['leavesLocked', 'staleRead'], {
  'an exit behind a cache in memory': `${REDLOCK} import { cache } from 'memory';
    export async function load(id) {
      const lock = await redlock.acquire([id], 9000);
      if (cache.has(id)) return; // ! leavesLocked
      await fill(id);
      await lock.release();
    }`,
  'a record is decrypted before the lock': `${REDLOCK}
    export async function rotate(id) {
      const login = decrypt(await db('logins').where({ id }).first()); // ! staleRead
      await redlock.using([id], 9000, async () => {
        login.secret = await exchange(login.secret);
        await db('logins').where({ id }).update(encrypt(login));
      });
    }`,
});

test.each([
  [
    'mixedDialects',
    around('await redis.eval(UNLOCK, { keys: [key], arguments: [token] });').replace(
      'const redis = new Redis();',
      '',
    ),
  ],
  [
    'mixinNotFollowed',
    `${REDLOCK} export const Paying = (Base) => class extends Base { pay() { return redlock.using(['till'], 9000, () => this.total()); } };`,
  ],
])('a lock that cannot be judged says why: %s', (gap, code) => {
  expect(judged(code).bases.map(({ name }) => name)).toContain(gap);
});
