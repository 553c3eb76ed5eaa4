import type { Finding, ReplyComparison, Trace } from 'lockproof-engine';
import { contains } from 'lockproof-engine/syntax';
import { listAdoptedProblems } from './problems.ts';
import { findFile } from '../semantic/sources.ts';
import type { Node } from '../support/types.ts';
import { defineRule, strictCheck } from './define-rule.ts';
import { lineOf } from './messages.ts';
import type { LockCall } from '../locks/index.ts';
import type { Phrase, Text } from '../support/text.ts';

const DEFECTS = [
  'uncheckedAcquire',
  'cannotFail',
  'checkThenSet',
  'invertedCheck',
  'invertedReply',
  'setWithoutNx',
] as const;

export default defineRule({
  name: 'no-unchecked-acquire',
  description: {
    en: 'require the result of an acquire to be checked, with a check that can fail',
    zh: '要求检查加锁的返回值，并且检查要有可能失败',
  },
  preset: 'recommended',
  fix: 'fix',
  options: {
    checkRedisError: strictCheck('Also report a Redis error that counts as a successful acquire.'),
  },
  messages: {
    errorCountsAsAcquired: {
      en: 'The handler on line {{counterpart}} takes a Redis error for having acquired {{key}}: while Redis fails, all requests work at once.',
      zh: '第 {{counterpart}} 行把 Redis 报错当成已拿到 {{key}}：Redis 故障期间，所有请求会同时执行。',
    },
    uncheckedAcquire: {
      en: 'A refusal of this acquire of {{key}} does not stop the work: if request B holds the lock, A works anyway{{harm}}.',
      zh: '这里对 {{key}} 加锁失败时，任务不会停止：请求 B 持有锁时，A 仍会执行{{harm}}。',
    },
    followerWorks: {
      en: 'A process that is refused {{key}} here still does the work on line {{counterpart}}: every follower works beside the leader.',
      zh: '在这里没有拿到 {{key}} 的进程仍会执行第 {{counterpart}} 行的任务：每个从节点都和主节点同时执行。',
    },
    cannotFail: {
      en: "This check can't tell whether {{key}} was acquired (line {{line}}): {{reason}}.",
      zh: '这个条件无法判断是否拿到了 {{key}}（第 {{line}} 行）：{{reason}}。',
    },
    checkThenSet: {
      en: 'Two requests can both find {{key}} free on line {{line}} before one of them sets it here: then both hold the lock. Use SET with NX.',
      zh: '两个请求可能都在第 {{line}} 行看到 {{key}} 空闲，然后都在这里写入：这样两个都拿到了锁。请使用带 NX 的 SET。',
    },
    invertedCheck: {
      en: 'The check of this acquire of {{key}} is the wrong way round: the request that gets the lock does nothing, and those that are refused do the work.',
      zh: '对 {{key}} 加锁结果的判断写反了：拿到锁的请求什么也不做，加锁失败的请求却在执行业务。',
    },
    invertedReply: {
      en: "With the GET option, this acquire of {{key}} returns null on success and the holder's value on failure: the check lets the wrong request in.",
      zh: '加了 GET 选项后，对 {{key}} 加锁成功时返回 null，失败时返回持有者的值：这个判断放行的恰恰是没拿到锁的请求。',
    },
    setWithoutNx: {
      en: 'Without NX, this SET always succeeds: request B acquires {{key}} while A still holds it.',
      zh: '这条 SET 没有带 NX，总是会成功：A 还在执行时，请求 B 也能拿到 {{key}}。',
    },
  },
  check({ file, language, options, problemsOf, report }) {
    if (options.checkRedisError) problemsOf('errorCountsAsAcquired').forEach(report);
    problemsOf('followerWorks').forEach(report);
    for (const problem of listAdoptedProblems(file, 'uncheckedAcquire', 'invertedCheck'))
      report({ ...problem, data: { harm: '' } });
    for (const problem of problemsOf(...DEFECTS)) {
      const { node, lock, finding } = problem;
      const isUnchecked = finding.defect === 'uncheckedAcquire';
      const release = isUnchecked ? lock.releases[0] : null;
      report({
        ...problem,
        data: {
          line: problem.data.related,
          harm: release && !release.compares ? harmOf(release) : '',
          reason: finding.compared ? reasonOf(finding.compared, language?.replies) : '',
        },
        counterpart: isUnchecked ? findUnguardedWork(finding, node) : undefined,
      });
    }
  },
});

/** Where a refused request does the holder's work, if that is in this file. */
function findUnguardedWork(
  { keyState, baselineTrace, faultTrace }: Finding,
  acquire: Node,
): Node | undefined {
  const { number, eventIndex } = keyState.acquire;
  const listCalls = ({ events }: Trace, start: number) =>
    events.slice(start).filter(({ kind, callee }) => kind === 'call' && callee);
  const work = new Set(listCalls(baselineTrace, eventIndex).map(({ callee }) => callee?.id));
  const refusal = faultTrace?.commands[number];
  const repeated =
    refusal && listCalls(faultTrace, refusal.eventIndex).filter(({ callee }) => work.has(callee?.id));
  return repeated?.find(({ site }) => findFile(site) === findFile(acquire) && !contains(acquire, site))?.site;
}

/** What follows for B when the release of A compares no token. */
const harmOf = ({ call }: LockCall): Phrase => ({
  en: ", and its release on line {{line}} deletes B's lock",
  zh: '，还会在第 {{line}} 行释放时删掉 B 的锁',
  data: { line: lineOf(call) },
});

/** Why a test of the reply is the same with and without the lock. */
function reasonOf(
  { replies, with: compared }: ReplyComparison,
  spelled: Readonly<Record<string, string>> = {},
): Text {
  const shown = (value: ReplyComparison['replies'][number]): string =>
    (replies.includes(value) || typeof value !== 'string' ? spelled[String(value)] : undefined) ??
    (typeof value === 'string' ? `'${value}'` : String(value));
  const [never] = compared.filter((value) => !replies.includes(value));
  if (compared.length === 0)
    return {
      en: 'redis 3 and older return true from every call without a callback',
      zh: 'redis 3 及更早版本在没有回调时，每次调用都返回 true',
    };
  const spellings = replies.map(shown);
  if (never === undefined)
    return {
      en: `it accepts ${spellings.join(' and ')} alike`,
      zh: `它把 ${spellings.join(' 和 ')} 同样放行`,
    };
  return {
    en: `the reply is ${spellings.join(' or ')}, never ${shown(never)}`,
    zh: `返回值是 ${spellings.join(' 或 ')}，从不是 ${shown(never)}`,
  };
}
