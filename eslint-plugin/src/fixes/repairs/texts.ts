/** The texts for the repair of a lock's commands. */
import type { Texts } from '../../support/text.js';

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
    en: 'save a random token with the record or the job, and compare it when a later request ends the hold',
    zh: '把随机令牌随记录或任务一起保存，后续请求结束占位时再比较它',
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

export const COMMAND_STEPS = {
  changeStore: {
    en: 'These commands go to a store that is not known to have NX or `eval`. If a Redis client is behind it, send all commands of this lock through that client. Otherwise the store needs a conditional write with a TTL for the acquire, and an atomic compare for each release and renewal.',
    zh: '无法确定接收这些命令的存储是否支持 NX 和 `eval`。如果它背后有 Redis 客户端，请改用该客户端发送这把锁的所有命令。否则，该存储需要为加锁提供带 TTL 的条件写入，并为每次释放和续期提供原子比较。',
  },
  useMutex: {
    en: 'If it lacks those, put each check and its change under one mutex that all processes share. The analysis does not see that mutex, so then write this above each reported line.',
    zh: '如果它没有这些能力，请把每次检查连同随后的改动放到所有进程共用的同一个互斥锁下。分析看不到这个互斥锁，因此还要在每个被报告的行上方写这条注释。',
  },
  createToken: { en: 'Create a token before each acquire.', zh: '每次加锁之前生成一个令牌。' },
  createInCaller: {
    en: 'Either the caller passes it to `{{helper}}`, or that function returns it.',
    zh: '可以由调用方把它传给 `{{helper}}`，也可以由该函数返回它。',
  },
  createId: {
    en: 'Create the id once, when the process starts, in place of the present value.',
    zh: '在进程启动时生成一次 id，取代现在的值。',
  },
  addField: {
    en: 'Add it to the stored record, as the field `token`.',
    zh: '把它作为 `token` 字段加入存入的记录。',
  },
  fillField: {
    en: "Put it into the record's field `token`, in place of the present value.",
    zh: '把它放入记录的 `token` 字段，取代现在的值。',
  },
  storeInScript: {
    en: 'This script sets the key. If the key outlives the script, pass `{{owner}}` as one more argument, and store that entry of `ARGV` as the value.',
    zh: '这段脚本会写入该键。如果脚本结束后键仍然存在，请把 `{{owner}}` 作为新增的参数传入，并把 `ARGV` 中的这一项作为值存入。',
  },
  storeToken: { en: 'Store `{{owner}}` as the value.', zh: '把 `{{owner}}` 作为值存入。' },

  replaceAcquire: { en: 'Replace the acquire.', zh: '替换加锁命令。' },
  acquireInWrapper: {
    en: 'The lock goes through the wrapper `{{wrapper}}`. If a method beside it already sends NX and a TTL, call that one. Otherwise call a new copy of the wrapper, which sends this command. If that returns false, the lock is busy.',
    zh: '这把锁经过封装函数 `{{wrapper}}`。如果它旁边已有发送 NX 和 TTL 的方法，请改为调用那个方法。否则请复制一份该函数，在副本里发送这条命令，并改为调用副本。它返回 false 就表示锁被占用。',
  },
  passTtl: {
    en: 'If `{{wrapper}}` takes a TTL, it may set none when that argument is 0 or missing. Then it is enough to always pass a positive one, as in `ttl || 60`.',
    zh: '如果 `{{wrapper}}` 接收 TTL 参数，那么该参数为 0 或缺失时它可能不设置 TTL。这种情况下，只要总是传入正数即可，例如 `ttl || 60`。',
  },
  passAsValue: { en: 'Pass `{{owner}}` as the value.', zh: '把 `{{owner}}` 作为值传入。' },
  acquireInScript: {
    en: "In the script, acquire with `redis.call('set', key, token, 'NX', 'PX', ttlMs)`, and return whether it succeeded.",
    zh: "在脚本里用 `redis.call('set', key, token, 'NX', 'PX', ttlMs)` 加锁，并返回是否成功。",
  },
  dropCheck: {
    en: 'Remove the check before it. If that check lets the owner in again, renew after a refusal instead, with a script that compares the owner.',
    zh: '删掉它之前的检查。如果该检查允许持有者再次加锁，请改为在被拒绝后用比较持有者的脚本续期。',
  },
  dropExpire: { en: 'Remove the separate EXPIRE.', zh: '删掉单独的 EXPIRE。' },
  chooseTtl: {
    en: 'Choose a `ttlMs` that is longer than the work can take.',
    zh: '`ttlMs` 要大于工作可能花费的最长时间。',
  },
  refuse: {
    en: '`refuse` stands for your answer while the lock is busy.',
    zh: '`refuse` 代表锁被占用时你的处理方式。',
  },

  replaceRelease: { en: 'Replace the release.', zh: '替换释放命令。' },
  replaceRenewal: { en: 'Replace the renewal.', zh: '替换续期命令。' },
  guardInWrapper: {
    en: 'The lock goes through the wrapper `{{wrapper}}`. Give it a copy of that function which also takes a `token` and sends this command. Call the copy with `{{owner}}`.',
    zh: '这把锁经过封装函数 `{{wrapper}}`。请为它复制一份该函数，让副本多接收一个 `token`，并发送这条命令。调用副本时传入 `{{owner}}`。',
  },
  keepScript: {
    en: "If your script does more, keep it, and put this script's test before its command on the key.",
    zh: '如果你的脚本还做别的事，请保留它，并把这段脚本的判断放到它操作该键的命令之前。',
  },
  leavePipeline: {
    en: 'Take it out of its pipeline, and send it after the other commands.',
    zh: '把它移出 pipeline，在其他命令之后单独发送。',
  },
  encode: {
    en: 'The wrapper encodes what it stores, so encode the token in the same way.',
    zh: '封装函数会对存入的值编码，因此令牌也要用同样的方式编码。',
  },
  stopWork: {
    en: 'A failed renewal means that the lock is lost: stop the work there, or tell the caller.',
    zh: '续期失败说明锁已丢失：请在那里停止工作，或告知调用方。',
  },
  stepDown: {
    en: 'A failed renewal means that another process may lead: stop acting as the leader there.',
    zh: '续期失败说明其他进程可能已成为主节点：请在那里停止主节点的工作。',
  },
  keepCallback: { en: 'Keep the code of your callback at `…`.', zh: '把原回调里的代码保留在 `…` 处。' },
  dropFallback: {
    en: 'Remove this branch of `{{helper}}`, which runs without a token, and make the token required, in the acquire too.',
    zh: '删掉 `{{helper}}` 中这个没有令牌时执行的分支，并把令牌改为必填，加锁函数也一样。',
  },

  ownerIsStored: {
    en: '`{{owner}}` is the value that the acquire stored.',
    zh: '`{{owner}}` 是加锁时存入的值。',
  },
  ownerIsChecked: {
    en: '`{{owner}}` stands for the value that your check compares now. That check can then go.',
    zh: '`{{owner}}` 代表你现在的检查所比较的值。改完之后可以删掉那个检查。',
  },
  passToken: {
    en: 'Pass `{{owner}}` as an argument from the request that acquired the lock, and not through a field that requests share. If other code finishes the work, send it along with the job. Code that never holds the lock must not release it.',
    zh: '由拿到锁的请求把 `{{owner}}` 作为参数传下去，不要经过多个请求共用的字段。如果工作由其他代码收尾，请把它随任务一起传过去。从不持有这把锁的代码不应释放它。',
  },
  saveToken: {
    en: "Save the token with this attempt (the payment, the session or the job), or return it to the client: a new token never matches, and one that is looked up by the resource may be the next holder's. A schema needs a field for it, and records from before this change have none, so their holds wait for the TTL.",
    zh: '把令牌随本次操作（这笔支付、这个会话或这个任务）一起保存，或返回给客户端：新生成的令牌永远不会匹配，而按资源查到的令牌可能属于下一个持有者。schema 需要为它增加字段；改动之前的记录没有令牌，它们的占位要等 TTL 到期。',
  },
  passOwnerId: {
    en: "A request passes the id of the one whose hold it ends. A job or an administrator takes that id from the hold's record, and not from Redis.",
    zh: '请求要传入它所结束的那个占位的持有者 id。定时任务或管理员应从占位的记录中取得该 id，而不是从 Redis 读取。',
  },
  requireParameter: {
    en: 'Make it a required parameter of {{helpers}}, and update every call, listed here or not.',
    zh: '把它设为 {{helpers}} 的必填参数，并更新每一处调用，包括这里没有列出的。',
  },
  skipRelease: {
    en: 'A request that has not acquired the lock must not reach this release. After a refusal, return or throw before the block that releases.',
    zh: '没有拿到锁的请求不能执行到这次释放。加锁被拒绝后，请在进入负责释放的代码块之前返回或抛出异常。',
  },
  findOthers: {
    en: 'Search for other releases and renewals of this key, as in a `catch`, and change them too. Only those that the analysis reached are listed.',
    zh: '请搜索这个键的其他释放和续期（例如 `catch` 里的），并同样修改。这里只列出了分析执行到的位置。',
  },
  moveData: {
    en: "This code writes to the lock's key too. Let it store the same value, or move its data to a key of its own.",
    zh: '这些代码也会写入锁的键。请让它们存入相同的值，或者把数据移到单独的键。',
  },
  checkReaders: {
    en: 'This code reads the value, so make sure that it accepts a token.',
    zh: '这些代码会读取锁的值，请确认它们能接受令牌。',
  },
} satisfies Texts<string>;
