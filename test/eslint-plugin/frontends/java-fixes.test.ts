/** The text of Java fixes and suggestions, as ESLint offers them. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { readMarkdown } from '../../support/markdown.js';
import { root } from '../lint.js';
import { repairAll } from './lint-package.js';
import { lintJava } from './lint-java.js';

const repaired = (text: string): string => repairAll(text, (body) => lintJava(body));

test('the wrong code of the guide: a token, one script, and a warning in the log', () => {
  const page = readMarkdown('docs/java.md', readFileSync(join(root, 'docs/java.md'), 'utf8'));
  const wrong = page.fences.find(({ info }) => info === 'java wrong')?.code ?? '';
  expect(repaired(wrong)).toMatchInlineSnapshot(`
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

const service = (fields: string, methods: string): string => `package com.shop.order;

import java.util.concurrent.TimeUnit;
import org.springframework.data.redis.core.*;
import redis.clients.jedis.Jedis;

@Slf4j
public class OrderService {
  ${fields}

${methods}
}
`;

test('a lock that one method takes and another releases is not tied to a thread', () => {
  const messages = lintJava(
    service(
      'private RedisTemplate<String, Object> redis;',
      `  public boolean tryLock(String key) {
    Boolean ok = redis.opsForValue().setIfAbsent(key, "1", 10, TimeUnit.SECONDS);
    return Boolean.TRUE.equals(ok);
  }

  public boolean unlock(String key) {
    return redis.delete(key);
  }`,
    ),
  );
  const found = messages.find(({ ruleId }) => ruleId === 'lockproof/no-blind-release');
  expect(found?.suggestions).toBeUndefined();
  expect(found?.message).toContain('the callers have to pass the token');
});

test('a release that asks whose lock it is has the token already: Jedis asks Redis', () => {
  const text = repaired(
    service(
      '',
      `  public static boolean take(Jedis jedis, String lockKey, String requestId) {
    return "OK".equals(jedis.set(lockKey, requestId, SetParams.setParams().nx().ex(10)));
  }

  public static void free(Jedis jedis, String lockKey, String requestId) {
    if (requestId.equals(jedis.get(lockKey))) {
      jedis.del(lockKey);
    }
  }`,
    ),
  );
  expect(text).toContain(`  public static void free(Jedis jedis, String lockKey, String requestId) {
    releaseOwnedLock(jedis, lockKey, requestId);
  }`);
  expect(text).toContain('client.eval(script, 1, key, token)');
});

describe('with Redisson', () => {
  const job = (body: string): string =>
    service(
      'private RedissonClient redisson;',
      `  public void job(String id) {
    RLock lock = redisson.getLock("lock:" + id);
${body}
  }`,
    );

  test('a lock that was not acquired is not released', () => {
    const text = repaired(
      job(`    try {
      if (!lock.tryLock(3, TimeUnit.SECONDS)) {
        return;
      }
      work(id);
    } finally {
      lock.unlock();
    }`),
    );
    expect(text).toContain(`
    } finally {
      if (lock.isHeldByCurrentThread()) {
        lock.unlock();
      }
    }`);
  });

  test('a refused request stops, and the release checks its owner', () => {
    const text = repaired(
      job(`    if (!lock.tryLock()) {
      log.warn("busy");
    }
    try {
      work(id);
    } finally {
      lock.forceUnlock();
    }`),
    );
    expect(text).toContain(`
      log.warn("busy");
      throw new IllegalStateException("The lock is held by another request");
    }
    try {
      work(id);
    } finally {
      lock.unlock();
    }`);
  });
});

test('a helper of the project may lack what a repair needs: the message points to the explanation', () => {
  const text = service(
    'private RedisUtil redisUtil;',
    `  public void job(String id) {
    if (!redisUtil.setIfAbsent("lock:" + id, "1", 10, TimeUnit.SECONDS)) return;
    work(id);
    redisUtil.delete("lock:" + id);
  }`,
  );
  const [found] = lintJava(text);
  expect(found?.suggestions).toBeUndefined();
  expect(found?.message).toMatch(/lockproof explain/);
  expect(lintJava(text, { language: 'zh-CN' })[0]?.message).toMatch(/lockproof explain/);
});

test('a late EXPIRE moves into the acquire, and a renewal compares the token', () => {
  const text = repaired(
    service(
      'private StringRedisTemplate redis;',
      `  public void job(String id) {
    String key = "lock:" + id;
    Boolean ok = redis.opsForValue().setIfAbsent(key, "1");
    if (!ok) return;
    redis.expire(key, 10, TimeUnit.SECONDS);
    load(id);
    if (!redis.expire(key, 1, TimeUnit.MINUTES)) return;
    save(id);
    redis.delete(key);
  }`,
    ),
  );
  expect(text).toContain(
    'setIfAbsent(key, token, 10, TimeUnit.SECONDS);\n    if (!ok) return;\n    load(id);',
  );
  expect(text).toContain('if (!renewOwnedLock(redis, key, token, TimeUnit.MINUTES.toMillis(1))) return;');
  expect(text).toContain('      log.warn("Lock " + key');
});
