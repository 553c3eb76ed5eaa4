/** Repairs are run before they are offered: `--fix` takes only what changes nothing but the race. */
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { lint, root } from './lint.js';

const PLACE = join(root, 'test/eslint-plugin/trial.ts');

const release = (body: string): string => `import { Redis } from 'ioredis';
import { logger } from './logger';
const redis = new Redis();
export async function releaseLock(key: string, token: string): Promise<void> {
${body}
}
`;

async function repairsOf(text: string): Promise<string[]> {
  const { messages } = await lint(text, PLACE);
  return messages.map(({ fix, suggestions }) => (fix ? 'fix' : suggestions ? 'suggestion' : 'none'));
}

test('a log line that tells of a Redis that is down goes on telling it after --fix', async () => {
  const told = release(`  try {
    if ((await redis.get(key)) === token) await redis.del(key);
  } catch (error) {
    logger.warn(error);
  }`);
  const { output } = await lint(told, PLACE, { fix: true });
  expect(output).toContain('await releaseLease(redis, key, token, { throws: true });');
});

test('the same release, where nobody hears of the error, is repaired by --fix', async () => {
  const plain = release('  if ((await redis.get(key)) === token) await redis.del(key);');
  expect(await repairsOf(plain)).toEqual(['fix']);
});

test('a function that names the key is called as before, so that --fix repairs its lock', async () => {
  const text = `import { Redis } from 'ioredis';
import { keyOf } from './keys';
const redis = new Redis();
export async function print(id: string, work: () => Promise<void>): Promise<void> {
  if ((await redis.set(keyOf(id), '1', 'PX', 8000, 'NX')) !== 'OK') return;
  try {
    await work();
  } finally {
    await redis.del(keyOf(id));
  }
}
`;
  expect(await repairsOf(text)).toEqual(['fix', 'fix']);
});

const helpers = (unlock: string): string => `import { Redis } from 'ioredis';
const redis = new Redis();
const KEY = 'billing:lock';
async function lock(): Promise<boolean> {
  const reply = await redis.set(KEY, '1', 'PX', 8000, 'NX');
  return reply === 'OK';
}
${unlock} {
  await redis.del(KEY);
}
export async function bill(work: () => Promise<void>): Promise<void> {
  if (!(await lock())) return;
  try {
    await work();
  } finally {
    await unlock();
  }
}
`;

test('helpers whose callers are all in this file get a token parameter', async () => {
  expect(await repairsOf(helpers('async function unlock(): Promise<void>'))).toEqual(['fix', 'fix']);
  const shared = helpers('export async function unlock(): Promise<void>');
  expect(await repairsOf(shared)).toEqual(['fix', 'fix']);
});
