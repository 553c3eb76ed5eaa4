/** The text of Go fixes and suggestions, as ESLint offers them. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { readMarkdown } from '../../support/markdown.js';
import { root } from '../lint.js';
import { lintGo } from './lint-go.js';
import { repairAll, type Options } from './lint-package.js';

const HEAD = 'package order\n';

const repaired = (text: string, options: Options = {}): string =>
  repairAll(text.replace(HEAD, ''), (body) => lintGo(body, options), HEAD.length);

const GO_REDIS = `
import (
	"context"
	"time"

	"github.com/google/uuid"
	"github.com/redis/go-redis/v9"
)
`;

const RELEASE_LOCK = `
// releaseLock deletes a lock only while it holds the token. A lost lock is an error, too.
func releaseLock(ctx context.Context, client redis.Cmdable, key string, token interface{}) error {
	const script = \`if redis.call("get", KEYS[1]) == ARGV[1] then return redis.call("del", KEYS[1]) end return 0\`
	released, err := client.Eval(ctx, script, []string{key}, token).Int()
	if err == nil && released == 0 {
		return errors.New("the lock was lost before its release")
	}
	return err
}
`;

test('the wrong code of the guide: a token, one script, and a log line; in a project without google/uuid', () => {
  const page = readMarkdown('docs/go.md', readFileSync(join(root, 'docs/go.md'), 'utf8'));
  const wrong = page.fences.find(({ info }) => info === 'go wrong')?.code ?? '';
  expect(repaired(wrong)).toMatchInlineSnapshot(`
    "
    import (
    	"context"
    	"crypto/rand"
    	"encoding/hex"
    	"errors"
    	"log"
    	"time"

    	"github.com/redis/go-redis/v9"
    )

    func payOrder(ctx context.Context, rdb *redis.Client, orderID string) error {
    	key := "order:lock:" + orderID
    	token := newLockToken()
    	ok, err := rdb.SetNX(ctx, key, token, 8*time.Second).Result()
    	if err != nil {
    		return err
    	}
    	if !ok {
    		return errors.New("the order is being paid")
    	}
    	defer func() {
    		releaseLock(context.Background(), rdb, key, token)
    	}()
    	return pay(ctx, orderID)
    }

    // newLockToken returns a random value that identifies one acquisition.
    func newLockToken() string {
    	token := make([]byte, 16)
    	if _, err := rand.Read(token); err != nil {
    		panic(err)
    	}
    	return hex.EncodeToString(token)
    }

    // releaseLock releases the lock only if it still holds the token.
    func releaseLock(ctx context.Context, client redis.Cmdable, key string, token interface{}) *redis.IntCmd {
    	const script = "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1]) end return 0"
    	n, err := client.Eval(ctx, script, []string{key}, token).Int64()
    	if err != nil {
    		log.Printf("could not release lock %s: %v", key, err)
    	} else if n == 0 {
    		log.Printf("lock %s has expired or has another owner", key)
    	}
    	return redis.NewIntResult(n, err)
    }
    "
  `);
});

const job = (before: string, release: string): string => `${GO_REDIS}
func job(ctx context.Context, rdb *redis.Client, id string) error {
	key := "job:lock:" + id
	${before}
	work(ctx, id)
	${release}
}
`;

describe('a release', () => {
  const taken =
    'token := uuid.NewString()\n\tif !rdb.SetNX(ctx, key, token, time.Minute).Val() {\n\t\treturn nil\n\t}';

  test.each([
    [
      'returns an error',
      'return rdb.Del(ctx, key).Err()',
      'return releaseLock(context.Background(), rdb, key, token).Err()',
    ],
    [
      'returns an ignored count',
      '_, err := rdb.Del(ctx, key).Result()\n\treturn err',
      '_, err := releaseLock(context.Background(), rdb, key, token).Result()\n\treturn err',
    ],
    [
      'stands behind a GET, whose condition goes',
      'value, err := rdb.Get(ctx, key).Result()\n\tif err == nil && value == token {\n\t\treturn rdb.Del(ctx, key).Err()\n\t}\n\treturn nil',
      'return releaseLock(context.Background(), rdb, key, token).Err()',
    ],
  ])('%s', (_name, before, after) => {
    expect(repaired(job(taken, before))).toContain(`work(ctx, id)\n\t${after}\n}\n\n// releaseLock`);
  });

  const run = 'unlock.Run(ctx, rdb, []string{key}, token)';
  const script = `
var unlock = redis.NewScript(\`if redis.call("get", KEYS[1]) == ARGV[1] then return redis.call("del", KEYS[1]) end return 0\`)
`;

  test('by a script of the project: its answer 0 becomes an error, or a line in the log', () => {
    const failing = repaired(job(taken, `return ${run}.Err()`) + script);
    expect(failing).toContain(`
	released, err := ${run}.Int()
	if err == nil && released == 0 {
		err = errors.New("the lock was lost before its release")
	}
	return err
}`);
    const logging = repaired(job(taken, `${run}\n\treturn nil`) + script);
    expect(logging).toContain(`
	if n, err := ${run}.Int(); err != nil || n == 0 {
		log.Printf("lock lost or not released: %v", err)
	}`);
  });

  test.each([
    ['its own line', `_, err := ${run}.Result()\n\treturn err`, 'return err'],
    [
      'the head of a branch',
      `if _, err := ${run}.Result(); err != nil {\n\t\treturn err\n\t}\n\treturn nil`,
      'if err != nil {\n\t\treturn err\n\t}\n\treturn nil',
    ],
  ])('by a script whose error has a name in %s: a lost lock is that error', (_name, before, after) => {
    expect(repaired(job(taken, before) + script)).toContain(`
	released, err := ${run}.Int()
	if err == nil && released == 0 {
		err = errors.New("the lock was lost before its release")
	}
	${after}`);
  });

  test('by a script that compares what all requests store: it gets the new token, too', () => {
    const fixed = 'if !rdb.SetNX(ctx, key, "1", time.Minute).Val() {\n\t\treturn nil\n\t}';
    const body = job(fixed, `return ${run.replace('token', '"1"')}.Err()`);
    const text = repaired(body + script);
    expect(text).toContain('token := uuid.NewString()\n\tif !rdb.SetNX(ctx, key, token, time.Minute).Val()');
    expect(text).toContain(`released, err := ${run}.Int()`);
  });
});

test('a release gets a context that has not ended', () => {
  const body = repaired(
    `${GO_REDIS}
func lockOrder(ctx context.Context, rdb *redis.Client, key string) func() error {
	ctx, cancel := context.WithTimeout(ctx, time.Second)
	defer cancel()
	token := uuid.NewString()
	if !rdb.SetNX(ctx, key, token, time.Minute).Val() {
		return nil
	}
	return func() error {
		released, err := unlock.Run(ctx, rdb, []string{key}, token).Int()
		return lostOr(err, released)
	}
}

var unlock = redis.NewScript(\`if redis.call("get", KEYS[1]) == ARGV[1] then return redis.call("del", KEYS[1]) end return 0\`)
`,
    { preset: 'strict' },
  );
  expect(body).toContain('unlock.Run(context.Background(), rdb');
});

test('a variable and an import that nothing uses any more would not compile', () => {
  const taken = `owner := strconv.Itoa(os.Getpid())
	if !rdb.SetNX(ctx, key, owner, time.Minute).Val() {
		return nil
	}`;
  const body = job(taken, 'return rdb.Del(ctx, key).Err()').replace(
    '\t"time"',
    '\t"os"\n\t"strconv"\n\t"time"',
  );
  const text = repaired(body);
  expect(text).toContain('owner := uuid.NewString()');
  expect(text).toContain('import (\n\t"context"\n\t"log"\n\t"time"\n');
});

test('what another file of the package has is not written twice', () => {
  const taken = 'if !rdb.SetNX(ctx, key, "1", time.Minute).Val() {\n\t\treturn nil\n\t}';
  const beside = {
    'release.go': repaired(job(taken, 'return rdb.Del(ctx, key).Err()').replaceAll('job', 'task')),
  };
  const text = repaired(job(taken, 'return rdb.Del(ctx, key).Err()'), { beside });
  expect(text).toContain('return releaseLock(context.Background(), rdb, key, token).Err()');
  expect(text).not.toContain('func releaseLock');
  expect(text).not.toContain('"log"');
});

describe('where one function acquires the lock and another releases it', () => {
  const pair = (take: string, release: string): string => `${GO_REDIS}
type Locks struct{ rdb *redis.Client }

func (l *Locks) Lock(ctx context.Context, key string, ttl time.Duration) (bool, error) {
	${take}
}

func (l *Locks) Unlock(ctx context.Context, key string) error {
	${release}
}
`;

  test('no fix keeps the token in the process', () => {
    const [found] = lintGo(
      pair('return l.rdb.SetNX(ctx, key, "1", ttl).Result()', 'return l.rdb.Del(ctx, key).Err()'),
    );
    expect(found?.suggestions).toBeUndefined();
    expect(found?.message).toContain('the callers have to pass the token');
  });

  test('the same holds for SetArgs', () => {
    const [found] = lintGo(
      pair(
        `err := l.rdb.SetArgs(ctx, key, "1", redis.SetArgs{Mode: "NX", TTL: ttl}).Err()
	if err == redis.Nil {
		return false, nil
	}
	return err == nil, err`,
        'deleted := l.rdb.Del(ctx, key)\n\treturn deleted.Err()',
      ),
    );
    expect(found?.suggestions).toBeUndefined();
    expect(found?.message).toContain('the callers have to pass the token');
  });
});

test('a heartbeat extends the lock only while it holds the token; stopping the work is left to people', () => {
  const before = `${GO_REDIS}
func job(ctx context.Context, rdb *redis.Client, id string) error {
	key := "job:lock:" + id
	if !rdb.SetNX(ctx, key, "1", time.Minute).Val() {
		return nil
	}
	ticker := time.NewTicker(20 * time.Second)
	go func() {
		for range ticker.C {
			rdb.Expire(ctx, key, time.Minute)
		}
	}()
	work(ctx, id)
	ticker.Stop()
	return rdb.Del(ctx, key).Err()
}
`;
  const text = repairAll(
    before,
    (body) => lintGo(body).filter(({ messageId }) => messageId !== 'droppedRenewal'),
    HEAD.length,
  );
  expect(lintGo(text)).toMatchObject([{ messageId: 'droppedRenewal' }]);
  expect(text).toContain('renewLock(ctx, rdb, key, token, time.Minute)');
});

test('a wrapper package is not bypassed, because it may transform keys and values', () => {
  const [found] = lintGo(
    `
import cache "example.com/shop/cache"

func job(id string) error {
	key := "job:lock:" + id
	if ok, err := cache.SetNX(key, "1", time.Minute); err != nil || !ok {
		return err
	}
	work(id)
	return cache.Del(key)
}
`,
    {
      beside: {
        'go.mod': 'module example.com/shop\n',
        'cache/cache.go': `${GO_REDIS}
var Client *redis.Client

func SetNX(key string, value interface{}, ttl time.Duration) (bool, error) {
	return Client.SetNX(context.Background(), key, value, ttl).Result()
}

func Del(key string) error { return Client.Del(context.Background(), key).Err() }
`,
      },
    },
  );
  expect(found?.message).toContain('the client is unknown or not supported');
});

test('a time of day that serves as a token is made anew, also in a field', () => {
  const text = repaired(`${GO_REDIS}
type Lock struct {
	rdb        *redis.Client
	key, owner string
}

func NewLock(rdb *redis.Client, key string) *Lock {
	return &Lock{rdb: rdb, key: key, owner: strconv.FormatInt(time.Now().UnixNano(), 10)}
}

func (l *Lock) Lock(ctx context.Context) bool { return l.rdb.SetNX(ctx, l.key, l.owner, time.Minute).Val() }

func (l *Lock) Unlock(ctx context.Context) bool {
	n, err := l.rdb.Eval(ctx, \`if redis.call("get", KEYS[1]) == ARGV[1] then return redis.call("del", KEYS[1]) end return 0\`, []string{l.key}, l.owner).Int()
	return err == nil && n == 1
}
`);
  expect(text).toContain('owner: uuid.NewString()}');
});

test('a release of the project returns an error that is ignored', () => {
  const text = repaired(`${GO_REDIS}
func job(ctx context.Context, rdb *redis.Client, id string) error {
	key, token := "job:lock:"+id, uuid.NewString()
	if !rdb.SetNX(ctx, key, token, time.Minute).Val() {
		return nil
	}
	defer unlock(ctx, rdb, key, token)
	return work(ctx, id)
}
${RELEASE_LOCK.replaceAll('releaseLock', 'unlock')}`);
  expect(text).toContain('if err := unlock(ctx, rdb, key, token); err != nil {');
});

test('redsync reports a lost lock in its result', () => {
  const text = repaired(`
import "github.com/go-redsync/redsync/v4"

func job(rs *redsync.Redsync, id string) error {
	mutex := rs.NewMutex("job:lock:" + id)
	if err := mutex.Lock(); err != nil {
		return err
	}
	defer mutex.Unlock()
	return work(id)
}
`);
  expect(text).toContain(`
		if ok, err := mutex.Unlock(); err != nil || !ok {
			log.Printf("lock lost or not released: %v", err)
		}
`);
});

test('redigo has no context, and commands as words', () => {
  const text = repaired(`
import (
	"github.com/gomodule/redigo/redis"
	"github.com/google/uuid"
)

func job(conn redis.Conn, id string) error {
	key := "job:lock:" + id
	if _, err := redis.String(conn.Do("SET", key, "1", "NX", "EX", 10)); err != nil {
		return err
	}
	defer conn.Do("DEL", key)
	return work(id)
}
`);
  expect(text).toContain('conn.Do("SET", key, token, "NX", "EX", 10)');
  expect(text).toContain('defer releaseLock(conn, key, token)');
  expect(text).toContain('func releaseLock(conn redis.Conn, key, token interface{}) (interface{}, error) {');
});

test('a wrapper of the project may lack what a repair needs: the message says why', () => {
  const [found] = lintGo(`
func job(ctx context.Context, cache *Cache, id string) error {
	if !cache.SetNX(ctx, "lock:"+id, "1", time.Minute).Val() {
		return nil
	}
	defer cache.Del(ctx, "lock:"+id)
	return work(ctx, id)
}`);
  expect(found?.suggestions).toBeUndefined();
  expect(found?.message).toMatch(/the client is unknown or not supported.*lockproof explain/);
});
