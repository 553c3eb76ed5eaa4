/** Why a lock cannot be given a renewing lease. Each is read after "because". */
import type { Texts } from '../../../support/text.js';

export const RENEWAL_REASONS = {
  acquireTooDeep: {
    en: 'the work does not call the function that sends the acquire: use `tryAcquireLease` there with `renew: true`, and return the lease to the work',
    zh: '执行工作的代码没有直接调用发送加锁命令的函数：请在该处改用 `tryAcquireLease` 并设置 `renew: true`，再把租约返回给工作代码',
  },
  declaredByType: {
    en: 'a type declares the helper too: let it and each implementation pass a `LockLease`',
    zh: '这个辅助函数还在类型中声明过：请让该类型及其每个实现都传递 `LockLease`',
  },
  leaseOutOfReach: {
    en: 'this result cannot carry a lease to the work: return the lease of `tryAcquireLease` there, or null',
    zh: '这个返回值无法把租约带给工作代码：请在该处返回 `tryAcquireLease` 的租约或 null',
  },
  libraryLock: {
    en: 'another library holds the lock: use its renewing form, such as `using` in Redlock, or `withLock` of lockproof',
    zh: '这把锁由其他库持有：请改用它会自动续期的形式（如 Redlock 的 `using`），或 lockproof 的 `withLock`',
  },
  needsToken: {
    en: 'a renewal needs a random token that the release compares: fix `require-unique-token` and `no-blind-release` for this lock first',
    zh: '续期需要一个随机令牌，且释放时要比较它：请先为这把锁修复 `require-unique-token` 和 `no-blind-release`',
  },
  notPlainAcquire: {
    en: 'only an awaited SET with NX and a TTL can become a lease: acquire the lock with that one command',
    zh: '只有带 NX 和 TTL 且被 await 的 SET 才能改成租约：请只用这一条命令加锁',
  },
  notPlainRelease: {
    en: 'the release is more than a DEL of the key, or a comparison of its whole value: give the lock such a release of its own',
    zh: '释放命令不只是删除这个键或比较它的完整值：请为这把锁单独写一条这样的释放命令',
  },
  releasedByOthers: {
    en: 'this call releases the lock too, and has no lease: give it a release of its own',
    zh: '这个调用也会释放这把锁，但它没有租约：请为它单独写一个释放操作',
  },
  releaseInCallback: {
    en: 'a callback or a generator releases the lock, and may never run: await the work in a `try`, and release in its `finally`',
    zh: '锁由回调或生成器释放，而它们可能永远不执行：请在 `try` 里 await 工作，并在它的 `finally` 里释放',
  },
  waitsForItself: {
    en: 'the work may wait for the same lock again, and a lease that renews would never let it in: move this call out of the lock',
    zh: '工作代码可能再次等待同一把锁，而会续期的租约永远不会让它拿到：请把这个调用移到锁外',
  },
} satisfies Texts<string>;

/** What behaves differently after the fix. Each is said only if the edits make it so. */
export const RENEWAL_CHANGES = {
  keepsLease: { en: 'The lease is renewed during the work', zh: '工作期间会自动续期' },
  tokenFirst: {
    en: 'This step gives the lock a token; the renewal is the next fix',
    zh: '这一步先给锁加上令牌；续期是下一个修复',
  },
} satisfies Texts<string>;
