/** Whether a refused acquire stops the work, and where a wrong value is reported. */
import type { Linter } from 'eslint';
import { expect, test } from 'vitest';
import { lintGo, lintJava, lintPython } from './lint.ts';

const idsOf = (messages: Linter.LintMessage[]): unknown[] => messages.map(({ messageId }) => messageId);
const FIXED_AND_BLIND = ['fixedValue', 'blindDelete'];
const SET = 'store.set(name, "busy", nx=True, ex=60)';

const threadPerItem = (acquire: string, params: string, target: string): string => `
import redis, threading
store = redis.Redis()
def mail_all(users):
    for user in users:
        name = f"lock:mail:{user}"
        ${acquire}
        def send(${params}):
            try:
                deliver(user)
            finally:
                store.delete(name)
        threading.Thread(target=${target}).start()
`;

test.each([
  ['name=name, user=user', 'send'],
  ['name, user', 'send, args=(name, user)'],
  ['name, user', 'lambda name=name, user=user: send(name, user)'],
])('Python: a loop skips a busy item, and runs send(%s) as %s', (params, target) => {
  expect(idsOf(lintPython(threadPerItem(`if not ${SET}: continue`, params, target)))).toEqual(
    FIXED_AND_BLIND,
  );
  expect(idsOf(lintPython(threadPerItem(SET, params, target)))).toContain('uncheckedAcquire');
});

test('Java: a loop skips a busy item, and submits a task for each other one', () => {
  const code = `
import org.springframework.data.redis.core.StringRedisTemplate;
class OrderService {
  StringRedisTemplate redis;
  public void mailAll(List<String> users) {
    for (String user : users) {
      String name = "lock:mail:" + user;
      if (!redis.opsForValue().setIfAbsent(name, "busy", Duration.ofSeconds(60))) continue;
      pool.submit(() -> { try { deliver(user); } finally { redis.delete(name); } });
    }
  }
}`;
  expect(idsOf(lintJava(code))).toEqual(FIXED_AND_BLIND);
});

test.each([
  ['redlock', 'Redlock', '', 'pass', ['uncheckedAcquire']],
  ['redlock', 'Redlock', '', 'if not lease: return', []],
  ['aioredlock', 'Aioredlock', 'await ', 'pass', []],
])('Python: %s.%s, %slock(), then `%s`', (module, type, wait, guard, expected) => {
  const code = `
from ${module} import ${type}
manager = ${type}(NODES)
async def bill(user):
    lease = ${wait}manager.lock(f"lock:bill:{user}", 20000)
    ${guard}
    try:
        charge(user)
    finally:
        ${wait}manager.unlock(lease)
`;
  expect(idsOf(lintPython(code))).toEqual(expected);
});

test('Go: an id that callers only pass on is reported once', () => {
  const code = `
import "github.com/redis/go-redis/v9"
func Nightly(ctx context.Context, rdb *redis.Client, tenantID string) { Manual(ctx, rdb, tenantID) }
func Manual(ctx context.Context, rdb *redis.Client, accountID string) { export(ctx, rdb, accountID) }
func export(ctx context.Context, rdb *redis.Client, tenantID string) {
  if !rdb.SetNX(ctx, "lock:export", tenantID, time.Minute).Val() { return }
  defer rdb.Del(ctx, "lock:export")
  dump(tenantID)
}`;
  expect(idsOf(lintGo(code))).toEqual(['businessValue', 'blindDelete']);
});
