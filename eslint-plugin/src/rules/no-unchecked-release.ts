import { defineRule, strictCheck } from './define-rule.ts';
import { isOnlyPrecaution } from '../project/description/sites/precautions.ts';
import { isKeptByCallers } from '../project/helpers/token-callers.ts';
import { isUncheckedInSection } from '../project/verdict/unchecked-releases.ts';
import { isReplyTested } from '../semantic/flow/replies.ts';

export default defineRule({
  name: 'no-unchecked-release',
  description: {
    en: 'require the result of a compare-and-delete to be checked',
    zh: '要求检查“比较并删除”的返回值',
  },
  preset: 'recommended',
  level: 'warn',
  fix: 'fix',
  options: {
    checkFailure: strictCheck(
      'Also report a hand-written release whose Redis error replaces the result of the work.',
    ),
    checkRejection: strictCheck(
      "Also report a library's release whose rejection replaces the result of the work.",
    ),
  },
  messages: {
    failingRelease: {
      en: 'If Redis fails at this release of {{key}}, its error replaces the result of work that succeeded.',
      zh: '如果释放 {{key}} 时 Redis 报错，已经成功的任务结果会被这个错误取代。',
    },
    rejectingRelease: {
      en: 'This release rejects if {{key}} has expired during the work, and its error then replaces the result of work that succeeded.',
      zh: '如果 {{key}} 在执行期间过期，这次释放会抛出异常，已经成功的任务结果会被这个错误取代。',
    },
    uncheckedRelease: {
      en: 'The result of releasing {{key}} is ignored: 0 means that the lock was lost, and another request may have worked meanwhile.',
      zh: '释放 {{key}} 的结果被忽略了：返回 0 表示任务结束前锁就已丢失，可能有别的请求同时在执行。',
    },
  },
  check({ file, language, locks, options, problemsOf, report }) {
    if (!language && options.checkRejection) problemsOf('rejectingRelease').forEach(report);
    if (!language && options.checkFailure) problemsOf('failingRelease').forEach(report);
    for (const { reportedCall, lock, finding } of locks.findingsOf('uncheckedRelease')) {
      // A test with an empty branch shows that the loss is ignored on purpose.
      if (isReplyTested(reportedCall.call)) continue;
      // A helper's own file can only guess the lifetime of its lock, so its callers decide.
      if (!language && isKeptByCallers(file, lock) && !isUncheckedInSection(file, lock, finding.site))
        continue;
      if (!language && isOnlyPrecaution(reportedCall.call, file, lock)) continue;
      report({ node: finding.site, lock, messageId: 'uncheckedRelease', data: {}, finding });
    }
  },
});
