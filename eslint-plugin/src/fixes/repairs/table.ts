/**
 * The repair of each message. A summary is an instruction without a semicolon or a full stop, since hosts put it into a sentence. A row
 * without steps is for a change that its message locates, and whose code depends on nothing but the user's intent.
 */
import type { Defect } from 'lockproof-engine';
import type { Text } from '../../support/text.ts';
import { WITHOUT_LOCK, writeCommandSteps } from './commands.ts';
import {
  checkHoldFirst,
  releaseAfterCommit,
  releaseOnEveryExit,
  releaseOnFailure,
  renewDuringWork,
  stopOnLoss,
  stopWhenRefused,
} from './flow.ts';
import type { Situation } from './step.ts';
import { summarizeCommands } from './summary.ts';
import type { StepWriter } from './writer.ts';

interface Row {
  readonly id: string;
  readonly summary: Text;
  readonly steps?: (writer: StepWriter) => void;
}

const row = (id: string, en: string, zh: string, steps?: Row['steps']): Row => ({
  id,
  summary: { en, zh },
  ...(steps && { steps }),
});

const IF_ACQUIRED = row(
  'releaseIfAcquired',
  'release only where the acquire has succeeded, and remove the release from code that never acquires',
  '只在加锁成功的分支里释放，并删掉从不加锁的代码里的释放',
);

const FINALLY = row(
  'releaseOnEveryExit',
  'release in one place that every exit passes',
  '在所有退出路径都会经过的一处释放',
  releaseOnEveryExit,
);

/** For a lock that outlives the function which acquires it. A `finally` would end it after a success too. */
const ON_FAILURE = row(
  'releaseOnFailure',
  'also release where the request fails or gives up, and keep the release that ends the lock later',
  '在请求失败或放弃的地方也释放锁，并保留之后结束这把锁的那次释放',
  releaseOnFailure,
);

const REFUSAL = row(
  'stopWhenRefused',
  'stop a request whose acquire was refused',
  '加锁被拒绝时终止请求',
  stopWhenRefused,
);
const LOSS = row('stopOnLoss', 'stop the work when a renewal fails', '续期失败时停止工作', stopOnLoss);
const RENEWAL = row(
  'renewDuringWork',
  'run the work under a lease that renews',
  '让工作在会续期的租约下执行',
  renewDuringWork,
);
const REPLY = row(
  'testReply',
  'go on only if the reply says that the key was set, and stop otherwise',
  '只在返回值表明键已写入时继续，否则终止',
);
const OPEN_CONTEXT = row(
  'openContext',
  'release with a context or signal that is still open',
  '用仍然有效的 context 或 signal 释放',
);
const AWAIT_WORK = row('awaitWork', 'await the work before the release', '在释放之前等待工作完成');
const CATCH = row('catchRelease', 'catch the error of the release, and log it', '捕获释放时的错误并写日志');
const DIALECT = row(
  'installedDialect',
  'write the call as the installed library expects it',
  '按已安装的库所要求的写法调用',
);
const LONGER_TTL = row(
  'longerTtl',
  'give the acquire a TTL that is longer than the whole work can take, or renew the lock',
  '让加锁时的 TTL 大于整个工作可能花费的最长时间，或者为锁续期',
);

/** `commands` stands for the repair of the lock's commands, which depends on all of its findings. */
const OF_DEFECTS: Readonly<Record<Defect, Row | 'commands'>> = {
  abandonedWait: row(
    'testDeadline',
    'test a deadline before each retry, instead of rejecting from a timer',
    '在每次重试之前检查截止时间，而不是在定时器里 reject',
  ),
  acquireWithoutToken: 'commands',
  blindDelete: 'commands',
  blindRenew: 'commands',
  businessValue: 'commands',
  cancellableRelease: OPEN_CONTEXT,
  cannotFail: REPLY,
  checkThenSet: 'commands',
  clearedExpiry: row(
    'keepTtl',
    'give this write a TTL, or keep the old one with KEEPTTL',
    '给这次写入加上 TTL，或者用 KEEPTTL 保留原来的 TTL',
  ),
  compareInClient: 'commands',
  compareThenRenew: 'commands',
  deafLoop: row(
    'checkLease',
    "test the lock's `signal`, or call `throwIfLost()`, at the start of each iteration",
    '在每轮循环开始时检查锁的 `signal`，或调用 `throwIfLost()`',
  ),
  deleteAfterLost: row(
    'removeDelete',
    'remove this DEL, and keep the release that compares the token',
    '删掉这条 DEL，保留比较令牌的那次释放',
  ),
  deposedLeaderWorks: row(
    'stepDownOnLoss',
    'renew the key at each tick, and stop this work when a renewal is refused',
    '每个周期都为该键续期，续期被拒绝时停止这项任务',
  ),
  droppedRenewal: LOSS,
  endlessRenewal: row(
    'clearTimer',
    'clear the timer wherever the lock is released',
    '在释放锁的每个地方清除定时器',
  ),
  errorCountsAsAcquired: row(
    'failClosed',
    'treat a failed acquire as a refused one',
    '把加锁出错当作加锁被拒绝处理',
  ),
  exitsLocked: row(
    'exitAfterRelease',
    'await the release, and end the process after that',
    '先等待释放完成，再结束进程',
  ),
  failedRelease: row(
    'deleteOwnKey',
    'make this release delete the key when its token matches',
    '让这次释放在令牌一致时删除该键',
  ),
  failingRelease: CATCH,
  fixedValue: 'commands',
  floatingRelease: CATCH,
  followerWorks: row(
    'workOnlyAsLeader',
    'start this work only while the process holds the key',
    '只在本进程持有该键时才执行这项任务',
  ),
  handWritten: RENEWAL,
  invertedCheck: REPLY,
  invertedReply: REPLY,
  leavesLocked: FINALLY,
  lockOrder: row(
    'sameOrder',
    'acquire the two locks in the same order everywhere',
    '在所有地方按相同的顺序获取这两把锁',
  ),
  loggedToken: row('hashToken', 'log a hash of the token', '改为记录令牌的哈希'),
  lostHoldWorks: row(
    'checkHoldFirst',
    'before this work, renew the lock if its owner matches, and stop if it does not',
    '执行这项业务之前，先在持有者一致时为锁续期，不一致则停止',
    checkHoldFirst,
  ),
  lostRelease: 'commands',
  missingExpiry: 'commands',
  missingMethod: DIALECT,
  missingTtl: row(
    'passTtl',
    'pass `ttlMs` to this call, or to `createLocks`',
    '给这次调用或 `createLocks` 传入 `ttlMs`',
  ),
  nestedAcquire: row(
    'acquireOnce',
    'move the inner work to a function that takes no lock, and call that while the lock is held',
    '把内层的工作移到一个不加锁的函数里，持有锁时改为调用它',
  ),
  neverReleased: FINALLY,
  retakenKey: row(
    'renewOwnKeyOnly',
    'renew only a key that still holds the token, and stop the work otherwise',
    '只在键的值仍是该令牌时续期，否则停止业务',
  ),
  returnedWork: AWAIT_WORK,
  neverSent: OPEN_CONTEXT,
  nonAtomicExpiry: 'commands',
  otherKeyReleased: row('sameKey', 'release the very key that was acquired', '释放加锁时使用的那个键'),
  otherValueCompared: row(
    'sameValue',
    'pass the release the very value that the acquire stored',
    '把加锁时写入的那个值传给释放操作',
  ),
  outdatedLock: row('keepHandle', 'keep the lock object that the renewal returns', '保留续期返回的锁对象'),
  privateKey: row(
    'sharedKey',
    'build the key from the id of the protected resource alone, and keep what is random in the value',
    '只用受保护资源的 id 构造键，随机的部分放到值里',
  ),
  purgedLock: row(
    'otherPrefix',
    "give the lock's key a prefix that the pattern does not match",
    '给锁的键换一个不会被该模式匹配的前缀',
  ),
  refusedTtl: row('integerTtl', 'pass a positive integer, rounded up', '传入向上取整的正整数'),
  rejectingRelease: CATCH,
  releaseBeforeCommit: row(
    'releaseAfterCommit',
    'release after the transaction has ended',
    '在事务结束之后再释放',
    releaseAfterCommit,
  ),
  releaseByNonHolder: IF_ACQUIRED,
  releasedOnTimeout: row(
    'releaseAfterWork',
    'put the timeout around the function that acquires and releases, or keep the promise of the work and await it before the release',
    '把超时放到加锁并释放的整个函数外面，或者保存任务的 Promise，在释放之前等待它',
  ),
  releasedTwice: row(
    'releaseOnce',
    'keep one release that every exit passes, and remove the other',
    '保留所有退出路径都会经过的那一次释放，删掉另一次',
  ),
  releaseOfNothing: IF_ACQUIRED,
  releaseWithoutAcquire: IF_ACQUIRED,
  setWithoutNx: 'commands',
  sharedSlot: 'commands',
  sharedToken: 'commands',
  sharedWatch: 'commands',
  staleRead: row('readUnderLock', 'read the data after the acquire', '在加锁之后再读取数据'),
  swallowedLoss: row(
    'passLossOn',
    'rethrow the error, or if it cannot reach the work, abort a signal that the work tests before its first write',
    '重新抛出该错误；如果错误传不到工作代码，则触发一个信号，由工作代码在第一次写入之前检查',
  ),
  throwsLocked: FINALLY,
  timestampTtl: row(
    'durationTtl',
    'pass the duration alone, or send the time with EXAT, PXAT or EXPIREAT',
    '只传入时长，或者用 EXAT、PXAT、EXPIREAT 发送时间点',
  ),
  unawaitedWork: AWAIT_WORK,
  uncheckedAcquire: REFUSAL,
  uncheckedRelease: row(
    'logLoss',
    'test the reply of the release, and log a warning if it is 0',
    '检查释放的返回值，为 0 时记录警告',
  ),
  unguardedScript: 'commands',
  unguardedWrite: row(
    'guardWrite',
    'write only if the version that was read or a fencing token still matches, and stop if nothing was written',
    '只在读到的版本号或 fencing token 仍然匹配时写入，没有写入任何数据就终止',
  ),
  unrenewedLease: RENEWAL,
  waitExceedsTtl: LONGER_TTL,
  weakToken: 'commands',
  workOutsideLock: row('releaseAfterWork', 'move the release after the work', '把释放移到工作之后'),
  wrongUnit: row(
    'convertTtl',
    'convert the TTL to the unit of this command',
    '把 TTL 换算成这条命令使用的单位',
  ),
};

/** The messages that a rule reports without a defect of the engine. */
const OF_RULES: Readonly<Record<string, Row | 'commands'>> = {
  builtKey: 'commands',
  comparesBytes: 'commands',
  earlyRelease: AWAIT_WORK,
  foreignClient: row(
    'ioredisClient',
    'create an ioredis client for the same server, and pass that to redlock',
    '为同一台服务器创建 ioredis 客户端，并把它传给 redlock',
  ),
  missingArgument: row(
    'scriptArguments',
    'pass the script what it reads, in KEYS and ARGV',
    '通过 KEYS 和 ARGV 传入脚本要读取的值',
  ),
  missingAwait: row(
    'awaitUsing',
    'write `await using`, and await the acquire',
    '写成 `await using`，并 await 加锁调用',
  ),
  missingKey: row('passKey', 'pass the key of the lock after its token', '在令牌之后传入锁的键'),
  mixedDialects: DIALECT,
  onlyFirstKey: DIALECT,
  otherDialect: row(
    'setOptions',
    "write the options as the client reads them, such as `'PX', ttlMs, 'NX'` for ioredis, `{ PX: ttlMs, NX: true }` for node-redis, or `{ px: ttlMs, nx: true }` for Upstash",
    "按客户端能识别的写法传入选项，例如 ioredis 用 `'PX', ttlMs, 'NX'`，node-redis 用 `{ PX: ttlMs, NX: true }`，Upstash 用 `{ px: ttlMs, nx: true }`",
  ),
  otherScriptKeys: DIALECT,
  shorterThanLimit: LONGER_TTL,
  syntax: row(
    'correctScript',
    'correct the script at the place that the message names',
    '按提示的位置改正脚本',
  ),
  testedOutcome: row(
    'testReleased',
    'test the `released` property of the result',
    '判断返回值的 `released` 属性',
  ),
  tooLong: row(
    'shorterTtl',
    'shorten the TTL, and renew the lock during long work',
    '缩短 TTL，并在长时间工作期间续期',
  ),
  tooShort: LONGER_TTL,
  uncheckedWrite: row(
    'checkBeforeWrite',
    'call `lease.throwIfLost()` before the write, or give the write a condition',
    '在写入之前调用 `lease.throwIfLost()`，或者给写入加上条件',
  ),
  undefinedVariable: row(
    'declareVariable',
    'correct the name, or declare it with `local` and take its value from KEYS or ARGV',
    '改正这个名字，或者用 `local` 声明它，并从 KEYS 或 ARGV 取值',
  ),
  unusedFallback: row(
    'requireToken',
    'make the token required, and remove the branch that runs without one',
    '把令牌改为必填，并删掉没有令牌时执行的分支',
  ),
};

const BY_MESSAGE = new Map(Object.entries({ ...OF_DEFECTS, ...OF_RULES }));

/** The first message decides. Null for a message that reports no defect. */
export function chooseRepair(situation: Situation): Row | null {
  const [first = '', ...others] = situation.messageIds;
  const chosen = BY_MESSAGE.get(first) ?? null;
  const skipsRelease = chosen === FINALLY && first !== 'neverReleased';
  if (skipsRelease && (situation.lifetime !== 'section' || situation.isReleasedLater())) return ON_FAILURE;
  // A release that compares a token does no harm in a request without the lock, so the repair of the commands covers that too.
  const isCovered = WITHOUT_LOCK.has(first) && others.some((id) => BY_MESSAGE.get(id) === 'commands');
  return chosen === 'commands' || isCovered
    ? { ...summarizeCommands(situation), steps: writeCommandSteps }
    : chosen;
}

/** True if the repair of a lock's commands removes the finding. */
export const rewritesCommands = (messageId: string): boolean =>
  BY_MESSAGE.get(messageId) === 'commands' || WITHOUT_LOCK.has(messageId);
