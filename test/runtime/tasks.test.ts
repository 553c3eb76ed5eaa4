/** Each task of the runtime's README does on a real Redis what the page says. The Chinese page has the same code. */
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { beforeEach, expect, test } from 'vitest';
import { checkJson, LINTER, project } from '../support/hosts/command-line.ts';
import { buildProject } from '../support/project.ts';
import { ownRedis } from '../support/redis.ts';
import { readPage } from './pages/page.ts';

const { server, redis } = await ownRedis();
const examples = readPage('runtime/README.md').blocks.map(({ code }) => code);
const [setUp = '', run = '', skip = '', wait = '', byToken = '', shutDown = ''] = examples;

beforeEach(() => redis.flushall());

/** Runs the page's set-up and then the program, in a process of its own. Returns what the program passes to `show`. */
async function runProgram(program: string): Promise<unknown> {
  using folder = buildProject(
    {
      'task.mts': `${setUp.replace('new Redis()', `new Redis(${JSON.stringify(server.url)})`)}
const id = 7;
const show = (value) => console.log(JSON.stringify(value));
${program}
redis.disconnect();`,
    },
    { inRepository: true },
  );
  const args = ['--conditions=lockproof-source', folder.at('task.mts')];
  return JSON.parse((await promisify(execFile)(process.execPath, args)).stdout);
}

test('run under a lock: returns the result and releases, or throws if the lock is busy', async () => {
  const program = `${run} show(items);`;
  expect([await runProgram(program), await runProgram(program)]).toEqual([1, 2]);
  expect(await redis.keys('*')).toEqual(['cart:7']);
  await redis.set('cart:lock:7', 'other');
  await expect(runProgram(program)).rejects.toThrow('LockBusyError');
});

test('skip if it is busy: a second call does no work, while the first is renewed', async () => {
  const outcome = await runProgram(`import { subscribe } from 'node:diagnostics_channel';
${skip}
let runs = 0;
async function work() {
  runs += 1;
  await sendDigest();
  await new Promise((renewed) => subscribe('lockproof:renewed', renewed));
}
await sendDigest();
show({ runs, left: await redis.exists('digest:lock') });`);
  expect(outcome).toEqual({ runs: 1, left: 0 });
});

test('wait for a lock: works after the holder has released, or throws', async () => {
  const steps = await runProgram(`const steps = [];
const work = async () => void steps.push('works');
const held = await locks.acquire('order:lock:7');
const waiter = (async () => { ${wait} })();
await redis.ping();
steps.push('releases');
await held.release();
await waiter;
show(steps);`);
  expect(steps).toEqual(['releases', 'works']);
  await redis.set('order:lock:7', 'other');
  await expect(runProgram(wait)).rejects.toThrow('LockBusyError');
});

test('release by a stored token: works in another process, and spares the next holder', async () => {
  const reserve = `${byToken} show(await reserve('A1'));`;
  const cancel = `${byToken} show(await cancel('A1', ${JSON.stringify(await runProgram(reserve))}));`;
  expect(await runProgram(cancel)).toBe(true);
  const next = await runProgram(reserve);
  expect(await runProgram(cancel)).toBe(false);
  expect(await redis.get('seat:lock:A1')).toBe(next);
});

test('shut down: aborts the signal at once, and lets work that checks its lease finish', async () => {
  const outcome = await runProgram(`import { once } from 'node:events';
const started = Promise.withResolvers();
const job = locks.withLock('job:lock', async (lease) => {
  started.resolve();
  await once(lease.signal, 'abort');
  lease.throwIfLost();
  return redis.set('job', 'done');
});
await started.promise;
${shutDown}
show(await job);`);
  expect(outcome).toBe('OK');
  expect(await redis.keys('*')).toEqual(['job']);
});

test('check reports none of them', async () => {
  const tasks = `${examples.join('\n')}export { sendDigest, reserve, cancel };`;
  const { findings, locks } = await checkJson(project([...LINTER, 'lockproof'], { 'tasks.ts': tasks }));
  expect(findings).toEqual([]);
  expect(locks.map(({ verdict }) => verdict)).toEqual(['pass', 'pass', 'pass', 'pass']);
});
