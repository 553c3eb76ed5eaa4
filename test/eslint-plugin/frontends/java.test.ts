/** Locks in Java: what each client and each habit of the language means. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { readMarkdown } from '../../support/markdown.ts';
import { root } from '../../support/project.ts';
import { foundInJava, lintJava, readWrongLock } from './lint.ts';

const COMPARES =
  "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1]) else return 0 end";

/** @param members of a service that Spring fills in */
const service = (members: string, imports = ''): string => `package com.shop.order;
${imports}
@Service
@RequiredArgsConstructor
public class OrderService {
  private static final String PREFIX = "lock:order:";
  private final StringRedisTemplate redis;
  private final JedisPool pool;
${members}
}
`;

const lockedBy = (acquire: string, release = 'redis.delete(key);'): string =>
  service(`
  public void pay(String id) {
    String key = PREFIX + id;
    String token = UUID.randomUUID().toString();
    ${acquire}
    try {
      charge(id);
    } finally {
      ${release}
    }
  }`);

const TAKEN =
  'if (!Boolean.TRUE.equals(redis.opsForValue().setIfAbsent(key, token, 8, TimeUnit.SECONDS))) return;';

test('a fixed value, and a release that deletes whatever is there', () => {
  const fixed = lockedBy(TAKEN.replace('token', '"1"'));
  expect(foundInJava(fixed)).toEqual([
    'redis.setIfAbsent: require-unique-token',
    'redis.delete: no-blind-release',
  ]);
  const [, late] = lintJava(fixed);
  expect(late?.message).toMatch(/^This deletes `lock:order:\*` without checking who owns it/);
});

describe('an answer', () => {
  const ask = 'Boolean ok = redis.opsForValue().setIfAbsent(key, token, Duration.ofSeconds(8));\n    ';
  const set = 'String reply = pool.getResource().set(key, token, SetParams.setParams().nx().px(8000));\n    ';
  test.each([
    ['a Boolean that may be null', `${ask}if (ok == null || !ok) return;`],
    ['Boolean.FALSE', `${ask}if (Boolean.FALSE.equals(ok)) throw new IllegalStateException("busy");`],
    ['compared with true', `${ask}if (ok != true) return;`],
    [
      'a status in any case',
      `String reply = pool.getResource().set(key, token, SetParams.setParams().nx().px(8000));
    if (reply == null || !reply.equalsIgnoreCase("ok")) return;`,
    ],
    [
      'an Optional that throws',
      'Optional.ofNullable(pool.getResource().set(key, token, SetParams.setParams().nx().px(8000))).orElseThrow();',
    ],
    ['asserted to be there', `${set}Objects.requireNonNull(reply, "busy");`],
    ['asserted by a static import', `${set}checkNotNull(reply);`],
    [
      'asserted in place',
      'String reply = Objects.requireNonNull(pool.getResource().set(key, token, SetParams.setParams().nx().px(8000)));',
    ],
    ['a test of its type', `${set}if (!(reply instanceof String)) return;`],
    ['a status as text', `${set}if (String.valueOf(reply).equals("null")) return;`],
    ['a Boolean as text', `${ask}if (!ok.toString().equals("true")) return;`],
    ['a helper for it', `${ask}if (!BooleanUtil.isTrue(ok)) return;`],
    [
      'asked again and again',
      'while (!redis.opsForValue().setIfAbsent(key, token, 8, TimeUnit.SECONDS)) Thread.sleep(50);',
    ],
    [
      'asked a few times',
      `boolean ok = false;
    for (int i = 0; i < 3 && !ok; i++) ok = redis.opsForValue().setIfAbsent(key, token, 8, TimeUnit.SECONDS);
    if (!ok) return;`,
    ],
    [
      'asked at least once',
      `boolean ok;
    do { ok = redis.opsForValue().setIfAbsent(key, token, 8, TimeUnit.SECONDS); } while (!ok);`,
    ],
    ['within a lock of the process', `synchronized (this) { ${TAKEN} }`],
  ])('%s', (_name, acquire) => {
    expect(foundInJava(lockedBy(acquire))).toEqual(['redis.delete: no-blind-release']);
  });

  test.each(['Objects.requireNonNull(ok);', 'Assert.notNull(ok, "busy");'])('%s lets false pass', (check) => {
    expect(foundInJava(lockedBy(ask + check))).toContain('redis.setIfAbsent: no-unchecked-acquire');
  });

  test('that nobody looks at', () => {
    expect(foundInJava(lockedBy(ask))).toContain('redis.setIfAbsent: no-unchecked-acquire');
  });
});

describe('a release', () => {
  test('GET, equals, and then delete', () => {
    const release = 'if (token.equals(redis.opsForValue().get(key))) redis.delete(key);';
    expect(foundInJava(lockedBy(TAKEN, release))).toEqual(['redis.delete: no-get-then-del']);
  });

  test('a script that compares is right; its answer 0 has to be heard', () => {
    const run = `redis.execute(new DefaultRedisScript<>("${COMPARES}", Long.class), List.of(key), token)`;
    expect(foundInJava(lockedBy(TAKEN, `${run};`))).toEqual(['redis.execute: no-unchecked-release']);
    expect(foundInJava(lockedBy(TAKEN, `if (${run} == 0) log.warn("lost {}", key);`))).toEqual([]);
  });

  test('a script that a static block fills', () => {
    const text = service(`
  private static final DefaultRedisScript<Long> UNLOCK;
  static {
    UNLOCK = new DefaultRedisScript<>();
    UNLOCK.setScriptText("${COMPARES}");
    UNLOCK.setResultType(Long.class);
  }
  public boolean lock(String key, String token) {
    return redis.opsForValue().setIfAbsent(key, token, Duration.ofSeconds(8));
  }
  public void unlock(String key, String token) {
    redis.execute(UNLOCK, Collections.singletonList(key), token);
  }`);
    expect(foundInJava(text)).toEqual(['redis.execute: no-unchecked-release']);
  });
});

describe('Jedis', () => {
  const body = (take: string, end: string): string =>
    service(`
  public void pay(String id) {
    String key = String.format("lock:%s", id);
    try (Jedis jedis = pool.getResource()) {
      ${take}
      try {
        charge(id);
      } finally {
        ${end}
      }
    }
  }`);
  test.each([
    ['words', '"NX", "PX", 8000'],
    ['SetParams', 'SetParams.setParams().nx().px(8000)'],
    ['SetParams of its own', 'new SetParams().nx().ex(8)'],
  ])('%s', (_name, options) => {
    const take = `if (!"OK".equals(jedis.set(key, "1", ${options}))) return;`;
    expect(foundInJava(body(take, 'jedis.del(key);'))).toEqual([
      'jedis.set: require-unique-token',
      'jedis.del: no-blind-release',
    ]);
  });

  test('with WATCH and MULTI, a release that another request comes between does nothing', () => {
    const take = `String token = UUID.randomUUID().toString();
      if (!"OK".equals(jedis.set(key, token, "NX", "PX", 8000))) return;`;
    const isMine = 'if (token.equals(jedis.get(key)))';
    const release = `${isMine} { Transaction t = jedis.multi(); t.del(key); t.exec(); }`;
    expect(foundInJava(body(take, `jedis.watch(key);\n${release}`))).toEqual([]);
    expect(foundInJava(body(take, release))).toEqual(['t.del: no-get-then-del']);
    expect(foundInJava(body(take, `jedis.watch(key);\n${isMine} jedis.del(key);`))).toEqual([
      'jedis.del: no-get-then-del',
    ]);
  });

  test('a second command for the time to live', () => {
    const take =
      'if (jedis.setnx(key, UUID.randomUUID().toString()) != 1) return;\n      jedis.expire(key, 8);';
    expect(foundInJava(body(take, 'jedis.del(key);'))).toEqual([
      'jedis.setnx: require-expiry',
      'jedis.del: no-blind-release',
    ]);
  });
});

const HELPER = (value: string): string => `
  public boolean lock(String key) {
    return lock(key, 8);
  }
  public boolean lock(String key, long seconds) {
    String value = ${value};
    return Boolean.TRUE.equals(redis.opsForValue().setIfAbsent(key, value, seconds, TimeUnit.SECONDS));
  }
  public boolean unlock(String key) {
    String value = ${value};
    return redis.execute(RedisScript.of("${COMPARES}", Long.class), List.of(key), value) == 1L;
  }`;

test('a thread has a number that those of other processes have, too; with a UUID of the process it is right', () => {
  expect(foundInJava(service(HELPER('Thread.currentThread().getId() + ""')))).toEqual([
    'redis.setIfAbsent: require-unique-token',
  ]);
  const both = `private static final String ID = UUID.randomUUID().toString();${HELPER('ID + Thread.currentThread().getId()')}`;
  expect(foundInJava(service(both))).toEqual([]);
});

test('a lock helper in another package is followed', () => {
  const helper = (release: string): string => `package com.shop.lock;
@Component
public class RedisLock {
  @Autowired private StringRedisTemplate redis;
  public boolean begin(String key, String value) {
    return redis.opsForValue().setIfAbsent(key, value, Duration.ofSeconds(8));
  }
  public void release(String key, String value) {
    ${release}
  }
}`;
  const text = service(
    `
  private final RedisLock redisLock;
  public void pay(String id) {
    if (!redisLock.begin("lock:" + id, "1")) return;
    try {
      charge(id);
    } finally {
      redisLock.release("lock:" + id, "1");
    }
  }`,
    'import com.shop.lock.RedisLock;',
  );
  expect(foundInJava(text, { beside: { 'lock/RedisLock.java': helper('redis.delete(key);') } })).toContain(
    'redisLock.begin: require-unique-token',
  );
  expect(foundInJava(text)).toEqual([]);
});

test('a cache that is filled under a lock is no lock; nor is a mark that nobody deletes, or a map', () => {
  const text = service(`
  private final Map<String, String> locks = new ConcurrentHashMap<>();
  public String query(String prefix, String id) {
    String key = prefix + id;
    String json = redis.opsForValue().get(key);
    if (json != null) return json;
    String lockKey = PREFIX + id;
    String token = UUID.randomUUID().toString();
    if (!redis.opsForValue().setIfAbsent(lockKey, token, Duration.ofSeconds(8))) return null;
    try {
      redis.opsForValue().set(key, load(id), 30, TimeUnit.MINUTES);
      return load(id);
    } finally {
      if (!unlock(lockKey, token)) log.warn("lost {}", lockKey);
    }
  }
  private boolean unlock(String key, String token) {
    return redis.execute(RedisScript.of("${COMPARES}", Long.class), List.of(key), token) == 1L;
  }
  public boolean isFirst(String id) {
    return redis.opsForValue().setIfAbsent("seen:" + id, "1", 1, TimeUnit.DAYS);
  }
  public void forget(String id) {
    locks.remove(id);
    redis.delete("user:" + id);
  }`);
  expect(foundInJava(text)).toEqual([]);
});

describe.each(['docs/languages.md', 'docs/languages.zh-CN.md'])('%s', (page) => {
  const { fences } = readMarkdown(page, readFileSync(join(root, page), 'utf8'));
  const shown = (purpose: string): string =>
    fences.find(({ info }) => info === `java ${purpose}`)?.code ?? '';

  test('the wrong lock is reported, and what the page calls right is not', () => {
    expect(foundInJava(readWrongLock('java'))).toEqual([
      'redis.setIfAbsent: require-unique-token',
      'redis.delete: no-get-then-del',
    ]);
    expect(shown('right')).toContain('redis.execute');
    expect(foundInJava(shown('right'), { preset: 'strict' })).toEqual([]);
    expect(shown('redisson')).toContain('lock.unlock');
    expect(foundInJava(shown('redisson'), { preset: 'strict' })).toEqual([]);
  });
});

describe('Redisson', () => {
  test('a map knows its key, and how long it stays has nothing to do with a lock', () => {
    const text = service(`
  private final RedissonClient redisson;
  public void updateAllExpireTime() {
    redisson.getMap("prices").expire(Duration.ofSeconds(Keys.Prices.SECONDS));
  }
  public void acquireOrderLock(Long userId) {
    RLock lock = redisson.getFairLock(userId.toString());
    lock.lock();
  }`);
    expect(foundInJava(text)).toEqual([]);
  });

  const within = (body: string): string =>
    service(`
  private final RedissonClient redisson;
  public void pay(String id) throws InterruptedException {
    RLock lock = redisson.getLock(PREFIX + id);
    ${body}
  }`);
  const END = '{ charge(id); } finally { lock.unlock(); }';

  test.each([
    ['a lock that waits and renews itself', `lock.lock(); try ${END}`],
    ['one that is taken within the try', `try { lock.lock(); charge(id); } finally { lock.unlock(); }`],
    ['a refused request goes home', `if (!lock.tryLock(3, TimeUnit.SECONDS)) return; try ${END}`],
    ['a lease', `if (!lock.tryLock(3, 8, TimeUnit.SECONDS)) throw new BusyException(); try ${END}`],
    [
      'the release asks whose lock it is',
      `try { if (lock.tryLock()) charge(id); } finally { if (lock.isHeldByCurrentThread()) lock.unlock(); }`,
    ],
    [
      'the error of the release is caught',
      `try { if (lock.tryLock()) charge(id); } finally { try { lock.unlock(); } catch (Exception e) { log.info("busy"); } }`,
    ],
    [
      'its thread takes it once more, by another object',
      `lock.lock(); try { redisson.getLock(PREFIX + id).lock(); redisson.getLock(PREFIX + id).unlock(); charge(id); } finally { lock.unlock(); }`,
    ],
  ])('right: %s', (_name, body) => {
    expect(foundInJava(within(body))).toEqual([]);
  });

  test.each([
    [
      'nobody looks at the answer, and two requests pay',
      `lock.tryLock(3, 8, TimeUnit.SECONDS); try ${END}`,
      'lock.tryLock: no-unchecked-acquire',
    ],
    [
      'the refused request gets an IllegalMonitorStateException',
      `try { if (!lock.tryLock(3, 8, TimeUnit.SECONDS)) return; charge(id); } finally { lock.unlock(); }`,
      'lock.unlock: no-release-without-acquire',
    ],
    [
      'isLocked() is also true for the lock of another one',
      `try { if (lock.tryLock()) charge(id); } finally { if (lock.isLocked()) lock.unlock(); }`,
      'lock.unlock: no-release-without-acquire',
    ],
    [
      'the lease is over, and the lock of the next one is deleted',
      `lock.lock(8, TimeUnit.SECONDS); try { charge(id); } finally { lock.forceUnlock(); }`,
      'lock.forceUnlock: no-blind-release',
    ],
  ])('wrong: %s', (_name, body, finding) => {
    expect(foundInJava(within(body))).toEqual([finding]);
  });

  test('a method that takes and one that gives back', () => {
    const helper = service(`
  private final RedissonClient redisson;
  public boolean take(String key) { return redisson.getLock(key).tryLock(); }
  public void giveBack(String key) { redisson.getLock(key).unlock(); }`);
    expect(foundInJava(helper)).toEqual([]);
  });
});

test('a class of the file that is called like a lock of Redisson', () => {
  const code = service(`
  static class Lock { Lock(long until) {} }
  public boolean lock(String key) {
    Lock lock = new Lock(1L);
    return redis.opsForValue().setIfAbsent(key, lock.toString(), 8, TimeUnit.SECONDS);
  }
  public void unlock(String key) { redis.delete(key); }`);
  expect(foundInJava(code)).toContain('redis.delete: no-blind-release');
});

test('what `toString` of a class of the file says is its token', () => {
  const owner = (says: string): string =>
    service(`
  static class Owner {
    private final UUID id;
    Owner(UUID id) { this.id = id; }
    @Override public String toString() { return ${says}; }
  }
  public void pay(String key) {
    Owner owner = new Owner(UUID.randomUUID());
    if (!redis.opsForValue().setIfAbsent(key, owner.toString(), 8, TimeUnit.SECONDS)) return;
    try { charge(key); } finally { redis.delete(key); }
  }`);
  expect(foundInJava(owner('"owner:" + id'))).toEqual(['redis.delete: no-blind-release']);
  expect(foundInJava(owner('"owner"'))).toEqual([
    'redis.setIfAbsent: require-unique-token',
    'redis.delete: no-blind-release',
  ]);
});

test('a method that tests others beside it may do what it likes', () => {
  const test = (does: string): string =>
    service(`
  public void testLock(String key) {
    redis.opsForValue().setIfAbsent(key, "1", 8, TimeUnit.SECONDS);
    ${does};
    redis.delete(key);
  }`);
  expect(foundInJava(test('charge(key)'))).not.toEqual([]);
  expect(foundInJava(test('assert isLocked(key)'))).toEqual([]);
});

test('whoever waits in vain for a lock that gets its TTL by a second command has not taken it', () => {
  const code = service(`
  public String take(String key) {
    Jedis jedis = pool.getResource();
    try {
      String token = UUID.randomUUID().toString();
      while (System.currentTimeMillis() < end) {
        if (jedis.setnx(key, token) == 1) { jedis.expire(key, 8); return token; }
        Thread.sleep(100);
      }
    } finally {
      jedis.close();
    }
    return null;
  }
  public void giveBack(String key, String token) {
    if (token.equals(redis.opsForValue().get(key))) redis.delete(key);
  }`);
  expect(foundInJava(code)).toEqual(['jedis.setnx: require-expiry', 'redis.delete: no-get-then-del']);
});

test('random bytes are a token', () => {
  const code = lockedBy(
    'byte[] own = new byte[16]; random.nextBytes(own);\n    if (!Boolean.TRUE.equals(redis.opsForValue().setIfAbsent(key, own, 8, TimeUnit.SECONDS))) return;',
  );
  expect(foundInJava(code)).toEqual(['redis.delete: no-blind-release']);
});

const ASK = 'redis.opsForValue().setIfAbsent(key, token, 8, TimeUnit.SECONDS)';
const BLIND = ['no-blind-release'];
const rulesOf = (...args: Parameters<typeof foundInJava>): string[] =>
  foundInJava(...args).map((each) => each.replace(/^.*: /, ''));

test.each([
  `Assert.isTrue(${ASK}, "busy");`,
  `Errors.throwIf(!${ASK}, BUSY);`,
  `if (!${ASK}) Asserts.fail("busy");`,
  `if (!Optional.ofNullable(${ASK}).orElse(false)) return;`,
  `if (!Objects.equals(${ASK}, Boolean.TRUE)) return;`,
  `if (!TRUE.equals(${ASK})) return;`,
  `Boolean ok = ${ASK}; if (Objects.nonNull(ok) && !ok) return;`,
  'Boolean ok = redisHelper.setNx(key, token, 8); if (ok != null && !ok) return;',
  `AtomicBoolean ok = new AtomicBoolean(); ok.set(${ASK}); if (!ok.get()) return;`,
  'if (!redisHelper.setNx(key, 30)) return;',
  'SetParams how = new SetParams(); how.nx(); how.ex(8); if (jedis.set(key, token, how) == null) return;',
  'Jedis one = pool.getResource(); var how = setParams().nx().ex(8); if (one.set(key, token, how) == null) return;',
  'var bound = redis.boundValueOps(key); if (!bound.setIfAbsent(token, 8, SECONDS)) return;',
  'RBucket<String> bucket = redisson.getBucket(key); if (!bucket.trySet(token, 8, SECONDS)) return;',
  `StringBuilder text = new StringBuilder(); text.append(token); token = text.toString(); ${TAKEN}`,
  'List<Object> all = redis.executePipelined(c -> c.set(texts.serialize(key), token, Expiration.milliseconds(800), SetOption.ifAbsent())); if (all.size() < 1 || !all.get(0)) return;',
])('well taken: %s', (take) => {
  expect(rulesOf(lockedBy(take))).toEqual(BLIND);
});

test.each([
  ['RedisTemplate other = templates.first(); other.delete(key);', 'no-blind-release'],
  ['redisHelper.deleteObject(key);', 'no-blind-release'],
  ['if (UUID.fromString(redis.opsForValue().get(key)).equals(token)) redis.delete(key);', 'no-get-then-del'],
  [
    'Map<String, String> own = tokens(); if (own.get(key).equals(redis.opsForValue().get(key))) redis.delete(key);',
    'no-get-then-del',
  ],
  [
    'List<String> keys = new ArrayList<>(); keys.add(key); redis.execute(UNLOCK, keys, token);',
    'no-unchecked-release',
  ],
  ['redis.execute(c -> c.eval(UNLOCK, ReturnType.BOOLEAN, 1, key, token));', 'no-unchecked-release'],
])('badly given back: %s', (release, rule) => {
  expect(rulesOf(lockedBy(TAKEN, release))).toEqual([rule]);
});

test.each([
  'Object reply = redis.execute(UNLOCK, List.of(key), token); if (reply instanceof Long count && count == 0) log.warn("lost");',
  'redis.watch(key); if (token.equals(redis.opsForValue().get(key))) { redis.multi(); redis.delete(key); if (redis.exec() == null) log.warn("lost"); }',
  'redis.opsForHash().delete(key, token);',
])('no blind release: %s', (release) => {
  expect(foundInJava(lockedBy(TAKEN, release))).toEqual([]);
});

test.each([
  'ReactiveRedisTemplate later = template(); later.opsForValue().setIfAbsent(key, token, ttl).subscribe(ok -> go(ok));',
  `List<Try> tries = ids.stream().map(each -> { boolean ok = ${ASK}; return new Try(each, ok); }).toList();`,
])("nothing is said of an acquire that can't be followed, only of its plain DEL: %s", (take) => {
  expect(foundInJava(lockedBy(take), { preset: 'strict' })).toEqual(['redis.delete: no-blind-release']);
});

test.each([
  ['RedisUtil', 'RedisUtil.setNx(key, 8, token)'],
  ['RedisUtil', 'RedisUtil.setNx(key, token)'],
  ['RedisStoreImpl', 'store.setNx(key, 8, token)'],
])('the code of %s says what %s does', (name, take) => {
  const kind = name === 'RedisUtil' ? 'static' : '';
  const beside = {
    'order/RedisStore.java':
      'interface RedisStore { boolean setNx(String key, long seconds, String value); }',
    [`order/${name}.java`]: `class ${name} {
      ${kind} StringRedisTemplate redis;
      ${kind} boolean setNx(String key, String value) { return setNx(key, 30, value); }
      ${kind} boolean setNx(String key, long seconds, String value) {
        return redis.opsForValue().setIfAbsent(key, value, seconds, SECONDS);
      }
    }`,
  };
  const text = lockedBy(`if (!${take}) return;`).replace('JedisPool pool', 'RedisStore store');
  expect(rulesOf(text, { beside })).toEqual(BLIND);
});

test('a key from an enum whose getter Lombok writes', () => {
  const text = lockedBy(TAKEN).replaceAll('(key', '(Keys.LOCK.getPrefix() + id');
  expect(rulesOf(`${text} @Getter enum Keys { LOCK("lock:"); final String prefix; }`)).toEqual(BLIND);
});

test('a template that is inherited, and a command that is abstract', () => {
  expect(rulesOf(lockedBy(TAKEN).replaceAll('redis.', 'template.'))).toEqual(BLIND);
  expect(
    rulesOf(lockedBy(TAKEN, 'del(key);').replace('public void', 'abstract void del(String key); void')),
  ).toEqual(BLIND);
});

test('the write lock of Redisson, and who holds it', () => {
  const paid = (asks: string): string =>
    service(
      `void pay(String id) {
    RLock lock = redisson.getReadWriteLock(id).writeLock();
    try { if (lock.tryLock()) charge(id); } finally { if (${asks}) lock.unlock(); }
  }`,
      'import org.redisson.api.RLock;',
    );
  expect(rulesOf(paid('lock.isLocked()'))).toEqual(['no-release-without-acquire']);
  expect(rulesOf(paid('lock.getHoldCount() > 0'))).toEqual([]);
});

test('a pause that nobody ends is no lock, though its constant is called one', () => {
  const text = service(`void remind(String id) {
    String lockKey = Limits.MAIL_LOCK.code() + ":" + id;
    if (redis.hasKey(lockKey)) return;
    redis.opsForValue().set(lockKey, "1", 60, SECONDS);
    mail(id);
  }`);
  expect(foundInJava(text)).toEqual([]);
});

describe('a refused request is stopped', () => {
  const ask = 'redis.opsForValue().setIfAbsent(key, token, 8, TimeUnit.SECONDS)';
  test.each([
    `try { if (!${ask}) throw new Busy(); } catch (Busy busy) { throw busy; } catch (Exception e) { log.warn("down"); }`,
    `try { if (!${ask}) throw new Busy(); } catch (RedisConnectionFailureException e) { log.warn("down"); }`,
    `BizAssert.isTrue(Code.BUSY, ${ask});`,
    `Awaitility.await().atMost(LIMIT).until(() -> ${ask});`,
    `if (!${ask}) System.exit(1);`,
    `if (!${ask}) strategy.onBusy(key);`,
  ])('%s', (take) => {
    expect(foundInJava(lockedBy(take))).toEqual(['redis.delete: no-blind-release']);
  });
});

test.each(['held.key()', 'held.key'])('a record keeps what it is given: %s', (key) => {
  const text = lockedBy(`${TAKEN} Held held = new Held(key, token);`, `redis.delete(${key});`);
  expect(foundInJava(`${text}record Held(String key, String token) {}`)).toEqual([
    'redis.delete: no-blind-release',
  ]);
});
