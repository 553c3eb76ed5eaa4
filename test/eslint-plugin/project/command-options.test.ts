/** A verdict follows from what a command's options make it do. An option that is unknown leaves the lock undecided, with no finding. */
import { describe, expect, test } from 'vitest';
import { setUp } from '../../support/hosts/api.ts';

interface Client {
  readonly head: string;
  readonly acquire: string;
  readonly dependencies: Readonly<Record<string, string>>;
}

const ioredis = (name: string, version: string): Client => ({
  head: `import { Redis } from '${name}'; const redis = new Redis();`,
  acquire: "redis.set(key, token, 'PX', 8000, 'NX')",
  dependencies: { [name]: version },
});

const nodeRedis = (version: string): Client => ({
  head: "import { createClient, digest } from 'redis'; const redis = createClient();",
  acquire: 'redis.set(key, token, { NX: true, PX: 8000 })',
  dependencies: { redis: version },
});

const CLIENTS = {
  'ioredis 5': ioredis('ioredis', '^5.11.0'),
  'ioredis 6': ioredis('ioredis', '^6.2.0'),
  iovalkey: ioredis('iovalkey', '^0.4.0'),
  'node-redis 4': nodeRedis('^4.7.0'),
  'node-redis 5': nodeRedis('^5.12.0'),
  'node-redis 6': nodeRedis('^6.4.0'),
  GLIDE: {
    head: "import { Decoder, GlideClient, HashFieldConditionalChange, TimeUnit } from '@valkey/valkey-glide'; const redis = await GlideClient.createClient({});",
    acquire:
      "redis.set(key, token, { conditionalSet: 'onlyIfDoesNotExist', expiry: { type: TimeUnit.Seconds, count: 8 } })",
    dependencies: { '@valkey/valkey-glide': '^2.5.0' },
  },
  Upstash: {
    head: "import { Redis } from '@upstash/redis'; const redis = Redis.fromEnv();",
    acquire: 'redis.set(key, token, { nx: true, px: 8000 })',
    dependencies: { '@upstash/redis': '^1.41.0' },
  },
  wrapper: {
    head: "import { redis } from '@acme/platform';",
    acquire: "redis.set(key, token, 'PX', 8000, 'NX')",
    dependencies: {},
  },
} satisfies Record<string, Client>;

type Row = [expected: string, client: keyof typeof CLIENTS, command: string];

const RELEASE = "redis.sendCommand(['DELEX', key, 'IFEQ', token])";

/** The verdict, followed by the findings, or else by the gaps. */
async function judge(
  name: keyof typeof CLIENTS,
  { acquire = CLIENTS[name].acquire, renew = '', release = RELEASE },
): Promise<string> {
  const { head, dependencies } = CLIENTS[name];
  const { locks, summarize } = setUp({
    'package.json': JSON.stringify({ dependencies }),
    'bill.js': `${head}
      export async function bill(id, ledger) {
        const key = 'bill:lock:' + id, token = crypto.randomUUID();
        if (!(await ${acquire})) return;
        try {
          await ledger.charge(id);
          ${renew && `if (!(await ${renew})) return; await ledger.close(id);`}
        } finally {
          if (!(await ${release})) console.warn('lost');
        }
      }`,
  });
  const listed = await locks();
  const findings = (await summarize('bill.js')).findings.map(({ messageId }) => messageId);
  const reasons = findings.length > 0 ? findings : listed.flatMap(({ gaps }) => gaps.map(({ kind }) => kind));
  return [...listed.map(({ verdict }) => verdict), ...new Set(reasons)].join(' ');
}

const UNKNOWN = 'undecided optionUnknown';

const inLua = (words: string): string => `redis.eval("return redis.call(${words})", 1, key, token)`;

test.each<Row>([
  ['pass', 'ioredis 6', "redis.delex(key, 'IFEQ', token)"],
  ['pass', 'ioredis 5', "redis.call('delex', key, 'ifeq', token)"],
  ['pass', 'iovalkey', "redis.call('DELIFEQ', key, token)"],
  ['pass', 'node-redis 4', "redis.sendCommand(['DELEX', key, 'IFEQ', token], { asap: true })"],
  ['pass', 'node-redis 5', "redis.delEx(key, { condition: 'IFEQ', matchValue: token })"],
  ['pass', 'node-redis 6', "redis.DELEX(key, { matchValue: token, condition: 'IFEQ' })"],
  ['pass', 'node-redis 6', "redis.delEx(key, { condition: 'IFDEQ', matchValue: await digest(token) })"],
  ['pass', 'GLIDE', "redis.customCommand(['DELIFEQ', key, token], { decoder: Decoder.String })"],
  ['pass', 'Upstash', "redis.exec(['delex', key, 'ifeq', token])"],
  ['pass', 'ioredis 5', inLua("'DELEX', KEYS[1], 'IFEQ', ARGV[1]")],
  ['pass', 'ioredis 5', inLua("'DELIFEQ', KEYS[1], ARGV[1]")],
  ['wrong blindDelete', 'ioredis 6', 'redis.delex(key)'],
  ['wrong blindDelete', 'ioredis 6', "redis.delex(key, 'IFNE', token)"],
  ['wrong blindDelete', 'node-redis 6', "redis.delEx(key, { condition: 'IFNE', matchValue: token })"],
  [
    'wrong blindDelete',
    'node-redis 6',
    "redis.delEx(key, { condition: 'IFDNE', matchValue: await digest(token) })",
  ],
  ['wrong failedRelease unguardedScript', 'ioredis 5', inLua("'DELEX', KEYS[1], 'IFNE', ARGV[1]")],
  ['wrong otherValueCompared', 'node-redis 6', "redis.delEx(key, { condition: 'IFEQ', matchValue: 'mine' })"],
  [UNKNOWN, 'ioredis 6', 'redis.delex(key, token)'],
  [`${UNKNOWN} releaseNotFollowed`, 'ioredis 6', "redis.delex(key, 'IFEQ')"],
  [UNKNOWN, 'ioredis 6', "redis.delex(key, 'IFGT', token)"],
  [UNKNOWN, 'ioredis 6', "redis.delex(key, 'IFDEQ', token)"],
  [UNKNOWN, 'ioredis 6', 'redis.delex(key, ledger.condition, token)'],
  [UNKNOWN, 'ioredis 6', "redis.delex(key, { condition: 'IFEQ', matchValue: token })"],
  [UNKNOWN, 'ioredis 5', "redis.delex(key, 'IFEQ', token)"],
  [UNKNOWN, 'iovalkey', "redis.delex(key, 'IFEQ', token)"],
  [UNKNOWN, 'iovalkey', "redis.call('DELIFEQ', key, 'IFEQ', token)"],
  [`${UNKNOWN} releaseNotFollowed`, 'iovalkey', "redis.call('DELIFEQ', key)"],
  [UNKNOWN, 'node-redis 4', "redis.delEx(key, { condition: 'IFEQ', matchValue: token })"],
  [UNKNOWN, 'node-redis 6', "redis.delEx(key, 'IFEQ', token)"],
  [UNKNOWN, 'node-redis 6', "redis.delEx(key, { condition: 'IFEQ', value: token })"],
  [UNKNOWN, 'node-redis 6', 'redis.delEx(key, { IFEQ: token })'],
  [UNKNOWN, 'ioredis 5', inLua("'DELEX', KEYS[1], ARGV[1]")],
  [UNKNOWN, 'wrapper', 'redis.del(key, { ifValue: token })'],
])('%s: %s releases by %s', async (expected, client, release) => {
  expect(await judge(client, { release })).toBe(expected);
});

const PX = "expiration: { type: 'PX', value: 8000 }";
const GLIDE_PX = 'expiry: { type: TimeUnit.Milliseconds, count: 8000 }';

test.each<Row>([
  ['pass', 'ioredis 5', "redis.set(key, token, 'IFEQ', token, 'PX', 8000)"],
  ['pass', 'iovalkey', "redis.set(key, token, 'EX', 8, 'IFEQ', token)"],
  ['pass', 'node-redis 5', `redis.set(key, token, { condition: 'IFEQ', matchValue: token, ${PX} })`],
  [
    'pass',
    'node-redis 6',
    "redis.set(key, token, { condition: 'IFDEQ', matchValue: await digest(token), PX: 8000 })",
  ],
  [
    'pass',
    'GLIDE',
    `redis.set(key, token, { conditionalSet: 'onlyIfEqual', comparisonValue: token, ${GLIDE_PX} })`,
  ],
  ['pass', 'Upstash', "redis.exec(['SET', key, token, 'IFEQ', token, 'PX', 8000])"],
  ['pass', 'ioredis 5', inLua("'SET', KEYS[1], ARGV[1], 'IFEQ', ARGV[1], 'PX', 8000")],
  ['wrong blindRenew nestedAcquire', 'ioredis 6', "redis.set(key, token, 'IFNE', token, 'PX', 8000)"],
  ['wrong blindRenew', 'node-redis 6', `redis.set(key, token, { condition: 'XX', ${PX} })`],
  ['wrong blindRenew', 'node-redis 6', "redis.getEx(key, { type: 'PX', value: 8000 })"],
  ['wrong blindRenew', 'ioredis 6', "redis.msetex(1, key, token, 'XX', 'PX', 8000)"],
  ['wrong blindRenew', 'ioredis 6', "redis.pexpire(key, 8000, 'GT')"],
  [UNKNOWN, 'ioredis 6', "redis.set(key, token, 'IFDEQ', token, 'PX', 8000)"],
  [UNKNOWN, 'ioredis 6', "redis.set(key, token, 'IFEQ', token, 'XX', 'PX', 8000)"],
  [UNKNOWN, 'ioredis 6', "redis.pexpire(key, 8000, 'IFEQ', token)"],
  [UNKNOWN, 'node-redis 4', "redis.set(key, token, { condition: 'IFEQ', matchValue: token, PX: 8000 })"],
  [UNKNOWN, 'node-redis 6', "redis.set(key, token, 'IFEQ', token, 'PX', 8000)"],
  [UNKNOWN, 'node-redis 6', `redis.set(key, token, { condition: 'IFEQ', comparisonValue: token, ${PX} })`],
  [UNKNOWN, 'GLIDE', `redis.set(key, token, { condition: 'IFEQ', matchValue: token, ${GLIDE_PX} })`],
  [UNKNOWN, 'Upstash', 'redis.set(key, token, { ifeq: token, px: 8000 })'],
  [UNKNOWN, 'wrapper', 'redis.expire(key, 8, { owner: token })'],
])('%s: %s renews by %s', async (expected, client, renew) => {
  expect(await judge(client, { renew })).toBe(expected);
});

test('a renewal by IFEQ whose reply is dropped is reported as one by a script is', async () => {
  const drop = (renewal: string): string => `(await ${renewal}, true)`;
  const byScript = await judge('ioredis 6', {
    renew: drop(inLua("'SET', KEYS[1], ARGV[1], 'IFEQ', ARGV[1], 'PX', 8000")),
  });
  expect(byScript).toContain('droppedRenewal');
  expect(await judge('ioredis 6', { renew: drop("redis.set(key, token, 'IFEQ', token, 'PX', 8000)") })).toBe(
    byScript,
  );
});

describe.each<[client: keyof typeof CLIENTS, acquire: string]>([
  ['ioredis 6', "redis.msetex(1, key, token, 'NX', 'PX', 8000)"],
  ['iovalkey', "redis.call('MSETEX', '1', key, token, 'EX', 8, 'NX')"],
  ['node-redis 5', `redis.mSetEx({ [key]: token }, { mode: 'NX', ${PX} })`],
  ['node-redis 6', `redis.mSetEx([[key, token]], { mode: 'NX', ${PX} })`],
  ['node-redis 6', `redis.mSetEx([key, token], { mode: 'NX', ${PX} })`],
  ['ioredis 5', inLua("'MSETEX', 1, KEYS[1], ARGV[1], 'NX', 'PX', 8000")],
])('%s acquires by %s', (client, acquire) => {
  test('and passes with a release that compares', async () => {
    expect(await judge(client, { acquire })).toBe('pass');
  });

  test('and is wrong with a DEL', async () => {
    expect(await judge(client, { acquire, release: 'redis.del(key)' })).toBe('wrong blindDelete');
  });
});

const HSETEX = "redis.hsetex('bills', 'FNX', 'PX', 8000, 'FIELDS', 1, key, token)";

test.each<[client: keyof typeof CLIENTS, acquire: string, release?: string]>([
  ['ioredis 5', HSETEX],
  ['ioredis 6', HSETEX.replace("'bills'", 'key').replace('1, key', "1, 'owner'"), 'redis.del(key)'],
  ['iovalkey', HSETEX.replace('hsetex(', "call('HSETEX', "), "redis.call('HDEL', 'bills', key)"],
  [
    'node-redis 6',
    `redis.hSetEx('bills', { [key]: token }, { mode: 'FNX', ${PX} })`,
    "redis.hDel('bills', key)",
  ],
  [
    'GLIDE',
    `redis.hsetex('bills', [{ field: key, value: token }], { fieldConditionalChange: HashFieldConditionalChange.ONLY_IF_NONE_EXIST, ${GLIDE_PX} })`,
    "redis.hdel('bills', [key])",
  ],
  ['Upstash', "redis.hsetex('bills', { conditional: 'FNX', expiration: { px: 8000 } }, { [key]: token })"],
])(
  '%s: the field of %s is deleted blindly',
  async (client, acquire, release = "redis.hdel('bills', key)") => {
    expect(await judge(client, { acquire, release })).toBe('wrong blindDelete');
  },
);

test('a field of HSETEX passes with a script that compares it', async () => {
  const script =
    "if redis.call('hget', KEYS[1], ARGV[1]) == ARGV[2] then return redis.call('hdel', KEYS[1], ARGV[1]) end return 0";
  const release = `redis.eval("${script}", 1, 'bills', key, token)`;
  expect(await judge('ioredis 6', { acquire: HSETEX, release })).toBe('pass');
});

test.each<Row>([
  ['undecided optionsNotRead', 'wrapper', "redis.set(key, token, { seconds: 8, mode: 'NX' })"],
  ['undecided optionsNotRead', 'wrapper', 'redis.set(key, token, { ttl: 8, replace: false })'],
  ['undecided optionsNotRead', 'wrapper', 'redis.set(key, token, 8, true)'],
  ['undecided optionsNotRead', 'wrapper', "redis.set(key, token, 8, 'NX')"],
  ['undecided optionsNotRead', 'wrapper', "redis.set(key, token, 'EX', 8, 'ABSENT')"],
  ['undecided optionsNotRead', 'wrapper', "redis.set(key, token, { ttl: 8, condition: 'absent' })"],
  ['undecided optionsNotRead', 'wrapper', 'redis.set(key, token, { nx: true, lifetime: 8 })'],
  [UNKNOWN, 'wrapper', 'redis.set(key, token, { nx: true, ex: 8, previous: true })'],
  [UNKNOWN, 'ioredis 6', "redis.set(key, token, 'PX', 8000, 'NX', 'WAIT')"],
  [UNKNOWN, 'node-redis 6', "redis.mSetEx(1, key, token, 'NX', 'PX', 8000)"],
  [UNKNOWN, 'iovalkey', "redis.msetex(1, key, token, 'NX', 'PX', 8000)"],
])('%s: %s acquires by %s', async (expected, client, acquire) => {
  expect(await judge(client, { acquire })).toBe(expected);
});

test('an unknown option hides no fault of another command', async () => {
  const release = 'redis.del(key)';
  const acquire = 'redis.set(key, token, { nx: true, ex: 8, region: 1 })';
  expect(await judge('wrapper', { acquire, release })).toBe('wrong blindDelete');
  expect(await judge('wrapper', { renew: 'redis.expire(key, 8, { owner: token })', release })).toBe(
    'wrong blindDelete',
  );
});

test('node-redis finds no options in a JSON text', async () => {
  const acquire = 'redis.set(key, token, JSON.stringify({ NX: true, PX: 8000 }))';
  expect(await judge('node-redis 5', { acquire })).toMatch(/^wrong .*setWithoutNx/);
});
