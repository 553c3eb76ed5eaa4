/** Code that depends on a lock's value without spelling its key as the lock does. No automatic fix may change that value. */
import { describe, expect, test } from 'vitest';
import { fixProject, type Files } from './fix-project.js';

/** The first reason against a safe fix. */
async function findObstacle(files: Files): Promise<string | undefined> {
  const { applied, left } = await fixProject(files);
  const fix = left[0]?.fix;
  expect(applied).toEqual([]);
  return (fix?.kind === 'declined' ? fix.message : fix?.changes[0])?.en;
}

describe('JavaScript', () => {
  const CLIENT = "import { Redis } from 'ioredis';\nconst redis = new Redis();\n";
  const KEY = '`job:lock:${id}`';
  const lock = (key = KEY, head = '', value = "'running'"): string => `${CLIENT}${head}
export async function run(id) {
  const key = ${key};
  if (!(await redis.set(key, ${value}, 'EX', 30, 'NX'))) return;
  try {
    await ship(id);
  } finally {
    await redis.del(key);
  }
}
`;
  const other = (code: string, head = ''): string =>
    `${CLIENT}export const state = async (id) => ${code};\n${head}`;
  const PACKAGE = "import { keyOf, LOCK, config } from '@acme/keys';";

  test.each([
    ['a rest parameter', KEY, "join('job', 'lock', id)", "const join = (...parts) => parts.join(':');"],
    ['an id of two parts', KEY, '`job:lock:${id.tenant}:${id.job}`', ''],
    ['a default', "process.env.KEY ?? 'job:lock'", "'job:lock'", ''],
    ['a condition', "id ? `job:${id}` : 'job:all'", "'job:all'", ''],
    ['a table', 'KEYS[id]', "'job:full'", "const KEYS = { full: 'job:full', part: 'job:part' };"],
    ['another case', '`JOB:LOCK:${id}`.toLowerCase()', KEY, ''],
    ["a package's function", 'keyOf(id)', 'keyOf(id)', PACKAGE],
    ["a package's constant", 'LOCK', 'LOCK', PACKAGE],
    ['a setting', "config.get('lockKey')", "config.get('lockKey')", PACKAGE],
  ])('a key through %s', async (_, key, read, head) => {
    const files = {
      'run.js': lock(key, head, 'Date.now()'),
      'other.js': other(`Date.now() - (await redis.get(${read}))`, head),
    };
    expect(await findObstacle(files)).toContain('other.js:3');
  });

  test.each([
    ['a key from data', KEY, "(await redis.get(id.key)) === 'running'"],
    ['an unknown store', "'sync'", "(await id.store.fetch('sync')) === 'running'"],
    ['a switch', KEY, "{ switch (await redis.get(id.key)) { case 'running': return 1; } }"],
    ['a glob in front', KEY, "{ const keys = await redis.keys('*:lock:*'); return redis.mget(keys); }"],
  ])('a reader with %s', async (_, key, code) => {
    expect(await findObstacle({ 'run.js': lock(key), 'other.js': other(code) })).toContain('other.js:3');
  });

  test.each([
    ['status.sh', '[ "$(redis-cli get "job:lock:$1")" = running ]'],
    ['status.php', '<?php echo $redis->get("job:lock:$id");'],
    ['run.test.js', "expect(await redis.get('job:lock:1')).toBe('running');"],
    ['run.spec.js', "expect(set).toHaveBeenCalledWith('job:lock:1', 'running', 'EX', 30, 'NX');"],
  ])('a reader in %s', async (name, code) => {
    expect(await findObstacle({ 'run.js': lock(), [name]: code })).toContain(`${name}:1`);
  });

  test('a test for presence through a wrapper that parses the value', async () => {
    const cache = 'const cache = { get: async (key) => JSON.parse(await redis.get(key)) };';
    const files = { 'run.js': lock(KEY, '', "'1'"), 'other.js': other(`!(await cache.get(${KEY}))`, cache) };
    expect(await findObstacle(files)).toContain('other.js:3');
  });

  test('the same value under another key, and a script that only deletes, are no obstacle', async () => {
    const { left } = await fixProject({
      'run.js': lock(),
      'other.js': other("(await redis.get(`job:state:${id}`)) === 'running'"),
      'unlock.sh': 'redis-cli del "job:lock:$1"',
    });
    expect(left).toEqual([]);
  });
});

describe('Python', () => {
  const lock = (key = 'f"job:lock:{id}"'): string => `import redis

r = redis.Redis()


def run(id):
    key = ${key}
    if not r.set(key, "running", nx=True, ex=30):
        return
    try:
        ship(id)
    finally:
        r.delete(key)
`;

  test.each([
    ['a prefix in a constant', undefined, 'status.py', 'state = r.get(f"{NAMESPACE}:lock:{id}")'],
    ['one id', undefined, 'status.py', 'state = r.get("job:lock:nightly")'],
    ['a wider scan', undefined, 'status.py', 'states = [r.get(key) for key in r.scan_iter("job:*")]'],
    ['a setting', 'settings.JOB_LOCK', 'status.py', 'state = r.get(settings.JOB_LOCK)'],
    ['a shell script', undefined, 'status.sh', 'redis-cli get "job:lock:$1"'],
    ['a test of the value', undefined, 'test_jobs.py', 'assert r.get("job:lock:1") == b"running"'],
    ['a test of the DEL', undefined, 'test_jobs.py', 'jobs.r.delete.assert_called_once()'],
    ['a fake without Lua', undefined, 'test_jobs.py', 'jobs.r = fakeredis.FakeRedis()'],
  ])('%s', async (_, key, name, code) => {
    expect(await findObstacle({ 'jobs.py': lock(key), [name]: `${code}\n` })).toContain(name);
  });

  test('a GET of a neighbouring key is no obstacle', async () => {
    const { left } = await fixProject({ 'jobs.py': lock(), 'status.py': 'r.get(f"job:state:{id}")\n' });
    expect(left).toEqual([]);
  });
});
