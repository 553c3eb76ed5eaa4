/** Idioms that lowering must not hide, annotations, and syntax errors. */
import { describe, expect, test } from 'vitest';
import { lintGo, lintJava, lintPython } from './lint.ts';
import { goAcquire, goJob } from './programs/go.ts';
import { javaAcquire, javaJob } from './programs/java.ts';
import { pythonAcquire, pythonJob } from './programs/python.ts';

const ids = (messages: readonly { messageId?: string | undefined; message: string }[]): string[] =>
  messages.map(({ messageId, message }) => messageId ?? message);
const go = (body: string): string => goJob(body).replace('package main\n', '');

describe.each([
  [
    'Go',
    lintGo,
    (note: string) => go(`// ${note}\n\t${goAcquire()}\n\twork()\n\treturn rdb.Del(ctx, key).Err()`),
  ],
  [
    'Java',
    lintJava,
    (note: string) =>
      javaJob(`// ${note}\n${javaAcquire()}\ntry { work.run(); } finally { jedis.del(key); }`),
  ],
  [
    'Python',
    lintPython,
    (note: string) =>
      pythonJob(
        `# ${note}\n    ${pythonAcquire()}\n    try:\n        work()\n    finally:\n        r.delete(key)`,
      ),
  ],
])('%s', (_, lint, program) => {
  test('an annotation overrules the classifier', () => {
    expect(ids(lint(program('one at a time')))).toEqual(['fixedValue', 'blindDelete']);
    expect(lint(program('lockproof: not-a-lock'))).toEqual([]);
  });

  test('a syntax error is reported', () => {
    expect(lint(program('').replace(/work(\.run)?\(\)/, 'work(('))).toMatchObject([{ fatal: true }]);
  });
});

test('Python: a try without a clause is a syntax error', () => {
  expect(lintPython(pythonJob('try:\n        r.set(key, id, nx=True)'))).toMatchObject([
    { fatal: true, line: 6 },
  ]);
});

test.each(['xerr.WithCode(@, 500)', 'fmt.Errorf("unlock: %v", @)'])(
  'Go: a command inside %s is sent',
  (wrapper) => {
    expect(
      ids(
        lintGo(go(`${goAcquire()}\n\twork()\n\treturn ${wrapper.replace('@', 'rdb.Del(ctx, key).Err()')}`)),
      ),
    ).toContain('blindDelete');
  },
);

test('Go: a lock library is recognised under an alias', () => {
  const messages = lintGo(`import dl "github.com/go-redsync/redsync/v4"
func job(rs *dl.Redsync) {
	mutex := rs.NewMutex("report")
	mutex.Lock()
	buildReport()
	mutex.Unlock()
}`);
  expect(ids(messages)).toContain('uncheckedAcquire');
});

test.each([
  'jedis.delex(key, CompareCondition.valueEq(mine))',
  'redisTemplate.delete(key, it -> it.ifEquals().value(mine))',
])('Java: %s compares the token', (release) => {
  const source = javaJob(
    `String mine = UUID.randomUUID().toString();\n${javaAcquire('mine')}\ntry { work.run(); } finally { ${release}; }`,
  );
  expect(ids(lintJava(source))).toEqual(['uncheckedRelease']);
});

test('Java: two methods of a callback are different work', () => {
  const source = javaJob(
    '',
    `void once(RedissonClient redisson, LockCallback callback) {
    RLock lock = redisson.getLock("export");
    if (!lock.tryLock()) { callback.onBusy(); return; }
    try { callback.onAcquired(); } finally { lock.unlock(); }
  }`,
  );
  expect(lintJava(source)).toEqual([]);
});

test.each(['new Thread(@).start()', 'pool.submit(@)'])('Java: %s runs the task', (start) => {
  const source = javaJob(
    `${javaAcquire()}\n${start.replace('@', 'new Export(jedis, key)')};`,
    `static class Export implements Runnable {
    Jedis jedis;
    String name;
    Export(Jedis jedis, String name) { this.jedis = jedis; this.name = name; }
    public void run() { exporter.write(); jedis.del(name); }
  }`,
  );
  expect(ids(lintJava(source))).toContain('blindDelete');
});

test('Python: keys reach DEL through a comprehension', () => {
  const source = pythonJob(
    `${pythonAcquire()}\n    work()\n    r.delete(*[f"lock:{each}" for each in [id]])`,
  );
  expect(ids(lintPython(source))).toContain('blindDelete');
});

test('Python: a sibling module does not shadow the standard library', () => {
  const source = pythonJob(
    pythonAcquire('uuid.getnode()') + '\n    work()\n    r.delete(key)',
    'import uuid\n',
  );
  const beside = { 'shop/__init__.py': '', 'shop/uuid.py': 'def getnode():\n    return "lock"\n' };
  expect(ids(lintPython(source, { beside }))).toEqual(['throwsLocked', 'blindDelete']);
});

test.each([
  ['won.Val()', false],
  ['visits.Val() > 0', true],
])('Go: a pipelined acquire, followed by a test of %s', (condition, isUnchecked) => {
  const source = go(`pipe := rdb.Pipeline()
	visits := pipe.Incr(ctx, "visits")
	won := pipe.SetNX(ctx, key, "1", time.Minute)
	pipe.Exec(ctx)
	if ${condition} {
		work()
		rdb.Del(ctx, key)
	}
	return nil`);
  const found = ids(lintGo(source));
  expect(found).toContain('blindDelete');
  expect(found.includes('uncheckedAcquire')).toBe(isUnchecked);
});

describe('Java: no report for', () => {
  const released = (release: string, members = ''): string => `import redis.clients.jedis.*;
    class Guard {
      void run(String key) {
        Jedis jedis = Connections.next();
        String token = UUID.randomUUID().toString();
        if (jedis.set(key, token, SetParams.setParams().nx().px(8000)) == null) return;
        try { work.run(); } finally { ${release} }
      }
      ${members}
    }`;

  test('script arguments in a list that shares its name with a parameter', () => {
    const script =
      "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1]) end return 0";
    const release = `List<String> args = new ArrayList<>(); args.add(token);
      if (jedis.eval("${script}", List.of(key), args).equals(0L)) log.warn("lost");`;
    const main = 'public static void main(String[] args) {}';
    expect(ids(lintJava(released(release, main)))).toEqual([]);
  });

  test('WATCH on a Jedis in a local variable', () => {
    const release = `jedis.watch(key);
      if (!token.equals(jedis.get(key))) { log.warn("lost"); return; }
      Transaction both = jedis.multi();
      both.del(key);
      if (both.exec() == null) log.warn("lost");`;
    expect(ids(lintJava(released(release)))).toEqual([]);
    expect(ids(lintJava(released(release.replace('jedis.watch(key);', ''))))).toContain('compareInClient');
  });
});

test('Go: a clean-up that reads one of its keys compares no owner', () => {
  const body = `func clear(ctx context.Context, rdb *redis.Client, id string) {
    if rdb.Get(ctx, "players:"+id).Val() != "none" {
      rdb.Del(ctx, "players:"+id, "history:"+id, "votes:"+id, "lock:"+id)
    }
  }`;
  expect(ids(lintGo(body))).toEqual([]);
});

test.each([
  ['Duration TTL = Duration.ofSeconds(300)', []],
  ['long TTL = 300000', ['wrongUnit']],
])('Java: an overloaded helper of another file is given %s', (ttl, expected) => {
  const helper = `import org.redisson.api.*;
  public class RedisLocks {
    RedissonClient redisson;
    public void run(String key, long seconds, Runnable work) {
      RLock lock = redisson.getLock(key);
      lock.lock(seconds, TimeUnit.SECONDS);
      try { work.run(); } finally { lock.unlock(); }
    }
    public void run(String key, Duration ttl, Runnable work) { run(key, ttl.getSeconds(), work); }
  }`;
  const job = `class Job {
    static final ${ttl};
    RedisLocks locks;
    void nightly() { locks.run("nightly:lock", TTL, () -> reports.build()); }
  }`;
  expect(ids(lintJava(job, { beside: { 'order/RedisLocks.java': helper } }))).toEqual(expected);
});
