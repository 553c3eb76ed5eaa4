/** The reasons for declining a fix. */
import type { Texts } from '../../support/text.ts';
import { COMMAND_REASONS } from './commands.ts';
import { RENEWAL_REASONS } from './renewal.ts';

/** Each is read after "because". */
export const REASONS = {
  ...COMMAND_REASONS,
  ...RENEWAL_REASONS,
  answersCallback: {
    en: 'one of its replies goes to a callback: await the command instead',
    zh: '有一条命令的结果交给了回调函数：请改为 await 这条命令',
  },
  blindRelease: { en: 'the release has to compare a token first', zh: '要先让释放锁的命令比较令牌' },
  calledByName: {
    en: 'a method of the lock is called by its name in a string, so no caller can pass it a token: keep the token on the object of the job',
    zh: '锁的一个方法是通过字符串中的名称调用的，调用方无法传入令牌：请把令牌保存在任务自己的对象上',
  },
  callersDeadline: {
    en: 'another caller may rely on the deadline of its context',
    zh: '其他调用方可能依赖它传入的 context 的时限',
  },
  callersToken: {
    en: 'the callers have to pass the token: give the release the random token that its acquire stored, and save that with the record if a later request releases',
    zh: '令牌要由调用它的代码传入：请把加锁时存入的那个随机令牌传给释放；如果由之后的请求释放，请把它随记录一起保存',
  },
  cannotAwait: {
    en: 'the call cannot be awaited where it stands: move it into an async function, and make it return its promise',
    zh: '这次调用所在的位置无法等待它：请把它移到 async 函数中，并让它返回自己的 Promise',
  },
  checkApart: {
    en: 'the check and its command cannot be merged as they stand: replace both by one atomic command',
    zh: '检查和命令按现在的写法无法合并：请把两者换成一条原子命令',
  },
  commitApart: {
    en: 'the release and the commit cannot swap places: move the release after the end of the transaction',
    zh: '释放锁和提交无法直接对调：请把释放锁移到事务结束之后',
  },
  computedClient: {
    en: 'the optional client would be looked up twice: store it in a constant first',
    zh: '可能为空的客户端会被获取两次：请先把它存入一个常量',
  },
  convertedValue: {
    en: 'a wrapper builds or parses the stored value: store and read the lock through the client itself',
    zh: '封装函数会构造或解析存入的值：请直接用客户端写入和读取这把锁',
  },
  declaredAgain: {
    en: 'a helper is also declared by a type, an overload or a decorator: add the token parameter there too',
    zh: '辅助函数另有类型、重载或装饰器声明：请在那里也加上令牌参数',
  },
  defectRemains: {
    en: 'the lock would have a finding even with the fix',
    zh: '即使修复之后，这把锁仍有问题',
  },
  deferredOperand: {
    en: 'an operand of the deferred call changes later: copy it to a variable first',
    zh: 'defer 调用的参数之后还会改变：请先把它复制到变量里',
  },
  disabled: { en: 'the `fixes` setting is `none`', zh: '`fixes` 设置为 `none`' },
  dropsComment: {
    en: 'a fix would remove a comment: move the comment above the acquire',
    zh: '自动修复会删掉一条注释：请把这条注释移到加锁之前',
  },
  expiryApart: {
    en: 'the EXPIRE does not directly follow the acquire: pass the TTL to the acquire, and remove the EXPIRE',
    zh: 'EXPIRE 没有紧跟在加锁之后：请把 TTL 传给加锁命令，再删掉 EXPIRE',
  },
  extraArgument: {
    en: 'a call passes more arguments than the helper declares: remove them, so that none is taken for the token',
    zh: '有一处调用传入的参数多于辅助函数声明的参数：请删掉多余的参数，以免被当作令牌',
  },
  foreignContract: {
    en: "a package's type declares the lock's methods, and that package would pass no token: make one object for each acquire, and keep a random token in it",
    zh: '锁的方法由某个包的类型声明，而那个包不会传入令牌：请为每次加锁创建一个对象，并把随机令牌保存在其中',
  },
  ownerSwitch: {
    en: 'this argument lets a caller skip the owner check: move that case to a function such as `forceRelease`',
    zh: '调用方可以通过这个参数跳过持有者检查：请把这种情况移到 `forceRelease` 这样的函数里',
  },
  scriptDialect: {
    en: 'a script call does not list its keys and arguments as the installed library expects: correct it by hand',
    zh: '有一处脚本调用没有按已安装的库所要求的写法列出键和参数：请手动改正它',
  },
  tokenAsKey: {
    en: 'the release is given the token in place of the key: pass it what the acquire was given',
    zh: '释放锁时本该传键的位置传入了令牌：请传入加锁时使用的那个参数',
  },
  tokenNotHandedOut: {
    en: 'the function that acquires here neither takes nor returns a token, so no caller could pass one to the release or renewal: return the token, and pass it there',
    zh: '在这里加锁的函数既不接收也不返回令牌，调用方因此无法把它传给释放或续期：请返回令牌，再传过去',
  },
  fixedSignature: {
    en: 'a helper is passed on or declared a second time, so its signature cannot change: add a second function that takes the token',
    zh: '有辅助函数被当作值传递或另有声明，不能修改它的签名：请另写一个接收令牌的函数',
  },
  helperAsValue: {
    en: 'a helper is passed on as a value: call it in an arrow function, so that it can be given the token',
    zh: '辅助函数被当作值传递：请改为在箭头函数中调用它，以便传入令牌',
  },
  failoverClient: {
    en: 'a failover client can give a lease two holders, so the runtime refuses it: take the lock through a client of one database',
    zh: '故障转移客户端可能让一份租约有两个持有者，因此运行时会拒绝它：请通过只连接一个数据库的客户端加锁',
  },
  forcedByHolder: {
    en: 'the holder asks for a forced release, which other callers may need: stop passing that flag',
    zh: '持有者要求强制释放，而其他调用方可能需要强制释放：请不要再传入该标志',
  },
  importClash: { en: 'the import that it needs cannot be added', zh: '无法添加所需的导入' },
  inPipeline: {
    en: 'one of its commands is queued in a pipeline: send that command by itself',
    zh: '有一条命令在 pipeline 里排队：请单独发送这条命令',
  },
  invalidEdit: {
    en: 'lockproof could not write valid code for this layout',
    zh: 'lockproof 无法为这种写法生成有效的代码',
  },
  jumpsOver: {
    en: 'a `goto` would jump over the new token: declare the token above it',
    zh: '`goto` 会跳过新令牌的声明：请在它之前声明令牌',
  },
  lockState: {
    en: 'a fix would change how long the lock is held: compare the token in the command itself, and change neither its place nor any TTL',
    zh: '自动修复会改变持锁时间：请在命令本身中比较令牌，不要改变它的位置，也不要改变任何 TTL',
  },
  nameTaken: {
    en: 'the names for the token are in use: rename one of those variables',
    zh: '令牌可用的名称都已被占用：请重命名其中一个变量',
  },
  newValue: {
    en: 'the renewal stores a new value: keep the token as the value, and store that data under another key',
    zh: '续期时会写入新的值：请让值保持为令牌，把那些数据存到另一个键',
  },
  noCommonScope: {
    en: 'the acquire and its release share no block that could hold a token: declare the token where both can read it',
    zh: '加锁和释放锁没有共同的代码块来保存令牌：请在两者都能读到的地方声明令牌',
  },
  noFixer: {
    en: 'lockproof has no automatic fix for it',
    zh: 'lockproof 对它没有自动修复',
  },
  noRequest: {
    en: 'no function that acquires the lock leads to this command: store the token with the job, and pass it here',
    zh: '没有任何加锁的函数会执行到这条命令：请把令牌随任务保存，再传到这里',
  },
  notAwaited: { en: 'the call has to be awaited first', zh: '要先用 await 等待这次调用' },
  notReported: {
    en: 'the finding is no longer reported',
    zh: '这个问题已不再被报告',
  },
  notUtf8: {
    en: 'the file is not UTF-8, so a fix could damage it: save it as UTF-8',
    zh: '文件不是 UTF-8 编码，自动修复可能损坏它：请将它另存为 UTF-8',
  },
  onTimer: {
    en: 'an error thrown in a timer would not reach the work: set a flag there, and test it before each step of the work',
    zh: '定时器里抛出的错误无法传给业务代码：请在那里设置标志，并在工作的每一步之前检查它',
  },
  optionalToken: {
    en: 'this command runs only if no token is passed: make the token required, and remove this branch',
    zh: '这条命令只在没有传入令牌时执行：请把令牌改为必填，并删掉这个分支',
  },
  customClient: {
    en: 'a client has a setting that changes values or replies: call a script that compares the token, in the form that this setting needs',
    zh: '有客户端的设置会改变值或返回值：请按该设置自行编写脚本调用',
  },
  skipsKeyPrefix: {
    en: "`sendCommand` does not add the client's `keyPrefix`, so another method would name another key: change the command by hand, and keep it in `sendCommand`",
    zh: '`sendCommand` 不会加上客户端的 `keyPrefix`，改用其他方法会操作另一个键：请手动修改这条命令，并继续通过 `sendCommand` 发送',
  },
  otherClient: {
    en: 'the client is unknown or not supported: send the command through a Redis client that has `eval`',
    zh: '无法识别或不支持这个客户端：请改用支持 `eval` 的 Redis 客户端发送这条命令',
  },
  otherCommand: {
    en: "lockproof can't rewrite one of its commands: replace it by a script that compares the token",
    zh: 'lockproof 不会改写其中的一条命令：请把它换成比较令牌的脚本',
  },
  otherFiles: { en: 'other files have to change too', zh: '其他文件也要一起修改' },
  otherImplementation: {
    en: 'a call of a helper may also run another implementation: add the token parameter there too',
    zh: '对辅助函数的调用也可能执行另一个实现：请在那里也加上令牌参数',
  },
  otherReleaser: {
    en: 'code that does not acquire the lock calls its helper too, and has no token to pass: save the token with the record or the job, or return it to the client, and pass it here',
    zh: '没有加锁的代码也调用了它的辅助函数，没有令牌可传：请把令牌随记录或任务一起保存，或把它返回给客户端，再传到这里',
  },
  outOfScope: { en: 'a value is not available where the fix needs it', zh: '修复所需的值在该处还不可用' },
  outsideClass: {
    en: 'the script needs a helper method, and this command is not in a class',
    zh: '脚本需要一个辅助方法，而这条命令不在类里',
  },
  ownerParameter: {
    en: "the release's parameter for the owner cannot take a token: make it a string that every caller passes",
    zh: '释放函数中表示持有者的参数无法接收令牌：请把它改成字符串，并让每个调用方都传入',
  },
  ownerRead: {
    en: 'other code reads the value of the lock: make that code accept a token, or give it a key of its own',
    zh: '其他代码会读取锁的值：请让那段代码接受令牌，或改用单独的键',
  },
  noMemory: {
    en: 'there is not enough memory to verify a fix in so large a file: run `lockproof check` with a higher --max-old-space-size in NODE_OPTIONS',
    zh: '文件太大，内存不足以验证修复：请在 NODE_OPTIONS 中调大 --max-old-space-size 后运行 `lockproof check`',
  },
  planFailed: {
    en: 'planning the fix failed',
    zh: '生成修复时出错',
  },
  tooManySteps: {
    en: 'the lock has too many callers and paths to check a fix on all of them',
    zh: '这把锁的调用方和路径太多，无法逐一检查修复',
  },
  tooManyLocks: {
    en: 'the file has more than 200 locks: split it into smaller files',
    zh: '这个文件里的锁超过了 200 把：请把它拆成较小的文件',
  },
  tooManyAcquires: {
    en: 'more than 50 commands in the file acquire this key: let them share a helper',
    zh: '这个文件里对这个键加锁的命令超过了 50 条：请让它们共用一个辅助函数',
  },
  tooManyLocksInFunction: {
    en: 'the function has more than 16 locks: split it into smaller functions',
    zh: '这个函数里的锁超过了 16 把：请把它拆成较小的函数',
  },
  refusesOwner: {
    en: 'the owner may acquire again, and would then be refused: after a refusal, go on only if the key has this owner',
    zh: '持有者可能再次加锁，修复后它会被拒绝：加锁失败后，仅当键里存的是这个持有者时才继续',
  },
  releasedAgainAtEnd: {
    en: 'the request releases again when its response ends, which would be reported as a lost lock: release in that listener only',
    zh: '请求在响应结束时会再释放一次，这会被报告为锁已丢失：请只在那个监听器里释放',
  },
  releaseNotInFinally: {
    en: 'a renewing lease needs one release, in a `finally` that always runs: move this code into the `try`, or the release into its `finally`',
    zh: '会续期的租约需要在一定会执行的 `finally` 里释放：请把这段代码移进 `try`，或把释放移进它的 `finally`',
  },
  replyPassedOn: {
    en: 'the reply of a command is used for more than a test: only test it there',
    zh: '有一条命令的返回值不只用于条件判断：请在那里只把它用于判断',
  },
  sentElsewhere: {
    en: 'another function sends one of its commands: call the client directly there',
    zh: '有一条命令由另一个函数发送：请在那里直接调用客户端',
  },
  severalKeys: {
    en: 'one of its commands acts on several keys: give the lock a command of its own',
    zh: '有一条命令涉及多个键：请为锁单独发送一条命令',
  },
  sharedLine: {
    en: 'a statement shares its line with other code: give it a line and a block of its own',
    zh: '有一条语句与其他代码同行：请让它单独占一行，并放进自己的代码块',
  },
  sharedState: {
    en: 'the token is kept where the next acquire of this process overwrites it: return it from the acquire, and pass it to the release',
    zh: '令牌保存在共享状态里，会被本进程的下一次加锁覆盖：请从加锁函数返回令牌，再传给释放',
  },
  sharesToken: {
    en: 'two requests would still share a token: make a new one for each acquire',
    zh: '两个请求仍会共用令牌：请在每次加锁时生成新令牌',
  },
  shutdownRelease: {
    en: 'a shutdown hook releases the lock too: keep the tokens of the held locks where it can read them',
    zh: '关闭钩子也会释放这把锁：请把已持有的锁的令牌保存在它能读取的地方',
  },
  skipsCleanUp: {
    en: 'an error for the lost lock would skip the code after the release',
    zh: '锁丢失时报错会跳过释放之后的代码',
  },
  sideEffect: {
    en: 'computing the value may have side effects, so it has to go into a variable first',
    zh: '计算这个值可能有副作用，要先把它存入变量',
  },
  spreadArguments: {
    en: 'a call spreads its arguments: write them out, so that the token can follow',
    zh: '有一处调用使用了展开参数：请逐个写出参数，以便加上令牌',
  },
  takenMethod: {
    en: "one of its commands is promisified or bound: call the client's own method that returns a promise",
    zh: '有一条命令经过了 promisify 或 bind：请直接调用客户端返回 Promise 的方法',
  },
  takenUnknown: {
    en: 'the release has to know whether the lock was acquired: release only where the acquire has succeeded',
    zh: '释放时要先知道有没有拿到锁：请只在加锁成功的分支里释放',
  },
  tooLarge: { en: 'the lock has too many uses to follow', zh: '这把锁的用法太多，无法全部追踪' },
  twoEncodings: {
    en: 'two clients write and compare the token, and may encode it differently: send both commands through one client',
    zh: '令牌由两个客户端分别写入和比较，它们的编码方式可能不同：请用同一个客户端发送这两条命令',
  },
  unknownDuration: { en: 'only you know how long the work may take', zh: '工作最长要多久，只有你知道' },
  unknownUse: {
    en: 'the key is used in a way that could not be analysed: check that this code neither reads nor writes its value',
    zh: '这个键有一处用法无法分析：请确认那段代码既不读也不写它的值',
  },
  unmatchedRelease: {
    en: 'its function acquires the lock too, but this command does not plainly follow a successful acquire: pass it the token of the acquire that it belongs to',
    zh: '所在函数也会加锁，但这条命令并非明确地跟在一次成功的加锁之后：请把对应那次加锁的令牌传给它',
  },
  unresolvedCall: {
    en: "a call may or may not reach a helper: declare its receiver's type, or pass the token there",
    zh: '无法确定一处调用是否会执行辅助函数：请声明其接收对象的类型，或在那里传入令牌',
  },
  unusedVariable: {
    en: 'a variable would become unused, which Go rejects: remove it together with the old value',
    zh: '有变量会变成未使用，Go 不允许这样：请连同旧值一起删掉它',
  },
  valueLeftOver: {
    en: 'the fix stores a token of its own, so this value would be left unused: store a random token instead',
    zh: '修复会存入自己的令牌，这个值将不再被使用：请改为存入随机令牌',
  },
  valueOverwritten: {
    en: 'other code overwrites the value of the lock: store that data under another key',
    zh: '其他代码会覆盖锁的值：请把那些数据存到另一个键',
  },
  valueType: {
    en: 'the value of the lock has to be a string first',
    zh: '要先把锁的值改为字符串',
  },
  whenBusy: { en: 'only you know what to do while the lock is busy', zh: '锁被占用时该怎么做，只有你知道' },
  whichKey: {
    en: 'only you know which requests must exclude each other',
    zh: '哪些请求需要互斥，只有你知道',
  },
  wholeLock: {
    en: 'all code that acquires or releases this lock has to change together',
    zh: '加锁和释放锁的代码要一起改',
  },
  withoutNx: { en: 'the acquire has to use NX first', zh: '要先让加锁命令使用 NX' },
  workNotInTry: {
    en: 'the work cannot be wrapped as it stands',
    zh: '业务代码按现在的写法无法自动包裹',
  },
  yourData: { en: 'the right condition depends on your data', zh: '合适的条件取决于你的数据' },
} satisfies Texts<string>;

export type Reason = keyof typeof REASONS;
