/** A release that a failure skips is reported at the acquire, however a request waits for the lock or gives up. */
import { expectReports } from './support.ts';

const LEAKS = '// ! throwsLocked';

const program = (acquire: string, more = ''): string => `
  const token = randomUUID();
  const attempt = (id) => redis.set('wallet:lock:' + id, token, 'PX', 8000, 'NX');
  const release = (id) => redis.eval(UNLOCK, 1, 'wallet:lock:' + id, token);
  export async function pay(id) {
    ${acquire}
    await wallets.charge(id);
    await release(id);
  }
  ${more}`;

const GIVES_UP = `if (!(await attempt(id))) return; ${LEAKS}`;

expectReports('require-release', {
  'a loop': program(`while (!(await attempt(id))) await sleep(50); ${LEAKS}`),
  'a helper with a deadline': program(
    `await obtain(id); ${LEAKS}`,
    `async function obtain(id) {
      for (const end = Date.now() + 900; Date.now() < end; await sleep(50)) if (await attempt(id)) return;
      throw new Error('busy');
    }`,
  ),
  recursion: program(`if (!(await attempt(id))) return sleep(50).then(() => pay(id)); ${LEAKS}`),
  'polling for the key': program(`if (!(await attempt(id))) { ${LEAKS}
      while (await redis.exists('wallet:lock:' + id)) await sleep(50);
      return;
    }`),
  'a retry library': program(
    `await pRetry(async () => { if (!(await attempt(id))) throw new Error('busy'); }); ${LEAKS}`,
  ),
  'another function that waits': program(
    GIVES_UP,
    `export async function refund(id) {
      while (!(await attempt(id))) await sleep(50);
      try { await wallets.refund(id); } finally { await release(id); }
    }`,
  ),
  'a request that gives up': program(GIVES_UP),
  'a job at intervals': program(GIVES_UP, 'export const start = () => setInterval(() => pay(1), 1000);'),
  'a job in a loop': program(
    GIVES_UP,
    'export async function poll() { while (await wallets.isOpen()) { await pay(1); await sleep(1000); } }',
  ),
});
