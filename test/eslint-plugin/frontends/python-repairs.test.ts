/** Suggestions for locks in Python: each leaves a lock with which nothing is wrong, in the words of its client. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { readMarkdown } from '../../support/markdown.js';
import { root } from '../lint.js';
import { repairAll } from './lint-package.js';
import { lintPython } from './lint-python.js';

const repaired = (text: string): string => repairAll(text, (body) => lintPython(body));

const RELEASE = `def release_own_lock(client, key, token):
    """Deletes a lock only while it holds the token."""
    script = (
        'if redis.call("get", KEYS[1]) == ARGV[1] then '
        'return redis.call("del", KEYS[1]) end return 0'
    )
    done = client.eval(script, 1, key, token)
    if not done:
        logging.warning(f"lock {key} was lost before its release")
    return done
`;

test('the wrong code of the guide: a token, one script, and a warning in the log', () => {
  const page = readMarkdown('docs/python.md', readFileSync(join(root, 'docs/python.md'), 'utf8'));
  const wrong = page.fences.find(({ info }) => info === 'python wrong')?.code ?? '';
  expect(repaired(wrong)).toBe(`import logging
from uuid import uuid4

import redis

r = redis.Redis(decode_responses=True)


${RELEASE}

def pay_order(order_id):
    key = f"order:lock:{order_id}"
    token = uuid4().hex
    if not r.set(key, token, nx=True, ex=8):
        raise RuntimeError("somebody else pays this order")
    try:
        pay(order_id)
    finally:
        release_own_lock(r, key, token)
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
    expect(found?.message).toContain('has to change together');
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
    expect(found?.message).toContain('has to change together');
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
\t\twork(name)
\t\tr.eval(UNLOCK, 1, name, token)
`);
  expect(text).toContain('\ttoken = uuid.uuid4().hex\n');
  expect(text).toContain(`
\t\tif not r.eval(UNLOCK, 1, name, token):
\t\t\tlogging.warning(f"lock {name} was lost before its release")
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
        work(name)
    finally:
        lock.release()


def other(name):
    if not r.setnx(name, "1"):
        return
    r.expire(name, 30)
    work(name)
    r.delete(name)
`);
  expect(text).toContain('lock = r.lock(name, timeout=600)');
  expect(text).toContain('if not r.set(name, token, nx=True, ex=30):\n        return\n    work(name)\n');
});

test("Django's cache can't compare, the lock of django-redis can", () => {
  const text = repaired(`import django_redis
from django.core.cache import cache


def job(name):
    if not cache.add(f"lock:{name}", "1", timeout=60):
        return
    try:
        work(name)
    finally:
        cache.delete(f"lock:{name}")
`);
  expect(text).toContain(`
    lock = cache.lock(f"lock:{name}", timeout=60)
    if not lock.acquire(blocking=False):
        return
    try:
        work(name)
    finally:
        lock.release()
`);
});

test('callers that say who they are keep their say: the message tells what to do', () => {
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
    release_own_lock(r, name, token)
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
        work(name)
        ${client}.delete(key)
`);
  expect(messages.map(({ suggestions }) => suggestions)).toEqual([undefined, undefined]);
});
