/**
 * The races of ordering defects and leaks. A's steps are the events whose order the checker found in a trace. B's steps come from
 * running it at a given moment of that trace, and are left out if that fails. What would follow is a cost, not a step.
 */
import { callStack, type DefectDetails } from 'lockproof-engine';
import { findRelease } from './holds.ts';
import type { LockRace, RaceCost, RaceDeed, RaceStep } from './race-diagram.ts';
import { locateStep, RELEASES, rivalDeeds, type RaceRun } from './race-steps.ts';
import { findFile } from '../semantic/sources.ts';
import type { Text } from '../support/text.ts';
import type { Node } from '../support/types.ts';

interface RaceSites extends Partial<Pick<DefectDetails, 'counterpart'>> {
  /** The reported node. */
  readonly site: Node;
  readonly acquire?: Node | undefined;
  readonly release?: Node | null | undefined;
}

interface Step extends Pick<RaceStep, 'who' | 'deed' | 'isHarm'> {
  readonly text: Text;
  readonly at: keyof RaceSites | null;
}

/** B's arrival. It counts only if the run gives these deeds. */
interface Rival {
  readonly after: 'acquire' | 'site' | 'release' | 'end';
  readonly deeds: readonly (keyof typeof STEPS_OF_B)[];
}

interface Scenario {
  readonly steps: readonly (Step | Rival)[];
  readonly cost: RaceCost;
  readonly costText: Text;
}

const step = (deed: RaceDeed, at: Step['at'], en: string, zh: string): Step => ({
  who: 'A',
  deed,
  at,
  text: { en, zh },
  isHarm: false,
});
const harm = (...args: Parameters<typeof step>): Step => ({ ...step(...args), isHarm: true });
const rival = (after: Rival['after'], ...deeds: Rival['deeds']): Rival => ({ after, deeds });

const ACQUIRE = step('takes', 'acquire', 'acquires the lock', '加锁成功');
const RELEASE = step('deletes', 'release', RELEASES.en, RELEASES.zh);
const STEPS_OF_B = {
  takes: ACQUIRE,
  deletes: RELEASE,
  isRefused: step('isRefused', 'acquire', 'is refused', '加锁失败'),
};

const costs = (cost: RaceCost, en: string, zh: string): Omit<Scenario, 'steps'> => ({
  cost,
  costText: { en, zh },
});

const BOTH_WORK = costs('bothWork', 'A and B work at the same time.', 'A 和 B 同时执行。');
const STAYS_HELD = costs(
  'lockedUntilExpiry',
  'No request gets the lock until it expires.',
  '锁过期之前，其他请求都无法加锁。',
);

/** @param after `acquire` stops A for good while it holds the lock */
const staysHeld = (cause: Step, after: Rival['after'] = 'end'): Scenario => ({
  steps: [ACQUIRE, cause, rival(after, 'isRefused')],
  ...STAYS_HELD,
});

const expiresEarly = (en: string, zh: string): Scenario => ({
  steps: [ACQUIRE, harm('outlives', 'site', en, zh), rival('site', 'takes')],
  ...BOTH_WORK,
});

const failsAfterWork = (cause: Step): Scenario => ({
  steps: [
    ACQUIRE,
    cause,
    harm('throws', 'site', 'finds no lock to release, and fails', '没有锁可以释放，抛出异常'),
  ],
  ...costs(
    'bothWork',
    'Finished work counts as failed, and may be repeated.',
    '已经完成的任务被当作失败，可能重复执行。',
  ),
});

/** @param start the step that leaves work running */
const releasedAtWork = (start: Step): Scenario => ({
  steps: [ACQUIRE, start, RELEASE, rival('release', 'takes'), STILL_WORKS],
  ...BOTH_WORK,
});

const STILL_WORKS = harm('writes', 'site', 'is still working', '的任务仍在执行');
const OUTLIVES = step('outlives', null, 'works past the TTL', '执行时间超过了 TTL');
const SCRIPT_FAILS = harm('throws', 'site', 'runs the script, which fails', '执行脚本失败');

/** The steps of B in the life of a hold or a leadership. The monitor has played them, so they need no further run. */
const byB = (...args: Parameters<typeof step>): Step => ({ ...step(...args), who: 'B' });

const TAKES_HOLD = step('takes', 'acquire', 'takes the lock', '拿到锁');
const B_TAKES_HOLD = byB('takes', 'acquire', 'takes the lock', '拿到锁');
const BOTH_GET_IT = costs(
  'bothWork',
  'A and B both get what only one of them may have.',
  'A 和 B 都得到了只能属于一方的资源。',
);
const TWO_LEADERS = costs('bothWork', "A and B both do the leader's work.", 'A 和 B 都在执行主节点的任务。');

const SCENARIOS = {
  lostHoldWorks: {
    steps: [
      TAKES_HOLD,
      step('outlives', null, 'stays away until the lock has expired', '迟迟没有回来，锁已经过期'),
      B_TAKES_HOLD,
      harm('writes', 'site', 'comes back, and does the work all the same', '回来之后，照常执行业务'),
    ],
    ...BOTH_GET_IT,
  },
  holdReleasedEarly: {
    steps: [
      TAKES_HOLD,
      RELEASE,
      B_TAKES_HOLD,
      harm('writes', 'site', 'works without the lock', '已没有锁，却在执行业务'),
    ],
    ...BOTH_GET_IT,
  },
  followerWorks: {
    steps: [
      byB('takes', 'acquire', 'becomes the leader', '成为主节点'),
      STEPS_OF_B.isRefused,
      harm(
        'writes',
        'counterpart',
        "does the leader's work at its next tick",
        '在下一个周期执行主节点的任务',
      ),
    ],
    ...TWO_LEADERS,
  },
  deposedLeaderWorks: {
    steps: [
      step('takes', 'acquire', 'becomes the leader', '成为主节点'),
      step('outlives', null, 'lets its term expire', '的任期过期'),
      byB('takes', 'acquire', 'becomes the leader', '成为主节点'),
      harm('writes', 'counterpart', 'goes on working, tick after tick', '仍然一个周期接一个周期地执行任务'),
    ],
    ...TWO_LEADERS,
  },
  failedRelease: {
    steps: [
      ACQUIRE,
      harm('leaves', 'site', 'means to release, but leaves the key', '本想释放锁，却留下了该键'),
      { ...STEPS_OF_B.isRefused, who: 'B' },
    ],
    ...STAYS_HELD,
  },
  abandonedWait: {
    steps: [
      STEPS_OF_B.isRefused,
      step('leaves', 'site', 'gives up at this timeout', '在这里超时，放弃等待'),
      harm('takes', 'acquire', 'retries all the same, and acquires the lock', '仍然继续重试，并且加锁成功'),
    ],
    ...STAYS_HELD,
  },
  cancellableRelease: {
    steps: [
      ACQUIRE,
      harm('leaves', 'site', "releases with the request's context", '用请求的 context 释放锁'),
    ],
    ...costs(
      'lockedUntilExpiry',
      'If that context is cancelled, the release is not sent, and the lock stays until it expires.',
      '如果这个 context 已取消，释放命令不会发出，锁会保留到过期。',
    ),
  },
  neverSent: staysHeld(
    harm(
      'leaves',
      'site',
      'sends no release: its context is cancelled',
      '的 context 已取消，释放命令没有发出',
    ),
    'acquire',
  ),
  exitsLocked: staysHeld(
    harm('dies', 'site', 'ends the process before the release', '在释放锁之前结束进程'),
    'acquire',
  ),
  leavesLocked: staysHeld(harm('leaves', 'site', 'exits without releasing the lock', '没有释放锁就退出')),
  neverReleased: staysHeld(
    harm('leaves', 'site', 'works and returns without a release', '执行完毕后直接返回，没有释放锁'),
  ),
  otherKeyReleased: staysHeld(harm('leaves', 'site', 'releases another key', '释放了另一个键'), 'acquire'),
  otherValueCompared: staysHeld(
    harm('leaves', 'site', 'compares another value', '比较了另一个值'),
    'acquire',
  ),
  throwsLocked: staysHeld(harm('throws', 'counterpart', 'fails and skips the release', '出错，跳过了释放锁')),
  invalidRelease: { steps: [ACQUIRE, SCRIPT_FAILS], ...STAYS_HELD },
  invalidScript: {
    steps: [SCRIPT_FAILS],
    ...costs('lockedUntilExpiry', 'This lock operation never succeeds.', '这个锁操作永远不会成功。'),
  },
  tooLong: {
    steps: [harm('takes', 'site', 'acquires the lock with this TTL', '以这个 TTL 加锁')],
    ...costs(
      'lockedUntilExpiry',
      'If A crashes, no request gets the lock until it expires.',
      '如果 A 崩溃，锁过期之前其他请求都无法加锁。',
    ),
  },
  timestampTtl: {
    steps: [harm('takes', 'site', 'sends a point in time as the TTL', '把一个时间点当作 TTL 发送')],
    ...costs(
      'lockedUntilExpiry',
      'If A crashes, no request gets the lock for decades.',
      '如果 A 崩溃，其他请求几十年内都无法加锁。',
    ),
  },
  tooShort: expiresEarly('is still working when the TTL ends', '还在执行，TTL 已到期'),
  waitExceedsTtl: expiresEarly('is still waiting when the TTL ends', '还在等待，TTL 已到期'),
  floatingRelease: {
    steps: [
      ACQUIRE,
      harm('leaves', 'site', 'starts the release and drops its promise', '发起释放后丢弃了它的 Promise'),
    ],
    ...costs(
      'lockedUntilExpiry',
      'If the release fails, the unhandled rejection ends the process.',
      '如果释放失败，未处理的 rejection 会结束进程。',
    ),
  },
  rejectingRelease: failsAfterWork(OUTLIVES),
  releasedOnTimeout: releasedAtWork(
    step('writes', 'site', 'starts the work, and stops waiting at the timeout', '启动任务，超时后不再等待'),
  ),
  releasedTwice: failsAfterWork(RELEASE),
  retakenKey: {
    steps: [
      ACQUIRE,
      OUTLIVES,
      byB('takes', 'acquire', 'acquires the lock, works and releases it', '加锁、执行业务并释放锁'),
      harm('writes', 'site', 'renews, gets the free key, and works on', '续期时拿到了空闲的键，继续执行'),
    ],
    ...costs(
      'overwritten',
      "A overwrites B's result with what it had read before.",
      'A 按之前读到的旧值写入，覆盖了 B 的结果。',
    ),
  },
  returnedWork: releasedAtWork(
    step('writes', 'site', 'returns the work without awaiting it', '直接返回任务，没有等待'),
  ),
  unawaitedWork: releasedAtWork(
    step('writes', 'site', 'starts the work without awaiting it', '启动任务，但没有等待'),
  ),
  workOutsideLock: {
    steps: [
      ACQUIRE,
      RELEASE,
      rival('release', 'takes'),
      harm('writes', 'site', 'works without the lock', '没有持锁，却在执行业务'),
    ],
    ...BOTH_WORK,
  },
  unguardedWrite: {
    steps: [
      ACQUIRE,
      OUTLIVES,
      rival('acquire', 'takes'),
      harm('writes', 'site', 'writes without the lock', '已没有锁，却照常写入'),
    ],
    ...costs(
      'overwritten',
      "A's write can overwrite that of the next holder.",
      'A 的写入可能覆盖下一个持有者的写入。',
    ),
  },
  releaseBeforeCommit: {
    steps: [
      ACQUIRE,
      harm('deletes', 'site', 'releases the lock with its write uncommitted', '释放锁，写入尚未提交'),
      rival('release', 'takes'),
      step('writes', 'counterpart', 'commits', '提交事务'),
    ],
    ...costs(
      'overwritten',
      'The next holder reads the old data, so one of the two updates is lost or repeated.',
      '下一个持有者读到旧数据，两次更新中有一次丢失或重复执行。',
    ),
  },
  staleRead: {
    steps: [
      step('reads', 'site', 'reads the record', '读取记录'),
      rival('site', 'takes', 'deletes'),
      ACQUIRE,
      harm('writes', 'counterpart', 'writes based on the old value', '按旧值写入'),
    ],
    ...costs(
      'overwritten',
      'An update that another holder made after the read is lost or repeated.',
      '其他持有者在这次读取之后所做的更新会丢失或重复执行。',
    ),
  },
  privateKey: {
    steps: [
      harm('takes', 'site', 'locks a key that it has just generated', '对刚生成的键加锁'),
      rival('acquire', 'takes'),
    ],
    ...costs(
      'bothWork',
      'Each request locks another key, so all work at the same time.',
      '每个请求锁的都是不同的键，因此会同时执行。',
    ),
  },
  processKey: {
    steps: [harm('takes', 'site', 'locks a key that only its process uses', '对只有本进程使用的键加锁')],
    ...costs(
      'bothWork',
      'Each server locks another key, so all work at the same time.',
      '每台服务器锁的都是不同的键，因此会同时执行。',
    ),
  },
  purgedLock: {
    steps: [
      ACQUIRE,
      harm('deletes', 'site', 'deletes its own lock with the other keys', '把自己的锁和其他键一起删除'),
    ],
    ...costs('bothWork', 'The next request works at the same time as A.', '下一个请求会和 A 同时执行。'),
  },
  refusedTtl: {
    steps: [harm('throws', 'site', 'sends this TTL, which is refused', '发送这个 TTL，被拒绝')],
    ...costs('lockedUntilExpiry', 'The lock operation fails.', '这个锁操作会失败。'),
  },
  nestedAcquire: {
    steps: [ACQUIRE, harm('isRefused', 'site', 'is refused by its own lock', '被自己持有的锁挡住')],
    ...costs(
      'lockedUntilExpiry',
      'A fails, or waits until its own lock expires.',
      'A 要么失败，要么等到自己的锁过期。',
    ),
  },
  lockOrder: {
    steps: [ACQUIRE, harm('takes', 'site', 'acquires the second lock', '再获取第二把锁')],
    ...costs(
      'lockedUntilExpiry',
      'If another request acquires them in the opposite order, both fail or wait until a lock expires.',
      '如果另一个请求按相反的顺序加锁，两个请求都会失败，或者等到其中一把锁过期。',
    ),
  },
  releaseByNonHolder: {
    steps: [
      { ...ACQUIRE, who: 'B' },
      harm('deletes', 'site', "deletes B's lock without having acquired it", '没有加锁，却删除了 B 的锁'),
    ],
    ...costs('thirdEnters', 'The next request works at the same time as B.', '下一个请求会和 B 同时执行。'),
  },
} satisfies Record<string, Scenario>;

export type ScenarioName = keyof typeof SCENARIOS;

export const hasScenario = (name: string): name is ScenarioName => Object.hasOwn(SCENARIOS, name);

/** @param run needed for B's steps */
export function scenarioRace(
  name: ScenarioName,
  sites: RaceSites,
  { key, ttlMs }: Pick<LockRace, 'key' | 'ttlMs'>,
  run?: RaceRun,
): LockRace {
  const { steps, ...cost }: Scenario = SCENARIOS[name];
  const expires = steps.some((each) => 'deed' in each && each.deed === 'outlives');
  const expand = ({ after, deeds }: Rival): Step[] => {
    const actual =
      run && rivalDeeds(run, { after: eventOf(after, sites, run), expires, finishes: deeds.length > 1 });
    return actual?.join() === deeds.join() ? deeds.map((deed) => ({ ...STEPS_OF_B[deed], who: 'B' })) : [];
  };
  let holder: RaceStep['holder'] = null;
  return {
    key,
    ttlMs,
    ...cost,
    steps: steps
      .flatMap((each) => ('deed' in each ? each : expand(each)))
      .map(({ at, ...rest }) => {
        if (rest.deed === 'takes') holder = rest.who;
        if (rest.deed === 'deletes' || rest.deed === 'outlives') holder = null;
        const place = at && sites[at];
        const isHere = !!place && findFile(place) === findFile(sites.site);
        return { ...locateStep(isHere ? place : null), ...rest, holder };
      }),
  };
}

/** The index of the event that B arrives after. A site without an event, such as a TTL, stands for the acquire. */
function eventOf(moment: Rival['after'], { site }: RaceSites, { trace, keyState }: RaceRun): number {
  const { events } = trace;
  const { acquire } = keyState;
  if (moment === 'acquire') return acquire.eventIndex;
  if (moment === 'end') return events.length - 1;
  if (moment === 'release') return findRelease(trace, keyState)?.eventIndex ?? Infinity;
  const index = events.findIndex((event) =>
    [event, ...callStack(event.scope)].some((call) => call.site === site),
  );
  return index < 0 ? acquire.eventIndex : index;
}
