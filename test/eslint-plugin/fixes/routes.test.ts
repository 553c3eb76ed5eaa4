/** The token's way through less common code, and what the fix leaves behind. */
import { expect, test } from 'vitest';
import { fixProject, manifest } from './fix-project.js';

const CLIENT = "import { Redis } from 'ioredis';\nconst redis = new Redis();\n";
const RESERVE = "await redis.set(key, owner, 'EX', 20, 'NX')";
const section = (release: string, { head = '', busy = 'return;' } = {}): string => `${CLIENT}${head}
export async function print(job) {
  const key = \`printer:lock:\${job}\`;
  const owner = crypto.randomUUID();
  if (!(${RESERVE})) ${busy}
  try {
    await spool(job);
  } finally {
    ${release}
  }
}
`;

test.each([
  [
    'a key named in another script',
    section('await redis.del(key);').replaceAll('key', 'ключ').replace('owner,', "'1',"),
    'tryAcquireLease(redis, ключ,',
  ],
  ['a list of one key', section('await redis.del([key]);'), 'await releaseLease(redis, key, owner);'],
  [
    'a check that lets a missing key pass',
    section(
      'const seen = await redis.get(key);\n    if (seen === null || seen === owner) await redis.del(key);',
    ),
    '} finally {\n    await releaseLease(redis, key, owner);\n  }',
  ],
  [
    'a holder that is only logged',
    section('await redis.del(key);', {
      busy: "{\n    console.info('busy', await redis.get(key));\n    return;\n  }",
    }).replace('crypto.randomUUID()', 'process.pid'),
    '`${process.pid}:${',
  ],
  [
    'a value from a call with side effects',
    section('await redis.del(key);', { head: "import { nextId } from 'ids';" })
      .replace('  const owner = crypto.randomUUID();\n', '')
      .replace('owner', 'nextId()'),
    'const token = `${nextId()}:${randomUUID()}`;',
  ],
  [
    'a value that is made once for all calls of a returned function',
    `${CLIENT}export function serialise(key, task) {
  const owner = crypto.randomUUID();
  return async function () {
    if (!(${RESERVE})) return;
    try {
      await task();
    } finally {
      await redis.del(key);
    }
  };
}
`,
    'return async function () {\n    const token = ',
  ],
  [
    'an arrow function without a block',
    `${CLIENT}const take = (job) => redis.set('printer:lock:' + job, 'x', 'EX', 20, 'NX');
const free = (job) => redis.del('printer:lock:' + job);
export const print = (job) => take(job).then((ok) => ok && spool(job).finally(() => free(job)));
`,
    '(job) => {\n  const token = randomUUID();\n  return take(job, token)',
  ],
  [
    'a key that comes back in the result',
    `${CLIENT}async function reserve(job) {
  const key = \`printer:lock:\${job}\`;
  if (await redis.set(key, 'x', 'EX', 20, 'NX')) return { ok: true, key };
  return { ok: false, key };
}
async function unlock(key) {
  await redis.del(key);
}
export async function print(job) {
  const slot = await reserve(job);
  if (!slot.ok) return;
  try {
    await spool(job);
  } finally {
    await unlock(slot.key);
  }
}
`,
    'await unlock(slot.key, token);',
  ],
  [
    'a wrapper that stores JSON',
    section('await store.remove(key);', {
      head: `class Store {
  setNx(name, data) { return redis.set(name, JSON.stringify(data), 'EX', 20, 'NX'); }
  async remove(name) { await redis.del(name); }
}
const store = new Store();`,
    }).replace(RESERVE, 'await store.setNx(key, 1)'),
    'releaseLease(redis, key, JSON.stringify(token))',
  ],
])('a safe fix copes with %s', async (_, code, expected) => {
  const { files, left } = await fixProject({ 'print.js': code });
  expect(left).toEqual([]);
  expect(files['print.js']).toContain(expected);
});

test.each([
  [
    'another level of a known package',
    "import pino from 'pino';\nconst appLog = pino();\nappLog.info('up');",
    'appLog.warn(`Lock',
  ],
  [
    'fields before the message',
    "import { logger } from 'telemetry';\nlogger.warn({ port: 1 }, 'up');",
    'logger.warn({}, `Lock',
  ],
  ['no other level than error', "import { log } from 'telemetry';\nlog.error('down');", 'log.error(`Lock'],
])("a warning goes to the file's logger, which shows %s", async (_, head, expected) => {
  const code = section('await redis.del(key);', { head });
  const { files } = await fixProject({ 'package.json': manifest(false), 'print.js': code });
  expect(files['print.js']).toContain(expected);
});

test('an acquire that is tested without await gets a suggestion', async () => {
  const code = section('await redis.del(key);').replace(`(${RESERVE})`, RESERVE.replace('await ', ''));
  const { applied } = await fixProject({ 'package.json': manifest(false), 'print.js': code }, true);
  expect(applied[0]).toMatchObject({ id: 'awaitAcquire', kind: 'unsafe' });
  expect(applied[0]?.files[0]?.after).toContain(`if (!(${RESERVE})) return;`);
});

test('a release that the work may send before finally does is not safe', async () => {
  const code = section('await done();')
    .replace('  try {', '  const done = () => redis.del(key);\n  try {')
    .replace('print(job)', 'print(job, task)')
    .replace('spool(job)', 'task(done)');
  const { applied, left } = await fixProject({ 'print.js': code });
  const fix = left[0]?.fix;
  expect(applied).toEqual([]);
  expect(fix?.kind === 'unsafe' && fix.changes[0]?.en).toContain('a second time');
});

test('the declared type of an object changes with its methods, unless a second object has it', async () => {
  const code = `${CLIENT}interface Door {
  lock(room: string): Promise<boolean>;
  unlock: (room: string) => Promise<void>;
}
const door: Door = {
  lock: async (room) => (await redis.set('door:lock:' + room, 'x', 'EX', 20, 'NX')) === 'OK',
  async unlock(room) {
    await redis.del('door:lock:' + room);
  },
};
export async function clean(room: string) {
  if (!(await door.lock(room))) return;
  try {
    await sweep(room);
  } finally {
    await door.unlock(room);
  }
}
`;
  const { files } = await fixProject({ 'door.ts': code });
  expect(files['door.ts']).toContain('unlock: (room: string, token: string) => Promise<void>;');
  const second = 'export const open: Door = { lock: async () => true, unlock: async () => {} };\n';
  expect((await fixProject({ 'door.ts': code + second })).applied).toEqual([]);
});

test('an override passes the token to its base method, and one that replaces it rules a fix out', async () => {
  const base = `${CLIENT}export class Task {
  async lock(id: string) {
    return (await redis.set('task:lock:' + id, 'x', 'EX', 20, 'NX')) === 'OK';
  }
  async unlock(id: string) {
    await redis.del('task:lock:' + id);
  }
  async run(id: string) {
    if (!(await this.lock(id))) return;
    try {
      await perform(id);
    } finally {
      await this.unlock(id);
    }
  }
}
`;
  const subclass = (body: string): string =>
    `import { Task } from './task.js';\nexport class Timed extends Task {\n  override async unlock(id: string) {\n    ${body}\n  }\n}\n`;
  const { files } = await fixProject({ 'task.ts': base, 'timed.ts': subclass('await super.unlock(id);') });
  expect(files['timed.ts']).toContain(
    'unlock(id: string, token: string) {\n    await super.unlock(id, token);',
  );
  expect((await fixProject({ 'task.ts': base, 'timed.ts': subclass('stop(id);') })).applied).toEqual([]);
});
