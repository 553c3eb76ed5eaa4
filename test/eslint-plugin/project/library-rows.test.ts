/** A row in the table of lock libraries is enough for its locks to be found. A new row needs a program here. */
import { expect, test } from 'vitest';
import { LIBRARIES } from '../../../eslint-plugin/engine/knowledge/libraries.ts';
import { mayContainLock } from '../../../eslint-plugin/src/workspace/prefilter.ts';
import { setUp } from '../../support/hosts/api.ts';

/** The key has no lock word, so only the library shows that it is a lock. */
const KEY = "'crane:' + id";

const script = (imports: string, acquire: string, release: string): Record<string, string> => ({
  'lift.js': `import ${imports};
export async function lift(redis, id) {
  ${acquire}
  try { await hoist(id); } finally { await ${release}; }
}`,
});

const go = (library: string, parameter: string, section: string): Record<string, string> => ({
  'lift.go': `package yard
import "${library}"
func Lift(ctx context.Context, ${parameter}, id string) error {
  ${section}
  return hoist(id)
}`,
});

const PROGRAMS: Readonly<Record<string, Record<string, string>>> = {
  redlock: script(
    "Locker from 'redlock'",
    `const held = await new Locker([redis]).acquire([${KEY}], 8000);`,
    'held.release()',
  ),
  '@sesamecare-oss/redlock': script(
    "{ Redlock } from '@sesamecare-oss/redlock'",
    `const held = await new Redlock([redis]).acquire([${KEY}], 8000);`,
    'held.release()',
  ),
  'redlock-universal': script(
    "{ createLock } from 'redlock-universal'",
    `const locker = createLock({ adapter: redis, key: ${KEY}, ttl: 8000 }), held = await locker.acquire();`,
    'locker.release(held)',
  ),
  'redis-semaphore': script(
    "{ Mutex } from 'redis-semaphore'",
    `const held = new Mutex(redis, ${KEY}); await held.acquire();`,
    'held.release()',
  ),
  'ioredis-lock': script(
    "{ createLock } from '@microfleet/ioredis-lock'",
    `const held = createLock(redis, { timeout: 8000 }); await held.acquire(${KEY});`,
    'held.release()',
  ),
  ioredfour: script(
    "Locker from 'ioredfour'",
    `const locker = new Locker({ redis }), held = await locker.acquireLock(${KEY}, 8000); if (!held.success) return;`,
    'locker.releaseLock(held)',
  ),
  lockproof: script(
    "{ acquireLease } from 'lockproof'",
    `const held = await acquireLease(redis, ${KEY}, { ttlMs: 8000 });`,
    'held.release()',
  ),
  redsync: go(
    'github.com/go-redsync/redsync/v4',
    'pool *redsync.Redsync',
    `held := pool.NewMutex("crane:" + id)
  if err := held.Lock(); err != nil { return err }
  defer held.Unlock()`,
  ),
  redislock: go(
    'github.com/bsm/redislock',
    'locker *redislock.Client',
    `held, err := locker.Obtain(ctx, "crane:" + id, time.Minute, nil)
  if err != nil { return err }
  defer held.Release(ctx)`,
  ),
  'redis-py': {
    'lift.py': `import redis
client = redis.Redis()
def lift(id):
    with client.lock("crane:" + id, timeout=8):
        hoist(id)
`,
  },
  'redlock-py': {
    'lift.py': `from redlock import Redlock
locker = Redlock(servers)
def lift(id):
    held = locker.lock("crane:" + id, 8000)
    if not held:
        return
    try:
        hoist(id)
    finally:
        locker.unlock(held)
`,
  },
  redisson: {
    'Yard.java': `import org.redisson.api.*;
class Yard {
  RedissonClient client;
  void lift(String id) {
    RLock held = client.getLock("crane:" + id);
    held.lock();
    try { hoist(id); } finally { held.unlock(); }
  }
}`,
  },
};

test.each(LIBRARIES.map(({ name }) => name))('a lock of %s is found', async (name) => {
  const { locks } = setUp(PROGRAMS[name] ?? {});
  expect(await locks()).toMatchObject([
    { confidence: 'confirmed', keyPattern: expect.stringMatching(/crane:\*$/) as string },
  ]);
});

test.each(LIBRARIES.map(({ name }) => name))('a file that names %s needs no lock word', (name) => {
  expect(mayContainLock(`import { Gate } from '${name}';`)).toBe(true);
});

test.each([
  "import { tryAcquireLease as enter, releaseLease as leave } from 'lockproof';",
  "const { tryAcquireLease: enter, releaseLease: leave } = require('lockproof');",
  "const enter = require('lockproof').tryAcquireLease, leave = require('lockproof').releaseLease;",
])('a lock is found after %s', async (imports) => {
  const { locks } = setUp({
    'lift.js': `${imports}
async function lift(redis, id) {
  const held = await enter(redis, ${KEY}, { ttlMs: 8000 });
  if (!held) return;
  try { await hoist(id); } finally { await leave(held); }
}
queue.process(lift);`,
  });
  expect(await locks()).toMatchObject([{ keyPattern: 'crane:*', verdict: 'pass' }]);
});
