import { blameSite } from 'lockproof-engine';
import { defineRule } from './define-rule.ts';
import { lineOf } from './messages.ts';

export default defineRule({
  name: 'require-expiry',
  description: {
    en: 'require a TTL on each lock, set by the command that acquires it',
    zh: '要求每把锁都有 TTL，并由加锁的那条命令一起设置',
  },
  preset: 'recommended',
  fix: 'fix',
  messages: {
    clearedExpiry: {
      en: 'This command removes the TTL of {{key}} while the lock is held: if the process crashes before the release, the lock is held forever.',
      zh: '这条命令在持锁期间去掉了 {{key}} 的 TTL：进程如果在释放之前崩溃，这把锁就永远不会释放。',
    },
    missingExpiry: {
      en: '{{key}} is locked without a TTL: if the process crashes before the release, the lock is held forever.',
      zh: '{{key}} 加锁时没有设置 TTL：进程如果在释放之前崩溃，这把锁就永远不会释放。',
    },
    missingTtl: {
      en: 'This call of the runtime gets no TTL for {{key}}, so it always throws. Pass `ttlMs`.',
      zh: '这次对运行时的调用没有给 {{key}} 指定 TTL，因此每次都会抛出异常。请传入 `ttlMs`。',
    },
    nonAtomicExpiry: {
      en: '{{key}} is locked here, but gets its TTL from a separate command on line {{line}}: if the process crashes in between, the lock is held forever.',
      zh: '{{key}} 在这里加锁，TTL 却由第 {{line}} 行的另一条命令设置：进程如果在两者之间崩溃，这把锁就永远不会释放。',
    },
  },
  check({ problemsOf, report }) {
    problemsOf('missingTtl').forEach(report);
    for (const problem of problemsOf('clearedExpiry', 'missingExpiry', 'nonAtomicExpiry')) {
      const { site, related, keyState } = problem.finding;
      const expiry = related ? blameSite(related, keyState.key) : site;
      const range = [site.range[0], Math.max(site.range[1], expiry.range[1])] as const;
      const counterpart = problem.messageId === 'nonAtomicExpiry' ? expiry : undefined;
      report({ ...problem, range, counterpart, data: { line: lineOf(expiry) } });
    }
  },
});
