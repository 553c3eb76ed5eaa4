/** The titles of fixes. */
import type { Texts } from '../../support/text.ts';

/** Titles for an editor's menu. Each key is also a messageId of the rules. */
export const SUGGESTIONS = {
  useLease: {
    en: 'Acquire and release the lock as a lockproof lease',
    zh: '改用 lockproof 的租约加锁和释放',
  },
  acquireLease: { en: 'Acquire the lock as a lockproof lease', zh: '改用 lockproof 的租约加锁' },
  useReleaseLease: {
    en: 'Release the lock with releaseLease, which reports a lost lock',
    zh: '改用 releaseLease 释放，它会报告锁的丢失',
  },
  useWithLock: { en: 'Run the work in withLock, which renews the lease', zh: '改用会自动续期的 withLock' },
  renewLease: {
    en: 'Renew the lease while the work runs',
    zh: '在工作期间为租约续期',
  },
  ownToken: { en: 'Give each request a token of its own', zh: '让每个请求都有自己的令牌' },
  passToken: { en: 'Pass this lock a token of its own', zh: '给这把锁传入它自己的令牌' },
  requireToken: { en: 'Require the token, and remove the fallback', zh: '把令牌改为必填，并删掉后备代码' },
  whenHeld: { en: 'Release the lock only where it was acquired', zh: '只在拿到锁时释放' },
  cacheLock: { en: 'Use the lock of django-redis', zh: '改用 django-redis 的锁' },
  releaseByToken: { en: 'Release the lock only while it is yours', zh: '只在锁仍属于自己时释放' },
  renewByToken: { en: 'Renew the lock only while it is yours', zh: '只在锁仍属于自己时续期' },
  keepLostLock: { en: 'Leave the key to its next holder', zh: '把键留给下一个持有者' },
  throwWhenBusy: { en: 'Throw if the lock is busy', zh: '锁被占用时抛出错误' },
  addNx: {
    en: 'Add NX, so that only one request gets the lock',
    zh: '加上 NX，这样只有一个请求能拿到锁',
  },
  setWithExpiry: { en: 'Set the key and its TTL in one command', zh: '用一条命令同时设置键和 TTL' },
  setWithLimit: {
    en: 'Give the lock a TTL of 10 minutes',
    zh: '给锁设置 10 分钟的 TTL',
  },
  hashToken: { en: 'Log a hash of the token, which unlocks nothing', zh: '只记录令牌的哈希，它解不开锁' },
  otherSpelling: { en: 'Spell the options as this library reads them', zh: '按这个库的写法传选项' },
  presentMethod: { en: 'Call the method by its current name', zh: '改用这个方法现在的名称' },
  keepNewLock: { en: 'Keep the lock object that the renewal returns', zh: '保留续期返回的锁对象' },
  keysInArray: { en: 'Pass the keys as an array', zh: '用数组传入这些键' },
  rightUnit: { en: 'Write the TTL in the right unit', zh: '用正确的单位写 TTL' },
  acquireFirst: { en: 'Acquire the lock before the try block', zh: '在 try 之前加锁' },
  releaseInFinally: { en: 'Release the lock in a finally block', zh: '在 finally 里释放锁' },
  openContext: {
    en: 'Release the lock on a context that is still open',
    zh: '用仍然有效的 context 释放锁',
  },
  awaitRelease: { en: 'Wait for the release and log its failure', zh: '等待释放完成，失败时写日志' },
  releaseAfterCommit: { en: 'Release the lock after the commit', zh: '提交事务后再释放锁' },
  awaitAcquire: { en: 'Wait for the reply of the acquire', zh: '等待加锁的结果' },
  awaitWork: { en: 'Wait for the work before the release', zh: '等工作结束再释放锁' },
  returnOutcome: { en: 'Return whether the lease was renewed', zh: '返回续期是否成功' },
  stopWhenLost: { en: 'Stop the work when the lease is lost', zh: '租约丢失时中止工作' },
  warnWhenLost: {
    en: 'Log it when the lock was lost before its release',
    zh: '锁在释放前已丢失时写一条日志',
  },
  reportLoss: {
    en: 'Report a lock that was lost before its release',
    zh: '锁在释放前已丢失时报告出来',
  },
  stopRenewal: { en: 'Stop the timer before the release', zh: '释放之前先停掉定时器' },
  installRuntime: {
    en: '{{title}} (needs lockproof in dependencies)',
    zh: '{{title}}（需要将 lockproof 加入 dependencies）',
  },
} satisfies Texts<string>;

export type Title = keyof typeof SUGGESTIONS;
