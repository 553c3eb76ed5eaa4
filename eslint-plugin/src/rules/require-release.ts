import { defineRule } from '../define-rule.js';
import { orderingProblems } from './ordering.js';

export default defineRule<
  'cancellableRelease' | 'exitsLocked' | 'floatingRelease' | 'leavesLocked' | 'neverSent' | 'throwsLocked'
>({
  name: 'require-release',
  description: {
    en: 'require every exit of a function to release the lock that it acquired',
    zh: '要求在同一函数内加锁和释放时，每条退出路径都释放锁',
  },
  preset: 'recommended',
  level: 'warn',
  strictLevel: 'error',
  fix: 'suggestion',
  messages: {
    cancellableRelease: {
      en: 'This release of {{key}} uses a context that can be cancelled during the work. It then never reaches Redis, and every other request waits for the TTL. Use `context.WithoutCancel`.',
      zh: '释放 {{key}} 所用的 context 可能在执行期间被取消，届时命令不会发到 Redis，其他请求都要等到 TTL 结束。请使用 `context.WithoutCancel`。',
    },
    exitsLocked: {
      en: 'This ends the process while it holds {{key}}, and no clean-up code runs: the next run is refused until the TTL ends. Exit after the release.',
      zh: '这里在持有 {{key}} 时结束进程，清理代码不会执行：TTL 结束之前，下一次运行无法加锁。请先释放锁，再退出。',
    },
    floatingRelease: {
      en: 'Nothing awaits or catches this release of {{key}}: if it fails, the unhandled rejection ends the process.',
      zh: '对 {{key}} 的释放既没有 await，也没有 catch：一旦失败，未处理的 rejection 会结束进程。',
    },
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
  check({ locks, language, report }) {
    orderingProblems(
      locks,
      'cancellableRelease',
      'exitsLocked',
      'leavesLocked',
      'neverSent',
      'throwsLocked',
    ).forEach(report);
    // Only JavaScript has unhandled rejections.
    if (!language) orderingProblems(locks, 'floatingRelease').forEach(report);
  },
});
