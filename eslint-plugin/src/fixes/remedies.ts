/** What to write for a finding that no fixer takes on. */
import type { Text } from '../support/text.js';

const REMEDIES: readonly (Text & { readonly messageIds: readonly string[] })[] = [
  {
    messageIds: ['blindDelete', 'compareInClient', 'unguardedScript', 'builtKey'],
    en: 'release by a script that deletes the key only while it holds the token',
    zh: '请用脚本释放，只在键仍保存着自己的令牌时删除',
  },
  {
    messageIds: ['abandonedWait'],
    en: 'test a deadline before each retry, instead of rejecting from a timer',
    zh: '请在每次重试之前检查截止时间，而不是在定时器里 reject',
  },
  {
    messageIds: ['blindRenew', 'compareThenRenew'],
    en: 'renew by a script that compares the token first',
    zh: '请用先比较令牌的脚本续期',
  },
  {
    messageIds: ['businessValue', 'fixedValue', 'lostRelease', 'sharedSlot', 'sharedToken', 'weakToken'],
    en: 'store a random token at each acquire and give the release that same token, saved with the record if a later request releases',
    zh: '请在每次加锁时存入随机令牌，并把同一个令牌传给释放；如果由之后的请求释放，请把它随记录一起保存',
  },
  {
    messageIds: ['cancellableRelease', 'neverSent'],
    en: 'release with a context or signal that is still open',
    zh: '请用仍然有效的 context 或 signal 释放',
  },
  {
    messageIds: ['cannotFail', 'invertedCheck', 'invertedReply', 'uncheckedAcquire'],
    en: 'test the reply of the acquire, and stop if it was refused',
    zh: '请检查加锁的返回值，被拒绝时停止执行',
  },
  {
    messageIds: ['checkThenSet', 'missingExpiry', 'nonAtomicExpiry', 'setWithoutNx'],
    en: 'acquire with one SET that has NX and a TTL',
    zh: '请用一条带 NX 和 TTL 的 SET 加锁',
  },
  {
    messageIds: ['clearedExpiry'],
    en: 'give this write a TTL, or keep the old one with KEEPTTL',
    zh: '请给这次写入加上 TTL，或者用 KEEPTTL 保留原来的 TTL',
  },
  {
    messageIds: ['deafLoop', 'droppedRenewal', 'swallowedLoss'],
    en: 'stop the work when the lease is lost, by an error or an abort signal',
    zh: '租约丢失时，请用错误或中止信号停止工作',
  },
  {
    messageIds: ['deleteAfterLost', 'releasedTwice'],
    en: 'remove this second release',
    zh: '请删掉这次重复的释放',
  },
  {
    messageIds: ['earlyRelease', 'unawaitedWork', 'workOutsideLock'],
    en: 'await the work before the release',
    zh: '请在释放之前等待工作完成',
  },
  {
    messageIds: ['endlessRenewal'],
    en: 'clear the timer in the `finally` that releases',
    zh: '请在释放锁的 `finally` 里清除定时器',
  },
  {
    messageIds: ['errorCountsAsAcquired'],
    en: 'treat a failed acquire as a refused one',
    zh: '请把加锁出错当作加锁被拒绝处理',
  },
  {
    messageIds: ['exitsLocked', 'leavesLocked', 'neverReleased', 'throwsLocked'],
    en: 'release on this path too, unless it keeps the lock for a later request',
    zh: '请在这条路径上也释放锁，除非它要把锁留给之后的请求',
  },
  {
    messageIds: ['failingRelease', 'floatingRelease', 'rejectingRelease'],
    en: 'catch the error of the release, and log it',
    zh: '请捕获释放时的错误并写日志',
  },
  {
    messageIds: [
      'foreignClient',
      'missingMethod',
      'mixedDialects',
      'onlyFirstKey',
      'otherDialect',
      'otherScriptKeys',
    ],
    en: 'write the call as the installed library expects it',
    zh: '请按已安装的库所要求的写法调用',
  },
  {
    messageIds: ['handWritten', 'unrenewedLease', 'waitExceedsTtl'],
    en: 'run the work under a lease that renews, such as that of `withLock`',
    zh: '请让工作在会续期的租约下执行，例如 `withLock`',
  },
  {
    messageIds: ['lockOrder'],
    en: 'acquire the two locks in the same order everywhere',
    zh: '请在所有地方按相同的顺序获取这两把锁',
  },
  { messageIds: ['loggedToken'], en: 'log a hash of the token', zh: '请改为记录令牌的哈希' },
  {
    messageIds: ['missingArgument', 'undefinedVariable'],
    en: 'pass the script what it reads, in KEYS and ARGV',
    zh: '请通过 KEYS 和 ARGV 传入脚本要读取的值',
  },
  {
    messageIds: ['nestedAcquire'],
    en: 'call a variant that expects the lock to be held',
    zh: '请改为调用假定已持有锁的版本',
  },
  {
    messageIds: ['otherKeyReleased'],
    en: 'release the very key that was acquired',
    zh: '请释放加锁时使用的那个键',
  },
  {
    messageIds: ['otherValueCompared'],
    en: 'pass the release the very value that the acquire stored',
    zh: '请把加锁时写入的那个值传给释放操作',
  },
  {
    messageIds: ['outdatedLock'],
    en: 'keep the lock object that the renewal returns',
    zh: '请保留续期返回的锁对象',
  },
  {
    messageIds: ['privateKey'],
    en: 'build the key from the protected resource alone',
    zh: '请只用受保护的资源来构造键',
  },
  {
    messageIds: ['purgedLock'],
    en: "give the lock's key a prefix that the pattern does not match",
    zh: '请给锁的键换一个不会被该模式匹配的前缀',
  },
  {
    messageIds: ['timestampTtl'],
    en: 'pass the duration alone, or send the time with EXAT, PXAT or EXPIREAT',
    zh: '请只传入时长，或者用 EXAT、PXAT、EXPIREAT 发送时间点',
  },
  {
    messageIds: ['refusedTtl'],
    en: 'pass a positive integer, such as the result of `Math.ceil`',
    zh: '请传入正整数，例如用 `Math.ceil` 取整',
  },
  {
    messageIds: ['shorterThanLimit'],
    en: 'renew the lock, or make its TTL at least `maxDuration`',
    zh: '请为锁续期，或者让 TTL 不短于 `maxDuration`',
  },
  {
    messageIds: ['releaseBeforeCommit'],
    en: 'release after the transaction has ended',
    zh: '请在事务结束之后再释放',
  },
  {
    messageIds: ['releaseByNonHolder', 'releaseOfNothing', 'releaseWithoutAcquire'],
    en: 'release only where the acquire has succeeded',
    zh: '请只在加锁成功的分支里释放',
  },
  {
    messageIds: ['sharedWatch'],
    en: 'replace WATCH and MULTI by a script that compares the token',
    zh: '请把 WATCH 和 MULTI 换成比较令牌的脚本',
  },
  { messageIds: ['staleRead'], en: 'read the data after the acquire', zh: '请在加锁之后再读取数据' },
  {
    messageIds: ['uncheckedRelease'],
    en: 'test the reply of the release, and log a lost lock',
    zh: '请检查释放的返回值，锁丢失时写日志',
  },
  {
    messageIds: ['uncheckedWrite', 'unguardedWrite'],
    en: 'give the write a condition or a fencing token',
    zh: '请给写入加上条件或 fencing token',
  },
  {
    messageIds: ['wrongUnit'],
    en: 'convert the TTL to the unit of this command',
    zh: '请把 TTL 换算成这条命令使用的单位',
  },
];

/** Completes a reason that does not itself say what to write. */
export function withRemedy(reason: Text, messageId: string): Text {
  const remedy = REMEDIES.find(({ messageIds }) => messageIds.includes(messageId));
  return remedy ? { en: `${reason.en}: ${remedy.en}`, zh: `${reason.zh}：${remedy.zh}` } : reason;
}
