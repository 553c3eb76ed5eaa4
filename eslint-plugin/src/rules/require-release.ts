import { type Finding } from 'lockproof-engine';
import { isInErrorHandler } from 'lockproof-engine/syntax';
import { workLeftBehind } from '../semantic/effects/unawaited.ts';
import { defineRule, strictCheck } from './define-rule.ts';
import type { Text } from '../support/text.ts';
import { spellValues, type WrittenValues } from '../project/verdict/caller-runs.ts';
import { listAdoptedProblems } from './problems.ts';
import { quote } from './messages.ts';

export default defineRule({
  name: 'require-release',
  description: {
    en: 'require every exit of a function to release the lock that it acquired',
    zh: '要求函数的每条退出路径都释放它获取的锁',
  },
  preset: 'recommended',
  level: 'warn',
  strictLevel: 'error',
  fix: 'fix',
  options: {
    checkBackOff: {
      schema: {
        type: 'boolean',
        description:
          'Report a hand-written lock with a TTL that is released only if its work succeeds. Turn it off where that TTL is meant to delay a retry.',
      },
      default: true,
    },
    checkFloatingRelease: strictCheck('Also report a release that nothing awaits or catches.'),
  },
  messages: {
    abandonedWait: {
      en: 'This timeout ends the wait for {{key}}, but not the retries. A later one acquires it, and nothing releases it: {{consequence}}.',
      zh: '这个超时结束了对 {{key}} 的等待，却没有停止重试。之后的某次重试会加锁成功，而没有代码释放它：{{consequence}}。',
    },
    cancellableRelease: {
      en: 'This release of {{key}} uses a context that can be cancelled: {{consequence}}. Use `context.WithoutCancel`.',
      zh: '释放 {{key}} 所用的 context 可能在执行期间被取消，届时命令不会发到 Redis，{{consequence}}。请使用 `context.WithoutCancel`。',
    },
    exitsLocked: {
      en: 'This ends the process while it holds {{key}}, so the release does not run: {{consequence}}. Exit after the release.',
      zh: '这里在持有 {{key}} 时结束进程，释放锁的代码不会执行：{{consequence}}。请先释放锁，再退出。',
    },
    failedRelease: {
      en: 'The release on line {{counterpart}} leaves {{key}} in place, because {{fault}}: {{consequence}}.',
      zh: '第 {{counterpart}} 行的释放没有删除 {{key}}，因为{{fault}}：{{consequence}}。',
    },
    floatingRelease: {
      en: 'Nothing awaits or catches this release of {{key}}: if it fails, the unhandled rejection can end the process.',
      zh: '对 {{key}} 的释放既没有 await，也没有 catch：一旦失败，未处理的 rejection 可能导致进程退出。',
    },
    leavesLocked: {
      en: 'This exit skips the release of {{key}} on line {{line}}: {{consequence}}.',
      zh: '从这里退出会跳过第 {{line}} 行对 {{key}} 的释放：{{consequence}}。',
    },
    neverReleased: {
      en: 'Nothing releases {{key}} after this acquire: {{consequence}}. If the key is meant to expire, write `// lockproof: not-a-lock` above it.',
      zh: '这次加锁之后，没有代码释放 {{key}}：{{consequence}}。如果该键本来就要自然过期，请在上一行写 `// lockproof: not-a-lock`。',
    },
    neverSent: {
      en: 'This release of {{key}} never reaches Redis, because its context has ended by then: {{consequence}}.',
      zh: '执行到这里时 context 已经结束，对 {{key}} 的释放不会发到 Redis：{{consequence}}。',
    },
    otherKeyReleased: {
      en: 'Line {{acquire}} acquired {{key}}, but this releases a different key: {{consequence}}.',
      zh: '这里释放的不是第 {{acquire}} 行获取的 {{key}}：{{consequence}}。',
    },
    otherValueCompared: {
      en: 'This release of {{key}} can never succeed: it compares {{compared}}, but the acquire stored {{stored}}, so {{consequence}}.',
      zh: '对 {{key}} 的这次释放永远不会成功：它比较的是{{compared}}，而加锁时写入的是{{stored}}，因此{{consequence}}。',
    },
    returnedWork: {
      en: 'If this call is asynchronous, line {{line}} releases {{key}} while it still runs. Write `return await`, which is right either way.',
      zh: '如果这次调用是异步的，第 {{line}} 行会在它结束之前释放 {{key}}。请写成 `return await`，无论是否异步都正确。',
    },
    throwsLocked: {
      en: 'If line {{counterpart}} throws, the release of {{key}} on line {{line}} is skipped: {{consequence}}. Release after an error too.',
      zh: '如果第 {{counterpart}} 行抛出异常，第 {{line}} 行对 {{key}} 的释放就不会执行：{{consequence}}。请在出错时也释放锁。',
    },
  },
  check({ file, language, options, problemsOf, report }) {
    const leaks = problemsOf(
      'abandonedWait',
      'cancellableRelease',
      'exitsLocked',
      'failedRelease',
      'leavesLocked',
      'neverSent',
      'otherKeyReleased',
      'throwsLocked',
      ...(language ? [] : (['neverReleased'] as const)),
    );
    // A leak is this file's own finding, also if the release that fails is a helper's.
    for (const { node, messageId, lock, finding, data } of leaks)
      if (options.checkBackOff || !mayBeBackOff(finding))
        report({
          node,
          messageId,
          lock,
          finding,
          data: { ...data, fault: describeFault(finding.details?.fault), consequence: describeLeak(finding) },
        });
    for (const { data, fault, expires, values, ...problem } of listAdoptedProblems(
      file,
      'otherKeyReleased',
      'otherValueCompared',
      'failedRelease',
      'neverReleased',
    ))
      report({
        ...problem,
        data: {
          ...data,
          ...describeValues(values),
          fault: describeFault(fault),
          consequence: describeWait(expires),
        },
      });
    for (const { finding, ...problem } of problemsOf('otherValueCompared'))
      report({
        ...problem,
        finding,
        data: { ...describeValues(spellValues(finding)), consequence: describeLeak(finding) },
      });
    // Where the work is known to be asynchronous, `no-ignored-lease-loss` reports it.
    for (const problem of problemsOf('returnedWork'))
      if (
        !problem.lock.releases.some(({ call }) => workLeftBehind(call).some((work) => work === problem.node))
      )
        report(problem);
    // Only JavaScript has unhandled rejections.
    if (!language && options.checkFloatingRelease) problemsOf('floatingRelease').forEach(report);
  },
});

function describeFault(fault: NonNullable<Finding['details']>['fault']): Text {
  const { kind = 'skipsDelete', code = '' } = fault ?? {};
  return {
    deletesNothing: { en: 'its script deletes nothing', zh: '它的脚本不会删除任何键' },
    getsOtherKey: { en: 'it is given another key', zh: '传给它的是另一个键' },
    getsOtherValue: { en: 'it is not given the stored value', zh: '传给它的不是加锁时写入的值' },
    getsTokenAsKey: { en: 'it is given the token in place of the key', zh: '本该传键的位置传入了令牌' },
    namesOtherKey: { en: `${quote(code)} names another key`, zh: ` ${quote(code)} 操作的是另一个键` },
    sharesKeyVariable: {
      en: 'a second request overwrites the variable with the key',
      zh: '第二个请求会覆盖保存键的变量',
    },
    skipsDelete: { en: "its script's comparison fails for the holder", zh: '脚本中的比较对持有者不成立' },
  }[kind];
}

/** Names the two values as the code spells them. */
function describeValues(values: WrittenValues): Record<'compared' | 'stored', Text> {
  const [stored, compared] = values.map((code) => code && quote(code));
  const named = (code: string): Text => ({ en: code, zh: ` ${code}` });
  return {
    stored: stored ? named(stored) : { en: 'its token', zh: '它的令牌' },
    compared: !compared
      ? { en: 'another value', zh: '另一个值' }
      : compared === stored
        ? { en: `another ${compared}`, zh: `另一个 ${compared}` }
        : named(compared),
  };
}

function describeLeak({ defect, keyState }: Finding): Text {
  if (keyState.renews && defect !== 'exitsLocked')
    return {
      en: 'the lock stays held for as long as it is renewed',
      zh: '只要自动续期不停止，锁就会一直被占用',
    };
  return describeWait(!!keyState.expiry);
}

function describeWait(expires: boolean): Text {
  return expires
    ? { en: 'other requests have to wait for the TTL', zh: '其他请求要等到 TTL 到期才能加锁' }
    : { en: 'the lock stays held', zh: '锁会一直被占用' };
}

/** A key that is left to expire after a failure also delays the retry. A release in a `finally` shows that this is not meant. */
const mayBeBackOff = ({ defect, keyState, related }: Finding): boolean =>
  defect === 'throwsLocked' &&
  keyState.expiry !== null &&
  !keyState.acquire.library &&
  !related?.callStack.some(isInErrorHandler);
