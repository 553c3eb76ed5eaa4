/** Two requests of one process race on a real Redis, before and after the fixes of `check` and of ESLint. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect, test, vi } from 'vitest';
import { lint } from '../../support/hosts/eslint.ts';
import { ownRedis } from '../../support/redis.ts';
import { check, project } from '../../support/hosts/command-line.ts';

const { server, redis } = await ownRedis();

const KEY = 'job:lock';
const HEAD = `import { Redis } from 'ioredis';\nexport const redis = new Redis(${JSON.stringify(server.url)});\n`;
const BY_GET = 'if ((await redis.get(key)) === token) await redis.del(key);';
const BY_SCRIPT = `await redis.eval("if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1]) end return 0", 1, key, token);`;

const request = (acquire: string, release: string): string => `
export async function run(work) {
  const key = '${KEY}';
  if (!(await ${acquire})) return;
  try {
    await work();
  } finally {
    await ${release};
  }
}`;

const service = (field: string, store: string, read: string, release: string): string => `
class Locks {
  ${field}
  async acquire(key) {
    const token = crypto.randomUUID();
    if (!(await redis.set(key, token, 'EX', 30, 'NX'))) return false;
    ${store};
    return true;
  }
  async release(key) {
    const token = ${read};
    ${release}
  }
}
const locks = new Locks();${request('locks.acquire(key)', 'locks.release(key)')}`;

const inMap = (release: string): string =>
  service('#tokens = new Map();', 'this.#tokens.set(key, token)', 'this.#tokens.get(key)', release);

const SET = "set(key, '1', 'EX', 30, 'NX')";

const PROGRAMS = {
  'a token in a map, with a script': inMap(BY_SCRIPT),
  'a token in a map, with GET and DEL': inMap(BY_GET),
  'a token in a field': service('#token;', 'this.#token = token', 'this.#token', BY_SCRIPT),
  'a token in a variable of the module': `let held;${service('', 'held = token', 'held', BY_GET)}`,
  'a token in a map of records': service(
    '#held = new Map();',
    'this.#held.set(key, { token, since: Date.now() })',
    'this.#held.get(key)?.token',
    BY_SCRIPT,
  ),
  'a token in a plain object': `const state = {};${service('', 'state.token = token', 'state.token', BY_GET)}`,
  'a DEL of two keys': request(`redis.${SET}`, "redis.del(key, 'job:cache')"),
  'a wrapper with an optional client': `
const findClient = () => (process.env.NO_CACHE ? null : redis);
const cache = {
  async del(key) {
    await findClient()?.del(key);
  },
};
export const forget = (id) => cache.del('page:' + id);${request(`findClient()?.${SET}`, 'cache.del(key)')}`,
};

interface App {
  readonly redis: typeof redis;
  readonly run: (work: () => Promise<unknown>) => Promise<void>;
}

/** A's key expires, and B takes the lock. Returns whether the key exists after A's release, and after B's. */
async function race(path: string, code: string): Promise<number[]> {
  writeFileSync(path, code);
  const app = (await import(pathToFileURL(path).href)) as App;
  const seen: number[] = [];
  let b: Promise<void> | undefined;
  const a: Promise<void> = app.run(async () => {
    await redis.del(KEY);
    await new Promise<void>((entered) => {
      b = app.run(async () => {
        entered();
        await a;
        seen.push(await redis.exists(KEY));
      });
    });
  });
  await a;
  await b;
  app.redis.disconnect();
  return [...seen, await redis.exists(KEY)];
}

test.each(Object.entries(PROGRAMS))('%s spares the next holder after its fix', async (_, program) => {
  vi.spyOn(console, 'warn').mockReturnValue();
  const code = HEAD + program;
  const cwd = project(['ioredis', 'lockproof'], { 'app.mjs': code });
  const path = join(cwd, 'app.mjs');
  const { output = '', messages } = await lint(code, path, { cwd, fix: true });
  expect(messages).toEqual([]);
  expect(await check(cwd, '--fix')).toMatchObject({ code: 0 });
  expect(await race(join(cwd, 'before.mjs'), code)).toEqual([0, 0]);
  expect(await race(join(cwd, 'eslint.mjs'), output)).toEqual([1, 0]);
  expect(await race(join(cwd, 'check.mjs'), readFileSync(path, 'utf8'))).toEqual([1, 0]);
});
