/** The gate loses nothing: where it closes, no rule has anything to say. */
import tsParser from '@typescript-eslint/parser';
import { Linter } from 'eslint';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { mayContainLock } from '../../../eslint-plugin/src/workspace/prefilter.ts';
import { IS_DEEP } from '../../support/depth.ts';
import { plugin } from '../../support/hosts/eslint.ts';
import { program } from '../eslint/programs.ts';

/** Every text holds the name '', so that the gate is open for all. */
const OPEN = { lockproof: { clients: [''] } };

function reports(code: string, settings: Linter.Config['settings'] = {}): (string | null)[] {
  const config = { files: ['**/*.ts'], languageOptions: { parser: tsParser }, settings };
  const linter = new Linter({ configType: 'flat' });
  return linter
    .verify(code, [config, { ...plugin.configs.all, files: ['**/*.ts'] }], { filename: 'file.ts' })
    .map(({ ruleId }) => ruleId);
}

const NAMES = ['lock', 'slot', 'block'];
const LINES = /^.*(?:'NX'|NX:|nx:|setnx|eval).*$/gm;

/** Programs of which most speak neither of locks nor of a SET with NX. */
const quiet = fc
  .tuple(program, fc.constantFrom(...NAMES), fc.boolean())
  .map(([code, name, acquires]) => (acquires ? code : code.replaceAll(LINES, '')).replaceAll(/lock/gi, name));

test('a program that the gate closes on has no report when it is opened', async () => {
  await fc.assert(
    fc.property(quiet, (code) => {
      fc.pre(!mayContainLock(code));
      expect(reports(code, OPEN)).toEqual([]);
    }),
    IS_DEEP ? { numRuns: 2_000 } : { numRuns: 150, seed: 1 },
  );
});

test.each([
  ['prose', '// The cache can expire; then delete the block.\ncache.get(key);'],
  ['a pool', "const client = await pool.connect();\nclient.query('lock table a');\nclient.release();"],
  [
    'a client',
    'class Client {\n hset(k, v) {\n raw.hset(k, v); }\n incr(k) { raw.incr(k); } del(k) { raw.del(k); } }',
  ],
  ['a query builder', "if (user.isLocked) await knex('sessions').del();"],
  ['a word in a comment', '// A deadlock leaves it running for ever.\nawait redis.del(key);'],
  ['a script that another file sends', "export const drop = `return redis.call('del', KEYS[1])`;"],
  ['a map before a list', 'seen.set(key, value)\nreport(a, b, c, d)'],
  ['an update of several columns', 'db.update(jobs).set({ a, b, c, d, e });'],
  ['a cache', 'await redis.del(key);'],
  [
    'an index of modules',
    "const SETNX_1 = require('./SETNX');\nexports.default = { setNX: SETNX_1.default };",
  ],
])('%s does not open it', (_, code) => {
  expect(mayContainLock(code)).toBe(false);
});

test.each([
  "const ok = await redis.set(key, 1, 'NX');",
  'const claim = promisify(client.setnx).bind(client);',
  'if (await setnxAsync(key, 1)) await work();',
  'redis.set(`job:${id}`, JSON.stringify({ by: name(a, b) }), UNIT, 500, MODE);',
  'const locked = await redis.get(key); if (!locked) await redis.setex(key, 9, 1);',
  'if ((await redis.incr(key)) > 1) return; await work(); await redis.del(key);',
  "await redis.set(key, 1, { conditionalSet: 'onlyIfDoesNotExist' });",
  'const del = promisify(client.del); await del(lockKey);',
  "await client.sendCommand(['DEL', lockKey]);",
  "redis.defineCommand('take', { lua: `return redis.call('set', KEYS[1], ARGV[1])` });",
  "return redis.call('del', KEYS[1]) -- a .lua file",
  "const { withLock } = require('lockproof');",
  "if (await acquireLock(key, '1', 300)) await work(); await releaseLock(key, '1');",
  'if (await cache.has(lockKey)) return; await cache.set(lockKey, 1, 30); await cache.delete(lockKey);',
  "if (await redis.exists(lockKey)) return; await redis.set(lockKey, 1, 'EX', 30);",
  "if (await redis.get('sync:running')) return; await redis.set('sync:running', 1); await redis.del('sync:running');",
])('%s opens it', (code) => {
  expect(mayContainLock(code)).toBe(true);
});

test.each(['order', 'concert', 'x'])(
  'a flag that is read, set and deleted in a finally opens it under the name %s',
  (name) => {
    const code = `if (await kv.get(${name})) return; await kv.set(${name}, 1); try { await go(); } finally { await kv.del(${name}); }`;
    expect(mayContainLock(code)).toBe(true);
    expect(mayContainLock(code.replace(`del(${name})`, 'del(other)'))).toBe(false);
  },
);

const READS = ['redis.get(K)', 'redis.get<string>(K)', "redis.call('GET', K)", 'getAsync(K)', 'cache.get(K)'];
const DELETES = [
  'redis.del(K)',
  'redis.del([K])',
  'redis.unlink(K)',
  "redis.sendCommand(['DEL', K])",
  'delAsync(K)',
  'cache.delete(K)',
];
const SCRIPT = `"if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1]) end return 0"`;
const HALVES = [
  ...READS.flatMap((read) => DELETES.map((remove) => `if ((await ${read}) === V) await ${remove};`)),
  `await redis.eval(${SCRIPT}, 1, K, V);`,
  'await redis.evalsha(sha, 1, K, V);',
  "await redis.sendCommand(['EVAL', UNDO, '1', K, V]);",
  "await redis.delex(K, 'IFEQ', V);",
  "await redis.call('DELIFEQ', K, V);",
  "await redis.set(K, 'on', 'PX', 900, 'NX');",
  "await redis.setnx(K, 'on');",
];
const PLACES = [
  'HALF',
  'export async function release(name, token) { HALF }',
  'export const release = async (name, token) => { HALF };',
  'exports.release = async function (name, token) { HALF };',
  'export class Mutex { async leave(name, token) { HALF } }',
  'export async function finish(name: Lease, token) { HALF }',
  'export async function jieSuo(name, token) { HALF }',
  'export async function finish(name, token) { HALF }',
];
const PROMISIFIED =
  'const getAsync = promisify(redis.get).bind(redis), delAsync = promisify(redis.del).bind(redis);\n';

test.each(PLACES)('half a lock that the gate closes on has no report when it is opened: %s', (place) => {
  const operands = [
    ['name', 'token'],
    ['`job:${name}`', "'locked'"],
    ['leaseName', 'token'],
  ] as const;
  const programs = HALVES.flatMap((half) =>
    operands.map(
      ([key, value]) =>
        (half.includes('Async') ? PROMISIFIED : '') +
        place.replace('HALF', half.replaceAll(/\bK\b/g, key).replaceAll(/\bV\b/g, value)),
    ),
  );
  expect(programs.filter((code) => !mayContainLock(code) && reports(code, OPEN).length > 0)).toEqual([]);
  expect(programs.some((code) => reports(code).length > 0)).toBe(true);
});
