/** Locks in Go: what each client and each habit of the language means. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { readMarkdown } from '../../support/markdown.ts';
import { root } from '../../support/project.ts';
import { foundInGo, lintGo, lintGoWithContexts, readWrongLock } from './lint.ts';

const COMPARES =
  'if redis.call("get", KEYS[1]) == ARGV[1] then return redis.call("del", KEYS[1]) end return 0';

const ARTICLE = `
func deduct(ctx context.Context, rdb *redis.Client, id string) error {
	key := "order:lock:" + id
	ok, err := rdb.SetNX(ctx, key, "lock-owner", 8*time.Second).Result()
	if err != nil {
		return err
	}
	if !ok {
		return errors.New("busy")
	}
	defer func() {
		value := rdb.Get(ctx, key).Val()
		if value == "lock-owner" {
			rdb.Del(ctx, key)
		}
	}()
	return update(ctx, id)
}`;

test('a fixed value, and GET, compare, DEL in a deferred function', () => {
  expect(foundInGo(ARTICLE)).toEqual(['rdb.SetNX: require-unique-token', 'rdb.Del: no-get-then-del']);
});

test('messages name the code and its lines, in both languages, and say what now', () => {
  const [, late] = lintGo(ARTICLE);
  expect(late).toMatchObject({ line: 15, column: 4 });
  expect(late?.message).toMatch(
    /^`order:lock:\*` can expire between the GET on line 13 and this DEL.*Repair by hand: store a new random token/,
  );
  const [, spaet] = lintGo(ARTICLE, { language: 'zh-CN' });
  expect(spaet?.message).toMatch(
    /^在第 13 行的 GET 和这里的 DEL 之间，`order:lock:\*` 可能过期.*手动修复：每次加锁/,
  );
});

test('places are right behind Chinese and emoji, and a comment excuses a line', () => {
  const body = `
var names = "订单锁🔒"
func unlock(ctx context.Context, rdb *redis.Client) { /* 🔒 */ rdb.Del(ctx, "order:lock") }
func lock(ctx context.Context, rdb *redis.Client) bool {
	// eslint-disable-next-line lockproof/require-unique-token -- one process takes it
	return rdb.SetNX(ctx, "order:lock", "1", time.Minute).Val()
}`;
  expect(foundInGo(body)).toEqual(['rdb.Del: no-blind-release']);
});

const lockedBy = (acquire: string, release = 'rdb.Del(ctx, key)'): string => `
func run(ctx context.Context, rdb *redis.Client, id string) error {
	key := fmt.Sprintf("lock:%s", id)
	token := uuid.NewString()
	${acquire}
	defer ${release}
	return charge(ctx, id)
}`;

test('a message about a weak token names no function of another language', () => {
  const taken = 'if !rdb.SetNX(ctx, key, token, ttl).Val() {\n\t\treturn ErrBusy\n\t}';
  const [weak] = lintGo(lockedBy(taken).replace('uuid.NewString()', 'rand.Intn(1000)'), { preset: 'strict' });
  expect(weak?.message).toMatch(/^`token` is made from a short random number, so two requests can store/);
});

describe('an answer', () => {
  test.each([
    [
      'a pair, both looked at',
      'ok, err := rdb.SetNX(ctx, key, token, ttl).Result()\n\tif err != nil || !ok {\n\t\treturn err\n\t}',
    ],
    ['the value alone', 'if !rdb.SetNX(ctx, key, token, ttl).Val() {\n\t\treturn ErrBusy\n\t}'],
    [
      'compared with false',
      'if ok, _ := rdb.SetNX(ctx, key, token, ttl).Result(); ok == false {\n\t\treturn ErrBusy\n\t}',
    ],
    [
      'SetArgs tells by an error',
      'if err := rdb.SetArgs(ctx, key, token, redis.SetArgs{Mode: "NX", TTL: ttl}).Err(); err != nil {\n\t\treturn err\n\t}',
    ],
    [
      'redis.Nil',
      'err := rdb.SetArgs(ctx, key, token, redis.SetArgs{Mode: "NX", TTL: ttl}).Err()\n\tif errors.Is(err, redis.Nil) {\n\t\treturn ErrBusy\n\t}',
    ],
    [
      'asked a few times',
      'taken := false\n\tfor i := 0; i < 3 && !taken; i++ {\n\t\ttaken = rdb.SetNX(ctx, key, token, ttl).Val()\n\t}\n\tif !taken {\n\t\treturn ErrBusy\n\t}',
    ],
    [
      'asked until a loop with a name ends',
      'wait:\n\tfor {\n\t\tif rdb.SetNX(ctx, key, token, ttl).Val() {\n\t\t\tbreak wait\n\t\t}\n\t\ttime.Sleep(time.Second)\n\t}',
    ],
    [
      'one case after the other',
      'switch ok, err := rdb.SetNX(ctx, key, token, ttl).Result(); {\n\tcase err != nil:\n\t\treturn err\n\tcase !ok:\n\t\treturn ErrBusy\n\t}',
    ],
    ['kept first', 'cmd := rdb.SetNX(ctx, key, token, ttl)\n\tif !cmd.Val() {\n\t\treturn ErrBusy\n\t}'],
  ])('%s', (_name, acquire) => {
    expect(foundInGo(lockedBy(acquire))).toEqual(['rdb.Del: no-blind-release']);
  });

  test('Err() of SetNX is nil although the lock is taken', () => {
    const acquire = 'if err := rdb.SetNX(ctx, key, token, ttl).Err(); err != nil {\n\t\treturn err\n\t}';
    expect(foundInGo(lockedBy(acquire))).toContain('rdb.SetNX: no-unchecked-acquire');
  });
});

const TAKEN = 'if !rdb.SetNX(ctx, key, token, ttl).Val() {\n\t\treturn ErrBusy\n\t}';

test('a script that compares is right; its answer 0 has to be heard', () => {
  const script = `var release = redis.NewScript(\`${COMPARES}\`)\n`;
  const heard = `func() {
		if n, err := release.Run(ctx, rdb, []string{key}, token).Int(); err != nil || n == 0 {
			lost.Add(key)
		}
	}()`;
  expect(foundInGo(script + lockedBy(TAKEN, heard))).toEqual([]);
  expect(foundInGo(script + lockedBy(TAKEN, 'release.Run(ctx, rdb, []string{key}, token)'))).toEqual([
    'release.Run: no-unchecked-release',
  ]);
  expect(foundInGo(lockedBy(TAKEN, `rdb.Eval(ctx, \`${COMPARES}\`, []string{key}, token)`))).toEqual([
    'rdb.Eval: no-unchecked-release',
  ]);
});

describe('a release on a context that has ended never reaches Redis', () => {
  const taking = (body: string): string => `
func lockOrder(ctx context.Context, rdb *redis.Client, key string) (func(), error) {
	${body}
}`;
  const take = `token := uuid.NewString()
	if !rdb.SetNX(ctx, key, token, time.Minute).Val() {
		return nil, ErrBusy
	}`;
  const timeout = 'ctx, cancel := context.WithTimeout(ctx, time.Second)';

  test.each([
    [
      'by `defer`, which runs last things first',
      `${timeout}\n\t${take}\n\tdefer rdb.Del(ctx, key)\n\tdefer cancel()\n\treturn nil, work(key)`,
    ],
    [
      'before the caller calls what it got',
      `${timeout}\n\tdefer cancel()\n\t${take}\n\treturn func() { rdb.Del(ctx, key) }, nil`,
    ],
    [
      'as the loop ends with it',
      `${take}
	for {
		select {
		case <-ctx.Done():
			return nil, rdb.Del(ctx, key).Err()
		case <-time.After(time.Second):
			work(key)
		}
	}`,
    ],
  ])('%s', (_name, body) => {
    expect(foundInGo(taking(body), { preset: 'strict' })).toEqual(['rdb.Del: require-release']);
  });

  test.each([
    [
      'the release comes first',
      `${timeout}\n\tdefer cancel()\n\t${take}\n\tdefer rdb.Del(ctx, key)\n\treturn nil, work(key)`,
    ],
    [
      'it has one of its own',
      `${timeout}\n\tdefer cancel()\n\t${take}\n\treturn func() { rdb.Del(context.Background(), key) }, nil`,
    ],
  ])('%s', (_name, body) => {
    expect(foundInGo(taking(body), { preset: 'strict' })).toEqual(['rdb.Del: no-blind-release']);
  });
});

test('redigo: SET with words, and a second command for the time to live', () => {
  const body = (take: string) => `
func run(conn redis.Conn, id string) error {
	key := "lock:" + id
	${take}
	defer conn.Do("DEL", key)
	return charge(id)
}`;
  expect(
    foundInGo(
      body(
        'if _, err := redis.String(conn.Do("SET", key, "1", "NX", "EX", 10)); err != nil {\n\t\treturn err\n\t}',
      ),
    ),
  ).toEqual(['conn.Do: require-unique-token', 'conn.Do: no-blind-release']);
  expect(
    foundInGo(
      body(
        'if n, _ := redis.Int(conn.Do("SETNX", key, newToken())); n != 1 {\n\t\treturn ErrBusy\n\t}\n\tconn.Do("EXPIRE", key, 10)',
      ),
    ),
  ).toEqual(['conn.Do: require-expiry', 'conn.Do: no-blind-release']);
});

test('rueidis: commands that a builder puts together', () => {
  const body = `
func run(ctx context.Context, client rueidis.Client, id string) error {
	key := "lock:" + id
	err := client.Do(ctx, client.B().Set().Key(key).Value("1").Nx().PxMilliseconds(8000).Build()).Error()
	if rueidis.IsRedisNil(err) {
		return ErrBusy
	}
	defer client.Do(ctx, client.B().Del().Key(key).Build())
	return charge(ctx, id)
}`;
  expect(foundInGo(body)).toEqual(['client.Do: require-unique-token', 'client.Do: no-blind-release']);
});

const LOCKER = (release: string) => `
type Locker struct {
	rdb   redis.UniversalClient
	key   string
	token string
}

func NewLocker(rdb redis.UniversalClient, key string) *Locker {
	return &Locker{rdb: rdb, key: "lock:" + key, token: strconv.FormatInt(time.Now().UnixNano(), 10)}
}

func (l *Locker) Lock(ctx context.Context) (bool, error) {
	return l.rdb.SetNX(ctx, l.key, l.token, time.Minute).Result()
}
${release}`;
const UNLOCK = `
func (l *Locker) Unlock(ctx context.Context) error {
	_, err := l.rdb.Eval(ctx, unlockScript, []string{l.key}, l.token).Result()
	return err
}`;

test('a lock in fields: its token comes from the function or the method that makes it', () => {
  const script = `\nconst unlockScript = \`${COMPARES}\``;
  const weak = ['l.rdb.SetNX: require-unique-token', 'l.rdb.Eval: no-unchecked-release'];
  expect(foundInGo(LOCKER(UNLOCK) + script)).toEqual(weak);
  const byMethod = `type Pool struct { rdb redis.UniversalClient }
${LOCKER(UNLOCK)
  .replace('func NewLocker(rdb redis.UniversalClient, ', 'func (p *Pool) NewLocker(')
  .replace('{rdb: rdb', '{rdb: p.rdb')}${script}`;
  expect(foundInGo(byMethod)).toEqual(weak);
  const strong = byMethod.replace(/strconv.*10\)/, 'uuid.NewString()');
  expect(foundInGo(strong)).toEqual(['l.rdb.Eval: no-unchecked-release']);
});

test('the methods of a type, and constants, may stand in other files of the package', () => {
  const run = `
func (l *Locker) Run(ctx context.Context, work func() error) error {
	if ok, err := l.Lock(ctx); err != nil || !ok {
		return ErrBusy
	}
	defer l.Unlock(ctx)
	return work()
}`;
  const beside = { 'unlock.go': `${UNLOCK}\nconst unlockScript = \`${COMPARES}\`` };
  expect(foundInGo(LOCKER(run), { beside })).toContain('l.rdb.SetNX: require-unique-token');
  expect(foundInGo(LOCKER(run))).toEqual([]);
});

describe('other packages of the module', () => {
  const beside = {
    'go.mod': 'module example.com/shop\n',
    'pkg/keys/keys.go': 'const Order = "order:lock:"\n',
    'pkg/lock/lock.go': `
import "github.com/redis/go-redis/v9"

type Locker struct{ rdb *redis.Client }

func (l *Locker) Acquire(ctx context.Context, key string) bool {
	return l.rdb.SetNX(ctx, key, uuid.NewString(), time.Minute).Val()
}

func (l *Locker) Release(ctx context.Context, key string) { l.rdb.Del(ctx, key) }

func TryLock(ctx context.Context, rdb *redis.Client, key string) bool {
	return rdb.SetNX(ctx, key, "1", time.Minute).Val()
}

func Unlock(ctx context.Context, rdb *redis.Client, key string) { rdb.Del(ctx, key) }
`,
  };
  const paying = (body: string): string => `
import (
	keys "example.com/shop/pkg/keys"
	lock "example.com/shop/pkg/lock"
)

type Orders struct {
	rdb    *redis.Client
	locker *lock.Locker
}

func (o *Orders) Pay(ctx context.Context, id string) error {
	key := keys.Order + id
	${body}
	return charge(id)
}`;

  test('their functions are followed: nobody hears who has the lock', () => {
    const body = 'lock.TryLock(ctx, o.rdb, key)\n\tdefer lock.Unlock(ctx, o.rdb, key)';
    expect(foundInGo(paying(body), { beside })).toEqual(['lock.TryLock: no-unchecked-acquire']);
  });

  test('so are the methods of their types: a refused request gives back the lock of another one', () => {
    const taking = 'if !o.locker.Acquire(ctx, key) {\n\t\treturn ErrBusy\n\t}';
    const releasing = 'defer o.locker.Release(ctx, key)';
    expect(foundInGo(paying(`${releasing}\n\t${taking}`), { beside })).toEqual([
      'o.locker.Release: no-release-without-acquire',
    ]);
    // That the release asks nobody is told where it stands.
    expect(foundInGo(paying(`${taking}\n\t${releasing}`), { beside })).toEqual([]);
  });

  test('a module beside it is found by `replace`', () => {
    const body = 'lock.TryLock(ctx, o.rdb, key)\n\tdefer lock.Unlock(ctx, o.rdb, key)';
    const moved = Object.entries(beside).map(
      ([path, text]) => [path.replace('pkg/', 'common/pkg/'), text] as const,
    );
    const apart = {
      ...Object.fromEntries(moved),
      'go.mod': 'module example.com/orders\n\nreplace example.com/shop => ./common\n',
    };
    expect(foundInGo(paying(body), { beside: apart })).toEqual(['lock.TryLock: no-unchecked-acquire']);
  });

  test('a variable may be called as a package is', () => {
    const body = `lock, err := redislock.New(o.rdb).Obtain(ctx, key, time.Minute, nil)
	if err != nil {
		return err
	}
	defer lock.Unlock(ctx)`;
    expect(foundInGo(paying(body), { beside })).toEqual([]);
  });
});

test('a function or an object that is returned gives the lock back', () => {
  const body = `
func hold(ctx context.Context, rdb *redis.Client, id string) (func(), error) {
	key := "lock:" + id
	if ok, err := rdb.SetNX(ctx, key, uuid.NewString(), time.Minute).Result(); err != nil || !ok {
		return nil, ErrBusy
	}
	return func() { rdb.Unlink(ctx, key) }, nil
}`;
  expect(foundInGo(body)).toEqual(['rdb.Unlink: no-blind-release']);
});

test('the function that is returned may be called `cleanup`', () => {
  const body = `
func hold(ctx context.Context, rdb *redis.Client, id string) (cleanup func(), err error) {
	key := "lock:" + id
	if ok, err := rdb.SetNX(ctx, key, uuid.NewString(), time.Minute).Result(); err != nil || !ok {
		return nil, ErrBusy
	}
	cleanup = func() { rdb.Del(ctx, key) }
	return cleanup, nil
}`;
  expect(foundInGo(body)).toEqual(['rdb.Del: no-blind-release']);
});

test('a lock may hold a mutex of the process, and a script may be made where it runs', () => {
  const body = `
type Lock struct {
	sync.Mutex
	rdb        *redis.Client
	key, token string
	held       bool
}

func (l *Lock) Acquire(ctx context.Context) bool {
	l.Lock()
	defer l.Unlock()
	l.token = uuid.NewString()
	l.held = l.rdb.SetNX(ctx, l.key, l.token, time.Minute).Val()
	return l.held
}

func (l *Lock) Release(ctx context.Context) error {
	l.Lock()
	defer l.Unlock()
	return redis.NewScript(\`${COMPARES}\`).Run(ctx, l.rdb, []string{l.key}, l.token).Err()
}`;
  expect(foundInGo(body)).toEqual(['redis.NewScript: no-unchecked-release']);
});

test('a type may have the client in it', () => {
  const body = `
type Cache struct{ *redis.Client }

func (c *Cache) Lock(ctx context.Context, key string) bool { return c.SetNX(ctx, key, 1, time.Minute).Val() }

func (c *Cache) Unlock(ctx context.Context, key string) error { return c.Del(ctx, key).Err() }`;
  expect(foundInGo(body)).toEqual(['c.SetNX: require-unique-token', 'c.Del: no-blind-release']);
});

test('a function of the house may be told which client to use', () => {
  const acquire =
    'if ok, err := cache.SetNX(ctx, rdb, key, token, ttl); err != nil || !ok {\n\t\treturn ErrBusy\n\t}';
  expect(foundInGo(lockedBy(acquire, 'cache.Del(ctx, rdb, key)'))).toEqual(['cache.Del: no-blind-release']);
});

test('a goroutine that extends the lock asks nobody whose it is', () => {
  const beat = `${TAKEN}
	done := make(chan struct{})
	go func() {
		ticker := time.NewTicker(time.Second)
		for {
			select {
			case <-done:
				return
			case <-ticker.C:
				rdb.Expire(ctx, key, ttl)
			}
		}
	}()
	defer close(done)`;
  const compares = `rdb.Eval(ctx, \`${COMPARES}\`, []string{key}, token).Err()`;
  expect(foundInGo(lockedBy(beat, compares))).toContain('rdb.Expire: no-blind-renew');
});

describe('lock libraries', () => {
  const withMutex = (take: string, release: string): string => `
import "github.com/go-redsync/redsync/v4"

func (s *Store) run(ctx context.Context, id string) error {
	mutex := s.rs.NewMutex("lock:"+id, redsync.WithExpiry(10*time.Second))
	${take}
	${release}
	return charge(ctx, id)
}`;
  const taken = 'if err := mutex.LockContext(ctx); err != nil {\n\t\treturn err\n\t}';
  const heard =
    'defer func() {\n\t\tif ok, err := mutex.Unlock(); !ok || err != nil {\n\t\t\tlost.Add(id)\n\t\t}\n\t}()';

  test('redsync: each answer says whether the lock is had', () => {
    expect(foundInGo(withMutex(taken, heard))).toEqual([]);
    expect(foundInGo(withMutex('mutex.Lock()', heard))).toEqual(['mutex.Lock: no-unchecked-acquire']);
    expect(foundInGo(withMutex(taken, 'defer mutex.Unlock()'))).toEqual([
      'mutex.Unlock: no-unchecked-release',
    ]);
    const beat = 'go func() {\n\t\tfor range time.Tick(time.Second) {\n\t\t\tmutex.Extend()\n\t\t}\n\t}()';
    expect(foundInGo(withMutex(taken, `${beat}\n\t${heard}`))).toEqual([
      'mutex.Extend: no-ignored-lease-loss',
    ]);
  });

  test('redsync: a mutex that another package makes', () => {
    const fromElsewhere = (take: string): string =>
      withMutex(take, heard)
        .replace('github.com/go-redsync/redsync/v4', 'example.com/shop/base')
        .replace(', redsync.WithExpiry(10*time.Second)', '');
    expect(foundInGo(fromElsewhere(taken))).toEqual([]);
    expect(foundInGo(fromElsewhere('mutex.LockContext(ctx)'))).toEqual([
      'mutex.LockContext: no-unchecked-acquire',
    ]);
  });

  test('a mutex of the process beside it is none of Redis', () => {
    const cache = `
type Cache struct{ mu sync.Mutex }

func (c *Cache) Add() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.count++
}`;
    expect(foundInGo(withMutex(taken, heard) + cache)).toEqual([]);
  });

  test('redislock: a lock that was not obtained is nil', () => {
    const body = (busy: string): string => `
import "github.com/bsm/redislock"

func run(ctx context.Context, locker *redislock.Client, id string) error {
	lock, err := locker.Obtain(ctx, "lock:"+id, 10*time.Second, nil)
	if errors.Is(err, redislock.ErrNotObtained) {
		${busy}
	}
	defer lock.Release(ctx)
	return charge(ctx, id)
}`;
    expect(foundInGo(body('return ErrBusy'))).toEqual([]);
    expect(foundInGo(body('log.Println("busy")'))).toEqual(['locker.Obtain: no-unchecked-acquire']);
  });
});

describe('WATCH: a release that another request comes between does nothing', () => {
  const isMine = 'tx.Get(ctx, key).Val() == token';
  const watching = (release: string): string => `rdb.Watch(ctx, func(tx *redis.Tx) error {
			${release}
			return nil
		}, key)`;
  const collect = (client: string): string => `pipe := ${client}.TxPipeline()
				pipe.Del(ctx, key)
				_, err := pipe.Exec(ctx)
				return err`;

  test.each([
    ['commands are collected', `if ${isMine} {\n${collect('tx')}\n}`],
    [
      'a function collects them',
      `if ${isMine} {
				_, err := tx.TxPipelined(ctx, func(pipe redis.Pipeliner) error {
					pipe.Del(ctx, key)
					return nil
				})
				return err
			}`,
    ],
  ])('%s', (_name, release) => {
    expect(foundInGo(lockedBy(TAKEN, watching(release)))).toEqual([]);
  });

  test('but not where the DEL is sent at once, or nothing is watched', () => {
    expect(foundInGo(lockedBy(TAKEN, watching(`if ${isMine} {\ntx.Del(ctx, key)\n}`)))).toEqual([
      'tx.Del: no-get-then-del',
    ]);
    const unwatched = `func() error {
			if rdb.Get(ctx, key).Val() == token {
				${collect('rdb')}
			}
			return nil
		}()`;
    expect(foundInGo(lockedBy(TAKEN, unwatched))).toEqual(['pipe.Del: no-get-then-del']);
  });
});

test('what is no lock is left alone: marks, caches, locks within the process', () => {
  const body = `
type Store struct {
	mu    sync.Mutex
	cache map[string]string
	rdb   *redis.Client
}

func (s *Store) Seen(ctx context.Context, id string) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.cache, id)
	return !s.rdb.SetNX(ctx, "seen:"+id, "1", 24*time.Hour).Val()
}

func (s *Store) Forget(ctx context.Context, id string) error { return s.rdb.Del(ctx, "user:"+id).Err() }
`;
  expect(foundInGo(body)).toEqual([]);
});

test('errors are values: work that fails gives the lock back all the same', () => {
  const body = (rest: string) => `
func run(ctx context.Context, rdb *redis.Client, id string) error {
	key, token := "lock:"+id, uuid.NewString()
	${TAKEN}
	${rest}
	n, err := rdb.Eval(ctx, \`${COMPARES}\`, []string{key}, token).Int()
	if err != nil || n == 0 {
		return ErrLost
	}
	return nil
}`;
  const strict = { preset: 'strict' } as const;
  expect(foundInGo(body('failed := charge(ctx, id)\n\tlog.Println(failed)'), strict)).toEqual([]);
  expect(foundInGo(body('if err := charge(ctx, id); err != nil {\n\t\treturn err\n\t}'), strict)).toEqual([
    'return err\n: require-release'.replace('\n', ''),
  ]);
});

describe.each(['docs/languages.md', 'docs/languages.zh-CN.md'])('%s', (page) => {
  const { fences } = readMarkdown(page, readFileSync(join(root, page), 'utf8'));
  const shown = (purpose: string): string =>
    (fences.find(({ info }) => info === `go ${purpose}`)?.code ?? '').replace('package order\n', '');

  test('the wrong lock is reported, and what the page calls right is not', () => {
    expect(foundInGo(readWrongLock('go').replace('package order\n', ''))).toEqual([
      'rdb.SetNX: require-unique-token',
      'rdb.Del: no-get-then-del',
    ]);
    expect(shown('right')).toContain('unlock.Run');
    expect(lintGoWithContexts(shown('right'), { preset: 'strict' })).toEqual([]);
  });
});
