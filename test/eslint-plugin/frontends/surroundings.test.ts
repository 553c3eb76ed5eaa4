/** A fix in Go, Java or Python leaves the clients, callers, names and fakes around the lock working. */
import { expect, test } from 'vitest';
import { applySafeFixes } from './fix-project.js';
import { goAcquire, goJob } from './programs/go.js';
import { pythonAcquire, pythonJob } from './programs/python.js';

const spring = (fields: string): string => `import java.time.Duration;
import org.springframework.data.redis.core.*;

class Export {
    ${fields}

    void run(Runnable work) {
        if (!Boolean.TRUE.equals(first.opsForValue().setIfAbsent("lock:export", "1", Duration.ofMinutes(1)))) return;
        try {
            work.run();
        } finally {
            second.delete("lock:export");
        }
    }
}
`;

test.each([
  ['StringRedisTemplate first; RedisTemplate<String, Object> second;', ['twoEncodings']],
  ['RedisTemplate<String, Object> first; RedisTemplate<String, Object> second;', ['twoEncodings']],
  ['StringRedisTemplate first; StringRedisTemplate second;', []],
])('the token is written and compared through %s', async (fields, left) => {
  expect((await applySafeFixes({ 'Export.java': spring(fields) })).left).toEqual(left);
});

const SCRIPT = `"if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1]) end return 0"`;
const withRelease = (call: string, release: string): string =>
  goJob(
    `token := uuid.NewString()\n\t${goAcquire('token')}\n\tdefer ${call}\n\twork()\n\treturn nil`,
    release,
    '\t"github.com/google/uuid"\n',
  );
const SHARED_RELEASE = withRelease(
  'unlock(ctx, rdb, key, token)',
  `
func unlock(ctx context.Context, rdb *redis.Client, key, token string) {
	if n, _ := rdb.Eval(ctx, ${SCRIPT}, []string{key}, token).Int(); n == 0 {
		println("lost")
	}
}
`,
);
const HURRIED_CALLER = `
func shutDown(rdb *redis.Client, key, token string) {
	soon, cancel := context.WithTimeout(context.Background(), time.Second)
	defer cancel()
	unlock(soon, rdb, key, token)
}
`;

test.each([
  ['no other caller', { 'job.go': SHARED_RELEASE }, []],
  ['a caller with a deadline', { 'job.go': SHARED_RELEASE + HURRIED_CALLER }, ['callersDeadline']],
  [
    'such a caller in another file',
    { 'job.go': SHARED_RELEASE, 'stop.go': `package main\n${HURRIED_CALLER}` },
    ['callersDeadline'],
  ],
])('a release function with %s', async (_, files, left) => {
  expect((await applySafeFixes(files)).left).toEqual(left);
});

const BLIND = goJob(`${goAcquire()}\n\tdefer rdb.Del(ctx, key)\n\twork()\n\treturn nil`);

test.each([
  ['other.go', 'var closer, log = open()'],
  ['other.go', 'const (\n\texp, log = 1, 2\n)'],
  ['other_test.go', 'func log() {}'],
])('an import avoids a name that %s declares by %j', async (name, declaration) => {
  const { text } = await applySafeFixes({ 'job.go': BLIND, [name]: `package main\n\n${declaration}\n` });
  expect(text).toContain('stdlog "log"');
});

test.each([
  ['', 'unsafe'],
  ['\tticker.Stop()\n', 'skipsCleanUp'],
  ['\trunning = false\n', 'skipsCleanUp'],
])('a lost lock becomes an error only if that skips nothing: %j', async (cleanUp, left) => {
  const release = `
func unlock(rdb *redis.Client, key, token string) error {
	if err := rdb.Eval(context.Background(), ${SCRIPT}, []string{key}, token).Err(); err != nil {
		return err
	}
${cleanUp}	return nil
}
`;
  const source = goJob(
    `token := uuid.NewString()\n\t${goAcquire('token')}\n\twork()\n\treturn unlock(rdb, key, token)`,
    release,
    '\t"github.com/google/uuid"\n',
  );
  expect((await applySafeFixes({ 'job.go': source })).left).toEqual([left]);
});

const GO_METHODS = goJob(
  'return nil',
  `
type worker struct{ rdb *redis.Client }

func (w *worker) run(ctx context.Context, work func()) {
	if !w.claim(ctx) {
		return
	}
	defer w.unclaim(ctx)
	work()
}

func (w *worker) claim(ctx context.Context) bool {
	return w.rdb.SetNX(ctx, "lock:worker", "1", time.Minute).Val()
}

func (w *worker) unclaim(ctx context.Context) {
	w.rdb.Del(ctx, "lock:worker")
}
`,
);
const PYTHON_METHODS = `import redis

r = redis.Redis()


class Worker:
    def run(self, work):
        if not self._claim():
            return
        try:
            work()
        finally:
            self._unclaim()

    def _claim(self):
        return r.set("lock:worker", "1", nx=True, ex=60)

    def _unclaim(self):
        r.delete("lock:worker")
`;

test.each([
  [
    'job.go',
    GO_METHODS,
    'job_test.go',
    'package main\n\ntype claimer interface{ unclaim(context.Context) }\n',
  ],
  [
    'job.py',
    PYTHON_METHODS,
    'tests/test_job.py',
    'class Fake(Worker):\n    def _unclaim(self):\n        pass\n',
  ],
])('a signature in %s stays while a test implements it', async (name, source, testName, fake) => {
  expect((await applySafeFixes({ [name]: source })).left).toEqual([]);
  expect(await applySafeFixes({ [name]: source, [testName]: fake })).toEqual({
    text: source,
    left: ['callersToken'],
  });
});

test.each(['cache', 'app_config', 'settings'])(
  'a reader blocks the fix under the name %s',
  async (client) => {
    const source = pythonJob(`${pythonAcquire()}\n    work()\n    r.delete(key)`);
    const reader = `def is_busy(${client}, id):\n    return ${client}.get("lock:%s" % id) == b"1"\n`;
    expect((await applySafeFixes({ 'job.py': source, 'status.py': reader })).text).toBe(source);
  },
);

test.each(['stamp', 'timestamp'])('a call of the own function %s is not dropped', async (name) => {
  const source = `${pythonJob(`${pythonAcquire(`audit.${name}()`)}\n    work()\n    r.delete(key)`)}

class Audit:
    def ${name}(self):
        record()
        return "1"


audit = Audit()
`;
  expect((await applySafeFixes({ 'job.py': source })).text).toContain(`audit.${name}()`);
});
