import { defineRule } from '../define-rule.js';
import { lineOf, quote } from '../messages.js';

export default defineRule<'leavesLocked' | 'neverSent' | 'throwsLocked'>({
  name: 'require-release',
  description: {
    en: 'require every exit of a function to release the lock that it acquired',
    zh: '要求在同一函数内加锁和释放时，每条退出路径都释放锁',
  },
  preset: 'strict',
  fix: 'suggestion',
  messages: {
    leavesLocked: {
      en: 'This exit leaves {{key}} locked; only the path through line {{line}} releases it. Every other request has to wait for the TTL.',
      zh: '从这里退出时 {{key}} 仍然锁着，只有经过第 {{line}} 行才会释放：其他请求都要等到 TTL 结束。',
    },
    neverSent: {
      en: 'This release of {{key}} never reaches Redis, because its context has ended by then: every other request has to wait for the TTL. Give it a context that is still open.',
      zh: '执行到这里时 context 已经结束，对 {{key}} 的释放根本不会发到 Redis：其他请求都要等到 TTL 结束。请给它一个仍然有效的 context。',
    },
    throwsLocked: {
      en: '{{key}} is not released if the code before line {{line}} throws: every other request then waits for the TTL. Release it in a `finally`.',
      zh: '如果第 {{line}} 行之前的代码抛错，{{key}} 就不会释放：其他请求都要等到 TTL 结束。请在 `finally` 里释放。',
    },
  },
  check({ locks, report }) {
    for (const { defect, finding, lock, other } of locks.told('leavesLocked', 'neverSent', 'throwsLocked')) {
      const { acquire } = lock;
      if (!acquire) continue;
      report({
        node: finding.site,
        lock,
        messageId: defect,
        data: { key: quote(acquire.key), line: lineOf((other ?? acquire).call) },
        finding,
      });
    }
  },
});
