import { basename } from '../workspace/files.ts';
import { defineRule, strictCheck } from './define-rule.ts';
import { lineOfAcquire, onLine } from './messages.ts';

export default defineRule({
  name: 'no-release-without-acquire',
  description: {
    en: 'disallow releasing a lock that was not acquired, as in a `finally`',
    zh: '禁止释放没有获取到的锁（常见于 `finally`）',
  },
  preset: 'recommended',
  fix: 'fix',
  options: {
    checkSecondRelease: strictCheck("Also report a library's release that runs twice."),
  },
  messages: {
    releasedTwice: {
      en: 'Line {{line}} has already released {{key}} when this release runs, so it rejects. Release the lock once, in the `finally`.',
      zh: '执行到这里时，第 {{line}} 行已经释放了 {{key}}，再次释放会抛出异常。请只在 `finally` 中释放一次。',
    },
    releaseByNonHolder: {
      en: "This deletes {{key}} without having acquired it. The request that acquires it {{holder}} releases it itself, so this deletes another's lock.",
      zh: '这里没有加锁就删除 {{key}}。{{holder}}加锁的请求会自己释放锁，所以这里删掉的只能是其他请求的锁。',
    },
    releaseWithoutAcquire: {
      en: "This release also runs when the acquire on line {{line}} failed to lock {{key}}: request A was refused, yet it deletes B's lock.",
      zh: '第 {{line}} 行没有拿到 {{key}} 时，这里的释放也会执行：请求 A 没拿到锁，却删掉了 B 的锁。',
    },
    releaseOfNothing: {
      en: 'This release also runs when the acquire on line {{line}} failed to lock {{key}}: then it throws, because there is nothing to release.',
      zh: '第 {{line}} 行没有拿到 {{key}} 时，这里的释放也会执行：没有锁可以释放，它会抛出异常。',
    },
  },
  check({ language, options, problemsOf, report }) {
    if (!language && options.checkSecondRelease) problemsOf('releasedTwice').forEach(report);
    for (const { data, ...problem } of problemsOf('releaseByNonHolder')) {
      const file = problem.lock.elsewhere && basename(problem.lock.elsewhere);
      const holder = file ? { en: `in ${file}`, zh: `在 ${file} 中` } : onLine(data.acquire);
      report({ ...problem, data: { ...data, holder } });
    }
    for (const problem of problemsOf('releaseWithoutAcquire', 'releaseOfNothing'))
      report({ ...problem, data: { line: lineOfAcquire(problem.lock) } });
  },
});
