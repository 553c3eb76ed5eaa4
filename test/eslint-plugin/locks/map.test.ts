/** The map of a project's locks: an acquire in one file and its release in another are one lock. */
import { relative } from 'node:path';
import { expect, it } from 'vitest';
import { setUp } from '../../support/hosts/api.ts';

/** The decided locks of a project, and the messages for each of its files. */
async function checkAll(files: Readonly<Record<string, string>>) {
  const { root, locks, summarize } = setUp(files);
  const messages: Record<string, { ruleId: string; message: string }[]> = {};
  for (const name of Object.keys(files))
    messages[name] = (await summarize(name)).findings.map(({ rule, message }) => ({ ruleId: rule, message }));
  return {
    locks: (await locks())
      .filter(({ verdict }) => verdict !== 'undecided')
      .map(({ keyPattern, uses, findings }) => ({
        key: keyPattern ?? '',
        acts: uses
          .map(({ role, path, range }) => ({
            role,
            range,
            file: relative(root, path),
            isUnsafe: findings.some((finding) => finding.path === path && overlaps(finding.range, range)),
          }))
          .sort((a, b) => a.role.localeCompare(b.role)),
      })),
    messages,
  };
}

const overlaps = (a: readonly [number, number], b: readonly [number, number]) => a[0] < b[1] && b[0] < a[1];

/** The locks of a project, as `key: role file text`, reported commands with a `!`. */
const mapOf = async (project: Readonly<Record<string, string>>) =>
  Object.fromEntries(
    (await checkAll(project)).locks.map(({ key, acts }) => [
      key,
      acts.map(
        ({ role, isUnsafe, file, range }) =>
          `${isUnsafe ? '!' : ''}${role} ${file} ${(project[file] ?? '').slice(...range)}`,
      ),
    ]),
  );

const redis =
  "import { Redis } from 'ioredis';\nimport { randomUUID } from 'node:crypto';\nconst redis = new Redis();\n";
const take = (key: string, value = 'token') => `await redis.set(${key}, ${value}, 'PX', 8000, 'NX')`;
const started = (key: string, value?: string) =>
  `${redis}export async function start(id: string, token: string) { return ${take(key, value)}; }\n`;
const finished = (key: string) =>
  `${redis}export async function finish(id: string, order: Order) { await redis.del(${key}); }\n`;

const KEY = '`order:lock:${id}`';
const COMPARING = `${redis}const UNLOCK = "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1]) end return 0";
export async function finish(id: string, token: string) {
  if ((await redis.eval(UNLOCK, 1, \`order:lock:\${id}\`, token)) !== 1) console.warn('lost');
}\n`;
const SET = "redis.set(`order:lock:${id}`, token, 'PX', 8000, 'NX')";

it('an acquire and a release in two files are one lock, and the blind release makes it wrong', async () => {
  const map = await mapOf({ 'start.ts': started(KEY), 'finish.ts': finished('`order:lock:${order.id}`') });
  expect(map).toEqual({
    'order:lock:*': [`acquire start.ts ${SET}`, '!release finish.ts redis.del(`order:lock:${order.id}`)'],
  });
});

it('the half that is wrong is reported, with the file of the other', async () => {
  const told = async (start: string, finish: string) => {
    const { messages } = await checkAll({ 'start.ts': start, 'finish.ts': finish });
    return Object.values(messages).map((own) => own.map(({ ruleId, message }) => `${ruleId}: ${message}`));
  };
  const [blind, comparing] = [finished(KEY), COMPARING];
  expect(await told(started(KEY, "'locked'"), blind)).toEqual([
    [expect.stringMatching(/^lockproof\/require-unique-token: /)],
    [expect.stringMatching(/^lockproof\/no-blind-release: .* acquires the lock in `start.ts`/)],
  ]);
  expect(await told(started(KEY, "'locked'"), comparing)).toEqual([
    [
      expect.stringMatching(
        /^lockproof\/require-unique-token: .* its release in `finish.ts` deletes request B's lock/,
      ),
    ],
    [],
  ]);
  expect(await told(started(KEY), comparing)).toEqual([[], []]);
});

it('a key that both files import is the same key, however it is called there', async () => {
  const map = await mapOf({
    'src/keys.ts': `export const lockKey = (id: string) => ${KEY};\n`,
    'src/orders/start.ts': `import { lockKey } from '../keys.js';\n${started('lockKey(id)')}`,
    'src/finish.ts': `import * as keys from './keys';\n${finished('keys.lockKey(id)')}`,
  });
  expect(map).toEqual({
    'order:lock:*': [
      "acquire src/orders/start.ts redis.set(lockKey(id), token, 'PX', 8000, 'NX')",
      '!release src/finish.ts redis.del(keys.lockKey(id))',
    ],
  });
});

it('a key that stands in a class of constants is read there, in Java as in TypeScript', async () => {
  const map = await mapOf({
    'src/keys.ts': "export class Keys { static readonly LOCK = 'order:lock:'; }\n",
    'src/finish.ts': `import { Keys } from './keys';\n${finished('Keys.LOCK + id')}`,
    'com/shop/keys/RedisKeys.java': `package com.shop.keys;
public final class RedisKeys {
  public static final String LOCK = "order:lock:";
  private RedisKeys() {}
}
`,
    'com/shop/Orders.java': `package com.shop;
import com.shop.keys.RedisKeys;
public class Orders {
  private StringRedisTemplate redis;
  public Boolean lock(String id, String token) {
    return redis.opsForValue().setIfAbsent(RedisKeys.LOCK + id, token, Duration.ofSeconds(8));
  }
}
`,
  });
  expect(map).toEqual({
    'order:lock:*': [
      'acquire com/shop/Orders.java redis.opsForValue().setIfAbsent(RedisKeys.LOCK + id, token, Duration.ofSeconds(8))',
      '!release src/finish.ts redis.del(Keys.LOCK + id)',
    ],
  });
});

it('a key that one of both files exports is read there', async () => {
  const map = await mapOf({
    'start.ts': `export const LOCK = 'cron:lock';\n${started('LOCK')}`,
    'finish.ts': `import { LOCK } from './start';\n${finished('LOCK')}`,
  });
  expect(Object.keys(map)).toEqual(['cron:lock']);
});

it('a lock that is taken by a function of another file stands where that function is called', async () => {
  const map = await mapOf({
    'utils/lock.ts': `${redis}export async function acquire({ lockKey, ttl }: Wanted) {
  const taken = await redis.set(lockKey, '1', 'EX', ttl, 'NX');
  return taken === 'OK';
}\n`,
    'game.ts': `import { acquire } from './utils/lock.js';\n${redis}export async function play(id: string) {
  const key = \`lobby:\${id}:lock\`;
  if (!(await acquire({ lockKey: key, ttl: 5 }))) return;
  try {
    await run();
  } finally {
    await redis.del(key);
  }
}\n`,
  });
  expect(map).toEqual({
    'lobby:*:lock': ['!acquire game.ts acquire({ lockKey: key, ttl: 5 })', '!release game.ts redis.del(key)'],
  });
});

it('locks of one file are there, right ones as well, and right releases of a lock that is taken elsewhere', async () => {
  const map = await mapOf({ 'start.ts': started(KEY), 'finish.ts': COMPARING });
  expect(map).toEqual({
    'order:lock:*': [
      `acquire start.ts ${SET}`,
      'release finish.ts redis.eval(UNLOCK, 1, `order:lock:${id}`, token)',
    ],
  });
});

const inGo = (lines: string) => `package order

const lockKey = "order:lock:%s"

${lines}
`;
const inJava = (lines: string) => `package shop;
public class Orders {
  private static final String KEY = "order:lock:%s";
  private StringRedisTemplate redis;
  ${lines}
}
`;
const inPython = (lines: string) => `LOCK = "order:lock:{order_id}"

${lines}
`;

/** In each language, the ways to put a key together that people write most. */
const KEYS = {
  go: [
    '"order:lock:"+id',
    'fmt.Sprintf("order:lock:%s", id)',
    'fmt.Sprintf(lockKey, id)',
    'fmt.Sprint("order:lock:", id)',
    'strings.Join([]string{"order", "lock", id}, ":")',
  ],
  java: [
    '"order:lock:" + id',
    'String.format("order:lock:%s", id)',
    'KEY.formatted(id)',
    'MessageFormat.format("order:lock:{0}", id)',
    'String.join(":", "order", "lock", id)',
  ],
  py: [
    'f"order:lock:{id}"',
    '"order:lock:%s" % id',
    'LOCK.format(order_id=id)',
    '":".join(["order", "lock", id])',
  ],
  js: ["format('order:lock:%s', id)", "['order', 'lock', id].join(':')"],
};

const TAKES = {
  go: (key: string) =>
    inGo(`func Lock(ctx context.Context, rdb *redis.Client, id, token string) (bool, error) {
	return rdb.SetNX(ctx, ${key}, token, 8*time.Second).Result()
}`),
  java: (key: string) =>
    inJava(`public boolean lock(String id, String token) {
    return Boolean.TRUE.equals(redis.opsForValue().setIfAbsent(${key}, token, Duration.ofSeconds(8)));
  }`),
  py: (key: string) =>
    inPython(`def lock(redis, id, token):
    return redis.set(${key}, token, nx=True, ex=8)`),
  js: (key: string) => `import { format } from 'node:util';\n${started(key)}`,
};
const DELETES = {
  go: (key: string) =>
    inGo(`func Unlock(ctx context.Context, rdb *redis.Client, id string) error {
	return rdb.Del(ctx, ${key}).Err()
}`),
  java: (key: string) => inJava(`public void unlock(String id) { redis.delete(${key}); }`),
  py: (key: string) => inPython(`def unlock(redis, id):\n    redis.delete(${key})`),
  js: (key: string) => `import { format } from 'node:util';\n${finished(key)}`,
};

const ways = (['go', 'java', 'py', 'js'] as const).flatMap((language) =>
  KEYS[language].map((key) => ({ language, key })),
);

it.each(ways)(
  'one lock: taken in $language as $key, deleted in Node, and the other way round',
  async ({ language, key }) => {
    const [take, end] = [`take.${language}`, `end.${language}`];
    const taken = await checkAll({ [take]: TAKES[language](key), 'finish.ts': finished(KEY) });
    const deleted = await checkAll({ 'start.ts': started(KEY), [end]: DELETES[language](key) });
    const placesIn = ({ locks }: Awaited<ReturnType<typeof checkAll>>) =>
      locks.map((lock) => [lock.key, ...lock.acts.map(({ role, file }) => `${role} ${file}`)]);
    expect(placesIn(taken)).toEqual([['order:lock:*', `acquire ${take}`, 'release finish.ts']]);
    expect(placesIn(deleted)).toEqual([['order:lock:*', 'acquire start.ts', `release ${end}`]]);
    expect(taken.messages['finish.ts']).toMatchObject([
      {
        ruleId: 'lockproof/no-blind-release',
        message: expect.stringContaining(`acquires the lock in \`${take}\``) as string,
      },
    ]);
    expect(deleted.messages[end]).toMatchObject([
      {
        ruleId: 'lockproof/no-blind-release',
        message: expect.stringContaining('acquires the lock in `start.ts`') as string,
      },
    ]);
  },
);

it('a release that serves two locks of a file stands there once', async () => {
  const file = `${redis}const key = (id: string) => \`order:lock:\${id}\`;
export async function lock(id: string) { return ${take('key(id)', "'1'")}; }
export async function lockLong(id: string) { return await redis.set(key(id), '1', 'PX', 60_000, 'NX'); }
export async function unlock(id: string) { await redis.del(key(id)); }\n`;
  expect((await mapOf({ 'locks.ts': file }))['order:lock:*']).toEqual([
    expect.stringContaining('acquire locks.ts redis.set('),
    expect.stringContaining('acquire locks.ts redis.set('),
    '!release locks.ts redis.del(key(id))',
  ]);
});

it('a comment that turns a rule off counts, though no rule has spoken', async () => {
  const finish = `${redis}export async function finish(id: string) {
  // eslint-disable-next-line lockproof/no-blind-release -- the worker is the only one that takes it
  await redis.del(${KEY});
}\n`;
  const map = await mapOf({ 'start.ts': started(KEY), 'finish.ts': finish });
  expect(map['order:lock:*']).toContain('release finish.ts redis.del(`order:lock:${id}`)');
});

it.each([
  ['a marker', started('`seen:${id}`'), finished('`seen:${id}`')],
  [
    'a cache entry',
    started('`stock:${id}`'),
    `${redis}export const put = (id: string) => redis.del(\`stock:\${id}\`);`,
  ],
  ['another key', started(KEY), finished('`order:lock:${id}:owner`')],
  ['a parameter that anything may be handed to', started('id'), finished('id')],
  [
    'what an administrator removes by force',
    started(KEY),
    `${redis}export const forceUnlock = (id: string) => redis.del(${KEY});`,
  ],
  [
    'a claim that is given back after an error',
    started(KEY),
    `${redis}export async function run(id: string) { try { await work(); } catch { await redis.del(${KEY}); } }`,
  ],
])('silent: %s', async (_, start, finish) => {
  expect(await checkAll({ 'start.ts': start, 'finish.ts': finish })).toEqual({
    locks: [],
    messages: { 'start.ts': [], 'finish.ts': [] },
  });
});
