import { defineRule } from './define-rule.js';
import { orderingProblems } from './ordering.js';

export default defineRule<'nestedAcquire' | 'lockOrder'>({
  name: 'no-nested-acquire',
  description: {
    en: 'disallow acquiring a held lock again, or two locks in opposite orders',
    zh: '禁止重复获取已持有的锁，或以相反顺序获取两把锁',
  },
  preset: 'strict',
  level: 'warn',
  fix: 'none',
  messages: {
    nestedAcquire: {
      en: 'This acquires {{key}} again while the request still holds it from line {{acquire}}. The lock is not re-entrant, so the request is refused or waits for itself.',
      zh: '请求在第 {{acquire}} 行已经持有 {{key}}，这里又对它加锁。这把锁不可重入，请求会加锁失败，或者一直等待自己。',
    },
    lockOrder: {
      en: 'This acquires a second lock while holding {{key}}, and another request can reach line {{counterpart}} with the two in the opposite order: each then holds the lock that the other needs. Acquire them in one fixed order.',
      zh: '这里在持有 {{key}} 时获取第二把锁，而另一个请求可能按相反顺序执行到第 {{counterpart}} 行：双方各持有对方需要的锁。请按固定顺序加锁。',
    },
  },
  check({ locks, report }) {
    orderingProblems(locks, 'nestedAcquire', 'lockOrder').forEach(report);
  },
});
