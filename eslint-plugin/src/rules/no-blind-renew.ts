import { defineRule } from './define-rule.ts';
import { describeLoss } from './messages.ts';

export default defineRule({
  name: 'no-blind-renew',
  description: {
    en: 'disallow EXPIRE, PEXPIRE or SET XX of a held lock without comparing the token in the same step',
    zh: '禁止续期（EXPIRE、PEXPIRE、SET XX）时不在同一步内比较令牌',
  },
  preset: 'recommended',
  fix: 'fix',
  messages: {
    blindRenew: {
      en: "This renews {{key}} without checking who owns it: if request A {{loses}}, it renews request B's lock, and both work at once.",
      zh: '这里没有校验持有者就给 {{key}} 续期：如果请求 A {{loses}}，它续的就是请求 B 的锁，两个请求会同时执行。',
    },
    compareThenRenew: {
      en: "{{key}} can change hands between the GET on line {{related}} and this renewal: request A has seen its own token, but renews B's lock.",
      zh: '在第 {{related}} 行的 GET 和这次续期之间，{{key}} 可能已经换了持有者：请求 A 看到的是自己的令牌，续的却是 B 的锁。',
    },
  },
  check({ file, problemsOf, report }) {
    for (const problem of problemsOf('blindRenew', 'compareThenRenew'))
      report({ ...problem, data: { ...problem.data, loses: describeLoss(file, problem) } });
  },
});
