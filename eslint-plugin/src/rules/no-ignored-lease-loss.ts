import { defineRule, strictCheck } from './define-rule.ts';
import { listAdoptedProblems } from './problems.ts';
import { lineOf } from './messages.ts';
import { isDeliberateForCallers } from '../project/verdict/one-cause.ts';
import { workLeftBehind } from '../semantic/effects/unawaited.ts';
import type { Node } from '../support/types.ts';

export default defineRule({
  name: 'no-ignored-lease-loss',
  description: {
    en: 'disallow work that continues after its lock is lost or released',
    zh: '禁止任务在锁丢失或释放之后继续执行',
  },
  preset: 'recommended',
  fix: 'suggestion',
  options: {
    checkDetachedWork: strictCheck(
      'Also report work that is started under a lock and neither awaited nor returned.',
    ),
    checkLoops: strictCheck(
      'Also report work under a lock that writes in a loop and never reads `signal` or `throwIfLost()`.',
    ),
  },
  messages: {
    droppedRenewal: {
      en: 'A failed renewal of {{key}} does not stop the work: request A keeps working after it has lost the lock, while B holds it.',
      zh: '{{key}} 续期失败后任务没有停止：请求 A 丢了锁还在继续执行，而锁已被请求 B 持有。',
    },
    deposedLeaderWorks: {
      en: 'Losing {{key}} does not stop the work on line {{counterpart}}: process B becomes the leader, and A goes on working.',
      zh: '失去 {{key}} 之后，第 {{counterpart}} 行的任务不会停止：进程 B 成为主节点，A 仍在继续执行。',
    },
    lostHoldWorks: {
      en: 'Nothing stops the work on line {{counterpart}} once {{key}} has expired: B takes the lock, and A still does that work.',
      zh: '{{key}} 过期之后，没有代码拦下第 {{counterpart}} 行的业务：B 拿到了锁，A 却照常执行。',
    },
    endlessRenewal: {
      en: 'Nothing stops this timer: it keeps renewing after the lock was released or lost.',
      zh: '没有代码停掉这个定时器：锁释放或丢失之后，它还会继续续期。',
    },
    earlyRelease: {
      en: '{{key}} is released on line {{line}} while this is still running: B can acquire the lock and work at the same time. Write `return await`.',
      zh: '这里没有等待它结束，第 {{line}} 行就释放了 {{key}}：请求 B 可以拿到锁，同时执行。请写成 `return await`。',
    },
    unawaitedWork: {
      en: 'Nothing waits for this work before {{key}} is released on line {{line}}: B can acquire the lock while it still runs.',
      zh: '第 {{line}} 行释放 {{key}} 之前，没有等待这项任务结束：它还在执行时，请求 B 就能加锁。',
    },
    workOutsideLock: {
      en: 'This work runs without {{key}}, which line {{line}} releases before any work is done: B can acquire the lock and work at the same time.',
      zh: '第 {{line}} 行在任何业务完成之前就释放了 {{key}}，这项任务不受锁的保护：请求 B 可以拿到锁，同时执行。',
    },
    releasedOnTimeout: {
      en: 'The timeout on line {{counterpart}} does not stop this work, but {{key}} is then released: B can acquire the lock while it still runs. Await the work before the release.',
      zh: '第 {{counterpart}} 行的超时不会停止这项任务，{{key}} 却随即被释放：任务还在执行时，请求 B 就能加锁。请在释放之前等待任务结束。',
    },
    retakenKey: {
      en: 'This renewal takes {{key}} again if it is free: request B may have held it meanwhile, and A works on as if it had never lost the lock.',
      zh: '{{key}} 空闲时，这次续期会重新占有它：请求 B 可能在此期间持有过锁，而 A 会当作从未丢锁继续执行。',
    },
    swallowedLoss: {
      en: 'The error that reports the loss of {{key}} is only logged: request A keeps working while B holds the lock.',
      zh: '{{key}} 丢失的错误只写进了日志：请求 A 继续执行，而锁已被请求 B 持有。',
    },
    deafLoop: {
      en: 'This loop writes under a lock that can be lost, but never checks `signal` or `throwIfLost()`: after a loss it keeps writing at the same time as the next holder.',
      zh: '这个循环在锁内写数据，却从不检查 `signal` 或 `throwIfLost()`：锁丢失之后，它会和下一个持有者同时写入。',
    },
  },
  check({ file, locks, options, problemsOf, report }) {
    const ignored = problemsOf('droppedRenewal', 'swallowedLoss');
    ignored.forEach(report);
    problemsOf('endlessRenewal', 'retakenKey', 'lostHoldWorks').forEach(report);
    listAdoptedProblems(file, 'retakenKey', 'workOutsideLock').forEach(report);
    for (const { finding, ...problem } of problemsOf('releasedOnTimeout')) {
      const isDeliberate =
        finding.confidence === 'confirmed' && isDeliberateForCallers(file, problem.lock, finding);
      report({ ...problem, finding: isDeliberate ? { ...finding, confidence: 'likely' } : finding });
    }
    // A dropped reply is the reason why the work goes on, and has its own report.
    if (ignored.length === 0) problemsOf('deposedLeaderWorks').forEach(report);
    const unawaited = problemsOf('unawaitedWork')
      .map((problem) => ({ ...problem, node: returnedChain(problem.node) ?? problem.node }))
      .filter(({ node }) => options.checkDetachedWork === true || isReturned(node));
    for (const problem of unawaited) {
      const messageId = isReturned(problem.node) ? 'earlyRelease' : 'unawaitedWork';
      report({ ...problem, messageId });
    }
    // Types and syntax also show asynchronous work that no explored path reaches.
    const reported = new Set<Node>(unawaited.map(({ node }) => node));
    const explained = new Set(unawaited.map(({ lock }) => lock));
    for (const lock of locks.locks)
      for (const release of lock.releases)
        for (const work of workLeftBehind(release.call)) {
          // One `finally` may contain two releases.
          if (reported.has(work)) continue;
          reported.add(work);
          explained.add(lock);
          const data = { line: lineOf(release.call) };
          report({ node: work, lock, messageId: 'earlyRelease', data });
        }
    for (const problem of problemsOf('workOutsideLock')) if (!explained.has(problem.lock)) report(problem);
    if (options.checkLoops === true) problemsOf('deafLoop').forEach(report);
  },
});

const isReturned = ({ parent }: Node): boolean => parent?.type === 'ReturnStatement';

/** The whole of `return work().then(…)`, for the call that starts it. */
function returnedChain(node: Node): Node | null {
  if (isReturned(node)) return node;
  const call = node.parent?.type === 'MemberExpression' ? node.parent.parent : null;
  return call?.type === 'CallExpression' ? returnedChain(call) : null;
}
