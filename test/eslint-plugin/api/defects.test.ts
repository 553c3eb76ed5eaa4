/** One entry per defect, at the place to change, and one record per lock. */
import { basename, join } from 'node:path';
import { createProject, groupDefects, type Defect, type Lock } from 'eslint-plugin-lockproof/project';
import { expect, test } from 'vitest';
import { projectForTest } from '../../support/project.ts';

async function analyze(
  files: Readonly<Record<string, string>>,
): Promise<{ locks: Lock[]; defects: Defect[] }> {
  const { folder: root } = projectForTest({ '.git/HEAD': '', ...files });
  const project = createProject({ root });
  const summaries = [];
  for (const name of Object.keys(files)) summaries.push(await project.summarize(join(root, name)));
  const locks = await project.locks(summaries);
  return {
    locks,
    defects: groupDefects(
      summaries.flatMap(({ findings }) => findings),
      locks,
    ),
  };
}

const placesOf = (defects: readonly Defect[]): string[][] =>
  defects.map(({ findings }) => findings.map(({ path, line }) => `${basename(path)}:${line}`));

const CLIENT = "import { Redis } from 'ioredis';\nconst redis = new Redis();\n";
const HELPER = `${CLIENT}export const lock = (key) => redis.set(key, 'held', 'EX', 60, 'NX');
export const unlock = (key) => redis.del(key);
`;
const section = (name: string): string => `export async function ${name}(id, work) {
  const OWNER = 'cron';
  const key = 'report:lock:' + id;
  if (!(await redis.set(key, OWNER, 'EX', 60, 'NX'))) return;
  try { await work(); } finally { await redis.del(key); }
}
`;

test('two critical sections on one key are two defects, which name the pattern and the stored value', async () => {
  const { defects } = await analyze({ 'a.js': CLIENT + section('build') + section('mail') });
  expect(placesOf(defects)).toEqual([
    ['a.js:7', 'a.js:6'],
    ['a.js:13', 'a.js:12'],
  ]);
  expect(defects[0]?.findings.map(({ headline }) => headline)).toEqual([
    'This deletes `report:lock:*` without checking who owns it',
    "Every request stores the same value `'cron'` in `report:lock:*`",
  ]);
  expect(defects[0]?.findings[0].harm).toMatch(/^If request A outlives the .*\.$/);
});

test("a DEL of several keys is reported under the lock's pattern", async () => {
  const { defects } = await analyze({
    'a.js': `${CLIENT}export const draft = (id, text) => redis.set('seat:draft:' + id, text, 'EX', 60);
export async function reserve(id) {
  if (!(await redis.get('seat:draft:' + id))) return false;
  return (await redis.set('seat:lock:' + id, 1, 'EX', 8, 'NX')) === 'OK';
}
export const complete = (id) => redis.del('seat:draft:' + id, 'seat:lock:' + id);
export const releaseSeat = (id) => redis.del('seat:lock:' + id);
`,
  });
  const keys = defects.flatMap(({ findings }) => findings.map(({ keyPattern }) => keyPattern));
  expect(new Set(keys)).toEqual(new Set(['seat:lock:*']));
});

test('a fixed value and its blind DEL in another file are one defect', async () => {
  const { defects } = await analyze({
    'start.js': `${CLIENT}export const start = (id) => redis.set('seat:lock:' + id, 1, 'EX', 8, 'NX');\n`,
    'end.js': `${CLIENT}export const end = (id) => redis.del('seat:lock:' + id);\n`,
  });
  expect(placesOf(defects)).toEqual([['end.js:3', 'start.js:3']]);
});

test("a cooldown does not inherit its helper's defect, and the helper's id is the same in every checkout", async () => {
  const { locks, defects } = await analyze({
    'lib/lock.js': HELPER,
    'ping.js': `import { lock } from './lib/lock.js';
export async function ping(user, notify) {
  if (await lock('pinged:' + user)) await notify();
}
`,
  });
  expect(locks.filter(({ verdict }) => verdict === 'wrong').map(({ id }) => id)).toEqual([
    'lib/lock.js:4:32',
  ]);
  expect(defects).toMatchObject([{ callers: [] }]);
});

test.each(['loadOrExpire', 'loadAndDel'])(
  '%s, which holds a lock of its own, is not reported at its caller',
  async (name) => {
    const { defects } = await analyze({
      'cache.js': `${CLIENT}export const cache = {
  async ${name}(id, load) {
    if (!(await redis.set('fill:lock:' + id, 1, 'EX', 9, 'NX'))) return;
    try { await load(); } finally { await redis.del('fill:lock:' + id); }
  },
};
`,
      'page.js': `import { cache } from './cache.js';\n${CLIENT}export const show = (id, load) => cache.${name}(id, load);
export const visit = (id) => redis.set('seen:' + id, 1, 'EX', 9, 'NX');
`,
    });
    expect(placesOf(defects)).toEqual([['cache.js:6', 'cache.js:5']]);
  },
);

test('a lock that only `strict` would report names the rule', async () => {
  const text = `${CLIENT}export async function build(id, work) {
  if (!(await redis.set('report:lock:' + id, 'cron', 'EX', 60, 'NX'))) return;
  if (!(await work())) await redis.del('report:lock:' + id);
}`;
  const { locks } = await analyze({ 'a.js': text });
  const messages = locks.flatMap(({ gaps }) => gaps.map(({ message }) => message));
  expect(messages).toContainEqual(expect.stringContaining('`require-release`'));
  expect(messages).toContainEqual(expect.stringContaining('`no-blind-release`'));
});

test("`strict`'s advice on a token leaves a confirmed lock decided", async () => {
  const release = `if (!(await redis.eval("if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1]) end return 0", 1, key, OWNER))) console.warn('lost')`;
  const text = section('build')
    .replace("'cron'", 'Math.random().toString(36)')
    .replace('await redis.del(key)', release);
  expect((await analyze({ 'a.js': CLIENT + text })).locks).toMatchObject([{ verdict: 'pass', gaps: [] }]);
});

test('a renewal and a release that both ignore the loss of one lock are one defect', async () => {
  const script = (command: string): string =>
    `redis.eval("if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call(${command}) end return 0", 1, key, token)`;
  const { defects } = await analyze({
    'a.js': `${CLIENT}export async function run(id, work) {
  const key = 'job:lock:' + id, token = crypto.randomUUID();
  if (!(await redis.set(key, token, 'EX', 60, 'NX'))) return;
  const timer = setInterval(() => ${script("'expire', KEYS[1], 60")}.catch(console.warn), 9000);
  try { await work(); } finally { clearInterval(timer); await ${script("'del', KEYS[1]")}; }
}`,
  });
  expect(defects.map(({ findings }) => findings.map(({ messageId }) => messageId))).toEqual([
    ['droppedRenewal', 'uncheckedRelease'],
  ]);
});

test.each([
  ['the key', ''],
  ['`a:lock` or `b:lock`', "export const a = () => run('a:lock'), b = () => run('b:lock');"],
])('a lock with no single pattern is called %s, not by its variable', async (name, callers) => {
  const { defects } = await analyze({
    'a.js': `${CLIENT}export async function run(lockKey) {
  if (!(await redis.set(lockKey, crypto.randomUUID(), 'EX', 60, 'NX'))) return;
  try { await work(); } finally { await redis.del(lockKey); }
}
${callers}`,
  });
  expect(defects.map(({ findings }) => findings[0].headline)).toEqual([
    `This deletes ${name} without checking who owns it`,
  ]);
});

test('a release helper makes each lock of its own file wrong, and is one defect', async () => {
  const sections = ['build', 'mail'].map(
    (name) => `export async function ${name}(work) {
  if (!(await redis.set('${name}:lock', crypto.randomUUID(), 'EX', 60, 'NX'))) return;
  try { await work(); } finally { await unlock('${name}:lock'); }
}`,
  );
  const { locks, defects } = await analyze({
    'a.js': [CLIENT + 'const unlock = (key) => redis.del(key);', ...sections].join('\n'),
  });
  expect(locks.map(({ verdict }) => verdict)).toEqual(['wrong', 'wrong']);
  expect(defects).toMatchObject([
    {
      findings: [{ headline: 'This deletes `build:lock` or `mail:lock` without checking who owns it' }],
      callers: [{ line: 5 }, { line: 9 }],
    },
  ]);
});

test.each([
  ['redis.del(key)', ''],
  [`redis.eval("return redis.call('del', KEYS[1])", 1, key)`, "await drop('bill:note:' + id);"],
])(
  'of several calls of a helper that sends %s, the one with the key of the lock is reported',
  async (command, another) => {
    const { defects } = await analyze({
      'store.js': `${CLIENT}export const claim = (key, value) => redis.set(key, value, 'EX', 30, 'NX');
export async function remove(key) { await ${command}; }`,
      'bill.js': `import { claim as take, remove as drop } from './store.js';
export async function bill(id, charge) {
  if (!(await take('bill:lock:' + id, crypto.randomUUID()))) return;
  try { await drop('bill:draft:' + id); await charge(); ${another} }
  finally { await drop('bill:lock:' + id); }
}`,
    });
    expect(placesOf(defects)).toEqual([['bill.js:5']]);
  },
);
