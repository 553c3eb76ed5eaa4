import { defineRule } from './define-rule.js';
import { describeRelease } from './messages.js';

export default defineRule<'blindDelete'>({
  name: 'no-blind-release',
  description: {
    en: 'disallow DEL or UNLINK of a lock without an ownership check',
    zh: '禁止不校验持有者就对锁执行 DEL 或 UNLINK',
  },
  preset: 'recommended',
  fix: 'fix',
  messages: {
    blindDelete: {
      en: "This deletes {{key}} without checking who owns it: if A loses {{lock}} to B, A deletes B's lock here.",
      zh: '这里没有校验持有者就删除 {{key}}：如果请求 A 丢了{{lock}}，锁又被 B 拿到，A 就会在这里删掉 B 的锁。',
    },
  },
  check({ locks, report }) {
    for (const { reportedCall, lock, finding, cause } of locks.findingsOf('blindDelete')) {
      report({
        node: reportedCall.call,
        lock,
        messageId: 'blindDelete',
        data: describeRelease(lock),
        finding,
        cause,
      });
    }
  },
});
