/** A new user's whole path: install, check, fix, reinstall for production, and run on a real Redis. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { startRedisServer } from 'lockproof/testing';
import { expect, onTestFinished } from 'vitest';
import { run } from '../../full/support.ts';
import { project } from '../../support/hosts/command-line.ts';
import { WRONG } from './samples.ts';

const SERVICE = `import { Redis } from 'ioredis';

export const redis = new Redis(process.env.REDIS_URL);

export async function reserve(seat, work) {
  const key = 'seat:lock:' + seat;
  const ok = await redis.set(key, 'taken', 'PX', 60000, 'NX');
  if (!ok) return;
  try {
    await work();
  } finally {
    await redis.del(key);
  }
}
`;

/** Request A loses its lock and finishes while B holds it. Prints the number of locks at that point, and at the end. */
const RACE = `import { redis, reserve } from './service.js';
async function enter() {
  let done;
  const finish = await new Promise((entered) => (done = reserve(7, () => new Promise(entered))));
  return () => (finish(), done);
}
const finishA = await enter();
await redis.flushdb();
const finishB = await enter();
await finishA();
const held = await redis.dbsize();
await finishB();
console.log([held, await redis.dbsize()].join());
redis.disconnect();
`;

export const createService = (): string =>
  project([], {
    'package.json': JSON.stringify({ name: 'seats', type: 'module', dependencies: { ioredis: '5.11.1' } }),
    '.npmrc': 'audit=false\nfund=false\nprefer-offline=true\nallow-git=root\nloglevel=warn\n',
    'service.js': SERVICE,
    'typed.ts': WRONG.replace('key, work', 'key: string, work: () => Promise<void>'),
  });

export const npx = (cwd: string, ...args: string[]): Promise<{ stdout: string }> =>
  run('npx', ['--no', '--', ...args], { cwd, env: { ...process.env, LC_ALL: 'C' } });

export async function expectRepairInProduction(cwd: string): Promise<void> {
  const server = await startRedisServer();
  onTestFinished(() => server.stop());
  const race = () =>
    run(process.execPath, ['--input-type=module', '-e', RACE], { cwd, env: { REDIS_URL: server.url } });
  expect((await race()).stdout).toBe('0,0\n');
  await expect(npx(cwd, 'lockproof', 'check', '--no-baseline')).rejects.toMatchObject({
    code: 1,
    stderr: '',
  });
  await npx(cwd, 'lockproof', 'check', '--fix');
  for (const file of ['service.js', 'typed.ts'])
    expect(readFileSync(join(cwd, file), 'utf8')).toContain("from 'lockproof'");
  expect((await npx(cwd, 'lockproof', 'explain', 'no-blind-release', 'go')).stdout).toContain('SetNX');
  await run('npm', ['ci', '--omit=dev'], { cwd });
  expect((await race()).stdout).toBe('1,0\n');
}
