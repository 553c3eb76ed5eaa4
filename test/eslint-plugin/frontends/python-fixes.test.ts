/** The text of Python fixes and suggestions, as ESLint offers them. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { readMarkdown } from '../../support/markdown.js';
import { root } from '../lint.js';
import { repairAll } from './lint-package.js';
import { lintPython } from './lint-python.js';

const repaired = (text: string): string => repairAll(text, (body) => lintPython(body));

test('the wrong code of the guide: a token, one script, and a warning in the log', () => {
  const page = readMarkdown('docs/python.md', readFileSync(join(root, 'docs/python.md'), 'utf8'));
  const wrong = page.fences.find(({ info }) => info === 'python wrong')?.code ?? '';
  expect(repaired(wrong)).toMatchInlineSnapshot(`
    "import logging
    import uuid

    import redis

    r = redis.Redis(decode_responses=True)


    def _release_owned_lock(client, key, token):
        """Release the lock only if it still holds the token."""
        script = (
            "if redis.call('get', KEYS[1]) == ARGV[1] then "
            "return redis.call('del', KEYS[1]) end return 0"
        )
        owned = token is not None and client.eval(script, 1, key, token)
        if not owned:
            logging.getLogger(__name__).warning(f"Lock {key} has expired or has another owner")
        return owned


    def pay_order(order_id):
        key = f"order:lock:{order_id}"
        token = uuid.uuid4().hex
        if not r.set(key, token, nx=True, ex=8):
            raise RuntimeError("the order is being paid")
        try:
            pay(order_id)
        finally:
            _release_owned_lock(r, key, token)
    "
  `);
});

describe('a lock that one function takes and another releases', () => {
  test('is not tied to a thread', () => {
    const [found] = lintPython(`import logging
import redis

r = redis.Redis()
logger = logging.getLogger(__name__)


# Both are called by the jobs.
def acquire_lock(name):
    return r.set(name, "1", nx=True, ex=10)


def release_lock(name):
    return r.delete(name)
`);
    expect(found?.suggestions).toBeUndefined();
    expect(found?.message).toContain('the callers have to pass the token');
  });

  test('is not tied to an asyncio task', () => {
    const [found] = lintPython(`import redis.asyncio as redis

class Lock:
    def __init__(self, client: redis.Redis, key: str):
        self.redis = client
        self.key = key

    async def __aenter__(self):
        if not await self.redis.set(self.key, "locked", nx=True, ex=10):
            raise RuntimeError("busy")

    async def __aexit__(self, *failure):
        await self.redis.delete(self.key)
`);
    expect(found?.suggestions).toBeUndefined();
    expect(found?.message).toContain('the callers have to pass the token');
  });
});

test('a time of day as the token becomes a random text where it is made', () => {
  const text = repaired(`import time
import uuid
import redis

r = redis.Redis()
UNLOCK = 'if redis.call("get", KEYS[1]) == ARGV[1] then return redis.call("del", KEYS[1]) end return 0'


def job(name):
\ttoken = str(time.time())
\tif r.set(name, token, nx=True, ex=10):
\t\twork()
\t\tr.eval(UNLOCK, 1, name, token)
`);
  expect(text).toContain('\ttoken = uuid.uuid4().hex\n');
  expect(text).toContain(`
\t\tif not r.eval(UNLOCK, 1, name, token):
\t\t\tlogging.getLogger(__name__).warning("The lock was lost before its release")
`);
});

test('a time to live comes with the lock, at the latest after ten minutes', () => {
  const text = repaired(`import redis

r = redis.Redis()


def job(name):
    lock = r.lock(name)
    if not lock.acquire(blocking=False):
        return
    try:
        work()
    finally:
        lock.release()


def other(name):
    if not r.setnx(name, "1"):
        return
    r.expire(name, 30)
    work()
    r.delete(name)
`);
  expect(text).toContain('lock = r.lock(name, timeout=600)');
  expect(text).toContain('if not r.set(name, token, nx=True, ex=30):\n        return\n    work()\n');
});

test("Django's cache can't compare, the lock of django-redis can", () => {
  const text = repaired(`from django.core.cache import cache

CACHES = {"default": {"BACKEND": "django_redis.cache.RedisCache"}}


def job(name):
    if not cache.add(f"lock:{name}", "1", timeout=60):
        return
    try:
        work()
    finally:
        cache.delete(f"lock:{name}")
`);
  expect(text).toContain(`
    lock = cache.lock(f"lock:{name}", timeout=60)
    if not lock.acquire(blocking=False):
        return
    try:
        work()
    finally:
        lock.release()
`);
});

test('an owner that the caller supplies is not replaced', () => {
  const [found] = lintPython(`import redis

r = redis.Redis()


def take_lock(order_id, user):
    return r.set(f"lock:{order_id}", user, nx=True, ex=60)


def free_lock(order_id):
    r.delete(f"lock:{order_id}")
`);
  expect(found?.suggestions).toBeUndefined();
  expect(found?.message).toMatch(/lockproof explain/);
});

test('a release that asks whose lock it is has the token already', () => {
  const text = repaired(`import redis

r = redis.Redis()


def take_lock(name, token):
    return r.set(name, token, nx=True, ex=60)


def free_lock(name, token):
    if r.get(name) == token.encode():
        r.delete(name)
`);
  expect(text).toContain(`
def free_lock(name, token):
    _release_owned_lock(r, name, token)
`);
});

test.each([
  ['from django.core.cache import cache', 'cache.add(key, "1", 60)', 'cache'],
  ['from storage import redis_store', 'redis_store.set(key, "1", nx=True, ex=60)', 'redis_store'],
])('no fix calls a method that the receiver may lack: %s', (head, acquire, client) => {
  const messages = lintPython(`${head}

def job(name):
    key = f"lock:{name}"
    if ${acquire}:
        work()
        ${client}.delete(key)
`);
  expect(messages.map(({ suggestions }) => suggestions)).toEqual([undefined, undefined]);
});
