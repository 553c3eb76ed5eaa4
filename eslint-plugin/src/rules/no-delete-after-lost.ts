import { defineRule } from './define-rule.ts';

export default defineRule({
  name: 'no-delete-after-lost',
  description: {
    en: 'disallow DEL of a lock because, or after, its release returned 0',
    zh: '禁止在释放返回 0 之后再对锁执行 DEL',
  },
  preset: 'recommended',
  fix: 'fix',
  messages: {
    deleteAfterLost: {
      en: "The release on line {{related}} compares the token, but this DEL of {{key}} does not: after a refused release, request A deletes request B's lock here.",
      zh: '第 {{related}} 行的释放会比较令牌，但这里对 {{key}} 的 DEL 不会：释放被拒绝后，请求 A 会在这里删掉请求 B 的锁。',
    },
  },
  check({ problemsOf, report }) {
    problemsOf('deleteAfterLost').forEach(report);
  },
});
