/** The texts of the steps, and the summaries of the repair of a lock's commands. */
import type { Texts } from '../../support/text.ts';

export const COMMAND_SUMMARIES = {
  atomicAcquire: {
    en: 'acquire with one SET that has NX and a TTL',
    zh: '用一条带 NX 和 TTL 的 SET 加锁',
  },
  newToken: {
    en: 'store a new random token at each acquire, and change the key only while it holds that token',
    zh: '每次加锁都存入新的随机令牌，只在键仍保存着该令牌时才改动它',
  },
  compareToken: {
    en: 'compare the stored token and change the key in one atomic step',
    zh: '在一个原子操作里比较已存入的令牌并改动键',
  },
  savedToken: {
    en: 'save a random token with the record or the job, and compare it when a later request releases the lock',
    zh: '把随机令牌随记录或任务一起保存，后续请求释放锁时再比较它',
  },
  compareOwnerId: {
    en: "compare the stored owner's id and change the key in one atomic step",
    zh: '在一个原子操作里比较已存入的持有者 id 并改动键',
  },
  newLeaderId: {
    en: 'give each process one random id, and change the key only while it holds that id',
    zh: '给每个进程一个随机 id，只在键仍保存着该 id 时才改动它',
  },
  compareLeaderId: {
    en: 'compare the id of this process and change the key in one atomic step',
    zh: '在一个原子操作里比较本进程的 id 并改动键',
  },
} satisfies Texts<string>;

export const STEPS = {
  changeStore: {
    en: 'These commands go to a store that is not known to have NX or `eval`. If a Redis client is behind it, send all commands of this lock through that client. Otherwise the store needs a conditional write with a TTL for the acquire, and an atomic compare for each release and renewal.',
    zh: '无法确定接收这些命令的存储是否支持 NX 和 `eval`。如果它背后有 Redis 客户端，请改用该客户端发送这把锁的所有命令。否则，该存储需要为加锁提供带 TTL 的条件写入，并为每次释放和续期提供原子比较。',
  },
  useMutex: {
    en: 'If it lacks those, put each check and its change under one mutex that all processes share. The analysis does not see that mutex, so then write this above each reported line.',
    zh: '如果它没有这些能力，请把每次检查连同随后的改动放到所有进程共用的同一个互斥锁下。分析看不到这个互斥锁，因此还要在每个被报告的行上方写这条注释。',
  },

  createToken: { en: 'Create a token, above this line.', zh: '在这一行上方生成一个令牌。' },
  createFirst: { en: 'Create a token at the start of this function.', zh: '在这个函数的开头生成一个令牌。' },
  storeToken: { en: 'Store `{{owner}}` as the value.', zh: '把 `{{owner}}` 作为值存入。' },

  storeUnique: {
    en: 'The value that is stored here has to be new for each acquire, so give it a random part. If a caller supplies the value, add that part in the caller, whose release has to pass the same value.',
    zh: '这里存入的值必须每次加锁都不同，因此请给它加上随机部分。如果值由调用方提供，请在调用方加上这一部分，释放时也必须传入同一个值。',
  },
  storeId: {
    en: 'The value that is stored here has to differ between all candidates, so give it a random part, once for each candidate. If two requests of one process can compete for the key, each acquire needs its own value. If another process releases the key, send the value along with the job.',
    zh: '这里存入的值必须因候选者而异，因此请给它加上随机部分，每个候选者生成一次。如果同一进程内的两个请求会争用这个键，则每次加锁都需要单独的值。如果键由其他进程释放，请把这个值随任务一起传过去。',
  },
  addField: {
    en: 'Keep the fields of the record, and add one for that part.',
    zh: '请保留记录的现有字段，另加一个字段存放这一部分。',
  },
  keepPrefix: {
    en: 'Other code reads this value, so keep it as a prefix: store it with a separator and the random part after it.',
    zh: '其他代码会读取这个值，因此请把它保留为前缀：在它后面加上分隔符和随机部分再存入。',
  },
  compareWhole: {
    en: "This code depends on the owner. A release, a renewal and a test whether the lock is one's own have to compare the whole new value, and any other test only the prefix.",
    zh: '这些代码依赖持有者。释放、续期和判断锁是否属于自己时必须比较完整的新值，其他判断只比较前缀。',
  },
  readPrefix: {
    en: 'This code shows or uses the value, so give it only the prefix.',
    zh: '这些代码会显示或使用该值，因此只应把前缀交给它们。',
  },

  replaceAcquire: { en: 'Replace the acquire.', zh: '替换加锁命令。' },
  acquireAtOnce: {
    en: "Acquire with one SET that has NX and a TTL which is longer than the work. It answers 'OK' or null.",
    zh: "用一条带 NX 的 SET 加锁，TTL 要长于工作所需的时间。它返回 'OK' 或 null。",
  },
  replaceTest: { en: 'Replace the test of its reply.', zh: '替换对它的返回值的判断。' },
  stopIfRefused: {
    en: 'An empty reply means that the lock is busy: the request has to stop then.',
    zh: '返回值为空说明锁被占用：这时请求必须终止。',
  },
  refuseAsCheck: {
    en: 'Do there what the check above does when it finds the key.',
    zh: '请在那里执行上方的检查发现键已存在时的处理。',
  },
  handleRefusal: {
    en: 'The acquire has never been refused until now. These callers will get its answer for a busy lock, such as null, false or an error, so let each handle that. One that needs the result of the work has to wait and try again.',
    zh: '这次加锁以前从不会被拒绝。这些调用方今后会在锁被占用时得到 null、false 或错误之类的结果，请让它们逐一处理。需要工作结果的调用方必须等待后重试。',
  },
  splitHeartbeat: {
    en: 'This SET is both the acquire and the heartbeat, so with NX it would refuse its own holder. Let it only acquire: with NX, a TTL and a new token. Await it once before the work, and stop or wait if it is refused. Release in a `finally` that also ends the heartbeat.',
    zh: '这条 SET 既是加锁又是心跳，加上 NX 后会拒绝持有者自己。请让它只负责加锁：带上 NX、TTL 和新的令牌。在工作之前等待它执行一次，被拒绝时终止或等待。在 `finally` 里释放，并同时结束心跳。',
  },
  renewInHeartbeat: {
    en: 'Here, renew by a script that compares the token. If that fails, abort a signal, and call its `throwIfAborted()` in the work, before the first write.',
    zh: '在这里改用比较令牌的脚本续期。续期失败时触发一个信号，并在工作代码第一次写入之前调用它的 `throwIfAborted()`。',
  },
  dropExpire: {
    en: 'Remove the separate EXPIRE, but keep any code that waits for it.',
    zh: '删掉单独的 EXPIRE，但保留等它完成后才执行的代码。',
  },

  replaceRelease: { en: 'Replace the release.', zh: '替换释放命令。' },
  replaceRenewal: { en: 'Replace the renewal.', zh: '替换续期命令。' },
  compareOwner: {
    en: 'This command may act only while the key has the value that its own acquire has stored.',
    zh: '只有键仍保存着自己加锁时存入的值，这条命令才可以生效。',
  },
  compareRead: {
    en: 'Keep the check. Where it has passed, this command may act only while the key still has the whole text that the check has read or stored.',
    zh: '请保留这项检查。检查通过后，只有键仍保存着这项检查读到或存入的完整文本，这条命令才可以生效。',
  },
  byScript: {
    en: 'Compare and act in one script, and test its reply.',
    zh: '请在同一段脚本里完成比较和操作，并检查它的返回值。',
  },
  byTransaction: {
    en: 'Compare under WATCH, act in a transaction, and test its reply.',
    zh: '请在 WATCH 之下比较，在事务里操作，并检查事务的返回值。',
  },
  leaveWrapper: {
    en: 'The function that is called here serves other keys too, so leave it as it is. Use the client or a new function, and keep any prefix or encoding that it adds.',
    zh: '这里调用的函数也服务于其他键，请不要改动它。请改用客户端或新增的函数，并保留它添加的前缀或编码。',
  },
  leaveOtherKeys: {
    en: 'Delete the keys that are not locks first, with a DEL of their own.',
    zh: '请先用单独的 DEL 删除不是锁的那些键。',
  },
  stopWork: {
    en: 'A failed renewal means that the lock is lost: stop the work there, or tell the caller.',
    zh: '续期失败说明锁已丢失：请在那里停止工作，或告知调用方。',
  },
  stepDown: {
    en: 'A failed renewal means that another process may lead: stop there all that only the leader does.',
    zh: '续期失败说明其他进程可能已成为主节点：请在那里停止所有只有主节点才做的工作。',
  },
  dropFallback: {
    en: 'Remove this branch, which runs without a token, and make the token required.',
    zh: '删掉这个没有令牌时执行的分支，并把令牌改为必填。',
  },
  dropDefault: { en: 'Make it required in the acquire too.', zh: '加锁函数的令牌也要改为必填。' },

  passToken: {
    en: "This code needs the acquire's token. Pass it from the request that acquired the lock, and not through a field that requests share. If other code finishes the work, send it along with the job. Code that never holds the lock must not release it.",
    zh: '这些代码需要加锁时的令牌。请由拿到锁的请求把它传过来，不要经过多个请求共用的字段。如果工作由其他代码收尾，请把它随任务一起传过去。从不持有这把锁的代码不应释放它。',
  },
  saveToken: {
    en: "This code has to pass the token. Save it with this attempt (the payment, the session or the job), or return it to the client: a new token never matches, and one that is looked up by the resource may be the next holder's. A schema needs a field for it, and records from before this change have none, so their holds wait for the TTL.",
    zh: '这些代码必须传入令牌。请把令牌随本次操作（这笔支付、这个会话或这个任务）一起保存，或返回给客户端：新生成的令牌永远不会匹配，而按资源查到的令牌可能属于下一个持有者。schema 需要为它增加字段；改动之前的记录没有令牌，它们的占位要等 TTL 到期。',
  },
  passOwnerId: {
    en: 'This code has to pass the id of the owner whose lock it releases. A job or an administrator takes that id from your own record of it, and not from Redis.',
    zh: '这些代码必须传入它所释放的那把锁的持有者 id。定时任务或管理员应从你自己的业务记录中取得该 id，而不是从 Redis 读取。',
  },
  dropSlot: {
    en: 'Remove the field or map that has kept the token, and any test of it before the release.',
    zh: '删掉原来保存令牌的字段或 Map，以及释放之前对它的判断。',
  },
  skipRelease: {
    en: 'A request that has not acquired the lock must not reach this release. After a refusal, return or throw before the block that releases.',
    zh: '没有拿到锁的请求不能执行到这次释放。加锁被拒绝后，请在进入负责释放的代码块之前返回或抛出异常。',
  },
  changeOthers: {
    en: 'These commands compare no owner either. Change them too, unless they are meant for any holder.',
    zh: '这些命令同样没有比较持有者。除非它们有意作用于任何持有者，否则也请一并修改。',
  },
  findOthers: {
    en: 'Search for other releases and renewals of this key, as in a `catch`, and change them too. If the value changes, search for its readers as well. Only those that the analysis reached are listed.',
    zh: '请搜索这个键的其他释放和续期（例如 `catch` 里的），并同样修改。如果锁的值有变化，还要搜索读取它的代码。这里只列出了分析执行到的位置。',
  },
  moveData: {
    en: "This code writes to the lock's key too. Let it store the same value, or move its data to a key of its own.",
    zh: '这些代码也会写入锁的键。请让它们存入相同的值，或者把数据移到单独的键。',
  },

  testReply: { en: 'Test the reply, and throw or return.', zh: '检查返回值，然后抛出异常或返回。' },
  stopBeforeWork: {
    en: 'Throw or return before a refused request gets to the work: where the result shows the refusal, or after the last retry.',
    zh: '在加锁失败的请求执行到业务之前抛出异常或返回：写在结果表明加锁被拒绝的分支里，或最后一次重试之后。',
  },
  waitAndRead: {
    en: 'If the lock only keeps several requests from filling one cache entry, let a refused request wait, read the cache again and retry instead.',
    zh: '如果这把锁只是为了避免多个请求填充同一个缓存项，请改为让被拒绝的请求等待、重新读取缓存并重试。',
  },
  rethrow: {
    en: 'This handler catches the refusal, and the request goes on without the lock. Throw the error again there, and run no work in it.',
    zh: '这段异常处理捕获了加锁被拒绝的错误，请求于是在没有锁的情况下继续执行。请在那里重新抛出该错误，并且不要在其中执行业务。',
  },
  guardWork: {
    en: 'Start this block directly after the check of the acquire, and move all the work to `…`.',
    zh: '在检查加锁结果之后立即进入这个代码块，并把全部工作移到 `…` 处。',
  },
  guardInWords: {
    en: 'Directly after the acquire has succeeded, put the release in a `finally` around all the work, or in a `defer`.',
    zh: '加锁成功后，立即用 `finally` 包住全部工作并在其中释放，或者用 `defer` 释放。',
  },
  guardAfterRetries: {
    en: 'After this loop of attempts, stop unless one has succeeded. Then put the release in a `finally` around all the work.',
    zh: '在这个重试循环之后，没有加锁成功就终止。然后用 `finally` 包住全部工作，并在其中释放。',
  },
  releaseInCatch: {
    en: 'Catch the errors of this call, and of the others that run before the lock is handed on. Release there, and rethrow.',
    zh: '捕获这次调用的错误，以及在锁被移交之前执行的其他调用的错误。在那里释放锁，然后重新抛出。',
  },
  releaseBeforeExit: { en: 'Release before this exit.', zh: '从这里退出之前先释放锁。' },
  unlessKept: {
    en: 'If this path is meant to keep the lock, leave its code as it is, and write this above the line instead.',
    zh: '如果这条路径有意保留锁，请保持它的代码不变，改为在这一行上方写这条注释。',
  },
  splitForced: {
    en: 'With `{{name}}`, a caller can skip the owner check. Move that case to a function whose name says so, such as `forceRelease`, where it keeps its plain DEL. Then check again.',
    zh: '调用方可以通过 `{{name}}` 跳过持有者检查。请把这种情况移到名称能表明用途的函数里，例如 `forceRelease`，并在那里保留普通的 DEL。然后重新检查。',
  },
  passLossThrough: {
    en: 'This `catch` would swallow that error, and the work would go on. Rethrow it here, or leave the function instead of throwing.',
    zh: '这个 `catch` 会吞掉该错误，工作仍会继续。请在这里重新抛出它，或者不抛错误而直接退出函数。',
  },
  removeReleases: {
    en: 'Remove the releases that this replaces. If a path is meant to keep the lock, leave its code as it is, and write this above its reported line instead.',
    zh: '删掉被它取代的那些释放。如果某条路径有意保留锁，请保持它的代码不变，改为在被报告的行上方写这条注释。',
  },
  wrapTransaction: {
    en: 'Move the whole transaction to `…`, and remove the release inside it.',
    zh: '把整个事务移到 `…` 处，并删掉事务内部的释放。',
  },
  moveTransaction: {
    en: 'Acquire before the transaction starts, and release in a `finally` after its commit. If a decorator starts it, move the work and the decorator to a new method, and call that under the lock. If the transaction takes several locks, collect their keys and tokens, skip the acquire of a key that the request holds already, and release them all at the end.',
    zh: '在事务开始之前加锁，提交之后在 `finally` 里释放。如果事务由装饰器开启，请把工作和装饰器移到新方法里，并在持锁期间调用它。如果事务要拿多把锁，请收集它们的键和令牌，本请求已持有的键不再加锁，最后一并释放。',
  },
  testRenewal: { en: 'Test the reply of the renewal.', zh: '检查续期的返回值。' },
  createSignal: {
    en: 'Above this line, create a signal that the renewal and the work can both reach.',
    zh: '在这一行上方创建一个信号，续期代码和工作代码都要能访问它。',
  },
  abortSignal: {
    en: 'Abort it when a renewal fails, and wherever else the renewing code finds the lock gone or catches an error.',
    zh: '续期失败时触发它；续期代码在其他地方发现锁已不在或捕获到错误时，也都要触发它。',
  },
  testSignal: {
    en: 'In the work, call `{{call}}` before the first write that cannot be undone. A later test would leave the work half done.',
    zh: '在工作代码里，在第一次无法撤销的写入之前调用 `{{call}}`。在那之后检查会让工作只完成一半。',
  },
  useWithLock: {
    en: 'Replace the acquire and the release by `withLock` of the lockproof package, and move the work to `…`. It throws `LockBusyError` while the lock is busy.',
    zh: '用 lockproof 包的 `withLock` 取代加锁和释放，并把工作移到 `…` 处。锁被占用时，它会抛出 `LockBusyError`。',
  },
  checkLease: {
    en: 'Call `{{call}}` just before the first write.',
    zh: '在紧挨着第一次写入之前调用 `{{call}}`。',
  },

  example: {
    en: 'An example for ioredis, to adapt and not to paste:',
    zh: '下面是 ioredis 的示例，请参照修改，不要直接粘贴：',
  },
  unlessOptional: {
    en: 'If the work is meant to run without the lock, write this above the acquire instead.',
    zh: '如果有意让业务在没有锁时也执行，请改为在加锁语句上方写这条注释。',
  },
  unlessNoLock: {
    en: 'If the key is no lock, but a cooldown, a counter or a marker, write this above the call that sets it instead.',
    zh: '如果这个键不是锁，而是冷却时间、计数器或标记，请改为在写入它的调用上方写这条注释。',
  },
} satisfies Texts<string>;
