/** What the status of an obligation rests on: a run, an assumption, or something that could not be followed. */
import type { Node } from '../syntax.js';
import type { Obligation } from './obligations.js';

/** A `gap` makes the lock undecided. */
type BasisKind = 'run' | 'assumption' | 'gap';

interface BasisSpec<Kind extends BasisKind = BasisKind> {
  readonly kind: Kind;
  readonly en: string;
  readonly zh: string;
}

const run = (en: string, zh: string): BasisSpec<'run'> => ({ kind: 'run', en, zh });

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
      'After the hold had expired and another request had taken it, the former owner did not start its work',
      '占位过期并被其他请求获取之后，原持有者没有执行业务',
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
      'a read or a conditional write of the database stops a request whose hold has ended',
      '占位已经结束的请求会被数据库的读取或条件写入拦下',
    ),
    onlyCancels: assumption(
      'this request only gives the hold up, so its work does not need the hold',
      '这个请求只是放弃占位，因此它的业务不需要持有该键',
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
      'This call was not read. It learns whether the acquire was refused, and may be what stops the request',
      '分析未能读取这次调用。它能得知加锁是否失败，因此可能正是它拦下了请求',
    ),
    lossNotFollowed: gap(
      'This call was not read. It learns whether the lock was lost, and may be what stops the work',
      '分析未能读取这次调用。它能得知锁是否已丢失，因此可能正是它停止了业务',
    ),
    orderNotFollowed: gap(
      'This call was not read. It decides when the release is sent, which may be before the work has ended',
      '分析未能读取这次调用。释放的时机由它决定，可能早于业务结束',
    ),
    clearedBeforeAcquire: gap(
      'The request deletes the key before it acquires it, so it is never refused',
      '请求在加锁之前先删除了该键，因此加锁永远不会失败',
    ),
    mixinNotFollowed: gap(
      "The work calls a method of the mixin's unknown base class, which may acquire the lock again",
      '业务逻辑调用了 mixin 的未知基类的方法，该方法可能再次加锁',
    ),
    failureIgnored: gap(
      'If Redis fails, the caller ignores the result of this acquire and works without the lock',
      'Redis 出错时，调用方会忽略这次加锁的结果，不持锁继续执行',
    ),
    refusalOnlyLogged: gap(
      'A refused request logs that and works without the lock, which looks intended',
      '加锁失败的请求只记录日志，不持锁继续执行，看起来是有意为之',
    ),
    refusalNotTested: gap(
      'The result of this acquire is not tested, so a refused request goes on until a TypeError or a later check of the owner stops it',
      '这次加锁的结果没有被检查，加锁失败的请求会继续执行，直到 TypeError 或之后的持有者检查将它拦下',
    ),
    workOutsideLock: gap(
      'In a run, the request did this work while it did not hold the key',
      '在某次运行中，请求执行这项业务时并未持有该键',
    ),
    workNotAwaited: gap(
      'Nothing waits for this work before the release, so it may still run when the next request gets the lock',
      '释放锁之前没有等待这项业务结束，下一个请求拿到锁时它可能仍在执行',
    ),
    refusedRequestWorks: gap(
      'In a run in which another request held the key, the refused request did this work',
      '在另一个请求持有该键的那次运行中，加锁失败的请求执行了这项业务',
    ),
    lateOwnerWorks: gap(
      'In a run in which the hold had expired and another request had taken it, the former owner still did its work',
      '在占位已过期并被其他请求获取的那次运行中，原持有者仍然执行了业务',
    ),
    deposedWorks: gap(
      'In a run in which another process had taken the key, the former leader went on working',
      '在该键已被其他进程获取的那次运行中，原主节点仍在继续执行任务',
    ),
  }),
  ...bearingOn(['excludes', 'ends'], {
    optionsNotRead: gap(
      'The options of this command are not known here, so its NX and TTL were not checked',
      '无法确定这条命令的选项，因此未检查 NX 和 TTL',
    ),
    optionsUnsure: gap(
      'This client, or some version of it, does not read these options, so the SET may lack its NX or its TTL',
      '这个客户端（或它的某些版本）不识别这些选项，因此 SET 可能没有 NX 或 TTL',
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
      'A run reached its step limit here, so what the request does next is not known',
      '某次运行在这里达到了步数上限，因此无法确定请求之后的行为',
    ),
    lifetimeNotFollowed: gap(
      'No run has got from here to the end of the lock, so it is not known whether its request releases it or keeps it',
      '没有哪次运行从这里走到锁的结束，因此无法确定请求是释放锁还是继续持有',
    ),
    holderNotFollowed: gap(
      'The project has a caller of this helper that no run has followed through the acquire',
      '项目中有代码调用这个加锁函数，但没有哪次运行跟踪到它加锁',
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
      'After this command, the key was held and had no TTL',
      '这条命令执行之后，该键仍被持有，却没有 TTL',
    ),
    ttlNotAccepted: gap(
      'In every run, this command had a TTL that is no positive integer, which Redis refuses',
      '在每次运行中，这条命令的 TTL 都不是正整数，Redis 会拒绝执行',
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
      'This release got the token, but did not remove the key in a run without faults',
      '这次释放拿到了令牌，但在没有故障的运行中并未删除该键',
    ),
    releaseNotSent: gap(
      "This script could release the leader's key, but no run has sent it",
      '这段脚本可以释放主节点的键，但没有哪次运行发送过它',
    ),
    mixedDialects: gap(
      'This command and the acquire pass their arguments as two different clients do, so one of them may fail',
      '这条命令和加锁命令的传参方式分属两种客户端，其中一条可能会失败',
    ),
    listNotFollowed: gap(
      'This release takes its keys from a list of held locks, and no run reached it with this key',
      '这次释放从已持有的锁的列表中取键，而没有哪次运行带着这个键执行到它',
    ),
    releaseNotFollowed: gap(
      'The value that this release compares could not be traced to the token of its acquire',
      '无法确认这次释放比较的值就是加锁时的令牌',
    ),
    operandNotFollowed: gap(
      'This call was not read. Its result decides whether the release gets the key and the value of the acquire',
      '分析未能读取这次调用。释放时用的键和值是否与加锁时一致，取决于它的返回值',
    ),
    acquireMissesKey: gap(
      'This command should store the token, but in a run it did not set the key that the release names',
      '这条命令本应写入令牌，但在运行中它没有写入释放操作所用的键',
    ),
    releaseDisturbed: gap(
      'When a second request ran during the work, it changed state that this release reads, and the key stayed held',
      '业务执行期间运行的第二个请求改动了这次释放所依赖的状态，该键因此没有被释放',
    ),
  }),
  ...bearingOn(['releases', 'exits'], {
    endedLater: run(
      "A later request was run as the hold's owner, and its release removed the key",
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
      'The project has code that may release this lock by its handle, but no run has reached that release',
      '项目中有代码可能通过句柄释放这把锁，但没有哪次运行执行到那次释放',
    ),
  }),
  ...bearingOn(['releases', 'sparesSuccessor'], {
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
    retryDelay: assumption(
      'after a failure, the lock is left to expire so that it delays the retry',
      '失败后这把锁留待自然过期，以推迟重试',
    ),
    handoverNotFollowed: gap(
      'This call was not read. It gets the lock or the result of its acquire, so whether the lock is released depends on it',
      '分析未能读取这次调用。它拿到了这把锁或加锁的结果，因此锁是否被释放取决于它',
    ),
    exitNotFollowed: gap(
      'No run could be steered to this exit while the lock is held',
      '没有哪次运行能在持有锁时走到这个退出点',
    ),
    releaseSkipped: gap(
      'If this condition goes the other way, the lock is not released',
      '这个条件取另一个值时，锁不会被释放',
    ),
    releasedAtExit: gap(
      'Only an exit hook releases this lock, so it stays held after the work',
      '只有进程退出钩子会释放这把锁，因此业务结束后它仍被持有',
    ),
    endsHeld: gap(
      'The lock has a release, but in a run this request ended with the key held and had passed its token to nobody',
      '这把锁有释放操作，但在某次运行中，请求结束时仍持有该键，也没有把令牌交给其他代码',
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
      'the lock library or helper creates and compares a unique token',
      '锁库或加锁函数会生成并比较唯一的令牌',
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
      'Whether the token is unique depends on a caller that could not be followed',
      '令牌是否唯一取决于调用方，而分析未能追踪该调用方',
    ),
    guardNotFollowed: gap(
      "This script changes another holder's lock under a condition that could not be evaluated",
      '这段脚本会在某个无法求值的条件下修改其他持有者的锁',
    ),
    overlapNotFollowed: gap(
      'Two overlapping calls would share the token, and the code that decides whether they overlap could not be followed',
      '两次调用一旦重叠就会共用令牌，而决定它们是否重叠的代码无法追踪',
    ),
    tokenIsData: gap(
      'The value is an argument that the work also uses, so it may be an id that two requests share',
      '写入的值是一个参数，业务逻辑也在使用它，因此它可能是两个请求共有的 id',
    ),
    tokenNotFollowed: gap(
      'The source of the token could not be followed, so two requests may store the same value',
      '无法追踪令牌的来源，两个请求可能写入同一个值',
    ),
    tokensMayCollide: gap(
      'The token is made from a random value, but when it was computed for several requests, some got the same',
      '令牌由随机值计算而来，但为多个请求分别计算时，出现了相同的结果',
    ),
    successorChanged: gap(
      "In a run in which the lock had expired, this command changed the next holder's key",
      '在锁已过期的那次运行中，这条命令改动了下一个持有者的键',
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
