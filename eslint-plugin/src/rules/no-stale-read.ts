import { defineRule } from './define-rule.ts';

export default defineRule({
  name: 'no-stale-read',
  description: {
    en: 'disallow basing a write under a lock on a read from before the acquire',
    zh: '禁止用加锁前读到的值决定锁内的写入',
  },
  preset: 'strict',
  level: 'warn',
  fix: 'none',
  messages: {
    staleRead: {
      en: 'This is read before {{key}} is acquired on line {{acquire}}, and decides the write on line {{counterpart}}: the previous holder may have changed it in between.',
      zh: '这个值在第 {{acquire}} 行对 {{key}} 加锁之前读取，却决定了第 {{counterpart}} 行的写入：上一个持有者可能已经修改了这条记录。',
    },
  },
  check({ problemsOf, report }) {
    problemsOf('staleRead').forEach(report);
  },
});
