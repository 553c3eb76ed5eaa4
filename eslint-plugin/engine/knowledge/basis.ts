/** What the status of an obligation rests on: a run, an assumption, or something that could not be followed. */
import type { Node } from '../syntax.ts';
import type { Obligation } from './obligations.ts';

/** A `gap` makes the lock undecided. */
type BasisKind = 'run' | 'assumption' | 'gap';

interface BasisSpec<Kind extends BasisKind = BasisKind> {
  readonly kind: Kind;
  readonly en: string;
  readonly zh: string;
}

const run = (en: string, zh: string): BasisSpec<'run'> => ({ kind: 'run', en, zh });

/** One sentence for users. `{{call}}` stands for the call at the gap's site. */
const gap = (en: string, zh: string): BasisSpec<'gap'> => ({ kind: 'gap', en, zh });

const assumption = (en: string, zh: string): BasisSpec<'assumption'> => ({
  kind: 'assumption',
  en: `Assumed: ${en}`,
  zh: `假设：${zh}`,
});

/** Gives each row of a group the obligations that it bears on. */
function bearingOn<Rows extends Record<string, BasisSpec>>(obligations: readonly Obligation[], rows: Rows) {
  type Group = { readonly [Name in keyof Rows]: Rows[Name] & { readonly obligations: typeof obligations } };
  const entries = Object.entries(rows).map(([name, row]) => [name, { ...row, obligations }]);
  return Object.fromEntries(entries) as Group;
}

export const BASES = {
  ...bearingOn(['excludes'], {
    refusalStops: run(
      'The work ran while the key was held, and a request that was refused the key did not start it',
      '业务在持有该键期间执行，加锁失败的请求没有执行业务',
    ),
    lateOwnerStops: run(
      'After the lock had expired and another request had taken it, the former owner did not start its work',
      '锁过期并被其他请求获取之后，原持有者没有执行业务',
    ),
    followerStops: run(
      "A process that was refused the key did none of the leader's work, also not from a timer",
      '加锁失败的进程没有执行主节点的任务，定时器触发时也没有',
    ),
    deposedStops: run(
      "After another process had taken the key, the leader's work stopped",
      '该键被其他进程获取之后，主节点的任务停止了',
    ),
    callerStops: assumption(
      'callers stop when the acquire tells them of a refusal',
      '得知加锁失败后，调用方会停止执行',
    ),
    recordDecides: assumption(
      'a read or a conditional write of the database stops a request whose lock has expired',
      '锁已经过期的请求会被数据库的读取或条件写入拦下',
    ),
    onlyCancels: assumption(
      'this request only gives the lock up, so its work does not need it',
      '这个请求只是放弃这把锁，因此它的业务不需要持有该键',
    ),
    startsInTime: assumption(
      'the job that is handed the key runs before the TTL ends',
      '接手该键的任务会在 TTL 到期之前执行',
    ),
    ownerReenters: assumption('only the owner of the lock takes it again', '只有锁的持有者才会再次加锁'),
    sideTask: assumption(
      'the task that is left running at the release needs no lock',
      '释放锁时仍在运行的任务不需要锁的保护',
    ),
    underOtherLock: assumption(
      'another lock makes the test and the write atomic',
      '另一把锁保证了检查和写入的原子性',
    ),
    refusalHandled: assumption(
      'code that was not analysed stops a refused request',
      '未经分析的代码会拦下加锁失败的请求',
    ),
    fallbackIntended: assumption(
      'a refused request is meant to work without the lock',
      '加锁失败的请求本来就可以不持锁执行',
    ),
    refusalNotFollowed: gap(
      'Cannot tell whether {{call}} stops a request that did not get the lock',
      '无法判断{{call}}是否会拦下没有拿到锁的请求',
    ),
    lossNotFollowed: gap(
      'Cannot tell whether {{call}} stops the work when the lock is lost',
      '无法判断{{call}}是否会在锁丢失后停止业务',
    ),
    orderNotFollowed: gap(
      'Cannot tell whether {{call}} waits for the work to end before the lock is released',
      '无法判断{{call}}是否会等业务结束后才释放锁',
    ),
    clearedBeforeAcquire: gap(
      'The request deletes the key before it acquires it, so it is never refused',
      '请求在加锁之前先删除了该键，因此加锁永远不会失败',
    ),
    mixinNotFollowed: gap(
      "Cannot tell whether the mixin's base class acquires the lock again in {{call}}",
      '无法判断 mixin 的基类是否会在{{call}}中再次加锁',
    ),
    failureIgnored: gap(
      'If Redis fails, the caller ignores the result of this acquire and works without the lock',
      'Redis 出错时，调用方会忽略这次加锁的结果，不持锁继续执行',
    ),
    refusalOnlyLogged: gap(
      'A request that did not get the lock logs that and works anyway, which may be intended',
      '没有拿到锁的请求只记录日志就继续执行，这可能是有意为之',
    ),
    refusalNotTested: gap(
      'Nothing tests the result of this acquire, so a request that did not get the lock goes on',
      '这次加锁的结果没有被检查，没有拿到锁的请求会继续执行',
    ),
    workOutsideLock: gap(
      'A request can do this work while it does not hold the lock',
      '请求可能在没有持有锁时执行这项业务',
    ),
    workNotAwaited: gap(
      'Nothing waits for this work, so it may still run when the next request gets the lock',
      '没有代码等待这项业务结束，下一个请求拿到锁时它可能仍在执行',
    ),
    refusedRequestWorks: gap(
      'A request that did not get the lock can still do this work',
      '没有拿到锁的请求仍可能执行这项业务',
    ),
    lateOwnerWorks: gap(
      'The former owner can still do this work after its key has expired and another request has taken it',
      '该键过期并被其他请求获取之后，原持有者仍可能执行这项业务',
    ),
    deposedWorks: gap(
      'The former leader can go on working after another process has taken the key',
      '该键被其他进程获取之后，原主节点仍可能继续执行任务',
    ),
  }),
  ...bearingOn(['excludes', 'ends'], {
    optionsNotRead: gap(
      'Cannot tell whether the options of this command contain NX and a TTL',
      '无法判断这条命令的选项中是否有 NX 和 TTL',
    ),
    clientUnsure: gap(
      "The project's Redis client may not read options in this form, so the SET may lack its NX or its TTL",
      '项目使用的 Redis 客户端可能不支持这种写法的选项，因此 SET 可能没有 NX 或 TTL',
    ),
    optionsUnsure: gap(
      'Some versions of this client ignore options in this form, so the SET may lack its NX or its TTL',
      '这个客户端的某些版本会忽略这种写法的选项，因此 SET 可能没有 NX 或 TTL',
    ),
  }),
  ...bearingOn(['excludes', 'releases'], {
    prefixSkipped: gap(
      "`sendCommand` does not add the client's `keyPrefix`, so this command may name another key than the lock's other commands",
      '`sendCommand` 不会加上客户端的 `keyPrefix`，因此这条命令操作的键可能与这把锁的其他命令不同',
    ),
  }),
  ...bearingOn(['excludes', 'ends', 'releases', 'sparesSuccessor'], {
    acceptedHelper: assumption(
      'the lock helper that could not be followed is right, as the `lockproof: lock` comment says',
      '无法跟踪的加锁函数是正确的，如 `lockproof: lock` 注释所述',
    ),
  }),
  ...bearingOn(['excludes', 'exits'], {
    restNotFollowed: gap(
      'Cannot tell what the request does from here on, because the analysis reached its step limit',
      '分析达到了步数上限，无法判断请求从这里开始的行为',
    ),
    lifetimeNotFollowed: gap(
      'Cannot tell whether the request releases this lock or keeps it for a later request',
      '无法判断请求是释放这把锁，还是把它留给之后的请求',
    ),
    holderNotFollowed: gap(
      'Cannot tell whether a caller of this helper tests its result and releases the lock',
      '无法判断这个加锁函数的某个调用方是否会检查结果并释放锁',
    ),
  }),
  ...bearingOn(['ends'], {
    expires: run('The key had a TTL after every command', '每条命令执行之后，该键都有 TTL'),
    recoveredByNext: assumption(
      "a refused request frees a dead holder's lock",
      '加锁失败的请求会回收已崩溃的持有者留下的锁',
    ),
    reapedByAge: assumption(
      'other code removes entries whose stored time is too old',
      '其他代码会清理所存时间过旧的条目',
    ),
    heldWithoutTtl: gap(
      'This command leaves the lock without a TTL, so it stays if its holder dies',
      '这条命令执行之后锁没有 TTL，持有者崩溃后它会一直存在',
    ),
    ttlNotAccepted: gap(
      'The TTL of this command does not seem to be a positive integer, so Redis would refuse it',
      '这条命令的 TTL 看起来不是正整数，Redis 会拒绝执行',
    ),
  }),
  ...bearingOn(['releases'], {
    released: run(
      'In a run without faults, the release removed the key',
      '在没有故障的运行中，释放操作删除了该键',
    ),
    callbackRuns: assumption(
      'the code that was not read calls the function that releases the lock',
      '未能读取的代码会调用那个释放锁的函数',
    ),
    releaseFailed: gap(
      'This release gets the token, but does not seem to delete the key',
      '这次释放拿到了令牌，但看起来并没有删除该键',
    ),
    releaseNotSent: gap(
      'Cannot tell whether the leader ever sends this script, which would release its key',
      '无法判断主节点是否会发送这段释放该键的脚本',
    ),
    mixedDialects: gap(
      'This command and the acquire pass their arguments as two different clients do, so one of them may fail',
      '这条命令和加锁命令的传参方式分属两种客户端，其中一条可能会失败',
    ),
    listNotFollowed: gap(
      'Cannot tell whether this lock is in the list from which this release takes its keys',
      '这次释放从列表中取键，无法判断这把锁是否在该列表中',
    ),
    releaseNotFollowed: gap(
      'Cannot tell whether this release gets the token that the acquire has stored',
      '无法判断这次释放拿到的是否就是加锁时写入的令牌',
    ),
    operandNotFollowed: gap(
      'Cannot tell whether {{call}} gives the release the same key and token that the acquire has used',
      '无法判断{{call}}交给释放操作的键和令牌是否与加锁时一致',
    ),
    acquireMissesKey: gap(
      'This command does not seem to set the key that the release deletes',
      '这条命令写入的键看起来不是释放操作要删除的键',
    ),
    releaseDisturbed: gap(
      'A second request can change state that this release reads, and then the lock is not released',
      '第二个请求可能改动这次释放所读取的状态，锁因此不会被释放',
    ),
  }),
  ...bearingOn(['releases', 'exits'], {
    endedLater: run(
      "A later request was run as the lock's owner, and its release removed the key",
      '已以持有者的身份运行之后的请求，它的释放操作删除了该键',
    ),
    resigned: run(
      'The leader was run until it resigned, and then the key was gone',
      '已运行主节点直至其卸任，之后该键已不存在',
    ),
    callerReleases: assumption(
      'the code that is given the lock releases it on every exit, with its key and token',
      '拿到这把锁的代码在每条退出路径上都会用它的键和令牌释放它',
    ),
    leftToExpire: assumption(
      'the lock has no release because it is meant to expire',
      '这把锁本来就要自然过期，所以没有释放操作',
    ),
    handleNotFollowed: gap(
      'Cannot tell whether the code that gets the handle of this lock releases it',
      '无法判断拿到这把锁的句柄的代码是否会释放它',
    ),
  }),
  ...bearingOn(['releases', 'sparesSuccessor'], {
    optionUnknown: gap(
      'Cannot tell what this command does with these options, or whether the client and Redis accept them',
      '无法判断这条命令带上这些选项后的行为，也无法判断客户端和 Redis 是否接受它们',
    ),
    acceptedScript: assumption(
      'the script that could not be read is right, as the `lockproof: lock` comment says',
      '无法读取的脚本是正确的，如 `lockproof: lock` 注释所述',
    ),
    releaseOnly: assumption(
      'the release receives the token of its own acquire',
      '释放时拿到的是本次加锁的令牌',
    ),
  }),
  ...bearingOn(['exits'], {
    exitsReleased: run(
      'Each exit after the acquire was run, or a `finally` releases for it',
      '加锁之后的每条退出路径都已运行过，或由 `finally` 负责释放',
    ),
    keptOnPurpose: assumption(
      'the path that keeps the key is meant to keep it',
      '保留该键的路径本来就要保留它',
    ),
    cleanUpSucceeds: assumption(
      'this call, which the `finally` awaits before the release, does not fail',
      '`finally` 在释放锁之前等待的这次调用不会失败',
    ),
    retryDelay: assumption(
      'after a failure, the lock is left to expire so that it delays the retry',
      '失败后这把锁留待自然过期，以推迟重试',
    ),
    handoverNotFollowed: gap(
      'Cannot tell whether the lock is released, because that depends on what {{call}} does',
      '无法判断锁是否会被释放，因为这取决于{{call}}的行为',
    ),
    exitNotFollowed: gap(
      'Cannot tell whether the lock is released when the request leaves here',
      '无法判断请求从这里退出时锁是否会被释放',
    ),
    releaseSkipped: gap(
      'The lock is released in only one branch of this condition',
      '这个条件只有一个分支会释放锁',
    ),
    releasedAtExit: gap(
      'Only an exit hook releases this lock, so it stays held after the work',
      '只有进程退出钩子会释放这把锁，因此业务结束后它仍被持有',
    ),
    endsHeld: gap(
      'A request can end here without releasing the lock or passing its token on',
      '请求可能在这里结束，既不释放锁，也不把令牌交给其他代码',
    ),
  }),
  ...bearingOn(['sparesSuccessor'], {
    twoRequests: run(
      'Two overlapping requests were run, and each had its own token',
      '已运行两个相互重叠的请求，二者各有自己的令牌',
    ),
    noOverlap: run(
      'Two requests were run, and the second did not reach Redis while the first worked',
      '已运行两个请求，第一个执行期间，第二个不会访问 Redis',
    ),
    ownToken: run(
      "The request makes its own token, and after a takeover it left the next holder's key alone",
      '请求自己生成令牌，锁被接管之后，它没有改动下一个持有者的键',
    ),
    callerToken: assumption('callers pass a unique token', '调用方传入的令牌是唯一的'),
    singleHolder: assumption(
      'each process has its own token and holds the lock for one task at a time',
      '每个进程有自己的令牌，且同一时间只为一个任务持有这把锁',
    ),
    objectPerRequest: assumption('each request creates its own lock object', '每个请求各自创建锁对象'),
    calledOnce: assumption(
      'this callback is called once for each token',
      '每生成一个令牌，这个回调只调用一次',
    ),
    tokenNotShared: assumption(
      'requests do not share the token; a second request was modelled, not run',
      '请求之间不共用令牌；第二个请求只是模拟的，没有实际运行',
    ),
    stableOwner: assumption(
      'one owner does not hold the lock twice at a time',
      '同一个持有者不会同时两次持有这把锁',
    ),
    lockLibrary: assumption(
      "the library or helper creates and compares a unique token, as Lockproof's runtime always does",
      '锁库或加锁函数会生成并比较唯一的令牌（Lockproof 的运行时总是如此）',
    ),
    notReleased: assumption('the lock is left to expire', '这把锁留待自然过期'),
    releasedInTime: assumption(
      'the release arrives within the margin before the TTL',
      '释放命令能在 TTL 之前留出的余量内到达',
    ),
    forcedChange: assumption(
      'this command is meant to change the lock whoever holds it',
      '这条命令本来就要修改锁，不论持有者是谁',
    ),
    otherKeys: assumption('this general-purpose delete serves other keys', '这个通用删除函数用于其他键'),
    lossHandled: assumption(
      'a test of the reply, which could not be evaluated, notices a lost lock',
      '对返回值的判断（无法求值）能发现锁已丢失',
    ),
    lossAccepted: assumption(
      'the caller treats the release as best effort, and accepts a lost lock',
      '调用方只是尽力释放锁，可以接受锁已丢失',
    ),
    callerNotFollowed: gap(
      'Cannot tell whether a caller passes a new token for each acquire',
      '无法判断某个调用方是否每次加锁都传入新的令牌',
    ),
    guardNotFollowed: gap(
      'Cannot tell whether the condition in this script protects the lock of another holder',
      '无法判断这段脚本中的条件能否保护其他持有者的锁',
    ),
    overlapNotFollowed: gap(
      'Cannot tell whether two calls can overlap, in which case they would share one token',
      '无法判断两次调用是否会重叠；一旦重叠，它们就会共用令牌',
    ),
    tokenIsData: gap(
      'The stored value is an argument that the work also uses, so it may be an id that two requests share',
      '写入的值是一个参数，业务逻辑也在使用它，因此它可能是两个请求共有的 id',
    ),
    tokenNotFollowed: gap(
      'Cannot tell where the token comes from, so two requests may store the same one',
      '无法判断令牌的来源，两个请求可能写入同一个值',
    ),
    tokensMayCollide: gap(
      'The token keeps so little of its random value that two requests can get the same one',
      '令牌保留的随机性太少，两个请求可能得到相同的令牌',
    ),
    successorChanged: gap(
      'After the lock has expired, this command can change the key of the next holder',
      '锁过期之后，这条命令可能改动下一个持有者的键',
    ),
  }),
  ...bearingOn([], {
    accepted: assumption(
      'the finding here is accepted, because its rule is turned off or disabled by a comment',
      '这里的问题已被接受，因为对应的规则已关闭或被注释禁用',
    ),
    annotated: assumption(
      'what no run has shown is right, as the `lockproof: lock` comment says',
      '没有运行验证过的部分是正确的，如 `lockproof: lock` 注释所述',
    ),
  }),
};

export type BasisName = keyof typeof BASES;

type NameOf<Kind extends BasisKind> = {
  [Name in BasisName]: (typeof BASES)[Name]['kind'] extends Kind ? Name : never;
}[BasisName];

export type RunName = NameOf<'run'>;
export type AssumptionName = NameOf<'assumption'>;
export type GapName = NameOf<'gap'>;

/** All that a checker may record. Only the monitor records a run. */
export type Caveat = AssumptionName | GapName;

export interface Basis {
  readonly name: BasisName;
  readonly site: Node;
}
