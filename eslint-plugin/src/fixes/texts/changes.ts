/** What an unsafe fix changes, or leaves to a review. */
import type { Text, Texts } from '../../support/text.ts';
import { LUA_NOTES } from './lua-notes.ts';
import { COMMAND_CHANGES } from './commands.ts';
import { EFFECT_CHANGES } from './effects.ts';
import { LONE_ACQUIRE_CHANGES } from './lone-acquire.ts';
import { RENEWAL_CHANGES } from './renewal.ts';
import { TEST_CHANGES } from './tests.ts';
import { PREMISE_DOUBTS } from './premises.ts';

export const CHANGES = {
  ...PREMISE_DOUBTS,
  ...COMMAND_CHANGES,
  ...EFFECT_CHANGES,
  ...LONE_ACQUIRE_CHANGES,
  ...LUA_NOTES,
  ...RENEWAL_CHANGES,
  ...TEST_CHANGES,
  addsDependency: {
    en: 'The code needs lockproof as a production dependency',
    zh: '代码需要把 lockproof 作为生产依赖',
  },
  addsFinding: {
    en: 'The fixed code gets a finding that it did not have',
    zh: '修复后的代码会出现一个原来没有的问题',
  },
  addsTtl: {
    en: 'The lock now expires, even if the work is still running',
    zh: '锁现在会过期，即使工作还没有结束',
  },
  awaitsRelease: {
    en: 'The function now waits for the release, and logs its failure',
    zh: '函数现在会等待释放完成，并在释放失败时记录日志',
  },
  logsFailedRelease: {
    en: 'A failed release is now logged, and no longer throws',
    zh: '释放失败时现在只记录日志，不再抛出错误',
  },
  skipsLostRelease: {
    en: 'A request that does not have the lock now skips the release, which used to throw',
    zh: '未持有锁的请求现在会跳过释放，而原来会抛出异常',
  },
  keepsScriptFallback: {
    en: 'This fallback for a failed script becomes a script too, so it fails on a server that refuses scripts',
    zh: '这条在脚本失败后执行的后备命令也会变成脚本，因此在禁用脚本的服务器上会失败',
  },
  setLeavesTry: {
    en: 'The SET moves out of its `try`, so the `catch` no longer gets its errors',
    zh: 'SET 被移到 `try` 之外，`catch` 不再能捕获它的错误',
  },
  setComesFirst: {
    en: 'The SET moves up to the check: a refused request now computes its arguments too, and any code that stood between the two runs under the lock',
    zh: 'SET 被提前到检查的位置：被拒绝的请求也会计算它的参数，原来位于两者之间的代码会在持锁时执行',
  },
  dropsCheckHelper: {
    en: 'One SET with NX replaces the check and the write, so anything else that their helpers did is skipped',
    zh: '检查和写入被一条带 NX 的 SET 取代，它们的辅助函数原来做的其他事情会被跳过',
  },
  ttlFailsAcquire: {
    en: 'The TTL is now computed and sent with the acquire, so an error in it fails the acquire',
    zh: 'TTL 现在随加锁命令一起计算和发送，它出错时加锁也会失败',
  },
  notCompared: {
    en: 'This edit is meant to change what the code does, so it was not checked for other changes',
    zh: '这处修改本来就要改变代码的行为，因此没有检查它是否还带来其他变化',
  },
  returnsOldValue: {
    en: 'The helper goes on returning its old value, which is no longer the one that it stores',
    zh: '辅助函数仍返回原来的值，而它已不是实际写入的值',
  },
  bypassKeepsLock: {
    en: "A request that skips the acquire no longer clears another holder's lock",
    zh: '跳过加锁的请求不会再清除其他持有者的锁',
  },
  deletesAllKeys: {
    en: 'The call now deletes every key, not only the first',
    zh: '这次调用会删除所有键，而不只是第一个',
  },
  extraArguments: {
    en: 'Code that could not be followed calls the helper, and must pass no further argument but the token',
    zh: '有无法追踪的代码会调用辅助函数，除令牌外它不能多传参数',
  },
  generatedFile: {
    en: 'A generated file changes, and its generator does not',
    zh: '会修改生成的文件，但不会修改生成器',
  },
  holderUpdatesValue: {
    en: 'The whole value is compared, so the command does nothing if the holder updates that value at the same time',
    zh: '比较的是整个值：如果持有者同时更新了这个值，命令将不会生效',
  },
  holdsLonger: { en: 'The lock is now held until the work ends', zh: '锁会一直持有到工作结束' },
  keepsOwnKey: {
    en: "If the key has the request's value although its SET was refused or timed out, this release no longer frees it",
    zh: '如果请求的 SET 被拒绝或超时，而键里存的却是它的值，这次释放将不再删除该键',
  },
  refusesOwner: {
    en: 'A request that finds its own value in the key is now refused',
    zh: '请求即使发现键里存的是自己的值，现在也会被拒绝',
  },
  keepsFallback: {
    en: 'This call passes no token, so the helper keeps its old command for it',
    zh: '这次调用没有传入令牌，因此辅助函数为它保留了原来的命令',
  },
  leavesOtherUndecided: {
    en: 'Another lock goes through the changed code, and could no longer be checked completely',
    zh: '另一把锁也经过被修改的代码，修复后它将无法被完整检查',
  },
  leavesUndecided: {
    en: 'The fixed lock could not be checked completely, so a race may remain without a finding',
    zh: '修复后的锁无法被完整检查，竞态可能依然存在却不再被报告',
  },
  leavesTry: {
    en: 'The catch and finally blocks no longer run when the acquire fails',
    zh: '加锁失败时不再执行 catch 和 finally',
  },
  mockNeedsEval: {
    en: 'A test mocks the client: its mock needs an `eval` that resolves to 1',
    zh: '有测试模拟了客户端：需要为它添加返回 1 的 `eval`',
  },
  newTtl: { en: 'The TTL is converted to another unit', zh: 'TTL 会换算成另一种单位' },
  otherKeyStays: {
    en: 'A call that may also get other keys now changes only a key that holds this token',
    zh: '有一处调用可能还会收到其他键，而它现在只修改保存着这个令牌的键',
  },
  idOfInstance: {
    en: "The command now spares a lock that has another id. Requests that share this id can still end each other's lock",
    zh: '这条命令不再影响 ID 不同的锁。共用这个 ID 的请求仍可能结束彼此的锁',
  },
  otherCaller: {
    en: '`{{name}}` calls this helper for another key and has no safe fix, so the finding stays for it',
    zh: '`{{name}}` 用另一个键调用这个辅助函数，且没有安全的修复，因此它的问题会继续保留',
  },
  otherRequest: {
    en: '`{{name}}` takes this key too and has no safe fix. The race ends only when all requests of a key have a token',
    zh: '`{{name}}` 也使用这个键，而它没有安全的修复。只有每个请求都有了令牌，竞态才会消除',
  },
  ownerAssumed: {
    en: 'The lock is released only if this parameter or field has the value that the acquire stored',
    zh: '只有这个参数或字段收到加锁时写入的值，锁才会被释放',
  },
  partialSearch: {
    en: 'Not all files could be searched for readers of the value',
    zh: '未能在所有文件中查找读取该值的代码',
  },
  printsWithoutRace: {
    en: 'A request that does not hold the lock gets here too, and may now log it as lost',
    zh: '未持有锁的请求也会执行到这里，它现在可能会记录锁已丢失',
  },
  releasesOnError: {
    en: 'The lock is now also released after an error or early exit',
    zh: '出错或提前退出时也会释放锁',
  },
  releasesTwice: {
    en: 'The lock is released a second time, which reports it as lost',
    zh: '这把锁会被释放两次，第二次会被报告为已丢失',
  },
  renews: {
    en: 'The lease is renewed during the work, and losing it throws',
    zh: '工作期间会自动续期，租约丢失时抛出错误',
  },
  runtimeErrors: {
    en: 'The acquire now times out, and fails with LockUnavailableError',
    zh: '加锁会有超时，失败时抛出 LockUnavailableError',
  },
  sameObject: {
    en: 'Only the object that acquired the lock can release it',
    zh: '只有加锁的对象才能释放这把锁',
  },
  showsToken: {
    en: 'A refused request that reports the value of the lock now reports a token',
    zh: '被拒绝的请求在报告锁的值时，现在报告的是令牌',
  },
  holderStopsRenewing: {
    en: 'A holder that acquires again no longer renews the lock',
    zh: '持有者再次加锁时不再续期',
  },
  standInMayIgnoreNx: {
    en: 'The client may also be this stand-in, whose `set` has to obey NX and the TTL',
    zh: '客户端也可能是这个替代对象，它的 `set` 必须遵守 NX 和 TTL',
  },
  stopsRenewal: { en: 'The timer now stops at the release', zh: '释放锁时会停止定时器' },
  suggestOnly: {
    en: 'The `fixes` setting asks for a review of every fix',
    zh: '`fixes` 设置要求人工确认每一个修复',
  },
  testExpectsDelete: {
    en: 'A test expects a call of `del`, and has to expect `eval`',
    zh: '有测试断言调用了 `del`，需要改为断言 `eval`',
  },
  testExpectsValue: {
    en: 'A test expects the old value of the lock, and has to accept any token',
    zh: '有测试断言了锁原来的值，需要改为接受任意令牌',
  },
  testsSignature: {
    en: 'A test uses the old signature and has to pass the token',
    zh: '有测试仍使用旧的函数签名，需要传入令牌',
  },
  tokenNotFollowed: {
    en: 'This call now acts only if its own request has acquired the lock, which could not be confirmed',
    zh: '这个调用现在只在所在请求自己加了锁时才生效，而这一点未能确认',
  },
  newerClient: {
    en: 'The new call needs Spring Data Redis 2.1 or later',
    zh: '新的调用需要 Spring Data Redis 2.1 或更高版本',
  },
  newSignature: {
    en: 'Callers outside this project must pass the token',
    zh: '项目之外的调用方需要传入令牌',
  },
  laterCallWithoutToken: {
    en: 'The request keeps its key, and a later call from outside this project would lack the token',
    zh: '请求结束后仍保留该键，之后来自项目之外的调用将没有令牌',
  },
  newValue: {
    en: 'The key no longer stores the value that identified its holder',
    zh: '键中不再保存原来标识持有者的值',
  },
  stopsWhenBusy: { en: 'The work no longer runs while the lock is busy', zh: '锁被占用时不再执行工作' },
  stopsWhenLost: { en: 'The work now fails when the lease is lost', zh: '租约丢失时工作会失败' },
  unresolvedCall: {
    en: 'A call that could not be resolved may reach a helper, and would have to pass the token',
    zh: '有一处无法解析的调用可能会执行辅助函数，那样它也需要传入令牌',
  },
  valueHandedOn: {
    en: 'Code that reads the value of the lock and hands it on now gets a token',
    zh: '读取锁的值并将其传出的代码，现在得到的是令牌',
  },
  uncheckedChange: {
    en: 'A command that could not be checked still deletes or renews the lock, whoever holds it',
    zh: '仍有一条无法检查的命令会删除或续期这把锁，不论持有者是谁',
  },
  unconfirmed: { en: 'This key is only likely to be a lock', zh: '尚不能确定这个键是锁' },
  unknownClient: {
    en: 'The client could not be identified and must support EVAL',
    zh: '无法识别客户端，它必须支持 EVAL',
  },
  unknownUse: {
    en: 'Code that could not be analysed also uses the key',
    zh: '还有无法分析的代码在使用这个键',
  },
} satisfies Texts<string>;

export type Change = keyof typeof CHANGES;

export const isAboutTest = (change: Change): boolean =>
  change in TEST_CHANGES || change === 'testExpectsValue';

export function describeChange({ change, name }: { change: Change; name?: string | null | undefined }): Text {
  const fill = (text: string): string => text.replace('{{name}}', () => name ?? 'function');
  return { en: fill(CHANGES[change].en), zh: fill(CHANGES[change].zh) };
}
