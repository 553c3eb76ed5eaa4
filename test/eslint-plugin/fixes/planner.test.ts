/** What the planner writes for callers, wrappers and projects of many shapes, and what it leaves alone. */
import { describe, expect, test } from 'vitest';
import { fixProject, manifest, type Files } from './fix-project.js';

const CLIENT = "import { Redis } from 'ioredis';\nconst redis = new Redis();\n";
const LOCKS = `${CLIENT}
export async function lock(id: string): Promise<boolean> {
  return (await redis.set(\`job:lock:\${id}\`, '1', 'EX', 30, 'NX')) === 'OK';
}
export const unlock = async (id: string): Promise<void> => {
  await redis.del(\`job:lock:\${id}\`);
};
`;
const caller = (body: string): string =>
  `import { lock, unlock } from './locks.js';\nexport async function run(id: string) {\n  ${body.replaceAll('\n', '\n  ')}\n}\n`;
const USUAL = 'if (!(await lock(id))) return;\nawait ship(id);\nawait unlock(id);';

const local = ({
  head = CLIENT,
  before = '',
  value = "'1'",
  work = '',
  release = 'await redis.del(key);',
} = {}): string => `${head}
export async function run(id: string, force: boolean) {
  const key = \`job:lock:\${id}\`;
  ${before}
  if (!(await redis.set(key, ${value}, 'EX', 30, 'NX'))) return;
  try {
    await ship(id);
    ${work}
  } finally {
    ${release}
  }
}
`;

/** The files after all safe fixes, which must leave no finding. */
async function fixAll(files: Files): Promise<Files> {
  const fixed = await fixProject(files);
  expect(
    fixed.left.map(({ fix }) => (fix.kind === 'declined' ? fix.message : fix.changes[0])?.en).join(),
  ).toBe('');
  return fixed.files;
}

describe('callers in other files', () => {
  test.each([
    [
      'a compared result',
      "const got = await lock(id);\nif (got === false) return 'busy';\nawait unlock(id);\nreturn got;",
      "const token = await lock(id);\nif (!token) return 'busy';\nawait unlock(id, token);\nreturn Boolean(token);",
    ],
    [
      'an ignored result',
      'await lock(id);\nawait unlock(id);',
      'const token = await lock(id);\nawait unlock(id, token);',
    ],
    [
      'a name that is taken',
      'const token = 1;\nif (await lock(id)) await unlock(id);\nreturn token;',
      'const token = 1;\nconst lockToken = await lock(id);\nif (lockToken) await unlock(id, lockToken);\nreturn token;',
    ],
    [
      'two locks that overlap',
      "if (!(await lock(id))) return;\nif (!(await lock('all'))) return;\nawait unlock(id);\nawait unlock('all');",
      "const token = await lock(id);\nif (!token) return;\nconst lockToken = await lock('all');\nif (!lockToken) return;\nawait unlock(id, token);\nawait unlock('all', lockToken);",
    ],
    [
      'an acquire inside the try',
      'try {\n  if (!(await lock(id))) return;\n} finally {\n  await unlock(id);\n}',
      'let token: string | null = null;\ntry {\n  token = await lock(id);\n  if (!token) return;\n} finally {\n  await unlock(id, token);\n}',
    ],
    [
      'a waiting loop',
      'while (!(await lock(id))) await pause();\nawait unlock(id);',
      'let token: string | null = null;\nwhile (!(token = await lock(id))) await pause();\nawait unlock(id, token);',
    ],
  ])('%s', async (_, before, after) => {
    const { files } = await fixProject({ 'locks.ts': LOCKS, 'run.ts': caller(before) });
    expect(files['run.ts']).toBe(caller(after));
  });

  test('renamed by a barrel file', async () => {
    const files = await fixAll({
      'locks.ts': LOCKS,
      'index.ts': "export { lock as claim, unlock as drop } from './locks.js';\n",
      'run.ts': caller(USUAL)
        .replace('locks', 'index')
        .replaceAll('unlock', 'drop')
        .replaceAll('lock', 'claim'),
    });
    expect(files['run.ts']).toContain('await drop(id, token);');
  });

  test('CommonJS, through the module object', async () => {
    const files = await fixAll({
      'locks.cjs':
        "const redis = new (require('ioredis'))();\nexports.lock = async (id) => (await redis.set('job:lock:' + id, '1', 'EX', 30, 'NX')) === 'OK';\nexports.unlock = id => redis.del('job:lock:' + id);\n",
      'run.cjs': `const locks = require('./locks.cjs');\nexports.run = async (id) => {\n${USUAL.replaceAll(/\w*lock/g, 'locks.$&')}\n};\n`,
    });
    expect(files['locks.cjs']).toContain('exports.unlock = (id, token) => releaseLease(');
    expect(files['run.cjs']).toContain('await locks.unlock(id, token);');
  });

  const service = (methods: string): string =>
    `import { Injectable } from '@nestjs/common';\nimport type { Redis } from 'ioredis';\n@Injectable()\nexport class Store {\n  constructor(private readonly redis: Redis) {}\n${methods}\n}\n`;
  const consumer = (acquire: string, release: string): string => `import { Store } from './store';
export class Jobs {
  constructor(private readonly store: Store) {}
  async run(id: string) {
    const key = \`job:lock:\${id}\`;
    if (!(await this.store.${acquire})) return;
    try {
      await ship(id);
    } finally {
      await this.store.${release};
    }
  }
}
`;

  test('an injected service keeps its error handling', async () => {
    const files = await fixAll({
      'store.ts': service(`  async acquireLock(key: string): Promise<boolean> {
    try {
      return (await this.redis.set(key, '1', 'EX', 30, 'NX')) === 'OK';
    } catch {
      return false;
    }
  }
  async releaseLock(key: string) {
    await this.redis.del(key).catch(report);
  }`),
      'jobs.ts': consumer('acquireLock(key)', 'releaseLock(key)'),
    });
    expect(files['store.ts']).toContain("=== 'OK' ? token : null;\n    } catch {\n      return null;");
    expect(files['store.ts']).toContain(
      'releaseLease(this.redis, key, token, { throws: true }).catch(report)',
    );
    expect(files['jobs.ts']).toContain('this.store.releaseLock(key, token)');
  });

  test.each([
    ['an interface', 'interface Locks', '', 'implements'],
    ['an abstract class', 'abstract class Locks', 'abstract ', 'extends'],
  ])('a service that is injected by %s changes with its declaration', async (_, head, modifier, heritage) => {
    const methods = `  async acquireLock(key: string): Promise<boolean> {
    return (await this.redis.set(key, '1', 'EX', 30, 'NX')) === 'OK';
  }
  async releaseLock(key: string): Promise<void> {
    await this.redis.del(key);
  }`;
    const implementation = (name: string): string =>
      `import { Locks } from './locks';\n${service(methods).replace('class Store', `class ${name} ${heritage} Locks`)}`;
    const before = {
      'locks.ts': `export ${head} {\n  ${modifier}acquireLock(key: string): Promise<boolean>;\n  ${modifier}releaseLock(key: string): Promise<void>;\n}\n`,
      'store.ts': implementation('Store'),
      'jobs.ts': consumer('acquireLock(key)', 'releaseLock(key)')
        .replaceAll('Store', 'Locks')
        .replace('./store', './locks'),
    };
    const files = await fixAll(before);
    expect(files['locks.ts']).toContain('acquireLock(key: string): Promise<string | null>;');
    expect(files['locks.ts']).toContain('releaseLock(key: string, token: string): Promise<void>;');
    expect(files['jobs.ts']).toContain('this.store.releaseLock(key, token)');

    const withSecondClass = await fixProject({ ...before, 'other.ts': implementation('Other') });
    expect(withSecondClass.applied).toEqual([]);
  });

  test('a generic wrapper keeps its del and gets an atomic twin', async () => {
    const del = "  async del(key: string) {\n    await this.redis.del('app:' + key);\n  }";
    const files = await fixAll({
      'store.ts': service(
        `  setNx(key: string, value: string) {\n    return this.redis.set('app:' + key, value, 'EX', 30, 'NX');\n  }\n${del}`,
      ),
      'jobs.ts': consumer("setNx(key, '1')", 'del(key)'),
    });
    expect(files['store.ts']).toContain(del);
    expect(files['store.ts']).toContain(
      "delIfOwner(key: string, token: string) {\n    await releaseLease(this.redis, 'app:' + key, token,",
    );
    expect(files['jobs.ts']).toContain('this.store.delIfOwner(key, token)');
  });

  test("a release script in the caller's helper gains the check of its reply", async () => {
    const script =
      "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1]) end return 0";
    const files = await fixAll({
      'finish.js': `${CLIENT}export async function finish(key, work) {\n  try {\n    return await work();\n  } finally {\n    await redis.eval("${script}", 1, key, '1');\n  }\n}\n`,
      'run.js': `import { finish } from './finish.js';\n${CLIENT}export async function run(id, work) {\n  const key = 'job:lock:' + id;\n  if (!(await redis.set(key, '1', 'EX', 30, 'NX'))) return;\n  return finish(key, work);\n}\n`,
    });
    expect(files['finish.js']).toContain('1, key, token);\n    if (released === 0) console.warn(');
  });

  test('tests of the helpers change too', async () => {
    const files = await fixAll({
      'locks.ts': LOCKS,
      'run.ts': caller(USUAL),
      'locks.test.ts': caller(
        'expect(await lock(id)).toBe(true);\nexpect(await lock(id)).toBe(false);\nawait unlock(id);',
      ),
    });
    expect(files['locks.test.ts']).toBe(
      caller(
        'const token = await lock(id);\nexpect(Boolean(token)).toBe(true);\nexpect(Boolean(await lock(id))).toBe(false);\nawait unlock(id, token);',
      ),
    );
  });
});

describe('the result', () => {
  test.each([
    [
      'keeps a forced release',
      { before: 'if (force) await redis.del(key);' },
      'if (force) await redis.del(key);',
    ],
    [
      'keeps a value that is also data',
      { before: 'const since = String(Date.now());', value: 'since', work: 'await save({ since });' },
      'const since = String(Date.now());',
    ],
    ['keeps the name of the holder', { value: 'process.pid' }, '`${process.pid}:${randomUUID()}`'],
    [
      'sets a shorter TTL exactly',
      { work: 'await redis.expire(key, 5);\n    await ship(id);' },
      '5000, { exact: true })',
    ],
    [
      'keeps comments of a merged check',
      {
        release:
          "if ((await redis.get(key)) === '1') {\n      // Still ours.\n      await redis.del(key);\n    }",
      },
      '// Still ours.\n    await releaseLease(lease);',
    ],
    [
      'updates an ownership check in the work',
      { work: "if ((await redis.get(key)) !== '1') throw new Error('lost');" },
      '(await redis.get(key)) !== token',
    ],
  ])('%s', async (_, parts, expected) => {
    expect((await fixAll({ 'run.ts': local(parts) }))['run.ts']).toContain(expected);
  });

  test.each([
    ['a dev dependency', manifest(false, { devDependencies: { lockproof: '*' } })],
    ['an older Node.js', manifest(true, { engines: { node: '>=18' } })],
  ])('is plain code with %s, in the line ends and indentation of the file', async (_, json) => {
    const { 'run.ts': text } = await fixAll({
      'package.json': json,
      'run.ts': local().replaceAll('\n', '\r\n').replaceAll('  ', '\t'),
    });
    expect(text).toContain("import { randomUUID } from 'node:crypto';");
    expect(text).toContain('redis.eval(RELEASE_LOCK_SCRIPT, 1, key, token);\r\n\t\tif (!released)');
    expect(text).not.toMatch(/lockproof|[^\r]\n| {2}/);
  });

  test('is verified in an anonymous callback that the new import moves down', async () => {
    const timer = `${local().replace('export async function run', 'server.listen(80, () => setInterval(async function ')}, 1000));`;
    expect((await fixAll({ 'run.ts': timer }))['run.ts']).toContain('await releaseLease(');
  });

  test.each([
    ['.nvmrc', 'v18.20.4\n'],
    ['Dockerfile', 'FROM --platform=linux/amd64 node:18-alpine\n'],
  ])('does without the runtime if %s pins an older Node.js', async (name, pin) => {
    expect((await fixAll({ [name]: pin, 'run.ts': local() }))['run.ts']).not.toContain('lockproof');
  });

  test('does without randomUUID where Node.js may lack it', async () => {
    const files = { 'package.json': manifest(false, { engines: { node: '>=12' } }), 'run.ts': local() };
    expect((await fixAll(files))['run.ts']).toContain("const token = randomBytes(16).toString('hex');");
  });

  test.each([
    ['process.env.TTL ?? 30', 'Number(process.env.TTL ?? 30) * 1000'],
    ['TTL', 'Number(TTL) * 1000'],
    ['60 * 5', '60 * 5 * 1000'],
  ])('converts the TTL %s so that it compiles', async (seconds, expected) => {
    const code = local({ before: "const TTL = '30';" }).replace("'EX', 30", `'EX', ${seconds}`);
    expect((await fixAll({ 'run.ts': code }))['run.ts']).toContain(`{ ttlMs: ${expected} }`);
  });

  test.each([
    ['warn(message: string, details?: object)', "'slow', { id }", 'logger'],
    ['warn(tag: string, message: string)', "'jobs', 'slow'", 'console'],
  ])('uses a logger with %s only if a message is enough', async (signature, args, expected) => {
    const { 'run.ts': text } = await fixAll({
      'package.json': manifest(false),
      'run.ts': local({
        head: `${CLIENT}const logger = { ${signature} {} };`,
        work: `logger.warn(${args});`,
      }),
    });
    expect(text).toContain(`if (!released) ${expected}.warn(`);
  });

  test('is not blocked by a lock library on the same keys', async () => {
    const files = await fixAll({
      'run.ts': local(),
      'other.ts':
        "import Redlock from 'redlock';\nconst redlock = new Redlock([]);\nexport const other = (id: string) => redlock.using([`job:lock:${id}`], 5000, ship);\n",
    });
    expect(files['run.ts']).toContain('await releaseLease(lease);');
  });

  test.each([
    ['a check and a plain SET', "if (await redis.get(key)) return;\n  await redis.set(key, '1', 'EX', 30);"],
    [
      'SETNX and an EXPIRE whose error is swallowed',
      "if (!(await redis.setnx(key, '1'))) return;\n  try {\n    await redis.expire(key, 30);\n  } catch {}",
    ],
  ])('is the usual lease for %s', async (_, acquire) => {
    const [usual, fixed] = await Promise.all(
      [local(), local().replace(/if \(!\(await.*/, acquire)].map((code) => fixAll({ 'run.ts': code })),
    );
    expect(fixed).toEqual(usual);
  });

  const SECTION = "if (!(await redis.set('stock:lock', owner, 'EX', 30, 'NX')))";
  test.each([
    [
      'callbacks that run at once',
      `await Promise.all(jobs.map(async (job) => {\n${SECTION} return;\ntry {\nawait ship(job);\n} finally {\nawait redis.del('stock:lock');\n}\n}));`,
    ],
    [
      'a loop that does not wait for its work',
      `for (const job of jobs) {\n${SECTION} continue;\nvoid ship(job).finally(() => redis.del('stock:lock'));\n}`,
    ],
  ])('has a token per iteration in %s', async (_, loop) => {
    const code = `${CLIENT}export async function run(jobs) {\nconst owner = String(Date.now());\n${loop}\n}\n`;
    const { 'run.js': text } = await fixAll({ 'run.js': code });
    expect(text).toMatch(
      /job\b.*\{\nconst token = randomUUID\(\);\nif \(!\(await redis.set\('stock:lock', token,/,
    );
  });

  test('keeps no token in an object that several callbacks share', async () => {
    const { 'run.js': text } = await fixAll({
      'run.js': `${CLIENT}class Mutex {
  async lock() {
    return (await redis.set('stock:lock', '1', 'EX', 30, 'NX')) === 'OK';
  }
  async unlock() {
    await redis.del('stock:lock');
  }
}
export function run(jobs) {
  const mutex = new Mutex();
  jobs.forEach(async (job) => {
    if (!(await mutex.lock())) return;
    await ship(job);
    await mutex.unlock();
  });
}
`,
    });
    expect(text).toContain('await mutex.unlock(token);');
  });

  test('throws no error into the handler of work that has succeeded', async () => {
    const code = local({ release: 'clearInterval(timer);\n    await redis.del(key);' })
      .replace('try {', 'const timer = setInterval(() => redis.expire(key, 30), 10_000);\n  try {')
      .replace('} finally', '} catch {\n    await refund(id);\n  } finally');
    const { 'run.ts': text } = (await fixProject({ 'run.ts': code })).files;
    expect(text).toContain('renewLease(redis, key, token, 30000)');
    expect(text).not.toContain('throw new');
  });

  test('leaves a semicolon that protects the next line', async () => {
    const code = local({ release: 'await redis.del(key);\n    #[id].forEach(done);' })
      .replaceAll(';', '')
      .replace('#', ';');
    const { 'run.ts': text } = await fixAll({ 'run.ts': code });
    expect(text).toContain('await releaseLease(lease)\n    ;[id].forEach(done)');
  });

  test('skips the release after a failed acquire, whose error the handler has dealt with', async () => {
    const { 'run.ts': text } = await fixAll({
      'run.ts': local()
        .replace(/(if \(!\(await.*)\n {2}try \{/, 'try {\n    $1')
        .replace('} finally', "} catch {\n    return 'failed';\n  } finally"),
    });
    expect(text).toContain('if (isLocked) await releaseLease(redis, key, token');
  });

  test('can be withLock', async () => {
    const { files, applied } = await fixProject({ 'run.ts': local() }, true);
    expect(applied).toMatchObject([{ id: 'useWithLock', kind: 'unsafe' }]);
    expect(files['run.ts']).toContain(
      'return await withLock(redis, key, { ttlMs: 30000 }, async () => {\n      await ship(id);',
    );
  });
});

describe('nothing changes, and the obstacle is named', () => {
  const beside = (code: string): Files => ({
    'run.ts': local(),
    'other.ts': `${CLIENT}export const other = async (id: string) => ${code};\n`,
  });
  const calling = (body: string): Files => ({
    'locks.ts': LOCKS,
    'run.ts': caller(USUAL),
    'other.ts': caller(body),
  });
  const withService = (code: string, heritage = ''): Files => ({
    'locks.ts': `${CLIENT}import { schedule, type Locker } from 'scheduler';
export class Locks${heritage} {
  async lock(id: string) {
    return (await redis.set(\`job:lock:\${id}\`, '1', 'EX', 30, 'NX')) === 'OK';
  }
  async unlock(id: string) {
    await redis.del(\`job:lock:\${id}\`);
  }
}
export async function run(locks: Locks, id: string) {
${USUAL.replaceAll(/\w*lock/g, 'locks.$&')}
}
${code}
`,
  });
  test.each<[string, Files, string]>([
    ['a reader', beside("(await redis.get('job:lock:' + id)) === '1'"), 'other.ts:3'],
    ['a reader that joins the key', beside("redis.get(['job', 'lock', id].join(':'))"), 'other.ts:3'],
    ['a reader that lists keys', beside("redis.mget(await redis.keys('job:lock:*'))"), 'other.ts:3'],
    [
      'a reader through a key builder',
      beside(
        "redis.get(keyOf('lock', id));\nconst keyOf = (kind: string, id: string) => `job:${kind}:${id}`",
      ),
      'other.ts:3',
    ],
    ['a reader that concatenates', beside("redis.get('job:lock:'.concat(id))"), 'other.ts:3'],
    [
      'a reader that fills a template',
      beside("redis.get('job:lock:{id}'.replace('{id}', id))"),
      'other.ts:3',
    ],
    [
      'a reader that destructures',
      beside('{ const [key] = [`job:lock:${id}`]; return redis.get(key); }'),
      'other.ts:3',
    ],
    [
      'a reader that appends',
      beside("{ let key = 'job:'; key += 'lock:'; return redis.get(key + id); }"),
      'other.ts:3',
    ],
    [
      'a reader in Lua',
      beside(`redis.eval("return redis.call('get', 'job:lock:' .. ARGV[1])", 0, id)`),
      'other.ts:3',
    ],
    [
      'a reader with a key prefix',
      beside("new Redis({ keyPrefix: 'job:' }).get('lock:' + id)"),
      'other.ts:3',
    ],
    [
      'a reader that scans more keys',
      beside("redis.keys('job:*').then((keys) => redis.mget(keys))"),
      'other.ts:3',
    ],
    [
      'a reader of a key from the environment',
      {
        ...beside('redis.get(process.env.LOCK_KEY)'),
        'run.ts': local().replace('`job:lock:${id}`', 'process.env.LOCK_KEY'),
      },
      'other.ts:3',
    ],
    [
      'a key that is kept in a map',
      { 'run.ts': local({ before: 'const held = new Map();', work: 'held.set(id, key);' }) },
      'line 10',
    ],
    [
      'a delete on a second server',
      { 'run.ts': local({ before: 'const cache = new Redis(6380);', work: 'await cache.del(key);' }) },
      'line 10',
    ],
    [
      'a release that finally repeats',
      { 'run.ts': local({ work: 'await redis.del(key);\n    await mail(id);' }) },
      'as lost (line 10)',
    ],
    [
      'a refused request that adopts the key',
      {
        'run.ts': local().replace(
          'return;',
          '{ if ((await redis.ttl(key)) !== -1) return; await redis.expire(key, 30); }',
        ),
      },
      'line 7',
    ],
    [
      'a test that expects the DEL',
      {
        'run.ts': local(),
        'run.test.ts':
          "import './run.js';\nconst mock = { set, del, eval: run };\nexpect(mock.del).toHaveBeenCalled();\n",
      },
      'expect `eval` (run.test.ts)',
    ],
    [
      'an acquire without NX',
      {
        'run.ts': local().replace(
          /if \(!\(await.*/,
          "if (await redis.exists(key)) return;\n  await prepare(id);\n  await redis.set(key, '1', 'EX', 30);",
        ),
      },
      'around it',
    ],
    [
      'a release on two events of one response',
      {
        'run.ts': local().replace(
          /try \{[^]*/,
          "const release = () => redis.del(key);\n  response.on('finish', release).on('close', release);\n  next();\n}\n",
        ),
      },
      'a second time',
    ],
    ...[
      ['a map', 'const kept = new Map();', 'kept.set(key, token)', 'kept.get(key)'],
      ['an object', 'const kept = {};', 'kept[key] = token', 'kept[key]'],
      ['a variable', 'let kept;', 'kept = token', 'kept'],
    ].map(([name = '', declare = '', write = '', read = '']): [string, Files, string] => [
      `a token that is kept in ${name} of the process`,
      {
        'locks.js': `${CLIENT}${declare}
export async function acquireLock(key) {
  const token = crypto.randomUUID();
  if (!(await redis.set(key, token, 'EX', 30, 'NX'))) return false;
  ${write};
  return true;
}
export async function releaseLock(key) {
  const owner = ${read};
  if ((await redis.get(key)) === owner) await redis.del(key);
}
onShutdown(releaseLock);
`,
      },
      'next acquire of this process',
    ]),
    ['compiled output', { 'run.ts': `${local()}//# sourceMappingURL=run.js.map\n` }, 'generator'],
    [
      'a forced request that skips the acquire',
      { 'run.ts': local().replace('if (!(await', 'if (!force && !(await') },
      'skips the acquire',
    ],
    [
      'a forced request that skips the helper',
      { 'locks.ts': LOCKS, 'run.ts': caller(USUAL.replace('(await lock', '(forceRestart || await lock')) },
      'skips the acquire',
    ],
    [
      'a helper that lets a forced request in',
      {
        'locks.ts': LOCKS.replace('  return (', '  if (options.force) return true;\n  return ('),
        'run.ts': caller(USUAL),
      },
      'skips the acquire',
    ],
    ['a counter on the key', beside('redis.incr(`job:lock:${id}`)'), 'other.ts:3'],
    ['a writer', beside("redis.set(`job:lock:${id}`, 'half', 'KEEPTTL')"), 'other.ts:3'],
    [
      'a reader in another language',
      { 'run.ts': local(), 'other.py': "def state(r, id):\n    return r.get('job:lock:' + id)\n" },
      'other.py:2',
    ],
    ['a key that leaves the process', { 'run.ts': local({ work: 'await queue.add({ key });' }) }, 'line 10'],
    [
      'a store that may be in memory',
      {
        'run.ts': local({
          head: CLIENT.replace('new Redis()', 'process.env.URL ? new Redis() : new (class {})()'),
        }),
      },
      'client',
    ],
    ['a helper that is passed on', calling('return [id].map(lock);'), 'other.ts:3'],
    ['a release by another request', calling('await unlock(id);'), 'other.ts:3'],
    [
      'a helper with a declared type',
      calling('const locks: { lock: (id: string) => Promise<boolean> } = { lock };\nreturn locks;'),
      'other.ts:3',
    ],
    ['a helper in an object that is handed on', calling('register({ unlock });'), 'other.ts:3'],
    [
      'a module whose members are selected by name',
      { ...calling(''), 'other.ts': "import * as locks from './locks.js';\nlocks[process.argv[2]]('a');\n" },
      'outside this project must pass the token (other.ts:2)',
    ],
    [
      'a caller that is generated',
      { ...calling(''), 'run.ts': `// @generated\n${caller(USUAL)}` },
      'generator',
    ],
    [
      "a service that implements a package's interface",
      withService('', ' implements Locker'),
      'outside this project',
    ],
    [
      'a service that a package receives',
      withService('schedule({ locks: new Locks() });'),
      'outside this project',
    ],
    [
      'a second implementation of a service',
      withService('export const none: Partial<Locks> = { lock: async () => true };'),
      'callers have to pass the token',
    ],
    [
      'a proxy that may lack EVAL',
      {
        'run.ts': local({
          head: CLIENT.replace('new Redis()', 'new Proxy({} as Redis, { get: () => stub })'),
        }),
      },
      'must support EVAL',
    ],
    [
      'a published package',
      { ...calling(''), 'package.json': manifest(true, { private: false, exports: './locks.js' }) },
      'outside this project',
    ],
    [
      'a mock without eval',
      {
        'run.ts': local(),
        'run.test.ts': "import './run.js';\nvi.mock('ioredis', () => ({ set: vi.fn(), del: vi.fn() }));\n",
      },
      '`eval` that resolves to 1 (run.test.ts)',
    ],
  ])('%s', async (_, files, expected) => {
    const { applied, left } = await fixProject(files);
    const fix = left[0]?.fix;
    expect(applied).toEqual([]);
    expect((fix?.kind === 'declined' ? fix.message : fix?.changes[0])?.en).toContain(expected);
  });
});
