import { defineRule } from './define-rule.ts';

export default defineRule({
  name: 'prefer-runtime',
  description: {
    en: 'prefer the runtime to a correct hand-written lock',
    zh: '优先使用运行时，而不是手写的（正确的）锁',
  },
  preset: 'all',
  level: 'warn',
  fix: 'suggestion',
  messages: {
    handWritten: {
      en: 'Nothing stops the work when the hand-written lock on {{key}} expires. `withLock` renews the lease, and aborts the work when it is lost.',
      zh: '{{key}} 的这把手写锁会比较令牌，但租约到期时任务不会停止。lockproof 的 `withLock` 会自动续期，并在丢锁时中止任务。',
    },
  },
  check({ problemsOf, report }) {
    problemsOf('handWritten').forEach(report);
  },
});
