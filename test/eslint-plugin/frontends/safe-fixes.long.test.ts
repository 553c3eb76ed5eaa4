/** Which Go, Java and Python locks get a safe fix. `test/full/languages.test.ts` compiles and races the same programs. */
import { describe, expect, test } from 'vitest';
import { applySafeFixes } from './fix-project.js';
import { GO_PROGRAMS, goAcquire, goJob } from './programs/go.js';
import { JAVA_PROGRAMS, javaAcquire, javaJob } from './programs/java.js';
import { PYTHON_PROGRAMS, pythonAcquire, pythonJob } from './programs/python.js';

describe.each([
  ['job.go', GO_PROGRAMS],
  ['Job.java', JAVA_PROGRAMS],
  ['job.py', PYTHON_PROGRAMS],
])('%s', (file, programs) => {
  test.each(programs)('fixes $name', async ({ source, fixed }) => {
    const { text, left } = await applySafeFixes({ [file]: source });
    expect(left).toEqual([]);
    expect(text).toContain(fixed);
  });
});

const GO_END = '\n\twork()\n\treturn rdb.Del(context.Background(), key).Err()';
const PYTHON_END = '\n    work()\n    r.delete(key)';
const PYTHON_LOCK = pythonJob(pythonAcquire() + PYTHON_END);
const named = (programs: typeof GO_PROGRAMS, word: string): string =>
  programs.find(({ name }) => name.includes(word))?.source ?? '';

test.each<[string, string, Record<string, string>]>([
  [
    'another file reads the value',
    'ownerRead',
    {
      'job.py': PYTHON_LOCK,
      'status.py': 'def is_running(redis, id):\n    return redis.get(f"lock:{id}") == b"1"\n',
    },
  ],
  [
    'a refused request parses the timestamp',
    'ownerRead',
    {
      'job.py': pythonJob(`${pythonAcquire('time.time()')} float(r.get(key))${PYTHON_END}`, 'import time\n'),
    },
  ],
  [
    'a retry skips the acquire',
    'callersToken',
    {
      'job.py': pythonJob(
        `if not work.is_retry:\n        if not r.set(key, "1", nx=True, ex=60):\n            return${PYTHON_END}`,
      ),
    },
  ],
  [
    'one DEL has several keys',
    'severalKeys',
    { 'job.py': PYTHON_LOCK.replace('delete(key', 'delete(key, "progress"') },
  ],
  ['the client has no type', 'unsafe', { 'job.py': PYTHON_LOCK.replace(': redis.Redis', '') }],
  ['the value names a user', 'unsafe', { 'job.py': pythonJob(pythonAcquire('work.user_id') + PYTHON_END) }],
  [
    'a project class is called Redis',
    'otherClient',
    {
      'job.py': PYTHON_LOCK.replace('import redis', 'from storage import Redis').replace(
        'redis.Redis',
        'Redis',
      ),
    },
  ],
  [
    'requests share the context manager',
    'callersToken',
    {
      'job.py': named(PYTHON_PROGRAMS, 'asyncio'),
      'shared.py': 'from job import JobLock\n\nNIGHTLY = JobLock("nightly")\n',
    },
  ],
  [
    'another file calls the release function',
    'callersToken',
    {
      'job.go': named(GO_PROGRAMS, 'unexported').replace('Del(ctx', 'Del(context.Background()'),
      'stop.go': 'package main\n\nvar stop = unlock\n',
    },
  ],
  [
    'a variable would become unused',
    'largerEdit',
    { 'job.go': goJob(`host, _ := os.Hostname()\n\t${goAcquire('host')}${GO_END}`, '', '\t"os"\n') },
  ],
  [
    'the key is passed to unknown code',
    'unknownUse',
    { 'job.go': goJob(`${goAcquire()}\n\tmonitor.Track(key)${GO_END}`) },
  ],
  [
    'the key is a byte array',
    'otherCommand',
    {
      'Job.java': javaJob(`${javaAcquire('"1".getBytes()')}\nwork.run();\njedis.del(key);`).replaceAll(
        '(key',
        '(key.getBytes()',
      ),
    },
  ],
  [
    'the work overwrites the value',
    'valueOverwritten',
    { 'job.py': pythonJob(`${pythonAcquire()}\n    load()\n    r.set(key, "loaded", ex=60)${PYTHON_END}`) },
  ],
  [
    'a loop deletes other keys too',
    'severalKeys',
    {
      'job.py': PYTHON_LOCK.replace(
        'r.delete(key)',
        'for each in (key, "progress"):\n        r.delete(each)',
      ),
    },
  ],
  [
    'a function tests the value of any key',
    'ownerRead',
    {
      'job.py': `${PYTHON_LOCK.replace('f"lock:{id}"', 'id')}\ndef is_locked(r, name):\n    return r.get(name) == "1"\n`,
    },
  ],
  [
    'the check accepts a second value',
    'largerEdit',
    {
      'job.py': pythonJob(
        `mine = uuid4().hex\n    ${pythonAcquire('mine')}\n    work()\n    if r.get(key) in (mine, "legacy"):\n        r.delete(key)`,
      ),
    },
  ],
])('applies nothing when %s: %s', async (_, reason, files) => {
  expect(await applySafeFixes(files)).toEqual({ text: Object.values(files)[0], left: [reason] });
});

test('follows a Python client through an imported factory', async () => {
  const { left } = await applySafeFixes({
    'job.py': PYTHON_LOCK.replace('import redis', 'from db import connect').replace(
      'r: redis.Redis, id, work):',
      'id, work):\n    r = connect()',
    ),
    'db.py':
      'import redis\n\n_client = None\n\ndef connect():\n    global _client\n    if not _client:\n        _client = redis.Redis()\n    return _client\n',
  });
  expect(left).toEqual([]);
});

test('files of one Go package get distinct helpers, or share those that exist', async () => {
  const [cart = '', seat = ''] = ['cart', 'seat'].map((name) =>
    goJob(goAcquire() + GO_END)
      .replace('func job', `func ${name}`)
      .replace('lock:', `lock:${name}:`),
  );
  const first = await applySafeFixes({ 'cart.go': cart, 'seat.go': seat });
  expect(first.text).toContain('func releaseCartLock(');
  const second = await applySafeFixes({ 'seat.go': seat, 'cart.go': first.text });
  expect(second.text).toContain('return releaseCartLock(');
  expect(second.text).not.toMatch(/func release|"log"|"crypto/);
});
