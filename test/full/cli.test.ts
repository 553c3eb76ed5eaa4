/** The packed command in users' projects: every command that the READMEs show, and locks of other libraries. */
import { execFile, type ExecException } from 'node:child_process';
import { cpSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { startRedisServer, type RedisServer } from 'lockproof/testing';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { projectForSuite, root } from '../support/project.ts';
import { commands, installs } from './commands.ts';
import { install, pack, packageNameOf, writeProject } from './support.ts';

const ADDRESS = 'redis://127.0.0.1:6379';

const { folder } = projectForSuite();
let shop: string;
let server: RedisServer;
const tarballs: Record<string, string> = {};

beforeAll(async () => {
  tarballs.lockproof = await pack('runtime', folder);
  tarballs['eslint-plugin-lockproof'] = await pack('eslint-plugin', folder);
  tarballs['lockproof-language-server'] = await pack('extension/language-server', folder);
  server = await startRedisServer();
  shop = join(folder, 'shop');
  writeProject(shop, 'module', {});
  cpSync(join(root, 'test/full/fixtures/shop'), shop, { recursive: true });
  await install(shop, ['ioredis', 'eslint', tarballs.lockproof, tarballs['eslint-plugin-lockproof']]);
  for (const { command } of installs) {
    for (const part of command.split(' && ')) expect(await run(shop, part)).toMatchObject({ code: 0 });
  }
});
afterAll(async () => {
  await server.stop();
});

interface Ended {
  code: number;
  stdout: string;
  stderr: string;
}

/** The test has no terminal to answer in. */
const answered = (command: string): string => command.replace(/ init(?= |$)/, ' init --yes');

/** Runs a command as it is typed, with the packages and the server of this test. */
function run(cwd: string, command: string): Promise<Ended> {
  const [program = '', ...words] = command.split(' ');
  const args = words.map((word) =>
    program === 'npm' ? (tarballs[packageNameOf(word)] ?? word) : word.replace(ADDRESS, server.url),
  );
  return new Promise((resolve) => {
    // What is installed for the whole machine stays in the test's folder.
    const npm = { npm_config_prefix: join(folder, 'global') };
    const env = { ...process.env, ...npm, LC_ALL: 'C', CI: '', VITEST: undefined };
    execFile(program, args, { cwd, env }, (error: ExecException | null, stdout, stderr) => {
      resolve({ code: error === null ? 0 : Number(error.code), stdout, stderr });
    });
  });
}

/** Without what differs from run to run: times, ports, names of keys, and the columns that they move. */
const lasting = (text: string): string =>
  text
    .replace(/:[0-9a-f]{6,8}\b/g, ':#')
    .replace(/\d+(?:\.\d+)*/g, '0')
    .replace(/[−+]0/g, '0')
    .replace(/ +/g, ' ')
    .trim();

test('the pages show installs, and commands of every kind', () => {
  const installed = installs.flatMap(({ command }) => command.split(' ').map(packageNameOf));
  expect(installed).toContain('lockproof-language-server');
  const kinds = new Set(commands.map(({ command }) => /lockproof (\S+)/.exec(command)?.[1]));
  expect([...kinds]).toEqual(
    expect.arrayContaining([
      'init',
      'check',
      'explain',
      'report',
      'prove',
      'init-test',
      'ttl',
      'doctor',
      'watch',
    ]),
  );
});

test.each(commands)('$command', async ({ command, output }) => {
  // An earlier command may have repaired the sources.
  cpSync(join(root, 'test/full/fixtures/shop'), shop, { recursive: true });
  // The baseline of `init --ci` would hide the findings from later commands.
  for (const name of ['lockproof.config.json', 'lockproof-baseline.json'])
    rmSync(join(shop, name), { force: true });
  if (command.includes('--prune-baseline')) await run(shop, 'npx --no lockproof init --ci --yes');
  const { code, stdout, stderr } = await run(shop, answered(command));
  expect(stderr).toMatch(command.includes(' report ') ? /false-alarm issue/ : /^$/);
  expect([0, 1]).toContain(code);
  if (output === null) expect(stdout).not.toBe('');
  else expect(lasting(stdout)).toBe(lasting(output));
});

describe('locks of other libraries', () => {
  const REDIS = "import { Redis } from 'ioredis';\nconst redis = new Redis(process.env.REDIS_URL);\n";
  const LOCKS = {
    'redlock.js': `${REDIS}import Redlock from 'redlock';
export const redlock = new Redlock([redis]);`,
    'semaphore.js': `${REDIS}import { Mutex } from 'redis-semaphore';
export async function acquire(key) {
  const mutex = new Mutex(redis, key, { lockTimeout: 500, refreshInterval: 0 });
  return (await mutex.tryAcquire()) ? mutex : null;
}`,
    'stock.ts': `import { Redis } from 'ioredis';
import { acquireLease, type LockLease } from 'lockproof';
export class StockLock {
  constructor(private readonly redis: Redis) {}
  lock(sku: string): Promise<LockLease> {
    return acquireLease(this.redis, 'stock:' + sku, { ttlMs: 500 });
  }
}`,
  };

  beforeAll(async () => {
    writeProject(join(folder, 'others'), 'module', LOCKS);
    const packages = [
      'ioredis',
      'tsx',
      'redlock@5.0.0-beta.2',
      'redis-semaphore@5.8.0',
      tarballs.lockproof ?? '',
    ];
    await install(join(folder, 'others'), packages);
  });

  test.each([
    ['redlock.js', []],
    // In TypeScript that no Node reads by itself.
    ['stock.ts', []],
    // Its release answers nothing, whether or not the lock was lost.
    ['semaphore.js', ['late-release', 'own-renewal', 'late-renewal', 'revival']],
  ])('%s holds', async (file, notApplicable) => {
    const { code, stdout } = await run(join(folder, 'others'), `npx lockproof prove ${file} --json`);
    const { timelines } = JSON.parse(stdout) as { timelines: { name: string; verdict: string }[] };
    const named = (verdict: string): string[] =>
      timelines.filter((timeline) => timeline.verdict === verdict).map(({ name }) => name);
    expect(named('broken')).toEqual([]);
    expect(named('not applicable')).toEqual(notApplicable);
    expect(code).toBe(0);
  });
});

test('Jest runs the written test', async () => {
  const path = join(folder, 'jest');
  const lock = readFileSync(join(shop, 'src/lock.js'), 'utf8')
    .replace("import { Redis } from 'ioredis'", "const { Redis } = require('ioredis')")
    .replaceAll(/^export async function (\w+)/gm, 'exports.$1 = async function');
  writeProject(path, 'commonjs', { 'src/lock.js': lock });
  await install(path, ['jest', 'ioredis', tarballs.lockproof ?? '']);
  expect(await run(path, 'npx lockproof init-test src/lock.js')).toMatchObject({ code: 0 });
  expect(readdirSync(join(path, 'src'))).toContain('lock.race.test.js');
  const { code, stderr } = await run(path, 'npx jest');
  expect(code).toBe(1);
  expect(stderr).toContain("step 5 broke it: A's release deletes B's lock");
});

test('a CommonJS project under Jest loads each part of the runtime, and takes a lock', async () => {
  const path = join(folder, 'jest-runtime');
  writeProject(path, 'commonjs', {
    'lock.test.js': `const { createLocks } = require('lockproof');
const { InMemoryRedis } = require('lockproof/testing');
const { hashToken } = require('lockproof/events');
const { guardedUpdate } = require('lockproof/sql');

test('a lock has one holder', async () => {
  const locks = createLocks(new InMemoryRedis(), { ttlMs: 5000 });
  await locks.withLock('job', async (lease) => {
    expect(hashToken(lease.token)).toMatch(/^[0-9a-f]{8}$/);
    expect(await locks.tryAcquire('job')).toBeNull();
  });
  expect(guardedUpdate).toBeDefined();
});`,
  });
  await install(path, ['jest', tarballs.lockproof ?? '']);
  const { code, stderr } = await run(path, 'npx jest');
  expect(stderr).toContain('1 passed');
  expect(code).toBe(0);
});
