import { defineRule } from './define-rule.ts';

export default defineRule({
  name: 'no-nested-acquire',
  description: {
    en: 'disallow acquiring a held lock again, or two locks in opposite orders',
    zh: '禁止重复获取已持有的锁，或以相反顺序获取两把锁',
  },
  preset: 'recommended',
  level: 'warn',
  fix: 'none',
  options: {
    checkLockOrder: {
      schema: {
        type: 'boolean',
        description:
          'Also report two locks that are acquired in opposite orders. On if you enable the rule without a preset.',
      },
      default: true,
      recommended: false,
    },
  },
  messages: {
    nestedAcquire: {
      en: 'This acquires {{key}} again while holding it from line {{acquire}}. The lock is not re-entrant, so it is refused or waits for itself.',
      zh: '请求在第 {{acquire}} 行已经持有 {{key}}，这里又对它加锁。这把锁不可重入，请求会加锁失败，或者一直等待自己。',
    },
    lockOrder: {
      en: 'This acquires a second lock while holding {{key}}, and line {{counterpart}} can take the two in the opposite order: two requests then block each other.',
      zh: '这里在持有 {{key}} 时获取第二把锁，而另一个请求可能按相反顺序执行到第 {{counterpart}} 行：双方各持有对方需要的锁。',
    },
  },
  check({ options, problemsOf, report }) {
    problemsOf('nestedAcquire').forEach(report);
    if (options.checkLockOrder) problemsOf('lockOrder').forEach(report);
  },
});
