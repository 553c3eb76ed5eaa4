/** The races of ordering defects. Each is a fixed interleaving of two requests, placed on the finding's own lines. */
import type { DefectDetails } from 'lockproof-engine';
import type { LockRace, RaceCost, RaceDeed, RaceStep } from './race-diagram.js';
import { placeOf } from '../semantic/place.js';
import type { Text } from '../support/text.js';
import type { Node } from '../support/types.js';

export interface RaceSites extends Partial<Pick<DefectDetails, 'counterpart'>> {
  /** The reported node. */
  readonly site: Node;
  readonly acquire?: Node | undefined;
  readonly release?: Node | null | undefined;
}

type Step = Pick<RaceStep, 'who' | 'deed' | 'holder' | 'isHarm'> & { text: Text; at: keyof RaceSites | null };
type Who = Step['who'];

const step = (
  who: Who,
  deed: RaceDeed,
  at: Step['at'],
  holder: Step['holder'],
  en: string,
  zh: string,
): Step => ({ who, deed, at, holder, text: { en, zh }, isHarm: false });
const harm = (...args: Parameters<typeof step>): Step => ({ ...step(...args), isHarm: true });
const acquires = (who: Who): Step => step(who, 'takes', 'acquire', who, 'acquires the lock', '加锁成功');
const releases = (who: Who): Step => step(who, 'deletes', 'release', null, 'releases the lock', '释放锁');

interface Scenario {
  readonly steps: readonly Step[];
  readonly cost: RaceCost;
  readonly costText: Text;
}

const BOTH_WORK = {
  cost: 'bothWork',
  costText: { en: 'A and B work at the same time.', zh: 'A 和 B 同时执行。' },
} as const;
const LOST_UPDATE = {
  cost: 'overwritten',
  costText: { en: 'One of the two updates is lost or repeated.', zh: '两次更新中有一次丢失或重复执行。' },
} as const;

const staysHeld = (cause: Step): Scenario => ({
  steps: [acquires('A'), cause, step('B', 'isRefused', 'acquire', 'A', 'is refused', '加锁失败')],
  cost: 'lockedUntilExpiry',
  costText: { en: 'No request gets the lock until it expires.', zh: '锁过期之前，其他请求都无法加锁。' },
});

const expiresEarly = (en: string, zh: string): Scenario => ({
  steps: [acquires('A'), harm('A', 'outlives', 'site', null, en, zh), acquires('B')],
  ...BOTH_WORK,
});

const failsAfterWork = (cause: Step): Scenario => ({
  steps: [
    acquires('A'),
    cause,
    harm('A', 'throws', 'site', null, 'finds no lock to release, and fails', '没有锁可以释放，抛出异常'),
  ],
  cost: 'bothWork',
  costText: {
    en: 'Finished work counts as failed, and may be repeated.',
    zh: '已经完成的任务被当作失败，可能重复执行。',
  },
});

const CANCELLED = staysHeld(
  harm(
    'A',
    'leaves',
    'site',
    'A',
    'sends no release: its context is cancelled',
    '的 context 已取消，释放命令没有发出',
  ),
);

const SCENARIOS = {
  cancellableRelease: CANCELLED,
  neverSent: CANCELLED,
  exitsLocked: staysHeld(
    harm('A', 'dies', 'site', 'A', 'ends the process before the release', '在释放锁之前结束进程'),
  ),
  leavesLocked: staysHeld(
    harm('A', 'leaves', 'site', 'A', 'exits without releasing the lock', '没有释放锁就退出'),
  ),
  neverReleased: staysHeld(
    harm('A', 'leaves', 'site', 'A', 'works and returns without a release', '执行完毕后直接返回，没有释放锁'),
  ),
  throwsLocked: staysHeld(
    harm('A', 'throws', 'counterpart', 'A', 'fails and skips the release', '出错，跳过了释放锁'),
  ),
  invalidRelease: staysHeld(harm('A', 'throws', 'site', 'A', 'runs the script, which fails', '执行脚本失败')),
  invalidScript: {
    steps: [
      harm('A', 'throws', 'site', null, 'runs the script, which fails', '执行脚本失败'),
      step('B', 'throws', 'site', null, 'fails in the same way', '同样失败'),
    ],
    cost: 'lockedUntilExpiry',
    costText: { en: 'This lock operation never succeeds.', zh: '这个锁操作永远不会成功。' },
  },
  tooLong: staysHeld(
    harm('A', 'dies', 'site', 'A', 'crashes with most of the TTL left', '崩溃，而 TTL 还剩很久'),
  ),
  tooShort: expiresEarly('is still working when the TTL ends', '还在执行，TTL 已到期'),
  waitExceedsTtl: expiresEarly('is still waiting when the TTL ends', '还在等待，TTL 已到期'),
  floatingRelease: {
    steps: [
      acquires('A'),
      step('A', 'leaves', 'site', 'A', 'starts the release and returns', '发起释放后直接返回'),
      harm(
        'A',
        'dies',
        'site',
        'A',
        'does not handle the failure of the release',
        '释放失败，错误没有被处理',
      ),
    ],
    cost: 'lockedUntilExpiry',
    costText: { en: 'The unhandled rejection ends the process.', zh: '未处理的 rejection 会结束进程。' },
  },
  rejectingRelease: failsAfterWork(
    step('A', 'outlives', null, null, 'works past the TTL', '执行时间超过了 TTL'),
  ),
  releasedTwice: failsAfterWork(releases('A')),
  unawaitedWork: {
    steps: [
      acquires('A'),
      step('A', 'writes', 'site', 'A', 'starts the work without awaiting it', '启动任务，但没有等待'),
      releases('A'),
      acquires('B'),
      harm('A', 'writes', 'site', 'B', 'is still working', '的任务仍在执行'),
    ],
    ...BOTH_WORK,
  },
  releaseBeforeCommit: {
    steps: [
      acquires('A'),
      harm(
        'A',
        'deletes',
        'site',
        null,
        'releases the lock with its write uncommitted',
        '释放锁，写入尚未提交',
      ),
      acquires('B'),
      step('B', 'reads', null, 'B', 'reads the old data', '读到旧数据'),
      step('A', 'writes', 'counterpart', 'B', 'commits', '提交事务'),
      step(
        'B',
        'writes',
        'counterpart',
        null,
        'commits a write based on the old data',
        '提交基于旧数据的写入',
      ),
    ],
    ...LOST_UPDATE,
  },
  staleRead: {
    steps: [
      acquires('B'),
      step('A', 'reads', 'site', 'B', 'reads the record', '读取记录'),
      step('B', 'writes', 'counterpart', 'B', 'changes the record', '修改记录'),
      releases('B'),
      acquires('A'),
      harm('A', 'writes', 'counterpart', 'A', 'writes based on the old value', '按旧值写入'),
    ],
    ...LOST_UPDATE,
  },
  privateKey: {
    steps: [
      step('A', 'takes', 'site', 'A', 'locks a key that it has just generated', '对刚生成的键加锁'),
      harm('B', 'takes', 'site', 'B', 'locks a different key', '对另一个键加锁'),
    ],
    ...BOTH_WORK,
  },
  nestedAcquire: {
    steps: [
      acquires('A'),
      harm('A', 'isRefused', 'site', 'A', 'is refused by its own lock', '被自己持有的锁挡住'),
    ],
    cost: 'lockedUntilExpiry',
    costText: {
      en: 'A fails, or waits until its own lock expires.',
      zh: 'A 要么失败，要么等到自己的锁过期。',
    },
  },
  lockOrder: {
    steps: [
      acquires('A'),
      step('B', 'takes', null, 'A', 'acquires the second lock', '拿到第二把锁'),
      harm('A', 'isRefused', 'site', 'A', 'needs the second lock', '需要第二把锁'),
      step('B', 'isRefused', 'counterpart', 'A', 'needs the first lock', '需要第一把锁'),
    ],
    cost: 'lockedUntilExpiry',
    costText: {
      en: 'Both fail, or wait until a lock expires.',
      zh: '两个请求都失败，或者等到其中一把锁过期。',
    },
  },
  releaseByNonHolder: {
    steps: [
      acquires('B'),
      harm(
        'A',
        'deletes',
        'site',
        null,
        "deletes B's lock without having acquired it",
        '没有加锁，却删除了 B 的锁',
      ),
    ],
    cost: 'thirdEnters',
    costText: { en: 'The next request works at the same time as B.', zh: '下一个请求会和 B 同时执行。' },
  },
} satisfies Record<string, Scenario>;

export const hasScenario = (name: string): name is keyof typeof SCENARIOS => Object.hasOwn(SCENARIOS, name);

export function scenarioRace(
  name: keyof typeof SCENARIOS,
  sites: RaceSites,
  { key, ttlMs }: Pick<LockRace, 'key' | 'ttlMs'>,
): LockRace {
  const { steps, ...cost } = SCENARIOS[name];
  return {
    key,
    ttlMs,
    ...cost,
    steps: steps.map(({ at, ...rest }) => ({ ...locateStep((at && sites[at]) ?? null), ...rest })),
  };
}

export const locateStep = (site: Node | null): Pick<RaceStep, 'within' | 'range' | 'redis'> => ({
  within: site ? (placeOf(site).names[0] ?? null) : null,
  range: site?.range ?? null,
  redis: null,
});
