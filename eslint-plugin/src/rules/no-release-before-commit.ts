import { defineRule } from './define-rule.ts';

export default defineRule({
  name: 'no-release-before-commit',
  description: {
    en: 'disallow releasing a lock inside the transaction that it guards',
    zh: '禁止在锁保护的事务提交之前释放锁',
  },
  preset: 'recommended',
  level: 'warn',
  fix: 'suggestion',
  messages: {
    releaseBeforeCommit: {
      en: "{{key}} is released here before the transaction on line {{counterpart}} commits: B can acquire it and read the data from before A's write.",
      zh: '第 {{counterpart}} 行的事务还没提交，这里就释放了 {{key}}：请求 B 加锁后仍会读到 A 写入之前的数据。',
    },
  },
  check({ problemsOf, report }) {
    problemsOf('releaseBeforeCommit').forEach(report);
  },
});
