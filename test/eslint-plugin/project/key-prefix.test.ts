/** A client adds its `keyPrefix` in every method except `sendCommand`, so a lock that mixes the two has two keys. */
import { expect, test } from 'vitest';
import { setUp } from '../../support/hosts/api.ts';

const nodeRedis = (options: string): string => `import { createClient } from 'redis';
export const redis = await createClient(${options}).on('error', console.error).connect();`;
const PREFIXED = nodeRedis("{ keyPrefix: 'yard:' }");
const IOREDIS = "import { Redis } from 'ioredis'; export const redis = new Redis({ keyPrefix: 'yard:' });";

const SET = 'redis.set(key, token, { NX: true, PX: 8000 })';
const RAW_SET = "redis.sendCommand(['SET', key, token, 'NX', 'PX', '8000'])";
const EVAL = 'redis.eval(UNLOCK, { keys: [key], arguments: [token] })';
const RAW_EVAL = "redis.sendCommand(['EVAL', UNLOCK, '1', key, token])";
const WORDS_SET = "redis.set(key, token, 'PX', 8000, 'NX')";

const section = (acquire: string, release: string): string => `import { Command } from 'ioredis';
import { releaseLease } from 'lockproof';
import { redis } from './redis.js';
const UNLOCK = "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1]) end return 0";
const send = (...words) => redis.sendCommand(words);
export async function load(id, work) {
  const key = 'dock:lock:' + id, token = crypto.randomUUID();
  if (!(await ${acquire})) return;
  try { await work(); } finally { if (!(await ${release})) console.warn('lost'); }
}`;

async function judge(files: Record<string, string>, redis = '^6.4.0'): Promise<string> {
  const dependencies = { lockproof: '*', redis };
  const locks = await setUp({ ...files, 'package.json': JSON.stringify({ dependencies }) }).locks();
  return locks
    .flatMap(({ verdict, findings, gaps }) => [
      verdict,
      ...(verdict === 'undecided'
        ? gaps.map(({ kind }) => kind)
        : findings.map(({ messageId }) => messageId)),
    ])
    .join(' ');
}

const MISSED = 'wrong otherKeyReleased';

test.each([
  [MISSED, PREFIXED, SET, RAW_EVAL],
  [MISSED, PREFIXED, RAW_SET, EVAL],
  [MISSED, PREFIXED, SET, "send('EVAL', UNLOCK, '1', key, token)"],
  [MISSED, PREFIXED, RAW_SET, 'releaseLease(redis, key, token).then(({ released }) => released)'],
  [
    'undecided prefixSkipped',
    IOREDIS,
    WORDS_SET,
    "redis.sendCommand(new Command('eval', [UNLOCK, 1, key, token]))",
  ],
  ['undecided prefixSkipped', nodeRedis('{ keyPrefix: process.env.PREFIX }'), SET, RAW_EVAL],
  ['pass', PREFIXED, SET, EVAL],
  ['pass', PREFIXED, RAW_SET, RAW_EVAL],
  ['pass', PREFIXED, RAW_SET, "send('EVAL', UNLOCK, '1', key, token)"],
  ['pass', nodeRedis("{ keyPrefix: '' }"), SET, RAW_EVAL],
  ['pass', `${nodeRedis('')} export const cache = createClient({ keyPrefix: 'cache:' });`, SET, RAW_EVAL],
  ['pass', IOREDIS, WORDS_SET, "redis.call('EVAL', UNLOCK, 1, key, token)"],
  [
    'pass',
    IOREDIS,
    WORDS_SET,
    "redis.sendCommand(new Command('eval', [UNLOCK, 1, key, token], { keyPrefix: 'yard:' }))",
  ],
])('case %#: %s', async (expected, client, acquire, release) => {
  expect(await judge({ 'redis.js': client, 'load.js': section(acquire, release) })).toBe(expected);
});

test('node-redis 5 ignores the option', async () => {
  expect(await judge({ 'redis.js': PREFIXED, 'load.js': section(SET, RAW_EVAL) }, '^5.0.0')).toBe('pass');
});

test('two requests that each keep to one form do not exclude each other', async () => {
  const files = { 'load.js': section(SET, EVAL), 'unload.js': section(RAW_SET, RAW_EVAL) };
  expect(await judge({ 'redis.js': PREFIXED, ...files })).toBe('undecided prefixSkipped');
});

test('a release that spells out the prefix gets no finding', async () => {
  const load = section(SET, RAW_EVAL.replace('key,', "'yard:' + key,"));
  expect(await judge({ 'redis.js': PREFIXED, 'load.js': load })).not.toContain('wrong');
});
