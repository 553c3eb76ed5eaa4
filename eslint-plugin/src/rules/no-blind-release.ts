import { defineRule } from './define-rule.ts';
import { describeLoss, describePlace } from './messages.ts';

export default defineRule({
  name: 'no-blind-release',
  description: {
    en: 'disallow DEL or UNLINK of a lock without an ownership check',
    zh: '禁止不校验持有者就对锁执行 DEL 或 UNLINK',
  },
  preset: 'recommended',
  fix: 'fix',
  messages: {
    blindDelete: {
      en: "This deletes {{key}} without checking who owns it: if request A {{loses}} and request B acquires {{lock}}, A deletes B's lock here.",
      zh: '这里没有校验持有者就删除 {{key}}：如果请求 A {{loses}}，请求 B 又拿到{{lock}}，A 就会在这里删掉 B 的锁。',
    },
    purgedLock: {
      en: 'This deletes every key of a pattern that also matches {{key}}: A removes its own lock while it still works, and B can acquire it.',
      zh: '这里按模式删除键，而该模式也匹配 {{key}}：请求 A 还在执行就删掉了自己的锁，B 随即可以加锁。',
    },
  },
  check({ file, problemsOf, report }) {
    for (const problem of problemsOf('blindDelete')) {
      const place = describePlace(problem.lock.acquire, problem.lock);
      const lock = place
        ? { en: 'the lock {{place}}', zh: '{{place}}那把锁', data: { place } }
        : { en: 'the lock', zh: '这把锁' };
      report({ ...problem, data: { ...problem.data, lock, loses: describeLoss(file, problem) } });
    }
    problemsOf('purgedLock').forEach(report);
  },
});
