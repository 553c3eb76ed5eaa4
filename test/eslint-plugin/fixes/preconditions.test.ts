/** What has to be shown before a fix counts as safe: the type of the value, the types of the edit, and who else sees the key. */
import { describe, expect, test } from 'vitest';
import { fixProject, type Files } from './fix-project.js';

const IOREDIS = "import { Redis } from 'ioredis';\nconst redis = new Redis();\n";
const UPSTASH = "import { Redis } from '@upstash/redis';\nconst redis = Redis.fromEnv();\n";
const NODE_REDIS = "import { createClient } from 'redis';\nconst redis = createClient();\n";

const section = ({
  head = IOREDIS,
  parameters = 'id',
  key = '`invoice:${id}:busy`',
  before = '',
  value = "'yes'",
  options = "'EX', 20, 'NX'",
  release = 'await redis.del(key);',
} = {}): string => `${head}
export async function bill(${parameters}) {
  const key = ${key};
  ${before}
  if (!(await redis.set(key, ${value}, ${options}))) return;
  try {
    await charge(id);
  } finally {
    ${release}
  }
}
`;

const HELPERS = `${IOREDIS}export class Gate {
  async enter(id: string): Promise<boolean> {
    return (await redis.set(\`gate:lock:\${id}\`, '1', 'EX', 20, 'NX')) === 'OK';
  }
  async leave(id: string): Promise<void> {
    await redis.del(\`gate:lock:\${id}\`);
  }
}
`;
const caller = (
  opening = 'if (!(await gate.enter(id))) return;',
): string => `import { Gate } from './gate.js';
export async function bill(gate: Gate, id: string, alreadyApproved: boolean) {
  ${opening}
  try {
    await charge(id);
  } finally {
    await gate.leave(id);
  }
}
`;

async function fixAll(files: Files): Promise<Files> {
  const fixed = await fixProject(files);
  expect(fixed.applied).not.toEqual([]);
  expect(fixed.left).toEqual([]);
  return fixed.files;
}

async function findObstacle(files: Files): Promise<string | undefined> {
  const { applied, left } = await fixProject(files);
  const fix = left[0]?.fix;
  expect(applied).toEqual([]);
  return (fix?.kind === 'declined' ? fix.message : fix?.changes[0])?.en;
}

describe('the stored value', () => {
  test.each([
    ['random bytes', "import { randomBytes } from 'node:crypto';", 'randomBytes(8)'],
    ['an object with toString', "import { ObjectId } from 'mongodb';", 'new ObjectId()'],
    ['the result of an unknown package', "import { randomId } from 'ids';", 'randomId()'],
  ])('is replaced by a token if it is %s', async (_, head, made) => {
    const code = section({ head: IOREDIS + head, before: `const nonce = ${made};`, value: 'nonce' });
    expect((await fixAll({ 'bill.js': code }))['bill.js']).toContain('releaseLease(redis, key, token)');
  });

  test.each(['crypto.randomUUID()', 'Math.random()'])('stays if it is %s', async (made) => {
    const code = section({ before: `const nonce = ${made};`, value: 'nonce' });
    expect((await fixAll({ 'bill.ts': code }))['bill.ts']).toContain('releaseLease(redis, key, nonce)');
  });

  test.each([
    ['a blind DEL', 'await redis.del(key);'],
    [
      'a comparison of one field',
      'const seen = await redis.get(key);\nif (seen?.by === entry.by) await redis.del(key);',
    ],
  ])('rules a fix out if the client serialises it, with %s', async (_, release) => {
    const before = 'const entry = { by: crypto.randomUUID() };';
    const code = section({ head: UPSTASH, before, value: 'entry', options: '{ nx: true, ex: 20 }', release });
    expect(await findObstacle({ 'bill.ts': code })).toMatch(/value of the lock/);
  });

  test('is not compared as text if it is bytes', async () => {
    const { files } = await fixProject({
      'bill.js': section({
        head: `${IOREDIS}import { randomBytes } from 'node:crypto';`,
        before: 'const nonce = randomBytes(8);',
        value: 'nonce',
        release: 'if ((await redis.get(key)) === nonce.toString()) await redis.del(key);',
      }),
    });
    expect(files['bill.js']).not.toMatch(/releaseLease\(.*nonce/);
  });
});

describe('the edit compiles', () => {
  test.each([
    ['text', 'seconds: string', IOREDIS, "'EX', seconds, 'NX'", 'ttlMs: Number(seconds) * 1000'],
    ['a number', 'seconds: number', IOREDIS, "'EX', seconds, 'NX'", 'ttlMs: seconds * 1000'],
    ['optional', 'seconds?: number', NODE_REDIS, '{ NX: true, EX: seconds }', '{ NX: true, EX: seconds }'],
    ['of an unknown type', 'plan: Plan', IOREDIS, "'EX', plan.seconds, 'NX'", "'EX', plan.seconds, 'NX'"],
  ])('with a TTL that is %s', async (_, parameter, head, options, expected) => {
    const code = section({ head, parameters: `id: string, ${parameter}`, options });
    expect((await fixAll({ 'bill.ts': code }))['bill.ts']).toContain(expected);
  });

  test('with a key that may be a Buffer', async () => {
    const code = section({ parameters: 'id: string | Buffer', key: 'id' });
    expect((await fixAll({ 'bill.ts': code }))['bill.ts']).toContain('redis.eval(');
  });

  test.each([
    ['boolean', 'true'],
    ["'on' | 'off'", "'on'"],
  ])('or is declined if a wrapper takes %s', async (type, value) => {
    const store = `${IOREDIS}class Store {
  setNx(key: string, value: ${type}) { return redis.set(key, value, 'EX', 20, 'NX'); }
  async del(key: string) { await redis.del(key); }
}
const store = new Store();`;
    const code = section({ head: store, release: 'await store.del(key);' }).replace(
      /redis.set\(key, 'yes'.*'NX'\)/,
      `store.setNx(key, ${value})`,
    );
    expect(await findObstacle({ 'bill.ts': code })).toContain('has to be a string first (line 4)');
  });

  test('beside a fake of the helper, which keeps its result', async () => {
    const files = await fixAll({
      'gate.ts': HELPERS,
      'bill.ts': caller(),
      'bill.test.ts':
        "import { bill } from './bill.js';\nbill({ enter: async () => true, leave: async () => {} }, '1', false);\n",
    });
    expect(files['gate.ts']).toContain('enter(id: string, token: string): Promise<boolean>');
  });
});

describe('a request that works without the lock', () => {
  test.each([
    ['skips the acquire', 'if (!alreadyApproved) {\nif (!(await gate.enter(id))) return;\n}'],
    ['skips it by a setting', 'if (!process.env.OVERRIDE && !(await gate.enter(id))) return;'],
    ['ignores a refusal', 'const inside = await gate.enter(id);\nif (!inside && !alreadyApproved) return;'],
    ['goes on after a refusal', 'if (!(await gate.enter(id))) {\nif (!alreadyApproved) return;\n}'],
  ])('rules a safe fix out if it %s', async (_, opening) => {
    expect(await findObstacle({ 'gate.ts': HELPERS, 'bill.ts': caller(opening) })).toContain(
      'no longer clears',
    );
  });

  test('is harmless if it has no client', async () => {
    const gate = HELPERS.replace(
      '    return (',
      "    if (redis.status !== 'ready') return true;\n    return (",
    );
    await fixAll({ 'gate.ts': gate, 'bill.ts': caller() });
  });
});

describe('other code that may see the key', () => {
  const beside = (code: string): Files => ({ 'bill.js': section(), 'other.js': `${IOREDIS}${code}\n` });

  test.each([
    ['a variable prefix', 'export const state = (type, id) => redis.get(`${type}:${id}:busy`);'],
    ['a variable suffix', "export const state = (id, field) => redis.get('invoice:' + id + ':' + field);"],
    [
      'a function that is named like a wrapper',
      'export const get = (id) => redis.get(`invoice:${id}:busy`);',
    ],
    [
      'a function that is named like a logger',
      'async function logState(key) { print(await redis.get(key)); }\nexport function show(id) { logState(`invoice:${id}:busy`); }',
    ],
    [
      'a scan whose prefix is passed in',
      "const all = async (type) => redis.mget(await redis.keys(`${type}:*`));\nexport const states = () => all('invoice');",
    ],
  ])('is named if it reads through %s', async (_, code) => {
    expect(await findObstacle(beside(code))).toContain('other.js:3');
  });

  test.each([
    ['a shorter key', 'export const total = (id) => redis.get(`invoice:${id}`);'],
    ['only whether it exists', 'export const isBusy = (type, id) => redis.exists(`${type}:${id}:busy`);'],
    [
      'another prefix in every call',
      "const state = (type, id) => redis.get(`${type}:${id}:busy`);\nexport const show = (id) => state('refund', id);",
    ],
  ])('is no obstacle if it reads %s', async (_, code) => {
    await fixAll(beside(code));
  });

  test('sees no waiting queue if it counts keys', async () => {
    const files = await fixAll(
      beside('export const count = async (glob) => (await redis.keys(glob)).length;'),
    );
    expect(files['bill.js']).toContain("redis.set(key, token, 'EX', 20, 'NX')");
  });
});

test('a lock that only expires gets no throw, which would hit its own last holder', async () => {
  const { applied } = await fixProject(
    {
      'poll.js': `${IOREDIS}const tryLock = async () => (await redis.set('poll:lock', '1', 'EX', 5, 'NX')) === 'OK';
export async function fetchAll() {
  if (await tryLock()) await download();
}
export async function storeAll() {
  await tryLock();
  await upload();
}
`,
    },
    true,
  );
  expect(applied).toEqual([]);
});
