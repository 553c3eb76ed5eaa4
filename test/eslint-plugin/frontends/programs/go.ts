import type { Program } from './program.ts';

export const goJob = (body: string, rest = '', imports = ''): string => `package main

import (
	"context"
${imports}	"time"

	"github.com/redis/go-redis/v9"
)

func job(ctx context.Context, rdb *redis.Client, id string, work func()) error {
	key := "lock:" + id
	${body}
}
${rest}`;

export const goAcquire = (value = '"1"'): string => `if !rdb.SetNX(ctx, key, ${value}, time.Minute).Val() {
		return nil
	}`;

const SCRIPT = `
var unlock = redis.NewScript("if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1]) end return 0")
`;

export const GO_PROGRAMS: readonly Program[] = [
  {
    name: 'GET and DEL in a deferred closure',
    source: goJob(
      `${goAcquire('holder')}
	defer func() {
		current := rdb.Get(ctx, key).Val()
		if current == holder {
			// Free it for the next job.
			rdb.Del(ctx, key)
		}
	}()
	work()
	return nil`,
      '\nconst holder = "worker"\n',
    ),
    fixed:
      'defer func() {\n\t\t// Free it for the next job.\n\t\treleaseLock(context.WithoutCancel(ctx), rdb, key, token)\n\t}()',
  },
  {
    name: 'a check with an else branch',
    source: goJob(`${goAcquire()}
	work()
	if v, err := rdb.Get(ctx, key).Result(); err == nil && v == "1" {
		rdb.Del(ctx, key)
	} else {
		println("too late")
	}
	return nil`),
    fixed:
      'if releaseLock(context.WithoutCancel(ctx), rdb, key, token).Val() == 0 {\n\t\tprintln("too late")\n\t}',
  },
  {
    name: 'a timestamp whose variables and import become unused',
    source: goJob(
      `now := time.Now()
	${goAcquire('strconv.FormatInt(now.Unix(), 10)')}
	work()
	deleted := rdb.Del(ctx, key)
	return deleted.Err()`,
      '',
      '\t"strconv"\n',
    ),
    fixed: 'key := "lock:" + id\n\ttoken := newLockToken()',
  },
  {
    name: 'a renewal, and names that are taken',
    source: goJob(
      `token := len(log)
	${goAcquire()}
	defer rdb.Del(ctx, key)
	work()
	if !rdb.Expire(ctx, key, time.Minute).Val() {
		return context.DeadlineExceeded
	}
	println(token)
	return nil`,
      '\nvar log []string\n\nfunc releaseLock() {}\n',
    ),
    fixed: 'if !renewLock(ctx, rdb, key, lockToken, time.Minute).Val()',
  },
  {
    name: 'a script that compares a constant',
    source: goJob(
      `${goAcquire()}
	work()
	unlock.Run(ctx, rdb, []string{key}, "1")
	return nil`,
      SCRIPT,
    ),
    fixed:
      'if n, err := unlock.Run(context.WithoutCancel(ctx), rdb, []string{key}, token).Int(); err != nil || n == 0 {',
  },
  {
    name: 'unexported acquire and release functions',
    source: goJob(
      `if !tryLock(ctx, rdb, key) {
		return nil
	}
	defer unlock(ctx, rdb, key)
	work()
	return nil`,
      `
func tryLock(ctx context.Context, rdb *redis.Client, key string) bool {
	return rdb.SetNX(ctx, key, 1, time.Minute).Val()
}

func unlock(ctx context.Context, rdb *redis.Client, key string) {
	rdb.Del(ctx, key)
}
`,
    ),
    fixed: 'defer unlock(ctx, rdb, key, token)',
  },
  {
    name: 'redigo under an alias',
    source: `package main

import rg "github.com/gomodule/redigo/redis"

func job(_, _ interface{}, id string, work func()) error {
	conn, _ := rg.Dial("tcp", address)
	key := "lock:" + id
	if _, err := rg.String(conn.Do("SET", key, "1", "NX", "EX", 60)); err != nil {
		return err
	}
	defer conn.Do("DEL", key)
	work()
	return nil
}
`,
    fixed: 'defer releaseLock(conn, key, token)',
  },
  {
    name: 'go-redis 6, with the TTL in a second command',
    source: `package main

import (
	"time"

	"github.com/go-redis/redis"
)

func job(_, _ interface{}, id string, work func()) error {
	rdb := redis.NewClient(&redis.Options{Addr: address})
	key := "lock:" + id
	if !rdb.SetNX(key, "1", 0).Val() {
		return nil
	}
	rdb.Expire(key, time.Minute)
	work()
	return rdb.Del(key).Err()
}
`,
    fixed: 'rdb.SetNX(key, token, time.Minute)',
  },
];
