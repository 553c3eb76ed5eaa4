/** The texts of the renewal fix. */
import type { Texts } from '../../support/text.ts';

/** Why a lock cannot be given a renewing lease. Each is read after "because". */
export const RENEWAL_REASONS = {
  acquireTooDeep: {
    en: 'the helper awaits something else after its acquire, so the lease may end before its caller can renew it: make every caller release in a `finally`, then pass `renew: true` in the helper',
    zh: '辅助函数加锁后还会等待其他操作，租约可能在此期间结束：请先确保每个调用方都在 `finally` 里释放，再在该处传入 `renew: true`',
  },
  checksAfterRelease: {
    en: 'this work runs beside other promises and may go on after the release, where a check would always throw: await it by itself, or make its write a guarded write',
    zh: '这段工作与其他 Promise 并行，可能在释放锁之后继续执行，那时检查一定会抛错：请单独 await 它，或改用带条件的写入',
  },
  followsWrite: {
    en: 'a check here would stop the work between two writes, and a retry would repeat the first: check the lease by hand if the work may stop here, or make this a guarded write',
    zh: '在这里检查会让工作停在两次写入之间，重试时第一次写入就会重复：如果工作可以在这里中止，请手动检查租约，否则请改用带条件的写入',
  },
  keyOutOfReach: {
    en: 'a renewal needs the whole key, and only the helper knows it: let this call take or return the key',
    zh: '续期需要完整的键，而只有辅助函数知道它：请让这个调用接收或返回该键',
  },
  leaseOutOfReach: {
    en: 'the work has no variable with the stored value: let this call take or return the token',
    zh: '工作代码里没有保存锁值的变量：请让这个调用接收或返回令牌',
  },
  libraryLock: {
    en: 'another library holds the lock: use its renewing form, such as `using` in Redlock, or `withLock` of lockproof',
    zh: '这把锁由其他库持有：请改用它会自动续期的形式（如 Redlock 的 `using`），或 lockproof 的 `withLock`',
  },
  lossCaught: {
    en: 'this handler would take a lost lease for failed work: let it rethrow `LeaseLostError` first and check the lease by hand, or use a guarded write',
    zh: '这段错误处理代码会把租约丢失当作工作失败：请让它先重新抛出 `LeaseLostError`，再手动检查租约，或改用带条件的写入',
  },
  lossSwallowed: {
    en: 'a `catch` would swallow the error, and the work would go on: pass the result of this renewal to the work, and stop there',
    zh: '错误会被 `catch` 吞掉，工作仍会继续：请把这次续期的结果传给工作代码，并在那里中止',
  },
  lossUnhandled: {
    en: 'nothing here would handle the error of a check, so it could end the process: test `lease.held` by hand and return, or use a guarded write',
    zh: '这里没有代码处理检查抛出的错误，进程可能因此退出：请手动判断 `lease.held` 并返回，或改用带条件的写入',
  },
  needsToken: {
    en: 'a renewal needs a random token that the release compares: fix `require-unique-token` and `no-blind-release` for this lock first',
    zh: '续期需要一个随机令牌，且释放时要比较它：请先为这把锁修复 `require-unique-token` 和 `no-blind-release`',
  },
  notPlainAcquire: {
    en: 'only a SET with NX and a TTL can be renewed: acquire the lock with that one command',
    zh: '只有带 NX 和 TTL 的 SET 才能续期：请只用这一条命令加锁',
  },
  notRenewed: {
    en: 'a renewal would not find this lock: give it a token that no other key uses',
    zh: '续期时会找不到这把锁：请给它一个不与其他键共用的令牌',
  },
  outcomeHidden: {
    en: 'the result of this helper does not say whether it has renewed the lock: let it return true only after a renewal, and test that',
    zh: '这个辅助函数的返回值不能说明续期是否成功：请让它只在续期成功时返回 true，再判断该返回值',
  },
  releaseInCallback: {
    en: 'a callback or a generator releases the lock, so a renewal might never end: await the work in a `try`, and release in its `finally`',
    zh: '锁由回调或生成器释放，续期可能永远不会结束：请在 `try` 里 await 工作，并在它的 `finally` 里释放',
  },
  renewsWhenRefused: {
    en: 'this work also runs after a refused acquire, when there is no lease to renew: stop the request there',
    zh: '加锁被拒绝后这段工作仍会执行，而那时没有可续期的租约：请在被拒绝时结束请求',
  },
  setInExpression: {
    en: 'the SET is part of a larger expression: send it in a statement of its own',
    zh: 'SET 嵌在更大的表达式里：请用单独的语句发送它',
  },
  unknownWork: {
    en: 'a caller passes this work in, and only its author knows where it may stop: pass it the lease to check by hand, or use guarded writes there',
    zh: '这段工作由调用方传入，只有它的作者知道可以在哪里中止：请把租约传给它并手动检查，或在其中改用带条件的写入',
  },
  waitsForItself: {
    en: 'the work may wait for the same lock again, and a lease that renews would never let it in: move this call out of the lock',
    zh: '工作代码可能再次等待同一把锁，而会续期的租约永远不会让它拿到：请把这个调用移到锁外',
  },
  writeInCleanUp: {
    en: 'this write is clean-up, or may run after the release, so a check could throw in the wrong place: make it a guarded write',
    zh: '这次写入属于清理代码，或可能在释放锁之后执行，在那里检查可能会错误地抛出异常：请改用带条件的写入',
  },
  writeInExpression: {
    en: 'no check fits between this write and the `await` beside it: give the write a statement of its own',
    zh: '这次写入与它旁边的 `await` 之间放不下检查：请把写入改成单独的语句',
  },
  writeOutOfReach: {
    en: 'the lease cannot get to this write unless a shared signature changes: pass the lease there, or make it a guarded write',
    zh: '不改动共用的函数签名，租约就传不到这次写入：请把租约传过去，或改用带条件的写入',
  },
  writesAfterLoss: {
    en: 'this write could still follow a lost lease: make it a guarded write',
    zh: '租约丢失后这次写入仍可能执行：请改用带条件的写入',
  },
} satisfies Texts<string>;

/** What behaves differently after the fix. Each is said only if the edits make it so. */
export const RENEWAL_CHANGES = {
  expiryFirst: {
    en: 'This step sets the key and its TTL in one command; the renewal is a later fix',
    zh: '这一步先用一条命令同时设置键和 TTL；续期是后续的修复',
  },
  exposesToken: {
    en: "The lock's handle gains a property with its token",
    zh: '锁的句柄会新增一个保存令牌的属性',
  },
  keepsLease: { en: 'The lease is renewed during the work', zh: '工作期间会自动续期' },
  limitsHold: {
    en: 'The renewal ends at `maxHoldMs`, so work that hangs keeps the lock until then, and not just for one TTL',
    zh: '续期在达到 `maxHoldMs` 时结束，因此卡住的工作会持锁到那时，而不再只是一个 TTL',
  },
  stopsWrites: {
    en: 'Once the lease is lost, the work throws LeaseLostError at its next check',
    zh: '租约丢失后，工作会在下一次检查处抛出 LeaseLostError',
  },
  tokenFirst: {
    en: 'This step gives the lock a token; the renewal is the next fix',
    zh: '这一步先给锁加上令牌；续期是下一个修复',
  },
  uncheckedWrite: {
    en: 'A lost lease does not stop every write, so a finding stays',
    zh: '租约丢失并不能阻止所有写入，因此仍会留下一条问题报告',
  },
} satisfies Texts<string>;
