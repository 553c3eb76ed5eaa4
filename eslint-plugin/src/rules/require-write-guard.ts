import { defineRule } from './define-rule.ts';
import { lineOfAcquire } from './messages.ts';

export default defineRule({
  name: 'require-write-guard',
  description: {
    en: 'require database writes under a lock to have their own condition',
    zh: '要求锁内的数据库写操作自带条件',
  },
  preset: 'strict',
  fix: 'none',
  messages: {
    unguardedWrite: {
      en: 'Only the lock on {{key}} (line {{line}}) protects this write: a request that has lost the lock can overwrite what the next holder wrote.',
      zh: '只有 {{key}} 的锁（第 {{line}} 行）在保护这次写入：丢了锁的请求会覆盖下一个持有者写入的内容。',
    },
  },
  check({ problemsOf, report }) {
    for (const { node, lock, messageId } of problemsOf('unguardedWrite'))
      report({ node, lock, messageId, data: { line: lineOfAcquire(lock) } });
  },
});
