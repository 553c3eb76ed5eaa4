/** The same wrong lock in each language, after the fixes and suggestions that ESLint offers. */
import type { Linter } from 'eslint';
import { expect, test } from 'vitest';
import { lintGo, lintJava, lintPython, readWrongLock } from './lint.ts';

/** @param head what the linter adds above the text */
function fixWrongLock(language: string, lint: (text: string) => Linter.LintMessage[], head = ''): string {
  let text = readWrongLock(language).replace(head, '');
  for (let found = lint(text); found.length > 0; found = lint(text)) {
    const fix = found.map((message) => message.fix ?? message.suggestions?.[0]?.fix).find(Boolean);
    if (!fix) throw new Error(`No fix: ${found.map(({ message }) => message).join('\n')}`);
    const [start, end] = fix.range;
    text = text.slice(0, start - head.length) + fix.text + text.slice(end - head.length);
  }
  return text;
}

test('Go, without google/uuid', () => {
  expect(fixWrongLock('go', lintGo, 'package order\n')).toMatchInlineSnapshot(`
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

test('Java', () => {
  expect(fixWrongLock('java', lintJava)).toMatchInlineSnapshot(`
    "package com.shop.order;

    import java.util.Collections;
    import java.util.UUID;
    import java.util.concurrent.TimeUnit;
    import java.util.logging.Logger;
    import org.springframework.data.redis.core.StringRedisTemplate;
    import org.springframework.data.redis.core.script.DefaultRedisScript;

    public class OrderService {
        private final StringRedisTemplate redis;

        public OrderService(StringRedisTemplate redis) {
            this.redis = redis;
        }

        public void payOrder(String orderId) {
            String key = "order:lock:" + orderId;
            String token = UUID.randomUUID().toString();
            Boolean ok = redis.opsForValue().setIfAbsent(key, token, 8, TimeUnit.SECONDS);
            if (!Boolean.TRUE.equals(ok)) {
                throw new IllegalStateException("the order is being paid");
            }
            try {
                pay(orderId);
            } finally {
                releaseOwnedLock(redis, key, token);
            }
        }

        /** Releases the lock only if it still holds the token. */
        private static boolean releaseOwnedLock(StringRedisTemplate client, String key, String token) {
            String script = "if redis.call('get', KEYS[1]) == ARGV[1] then "
                    + "return redis.call('del', KEYS[1]) end return 0";
            boolean owned = token != null && Long.valueOf(1).equals(client.execute(
                    new DefaultRedisScript<>(script, Long.class), Collections.singletonList(key), token));
            if (!owned) {
                Logger.getLogger(OrderService.class.getName()).warning("Lock " + key + " has expired or has another owner");
            }
            return owned;
        }
    }
    "
  `);
});

test('Python', () => {
  expect(fixWrongLock('python', lintPython)).toMatchInlineSnapshot(`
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

test.each(['en', 'zh-CN'] as const)('a finding without a fix says why, in %s', (language) => {
  const text = `public class OrderService {
  private RedisUtil redisUtil;

  public void job(String id) {
    if (!redisUtil.setIfAbsent("lock:" + id, "1", 10, TimeUnit.SECONDS)) return;
    try { work(id); } finally { redisUtil.delete("lock:" + id); }
  }
}`;
  const [found] = lintJava(text, { language });
  expect(found?.suggestions).toBeUndefined();
  expect(found?.message).toContain(language === 'en' ? 'Repair by hand: store a new' : '手动修复：每次加锁');
});
