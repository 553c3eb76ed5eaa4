import { defineRule } from './define-rule.ts';

export default defineRule({
  name: 'no-token-in-logs',
  description: {
    en: 'disallow a full lock token in a log',
    zh: '禁止把完整的锁令牌写进日志',
  },
  preset: 'strict',
  fix: 'fix',
  messages: {
    loggedToken: {
      en: "Anyone who reads this log can release {{key}} with {{token}}. Log `hashToken({{token}})` instead: it identifies the token but can't release the lock.",
      zh: '看到这条日志的人都能用 {{token}} 释放 {{key}}。请改为记录 `hashToken({{token}})`：它能识别令牌，但不能用来释放锁。',
    },
  },
  check({ sourceCode, problemsOf, report }) {
    for (const problem of problemsOf('loggedToken'))
      report({ ...problem, data: { token: sourceCode.getText(problem.node) } });
  },
});
