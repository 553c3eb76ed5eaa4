/** Locks in Python: what each client and each habit of the language means. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { readMarkdown } from '../../support/markdown.ts';
import { root } from '../../support/project.ts';
import { foundInPython, lintPython, readWrongLock } from './lint.ts';

const COMPARES =
  "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1]) else return 0 end";

const HEAD = `import asyncio
import time
import uuid
from contextlib import asynccontextmanager, contextmanager
from functools import wraps

import redis
from django.core.cache import cache

r = redis.Redis(decode_responses=True)
UNLOCK = r.register_script("""${COMPARES}""")
`;

const indented = (code: string, by: string): string => code.replaceAll('\n', `\n${by}`);

/** An order is paid under a lock. */
const lockedBy = (take: string, release = 'r.delete(key)'): string => `${HEAD}
def pay(order_id):
    key = f"lock:order:{order_id}"
    token = uuid.uuid4().hex
    ${indented(take, '    ')}
    try:
        charge(order_id)
    finally:
        ${indented(release, '        ')}
`;

const TAKEN = 'if not r.set(key, token, nx=True, ex=8):\n    return';

test('a function that tests others beside it may do what it likes', () => {
  const test = (does: string): string => `${HEAD}
def test_lock(key):
    r.set(key, "1", nx=True, ex=8)
    ${does}
    r.delete(key)
`;
  expect(foundInPython(test('charge(key)'))).not.toEqual([]);
  expect(foundInPython(test('assert is_locked(key)'))).toEqual([]);
});

test('a fixed value, and a release that deletes whatever is there', () => {
  const fixed = lockedBy(TAKEN.replace('token', '"1"'));
  expect(foundInPython(fixed)).toEqual(['r.set: require-unique-token', 'r.delete: no-blind-release']);
  const [, late] = lintPython(fixed);
  expect(late?.message).toMatch(/^This deletes `lock:order:\*` without checking who owns it/);
  expect(fixed.split('\n')[(late?.line ?? 0) - 1]?.slice((late?.column ?? 0) - 1)).toBe('r.delete(key)');
});

describe('a lock is taken', () => {
  test.each([
    ['by position', 'if r.set(key, token, 8, nx=True) is None:\n    return'],
    ['by name', 'if not r.set(name=key, value=token, px=8000, nx=True):\n    raise Busy(key)'],
    ['in another thread', 'if not sync_to_async(r.set)(key, token, ex=8, nx=True):\n    return'],
    ['as any command', 'if r.execute_command("SET", key, token, "NX", "EX", 8) != "OK":\n    return'],
    ['again and again', 'while not r.set(key, token, nx=True, ex=8):\n    time.sleep(0.1)'],
    [
      'a few times',
      'for attempt in range(3):\n    if r.set(key, token, nx=True, ex=8):\n        break\n    time.sleep(1)\nelse:\n    raise Busy(key)',
    ],
    ["in Django's cache", 'if not cache.add(key, token, 8):\n    return'],
  ])('%s', (_name, take) => {
    expect(foundInPython(lockedBy(take))).toEqual(['r.delete: no-blind-release']);
  });

  const ask = 'ok = r.set(key, token, nx=True, ex=8)\n';
  test.each([
    'if not isinstance(ok, bool): return',
    'if not (ok if isinstance(ok, bool) else str(ok).upper() == "OK"): return',
    'if isinstance(ok, type(None)): return',
    'if not isinstance(ok, Granted): return',
    'if str(ok) != "True": return',
    'if ok not in GRANTED: return',
  ])('and its answer is tested by `%s`', (check) => {
    expect(foundInPython(lockedBy(ask + check))).toEqual(['r.delete: no-blind-release']);
  });

  test('and a refusal, which is None, passes a test for False', () => {
    const check = 'if isinstance(ok, bool) and not ok: return';
    expect(foundInPython(lockedBy(ask + check))).toContain('r.set: no-unchecked-acquire');
  });

  test('and unknown code may raise for a refusal, which only a `finally` around it would release', () => {
    const isReleased = (code: string): boolean =>
      foundInPython(code).includes('r.delete: no-release-without-acquire');
    expect(isReleased(lockedBy(`${ask}ensure(ok)`))).toBe(false);
    expect(isReleased(lockedBy(ask).replace('charge(', 'ensure(ok); charge('))).toBe(true);
  });

  test('and nobody looks at the answer', () => {
    expect(foundInPython(lockedBy('r.set(key, token, nx=True, ex=8)'))).toContain(
      'r.set: no-unchecked-acquire',
    );
  });

  test('and gets its time to live by a second command, or never', () => {
    expect(foundInPython(lockedBy('if not r.setnx(key, token):\n    return\nr.expire(key, 8)'))).toContain(
      'r.setnx: require-expiry',
    );
    const forEver = 'if not cache.add(key, token, timeout=None):\n    return';
    expect(foundInPython(lockedBy(forEver))).toContain('cache.add: require-expiry');
  });
});

describe('a release', () => {
  test('GET, compare, and then DELETE', () => {
    const release = 'if r.get(key) == token:\n    r.delete(key)';
    expect(foundInPython(lockedBy(TAKEN, release))).toEqual(['r.delete: no-get-then-del']);
  });

  test.each([
    ['a script', `r.eval("""${COMPARES}""", 1, key, token)`],
    ['a script that was registered', 'UNLOCK(keys=[key], args=[token])'],
  ])('%s that compares is right; its answer 0 has to be heard', (_name, run) => {
    expect(foundInPython(lockedBy(TAKEN, run))).toEqual([expect.stringContaining('no-unchecked-release')]);
    expect(foundInPython(lockedBy(TAKEN, `if not ${run}:\n    logger.warning("lost %s", key)`))).toEqual([]);
  });
});

describe('WATCH: a release that another request comes between does nothing', () => {
  const piped = (multi: string): string => `with r.pipeline() as pipe:
    pipe.watch(key)
    if pipe.get(key) == token:
        ${multi}
        pipe.delete(key)
        pipe.execute()`;
  const handed = (multi: string): string => `def release(pipe):
    if pipe.get(key) == token:
        ${multi}
        pipe.delete(key)
r.transaction(release, key)`;

  test('in a pipeline, and in a function that is given one', () => {
    expect(foundInPython(lockedBy(TAKEN, piped('pipe.multi()')))).toEqual([]);
    expect(foundInPython(lockedBy(TAKEN, handed('pipe.multi()')))).toEqual([]);
  });

  test('but not without MULTI, where the DEL is sent at once, or without WATCH', () => {
    expect(foundInPython(lockedBy(TAKEN, piped('pass')))).toEqual(['pipe.delete: no-get-then-del']);
    expect(foundInPython(lockedBy(TAKEN, handed('pass')))).toEqual(['pipe.delete: no-get-then-del']);
    const unwatched =
      'if r.get(key) == token:\n    pipe = r.pipeline()\n    pipe.delete(key)\n    pipe.execute()';
    expect(foundInPython(lockedBy(TAKEN, unwatched))).toEqual(['pipe.delete: no-get-then-del']);
  });
});

describe('with', () => {
  const manager = (release: string): string => `${HEAD}
@contextmanager
def order_lock(order_id):
    key = "lock:%s" % order_id
    token = str(uuid.uuid4())
    ${indented(TAKEN, '    ').replace('return', 'raise Busy(key)')}
    try:
        yield token
    finally:
        ${indented(release, '        ')}

def pay(order_ids):
    for order_id in order_ids:
        with order_lock(order_id):
            if is_paid(order_id):
                continue
            charge(order_id)
`;
  test('the code behind yield is the release', () => {
    expect(foundInPython(manager('r.delete(key)'))).toEqual(['r.delete: no-blind-release']);
    expect(foundInPython(manager('if not UNLOCK(keys=[key], args=[token]):\n    raise Lost(key)'))).toEqual(
      [],
    );
  });

  const lockClass = (release: string): string => `${HEAD}
class OrderLock:
    PREFIX = "lock:"

    def __init__(self, client, name, ttl=8):
        self.client = client
        self.name = self.PREFIX + name
        self.ttl = ttl
        self.token = uuid.uuid4().hex

    async def __aenter__(self):
        if not await self.client.set(self.name, self.token, nx=True, ex=self.ttl):
            raise Busy(self.name)
        return self

    async def __aexit__(self, *error):
        ${indented(release, '        ')}

async def pay(order_id):
    async with OrderLock(r, name=order_id):
        await charge(order_id)
`;
  test('a class gives back at the end what it took at the begin', () => {
    expect(foundInPython(lockClass('await self.client.delete(self.name)'))).toEqual([
      'self.client.delete: no-blind-release',
    ]);
    const compared = `if not await self.client.eval("""${COMPARES}""", 1, self.name, self.token):\n    raise Lost(self.name)`;
    expect(foundInPython(lockClass(compared))).toEqual([]);
  });
});

test('a decorator locks around any function', () => {
  const text = `${HEAD}
def once_at_a_time(seconds):
    def decorate(func):
        @wraps(func)
        def wrapper(*args, **kwargs):
            key = f"lock:{func.__name__}"
            if not r.set(key, "locked", nx=True, ex=seconds):
                return None
            try:
                return func(*args, **kwargs)
            finally:
                r.delete(key)
        return wrapper
    return decorate
`;
  expect(foundInPython(text)).toEqual(['r.set: require-unique-token', 'r.delete: no-blind-release']);
});

describe("the client's own lock", () => {
  const held = (options: string): string => `${HEAD}
def pay(order_id):
    with r.lock(f"lock:{order_id}"${options}):
        charge(order_id)
`;
  test('is right, and needs a time to live', () => {
    expect(foundInPython(held(', timeout=8, blocking_timeout=2'))).toEqual([]);
    expect(foundInPython(held(''))).toEqual(['r.lock: require-expiry']);
  });

  test('has to be asked whether it was taken, unless it waits', () => {
    const taken = (acquire: string): string => `${HEAD}
def pay(order_id):
    lock = r.lock(f"lock:{order_id}", timeout=8)
    ${indented(acquire, '    ')}
    try:
        charge(order_id)
    finally:
        lock.release()
`;
    expect(foundInPython(taken('lock.acquire()'))).toEqual([]);
    expect(foundInPython(taken('if not lock.acquire(blocking=False):\n    return'))).toEqual([]);
    expect(foundInPython(taken('lock.acquire(blocking=False)'))).toEqual([
      'lock.acquire: no-unchecked-acquire',
    ]);
  });
});

test('a lock helper in another file is followed', () => {
  const helper = (release: string): string => `import redis
client = redis.Redis()

def take(key, value, ttl=8):
    return client.set(key, value, nx=True, ex=ttl)

def release(key, value):
    ${release}
`;
  const text = `from shop import locks

def pay(order_id):
    if not locks.take(f"lock:{order_id}", ttl=5, value="1"):
        return
    try:
        charge(order_id)
    finally:
        locks.release(f"lock:{order_id}", "1")
`;
  expect(foundInPython(text, { beside: { 'shop/locks.py': helper('client.delete(key)') } })).toContain(
    'locks.take: require-unique-token',
  );
  expect(foundInPython(text)).toEqual([]);
});

test.each([
  ['a class', 'from shop.locks import Leases', 'Leases'],
  ['an object', 'from shop.locks import leases', 'leases'],
  ['a module', 'from shop import locks', 'locks'],
])(
  'keyword arguments follow the signature of %s, not that of a wrapper of the same name',
  (_, imports, on) => {
    const functions = (self: string, decorator: string): string => `
${decorator}def acquire_lock(${self}key, owner=None, seconds=8):
    token = owner or uuid.uuid4().hex
    return token if r.set(key, token, nx=True, ex=seconds) else None

${decorator}def release_lock(${self}key, token):
    return UNLOCK(keys=[key], args=[token])
`;
    const helper =
      on === 'locks'
        ? HEAD + functions('', '')
        : `${HEAD}class Leases:${indented(on === 'leases' ? functions('self, ', '') : functions('cls, ', '@classmethod\n'), '    ')}
leases = Leases()
`;
    const reports = (option: string): string[] =>
      foundInPython(
        `${imports}
def acquire_lock(order_id, seconds=8):
    return ${on}.acquire_lock(f"lock:{order_id}", ${option})

def pay(order_id):
    token = acquire_lock(order_id)
    if not token:
        return
    try:
        charge(order_id)
    finally:
        if not ${on}.release_lock(f"lock:{order_id}", token):
            print("lost")
`,
        { beside: { 'shop/locks.py': helper } },
      );
    expect(reports('seconds=seconds')).toEqual([]);
    expect(reports('owner="shop"')).toEqual([`${on}.acquire_lock: require-unique-token`]);
  },
);

test('a task finds its client among its own attributes; a heartbeat is no lock', () => {
  const text = `${HEAD}
@celery.task
def index_orders():
    lock = index_orders.redis.lock("index_orders", timeout=60)
    taken = lock.acquire(blocking=False)
    try:
        if taken:
            index_orders.search.update()
    finally:
        if taken:
            lock.release()
        index_orders.delay()

def clear_stale_lock(worker_id):
    if not r.get(f"heartbeat:{worker_id}"):
        r.delete(f"heartbeat:{worker_id}")
        return True

def acquire_lock(worker_id):
    if r.get(f"lock:{worker_id}") == ME:
        r.set(f"heartbeat:{worker_id}", str(time.time()), ex=60)
    if not clear_stale_lock(worker_id):
        return False
    if r.set(f"lock:{worker_id}", ME, nx=True, ex=30):
        r.set(f"heartbeat:{worker_id}", str(time.time()), ex=60)
`;
  expect(foundInPython(text)).toEqual([]);
});

test('whoever hears from a helper that the lock was lost, and says nothing, is told', () => {
  const helper = `import redis
r = redis.Redis()

def take_lock(key, token):
    return r.set(key, token, nx=True, ex=8)

def release_lock(key, token):
    return r.eval("""${COMPARES}""", 1, key, token)
`;
  const text = `import uuid
from shop.locks import release_lock, take_lock

def pay(order_id):
    token = uuid.uuid4().hex
    if not take_lock(f"lock:{order_id}", token):
        return
    charge(order_id)
    release_lock(f"lock:{order_id}", token)
`;
  expect(foundInPython(text, { beside: { 'shop/locks.py': helper } })).toEqual([
    'take_lock: require-release',
    'release_lock: no-unchecked-release',
  ]);
});

test('a mark that nobody deletes, a cache, a set and a lock within the process are no locks', () => {
  const text = `#!/usr/bin/env python3
${HEAD}
import threading
guard = threading.Lock()
seen = set()

def is_first(event_id):
    return bool(r.set(f"seen:{event_id}", 1, nx=True, ex=86400))

def query(item_id):
    with guard:
        seen.add(item_id)
    value = cache.get(f"item:{item_id}")
    if value is None:
        value = load(item_id)
        cache.set(f"item:{item_id}", value, timeout=60)
    return value

def forget(item_id):
    cache.delete(f"item:{item_id}")
`;
  expect(foundInPython(text)).toEqual([]);
});

test('a line is left out by a comment, and so is a file', () => {
  const release = '# eslint-disable-next-line lockproof/no-blind-release -- one process alone\nr.delete(key)';
  expect(foundInPython(lockedBy(TAKEN, release))).toEqual([]);
  expect(foundInPython(`# eslint-disable lockproof/no-blind-release\n${lockedBy(TAKEN)}`)).toEqual([]);
});

test('a release that looks at the clock before leaves a lock alone that may be over', () => {
  const taken = 'end = time.monotonic() + 57\nif not cache.add(key, token, 60):\n    return';
  const release = 'if time.monotonic() < end:\n    cache.delete(key)';
  expect(foundInPython(lockedBy(taken, release))).toEqual([]);
  expect(foundInPython(lockedBy(taken.replace('token', '"1"'), release))).toEqual([]);
  expect(foundInPython(lockedBy(taken, 'cache.delete(key)'))).toEqual(['cache.delete: no-blind-release']);
});

test('what a long constructor keeps makes the key of a lock, and long work is work', () => {
  const many = (line: string): string =>
    Array.from({ length: 30 }, (_, index) => `        ${line}${index}`).join('\n');
  const text = `${HEAD}
class Orders:
    def __init__(self, shop):
${many('self.part = ')}
        self.shop = shop

    def charge(self, order_id):
${many('total = order_id + ')}

    def pay(self, order_id):
        key = f"lock:{self.shop.name}:{order_id}"
        if not r.set(key, "1", nx=True, ex=8):
            return
        self.charge(order_id)
        r.delete(key)
`;
  expect(foundInPython(text)).toEqual([
    'r.set: require-release',
    'r.set: require-unique-token',
    'r.delete: no-blind-release',
  ]);
});

describe.each(['docs/languages.md', 'docs/languages.zh-CN.md'])('%s', (page) => {
  const { fences } = readMarkdown(page, readFileSync(join(root, page), 'utf8'));
  const shown = (purpose: string): string =>
    fences.find(({ info }) => info === `python ${purpose}`)?.code ?? '';

  test('the wrong lock is reported, and what the page calls right is not', () => {
    expect(foundInPython(readWrongLock('python'))).toEqual([
      'r.set: require-unique-token',
      'r.delete: no-get-then-del',
    ]);
    expect(shown('right')).toContain('r.lock');
    expect(foundInPython(shown('right'), { preset: 'strict' })).toEqual([]);
  });
});

test('a cache of settings that stores `False` keeps nobody out', () => {
  const text = `from django.core.cache import cache

def get_setting(key, default=None):
    cached = cache.get(f"settings:{key}")
    if cached is not None:
        return cached
    if key.startswith("wallet_") and key in Config.FLAGS:
        return None
    cache.set(f"settings:{key}", default, timeout=300)
    return default

def set_setting(key, value):
    try:
        audit.change(key, value)
    except Exception as error:
        logger.error(error)
    cache.delete(f"settings:{key}")

def toggle():
    old = get_setting(flag, False)
    set_setting(flag, enabled)

def start_lockdown():
    return True
`;
  expect(foundInPython(text)).toEqual([]);
});

test('a package may hold a module of its own name', () => {
  const text = `from app.utils.locks import RedisLock

def job(redis, name):
    with RedisLock(redis, name, seconds=30):
        work(name)
`;
  const own = `class RedisLock:
    def __init__(self, redis, name, seconds):
        self.redis, self.name, self.seconds = redis, f"lock:{name}", seconds

    def __enter__(self):
        if not self.redis.set(self.name, "1", nx=True, ex=self.seconds):
            raise RuntimeError("busy")

    def __exit__(self, *failure):
        pass
`;
  const beside = { 'shop/app.py': '', 'app/utils/locks.py': own };
  expect(foundInPython(text, { beside })).not.toContain('RedisLock: require-expiry');
});

const ASK = 'r.set(key, token, nx=True, ex=8)';
const BLIND = ['no-blind-release'];
const rulesOf = (...args: Parameters<typeof foundInPython>): string[] =>
  foundInPython(...args).map((each) => each.replace(/^.*: /, ''));

test.each([
  `assert ${ASK}`,
  `if ${ASK} not in (True, "OK"): return`,
  `if not ${ASK}: self.retry(countdown=3)`,
  `ok = bool(${ASK})\nif ok is not None and not ok: return`,
  'how = {"nx": True, "ex": 8}\nif not r.set(key, token, **how): return',
  'if not r.set(key, token, pexpire=8000, exist=r.SET_IF_NOT_EXIST): return',
  'if not r.set(key, token, nx=True, seconds=8): return',
  'if not r.setnx(key, token, 8): return',
  'if not cache.set(key, token, nx=True): return',
  'if not await cache.aadd(key, token, 8): return',
  'if not await asyncio.to_thread(r.set, key, token, nx=True, ex=8): return',
])('well taken: %j', (take) => {
  expect(rulesOf(lockedBy(take))).toEqual(BLIND);
});

test.each([
  'json.dumps(dict(owner=token))',
  'json.dumps({**about(token), "step": 1})',
  'secrets.randbits(128)',
  'hashlib.sha1(os.urandom(16)).hexdigest()',
  '"%(owner)s" % {"owner": token}',
  '":".join(str(part) for part in (order_id, token))',
])('a token of its own: %s', (token) => {
  expect(rulesOf(lockedBy(`token = ${token}\n${TAKEN}`))).toEqual(BLIND);
});

test.each([
  ['r.delete("progress", key)', 'no-blind-release'],
  ['await loop.run_in_executor(None, r.delete, key)', 'no-blind-release'],
  ['if r.get(key) in (token, token.encode()): r.delete(key)', 'no-get-then-del'],
  [
    'owner = r.get(key)\nif isinstance(owner, bytes) and owner.decode() == token: r.delete(key)',
    'no-get-then-del',
  ],
  ['r.eval(TEXT, keys=[key], args=[token])', 'no-unchecked-release'],
  ['r.register_script(TEXT)(keys=[key], args=[token])', 'no-unchecked-release'],
  ['drop = connect_redis().register_script(TEXT)\ndrop([key], [token])', 'no-unchecked-release'],
  ['keys = []\nkeys.extend([key])\nUNLOCK(keys, [token])', 'no-unchecked-release'],
])('badly given back: %j', (release, rule) => {
  expect(rulesOf(lockedBy(TAKEN, release))).toEqual([rule]);
});

test.each([
  ['if not cache.add(key, token, None): return', 'cache.delete(key)', 'require-expiry'],
  ['if key in cache: return\ncache.set(key, token)', 'cache.delete(key)', 'no-unchecked-acquire'],
  [
    'lock = r.lock(key, timeout=8, blocking_timeout=2)\nlock.acquire()',
    'lock.release()',
    'no-unchecked-acquire',
  ],
  ['lock = r.lock(key)\nwith lock: reserve(order_id)', 'pass', 'require-expiry'],
])('badly taken: %j', (take, release, rule) => {
  expect(rulesOf(lockedBy(take, release))).toContain(rule);
});

test.each([
  'lock = r.lock(key, timeout=8)\nlock.acquire(token=token)',
  'lock = redis.lock.Lock(timeout=8, redis=r, name=key)\nlock.acquire()',
  'from kazoo.recipe.lock import Lock\nlock = Lock(keeper, key)\nlock.acquire()',
])('nothing is wrong with %j', (take) => {
  expect(foundInPython(lockedBy(take, 'lock.release()'))).toEqual([]);
});

test.each(['redis_store', 'open_redis()'])(
  '%s is a helper of the project, with the methods of a client',
  (store) => {
    const beside = {
      'shop/store.py': `${HEAD}
class Store:
    def set(self, key, value, nx=False, ex=None):
        return r.set(key, value, ex=ex, nx=nx)
    def delete(self, key):
        return r.delete(key)
redis_store = Store()
def open_redis():
    return redis_store
`,
    };
    const text = lockedBy(TAKEN.replace('r.', `${store}.`), `${store}.delete(key)`);
    expect(rulesOf(`from .store import redis_store, open_redis\n${text}`, { beside })).toEqual(BLIND);
  },
);

test("a script that can't be read, and gets more than a token and a time, may do anything", () => {
  expect(foundInPython(lockedBy(TAKEN, 'r.eval(TEXT, 1, key, token, 3, 8)'))).toEqual([]);
});

const defects = (text: string): (string | undefined)[] => lintPython(text).map(({ messageId }) => messageId);
const SET = 'r.set(key, token, nx=True, ex=8)';
const GIVEN_BACK = 'if not UNLOCK(keys=[key], args=[token]):\n    log.warning("lost")';

describe('bytes never equal a str', () => {
  const ASKS = 'if r.get(key) == token:\n    r.delete(key)';
  const releasedBy = (release: string, client = 'Redis(host=HOST)'): string =>
    lockedBy(TAKEN, release).replace('Redis(decode_responses=True)', client);

  test.each([ASKS, 'owner = r.get(key)\nif not owner or token != owner:\n    return\nr.delete(key)'])(
    '%s',
    (release) => {
      const [first] = lintPython(releasedBy(release));
      expect(first?.message).toMatch(/^`lock:order:\*` is never released here/);
      expect(first?.fix?.text).toContain('_release_owned_lock(r, key, token)');
      expect(lintPython(releasedBy(release), { language: 'zh-CN' })[0]?.message).toContain('永远不等于');
    },
  );

  test.each([
    ['a client that decodes', lockedBy(TAKEN, ASKS)],
    ['a pool', releasedBy(ASKS, 'Redis(connection_pool=pool)')],
    ['options', releasedBy(ASKS, 'Redis(**options)')],
    ['a URL from elsewhere', releasedBy(ASKS, 'from_url(URL)')],
    ['a decoded reply', releasedBy(ASKS.replace(' ==', '.decode() =='))],
    [
      'a reply that is decoded later',
      releasedBy('owner = r.get(key)\nowner = owner.decode()\nif owner == token:\n    r.delete(key)'),
    ],
    ['an encoded token', releasedBy(ASKS).replace('.hex', '.hex.encode()')],
    [
      'both types',
      releasedBy('owner = r.get(key)\nif owner == token or owner == token.encode():\n    r.delete(key)'),
    ],
  ])('is not said of %s', (_, text) => {
    expect(defects(text)).toEqual(['compareInClient']);
  });
});

test.each([
  ['match', `match ${SET}:\n    case None:\n        return`],
  [
    'an earlier except',
    `try:\n    if not ${SET}:\n        raise Busy()\nexcept Busy:\n    raise\nexcept Exception:\n    pass`,
  ],
  [
    'an error that passes an except',
    `try:\n    if not ${SET}:\n        raise Busy()\nexcept redis.RedisError:\n    pass`,
  ],
  [
    'the else of a try',
    `try:\n    ok = ${SET}\nexcept Exception:\n    pass\nelse:\n    if not ok:\n        raise Busy()`,
  ],
  ['an empty list', `held = []\nif ${SET}:\n    held.append(key)\nif not held:\n    return`],
  [
    'an empty dictionary',
    `def take():\n    return {"key": key} if ${SET} else {}\nheld = take()\nif not held:\n    return`,
  ],
  [
    'a decorator that insists',
    `@retry(retry=retry_if_not_result(bool))\ndef take():\n    return ${SET}\ntake()`,
  ],
])('a refused request is stopped by %s', (_, take) => {
  expect(defects(lockedBy(take))).toEqual(['blindDelete']);
});

test('the id of a task is a token', () => {
  expect(defects(lockedBy(TAKEN, GIVEN_BACK).replace('uuid.uuid4().hex', 'current_task.request.id'))).toEqual(
    [],
  );
});

test('del deletes a key', () => {
  expect(defects(lockedBy(TAKEN, 'del r[key]'))).toEqual(['blindDelete']);
});

test('redis-py refuses a SET with None; other clients may say False', () => {
  const text = lockedBy(`if ${SET} is False:\n    return`, GIVEN_BACK);
  expect(lintPython(text)[0]?.message).toContain('the reply is True or None, never False');
  expect(defects(text.replace('redis.Redis(', 'connect('))).toEqual([]);
});

test('a lock of etcd needs no timeout', () => {
  const text = lockedBy('lock = client.lock(key)\nlock.acquire()', 'lock.release()');
  expect(defects(`import etcd3\nclient = etcd3.client()\n${text}`)).toEqual([]);
  expect(defects(`import etcd3\nclient = redis.Redis()\n${text}`)).toEqual(['missingExpiry']);
});

test('whoever waits for the first of two tasks hears that the watchdog has ended', () => {
  const watched = `${TAKEN}
async def renew():
    while True:
        await asyncio.sleep(2)
        if not await r.eval("${COMPARES.replace("'del', KEYS[1]", "'expire', KEYS[1], 8")}", 1, key, token):
            return
watchdog = asyncio.create_task(renew())`;
  const text = lockedBy(watched, GIVEN_BACK);
  expect(defects(text)).toContain('droppedRenewal');
  expect(
    defects(
      text.replace('charge(order_id)', 'await asyncio.wait([watchdog, work], return_when=FIRST_COMPLETED)'),
    ),
  ).toEqual([]);
});

describe('a class for locks', () => {
  const withClass = (more: string): string => `${HEAD}
class Guard:
    def __init__(self, key, wait=0, ttl=None):
        self.key = f"lock:{key}"
        self.ttl = ttl

    def acquire(self):
        self.token = uuid.uuid4().hex
        self._taken = bool(r.set(self.key, self.token, nx=True, ex=self.ttl))
        return self._taken

    def __exit__(self, *error):
        if not UNLOCK(keys=[self.key], args=[self.token]):
            log.warning("lost")
${more}`;
  const DROPS = '    def __enter__(self):\n        self.acquire()\n        return self\n';

  test('lets everybody into its block', () => {
    expect(foundInPython(withClass(DROPS))).toEqual(['self.acquire: no-unchecked-acquire']);
  });

  test('leaves it to the block to ask', () => {
    const asks = `${DROPS}
    def __bool__(self):
        return self._taken

def pay(order_id):
    with Guard(order_id, ttl=8) as guard:
        if guard:
            charge(order_id)`;
    expect(defects(withClass(asks))).toEqual([]);
  });

  test.each([
    ['Guard(order_id)', ['missingExpiry', 'throwsLocked']],
    ['Guard(order_id, ttl=8)', ['throwsLocked']],
    ['Guard(order_id, **options)', ['throwsLocked']],
    ['OrderGuard(order_id)', ['throwsLocked']],
  ])('has None as its time to live by default: %s', (made, expected) => {
    const used = `
class OrderGuard(Guard):
    def __init__(self, key):
        super().__init__(key, ttl=8)

def pay(order_id):
    guard = ${made}
    if guard.acquire():
        charge(order_id)
        guard.__exit__()`;
    expect(defects(withClass(used))).toEqual(expected);
  });

  test('is asked as soon as it is made', () => {
    const text = `${lockedBy('if not Remote().take(key, token, ttl=8):\n    return', GIVEN_BACK)}
class Local:
    def take(self, key, token):
        return True

class Remote:
    def take(self, key, token, ttl=None):
        return r.set(key, token, nx=True, ex=ttl)`;
    expect(defects(text)).toEqual([]);
  });
});

test('a candidate that starts its heartbeat whether or not it leads has not ignored the refusal', () => {
  const text = `${HEAD}
class Elector:
    def __init__(self):
        self.id = uuid.uuid4().hex
        self.leads = False

    async def start(self):
        self.leads = bool(r.set("worker:leader", self.id, nx=True, ex=8))
        self.task = asyncio.create_task(self.maintain())

    async def maintain(self):
        while True:
            await asyncio.sleep(2)
            report_health()
            if self.leads:
                self.leads = bool(r.eval("${COMPARES.replace("'del', KEYS[1]", "'expire', KEYS[1], 8")}", 1, "worker:leader", self.id))
            elif r.set("worker:leader", self.id, nx=True, ex=8):
                self.leads = True

    async def stop(self):
        if not UNLOCK(keys=["worker:leader"], args=[self.id]):
            print("lost")
`;
  const isReported = (code: string): boolean =>
    lintPython(code).some(({ messageId }) => messageId === 'uncheckedAcquire');
  expect(isReported(text)).toBe(false);
  expect(isReported(lockedBy('r.set(key, token, nx=True, ex=8)'))).toBe(true);
});
