/** A general wrapper has no key of its own. Each caller's key is judged by itself, whatever a comment in the wrapper says. */
import { describe, expect, test } from 'vitest';
import type { Files } from '../../support/project.ts';
import { START } from './judge.ts';
import { setUp } from '../../support/hosts/api.ts';

const COMMENT = '\n// lockproof: not-a-lock\n';
const SET = "redis.set(key, value, 'EX', 30, 'NX')";
const DEL = 'export async function del(key) { await redis.del(key); }';

const job = (acquire: string, release = "del('cron:settle')"): string => `export async function settle(bank) {
  if (!(await ${acquire})) return;
  try { await bank.settle(); } finally { await ${release}; }
}`;

const withCaller = (store: string, caller: string): Files => ({
  'store.js': START + store,
  'job.js': `import * as store from './store.js'; import { del } from './store.js';\n${caller}`,
});

async function judge(files: Files): Promise<string[]> {
  const locks = await setUp(files).locks();
  return locks.map(({ verdict, keyPattern }) => `${verdict} ${keyPattern ?? 'any key'}`);
}

describe('`not-a-lock` in a general wrapper leaves the race of a caller', () => {
  const prefixed = (name: string, prefix: string): string =>
    `export async function ${name}(name, value) { const key = ${prefix} + name; ${COMMENT}return ${SET}; }
export async function del(name) { await redis.del(${prefix} + name); }`;
  const ACQUIRE = "store.setNx('cron:settle', 'running')";
  const PLAIN = `export async function setNx(key, value) { ${COMMENT}return ${SET}; }\n${DEL}`;

  test.each<[string, Files]>([
    ['above the command', withCaller(PLAIN, job(ACQUIRE))],
    ['in the same file', { 'job.js': `${START}${PLAIN}\n${job("setNx('cron:settle', 'running')")}` }],
    [
      'above an arrow function',
      withCaller(`${COMMENT}export const setNx = (key, value) => ${SET};\n${DEL}`, job(ACQUIRE)),
    ],
    [
      'above the DEL',
      withCaller(
        `export const setNx = (key, value) => ${SET};\nexport async function del(key) { ${COMMENT}await redis.del(key); }`,
        job(ACQUIRE),
      ),
    ],
    [
      'in a callback',
      withCaller(
        `import retry from 'p-retry'; export function setNx(key, value) { return retry(() => { ${COMMENT}return ${SET}; }); }\n${DEL}`,
        job(ACQUIRE),
      ),
    ],
    [
      'in an outer layer',
      withCaller(
        `const send = (key, value) => ${SET};\nexport function setNx(key, value) { ${COMMENT}return send(key, value); }\n${DEL}`,
        job(ACQUIRE),
      ),
    ],
    [
      'with the key as an option',
      withCaller(
        `export async function insert({ key, value }) { ${COMMENT}return ${SET}; }\n${DEL}`,
        job("store.insert({ key: 'cron:settle', value: 'running' })"),
      ),
    ],
    ['with a namespace', withCaller(prefixed('setNx', "'app:'"), job(ACQUIRE))],
    ['with an unknown namespace', withCaller(prefixed('setNx', 'process.env.APP'), job(ACQUIRE))],
    [
      'with a namespace and another name',
      withCaller(prefixed('claim', "'app:'"), job("store.claim('cron:settle', 'running')")),
    ],
    [
      'whose acquire and release are called from two files',
      {
        ...withCaller(PLAIN, "export const lockReport = (id) => store.setNx('report:lock:' + id, '1');"),
        'end.js':
          "import { del } from './store.js'; export const unlockReport = (id) => del('report:lock:' + id);",
      },
    ],
  ])('%s', async (_, files) => {
    const plain = Object.fromEntries(
      Object.entries(files).map(([name, text]) => [name, text.replace(COMMENT, '')]),
    );
    const wrong = (await judge(plain)).filter((lock) => lock.startsWith('wrong'));
    expect(wrong).toHaveLength(1);
    expect(await judge(files)).toEqual(wrong);
  });
});

describe('`not-a-lock` still covers', () => {
  const helper = (name: string, key: string): string =>
    `export async function ${name}(id) { const key = ${key}, value = '1'; ${COMMENT}return ${SET}; }\n${DEL}`;

  test.each<[string, Files]>([
    [
      'the callers of a function with a key of its own',
      withCaller(helper('remind', "'mail:' + id"), job('store.remind(bank.id)', "del('mail:' + bank.id)")),
    ],
    [
      'the callers of a marker',
      withCaller(helper('isFirst', "'seen:' + id"), job("store.isFirst('signup')", "del('seen:signup')")),
    ],
    [
      'a call of a general wrapper',
      withCaller(
        `export const setNx = (key, value) => ${SET};\n${DEL}`,
        job("store.setNx('cron:settle', 'running')").replace('\n', COMMENT),
      ),
    ],
    [
      'a wrapper without callers',
      { 'store.js': `${START}export function tryLock(key, value) { ${COMMENT}return ${SET}; }` },
    ],
  ])('%s', async (_, files) => {
    expect(await judge(files)).toEqual([]);
  });
});

describe('a general wrapper in a file that releases other locks', () => {
  const STORE = `export async function setNx(key, value) { return (await ${SET}) === 'OK'; }
export async function acquireLock(name, token) { return redis.set('lock:' + name, token, 'EX', 30, 'NX'); }
export async function releaseLock(name, token) { return redis.eval(UNLOCK, 1, 'lock:' + name, token); }`;
  const undecidedIn = async (files: Files) =>
    (await judge(files)).filter((lock) => lock.startsWith('undecided'));
  const MARKER =
    "export async function greet(id, mail) { if (await store.setNx('seen:' + id, '1')) await mail.send(id); }";

  test.each<[string, Files]>([
    ['takes a lock', withCaller(`${STORE}\n${DEL}`, job("store.setNx('cron:settle', 'running')"))],
    ['sets a marker', withCaller(STORE, MARKER)],
    ['stands in the same file', { 'store.js': `${START}${STORE}\n${MARKER.replace('store.', '')}` }],
  ])('is not undecided if its caller %s', async (_, files) => {
    expect(await undecidedIn(files)).toEqual([]);
  });

  test('leaves no gap in a right lock', async () => {
    const caller = `export async function settle(bank) {
  const token = crypto.randomUUID();
  if (!(await store.setNx('lock:settle', token))) return;
  try { await bank.settle(); } finally { if (!(await store.releaseLock('settle', token))) console.warn('lost'); }
}`;
    expect(await judge(withCaller(STORE, caller))).toContain('pass lock:settle');
  });

  test.each<[string, Files]>([
    ['it has no caller', { 'store.js': START + STORE }],
    ['it is passed on', withCaller(STORE, `${MARKER}\nregister(store.setNx);`)],
  ])('stays undecided if %s', async (_, files) => {
    expect(await undecidedIn(files)).toEqual(['undecided any key']);
  });
});

test("a key that may be a lock stays listed if its caller stands in the wrapper's file", async () => {
  const source = `import { createClient } from 'redis'; const client = createClient();
async function acquire(key) {
  const token = crypto.randomUUID();
  const reply = await client.sendCommand(['SET', key, token, 'NX', 'PX', '16000']);
  return { ok: reply === 'OK', key, token };
}
async function release({ key }) { if ((await client) === 0) console.warn('lost', key); }
export async function settle(id, bank) {
  const lock = await acquire('bank:lock:' + id);
  if (!lock.ok) return;
  try { await bank.settle(); } finally { await release(lock); }
}`;
  expect(await judge({ 'job.js': source })).toEqual(['undecided bank:lock:*']);
});
