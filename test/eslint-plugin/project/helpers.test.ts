/** An imported helper is followed because of what it sends, whatever it is called. */
import { describe, expect, test } from 'vitest';
import { COMPARE } from './berths.ts';
import { setUp } from '../../support/hosts/api.ts';
import { CLIENT } from './samples.ts';

const ACQUIRE = "(id) { return (await redis.set(`dock:${id}`, '1', 'EX', 9, 'NX')) === 'OK'; }";
const RELEASE = '(id) { await redis.del(`dock:${id}`); }';
const helpers = (acquire: string, release: string): string =>
  `${CLIENT}export async function ${acquire}${ACQUIRE}\nexport async function ${release}${RELEASE}`;

describe.each([
  ['create', 'drop'],
  ['add', 'remove'],
  ['occupy', 'vacate'],
])('helpers named %s and %s', (acquire, release) => {
  const imports = `import { ${acquire}, ${release} } from './docks';\n`;

  test('are a wrong lock if their caller has no finally', async () => {
    const { locks } = setUp({
      'docks.ts': helpers(acquire, release),
      'load.ts': `${imports}export async function load(id) { if (!(await ${acquire}(id))) return; await lift(id); await ${release}(id); }`,
    });
    const [lock] = await locks();
    expect(lock?.findings.map(({ messageId }) => messageId)).toEqual(
      expect.arrayContaining(['fixedValue', 'blindDelete']),
    );
  });

  test('are a wrong lock as methods of an injected service', async () => {
    const { locks } = setUp({
      'docks.ts': `${CLIENT}export class Docks { async ${acquire}${ACQUIRE} async ${release}${RELEASE} }`,
      'load.ts': `import { Docks } from './docks';
        export class Crane {
          constructor(private docks: Docks) {}
          async load(id) { if (!(await this.docks.${acquire}(id))) return; try { await lift(id); } finally { await this.docks.${release}(id); } }
        }`,
    });
    expect(await locks()).toMatchObject([{ verdict: 'wrong' }]);
  });

  test('must be awaited', async () => {
    const { findings } = setUp({
      'docks.ts': helpers(acquire, release),
      'load.ts': `${imports}export async function load(id) { const ok = ${acquire}(id); if (!ok) return; await lift(id); await ${release}(id); }`,
    });
    expect(await findings('load.ts')).toContain('2 uncheckedAcquire');
  });
});

const findingsOf = (code: string): Promise<string[]> =>
  setUp({ 'docks.ts': helpers('acquireLock', 'releaseLock'), 'main.ts': code }).findings('main.ts');
const caller = (body: string): string =>
  `import { acquireLock, releaseLock } from './docks';\nexport async function load(id, res) { ${body} }`;

test('a caller that leaves the lock to expire must still check the reply', async () => {
  expect(await findingsOf(caller('await acquireLock(id); await lift(id);'))).toContain('2 uncheckedAcquire');
});

test.each(['if (hit !== null) return { hit };', 'if (hit) { res.json(hit); return; }'])(
  'a refused request may work after the cache miss of `%s`, but not release',
  async (onHit) => {
    const body = (guard: string): string => `const mine = await acquireLock(id);
      if (!mine) { const hit = await lookUp(id); ${onHit} }
      try { return await lift(id); } finally { ${guard} await releaseLock(id); }`;
    expect(await findingsOf(caller(body('')))).toEqual(['4 releaseWithoutAcquire']);
    expect(await findingsOf(caller(body('if (mine)')))).toEqual([]);
  },
);

describe('a program that deletes the key without acquiring it', () => {
  const DELETE = 'const lockKey = `dock:${id}`; await redis.del(lockKey);';

  test.each([
    `async function main(id) { ${DELETE} } if (require.main === module) main(process.env.DOCK);`,
    `async function main() { for (const id of await db.query('stuck')) { ${DELETE} } } main().catch(console.error);`,
    `program.command('open <id>').action(async (id) => { ${DELETE} }); program.parse(process.argv);`,
  ])("is an operator's script (%#)", async (code) => {
    expect(await findingsOf(CLIENT + code)).toEqual([]);
  });

  test('is a holder if it does so in a finally block', async () => {
    const code = `async function main(id) { try { await lift(id); } finally { ${DELETE} } } main(process.argv[2]);`;
    expect(await findingsOf(CLIENT + code)).toEqual(['2 blindDelete']);
  });
});

test('an acquire through a helper is paired with a direct DEL, without any lock word', async () => {
  const { findings } = setUp({
    'docks.ts': `${CLIENT}export const enter = (key) => redis.set(key, crypto.randomUUID(), 'EX', 9, 'NX');`,
    'load.ts': `import { enter } from './docks';${CLIENT}export async function load(id) {
      const key = 'dock:' + id;
      if (!(await enter(key))) return;
      try { await lift(id); } finally { await redis.del(key); }
    }`,
  });
  expect(await findings('load.ts')).toEqual(['5 blindDelete']);
});

describe('a flag that three imported functions test, set and clear', () => {
  const store = `${CLIENT}export const isTaken = (id) => redis.exists('chat:' + id);
    export const take = (id) => redis.setex('chat:' + id, 60, '1');
    export const drop = (id) => redis.del('chat:' + id);`;
  const main = (onTaken: string): string => `import { drop, isTaken, take } from './store';
    export async function answer(id) {
      if (await isTaken(id)) ${onTaken};
      await take(id);
      try { await charge(id); } finally { await drop(id); }
    }`;
  const summarize = (onTaken: string) =>
    setUp({ 'store.ts': store, 'main.ts': main(onTaken) }).summarize('main.ts');

  test('is a wrong lock if it keeps other requests out', async () => {
    const { locks, findings } = await summarize('return');
    expect(locks.map(({ keyPattern }) => keyPattern)).toEqual(['chat:*']);
    expect(findings.map(({ rule }) => rule)).toContain('lockproof/require-unique-token');
  });

  test('is no finding if every request goes on', async () => {
    expect((await summarize("console.log('again')")).findings).toEqual([]);
  });
});

test('helpers that a module attaches to its client are run on every path', async () => {
  const { findings } = await setUp({
    'redis.js': `const Redis = require('ioredis');
      const redis = new Redis();
      redis.lock = async (key, token) => (await redis.set(key, token, 'EX', 10, 'NX')) === 'OK';
      redis.unlock = (key, token) => redis.eval(${COMPARE}, 1, key, token);
      module.exports = redis;`,
    'main.js': `const redis = require('./redis');
      exports.join = async (id) => {
        const token = crypto.randomUUID();
        if (!(await redis.lock('group:' + id, token))) throw new Error('busy');
        try { await book(id); } finally { if (!(await redis.unlock('group:' + id, token))) console.warn('lost'); }
      };`,
  }).summarize('main.js');
  expect(findings).toEqual([]);
});

test('a transaction is not taken for a flag because an imported cache has one too', async () => {
  const transaction = `await runner.connect(); try { await save(id); } finally { await runner.release(); }`;
  const { gaps, locks } = await setUp({
    'store.ts': `${CLIENT}export async function refresh(id, runner) {
      ${transaction} await redis.set('page:' + id, await render(id), 'EX', 9); await redis.del('draft:' + id);
    }`,
    'main.ts': `import { refresh } from './store';
      export async function edit(id, pool) { const runner = await pool.open(); ${transaction} }`,
  }).summarize('main.ts');
  expect([...gaps, ...locks]).toEqual([]);
});
