/** What a verdict without a finding rests on: a run, an assumption, or something that could not be followed. */
import type { Node } from '../syntax.js';

interface BasisSpec {
  /** A `gap` makes the lock undecided. */
  readonly kind: 'run' | 'assumption' | 'gap';
  readonly en: string;
  readonly zh: string;
}

const assumption = (en: string, zh: string): BasisSpec => ({
  kind: 'assumption',
  en: `Assumed: ${en}`,
  zh: `假设：${zh}`,
});

export const BASES = {
  twoRequests: {
    kind: 'run',
    en: 'Two overlapping requests were run, and each had its own token',
    zh: '已运行两个相互重叠的请求，二者各有自己的令牌',
  },
  noOverlap: {
    kind: 'run',
    en: 'Two requests were run, and the second did not reach Redis while the first worked',
    zh: '已运行两个请求，第一个执行期间，第二个不会访问 Redis',
  },
  callerToken: assumption('callers pass a unique token', '调用方传入的令牌是唯一的'),
  singleHolder: assumption(
    'each process has its own token and holds the lock for one task at a time',
    '每个进程有自己的令牌，且同一时间只为一个任务持有这把锁',
  ),
  objectPerRequest: assumption('each request creates its own lock object', '每个请求各自创建锁对象'),
  calledOnce: assumption('this callback is called once for each token', '每生成一个令牌，这个回调只调用一次'),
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
  releaseOnly: assumption(
    'the release receives the token of its own acquire',
    '释放时拿到的是本次加锁的令牌',
  ),
  notReleased: assumption('the lock is left to expire', '这把锁留待自然过期'),
  reapedByAge: assumption(
    'other code removes entries whose stored time is too old',
    '其他代码会清理所存时间过旧的条目',
  ),
  releasedInTime: assumption(
    'the release arrives within the margin before the TTL',
    '释放命令能在 TTL 之前留出的余量内到达',
  ),
  forcedChange: assumption(
    'this command is meant to change the lock whoever holds it',
    '这条命令本来就要修改锁，不论持有者是谁',
  ),
  otherKeys: assumption('this general-purpose delete serves other keys', '这个通用删除函数用于其他键'),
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
  lossHandled: assumption(
    'a test of the reply, which could not be evaluated, notices a lost lock',
    '对返回值的判断（无法求值）能发现锁已丢失',
  ),
  lossAccepted: assumption(
    'the caller treats the release as best effort, and accepts a lost lock',
    '调用方只是尽力释放锁，可以接受锁已丢失',
  ),
  optionsNotRead: {
    kind: 'gap',
    en: 'The options of this command are not known here, so its NX and TTL were not checked',
    zh: '无法确定这条命令的选项，因此未检查 NX 和 TTL',
  },
  mixedDialects: {
    kind: 'gap',
    en: 'This command and the acquire pass their arguments as two different clients do, so one of them may fail',
    zh: '这条命令和加锁命令的传参方式分属两种客户端，其中一条可能会失败',
  },
  mixinNotFollowed: {
    kind: 'gap',
    en: "The work calls a method of the mixin's unknown base class, which may acquire the lock again",
    zh: '业务逻辑调用了 mixin 的未知基类的方法，该方法可能再次加锁',
  },
  failureIgnored: {
    kind: 'gap',
    en: 'If Redis fails, the caller ignores the result of this acquire and works without the lock',
    zh: 'Redis 出错时，调用方会忽略这次加锁的结果，不持锁继续执行',
  },
  refusalOnlyLogged: {
    kind: 'gap',
    en: 'A refused request logs that and works without the lock, which looks intended',
    zh: '加锁失败的请求只记录日志，不持锁继续执行，看起来是有意为之',
  },
  callerNotFollowed: {
    kind: 'gap',
    en: 'Whether the token is unique depends on a caller that could not be followed',
    zh: '令牌是否唯一取决于调用方，而分析未能追踪该调用方',
  },
  guardNotFollowed: {
    kind: 'gap',
    en: "This script changes another holder's lock under a condition that could not be evaluated",
    zh: '这段脚本会在某个无法求值的条件下修改其他持有者的锁',
  },
  listNotFollowed: {
    kind: 'gap',
    en: 'This release takes its keys from a list of held locks, and no run reached it with this key',
    zh: '这次释放从已持有的锁的列表中取键，而没有哪次运行带着这个键执行到它',
  },
  overlapNotFollowed: {
    kind: 'gap',
    en: 'Two overlapping calls would share the token, and the code that decides whether they overlap could not be followed',
    zh: '两次调用一旦重叠就会共用令牌，而决定它们是否重叠的代码无法追踪',
  },
  releaseNotFollowed: {
    kind: 'gap',
    en: 'The value that this release compares could not be traced to the token of its acquire',
    zh: '无法确认这次释放比较的值就是加锁时的令牌',
  },
  tokenIsData: {
    kind: 'gap',
    en: 'The value is an argument that the work also uses, so it may be an id that two requests share',
    zh: '写入的值是一个参数，业务逻辑也在使用它，因此它可能是两个请求共有的 id',
  },
  tokenNotFollowed: {
    kind: 'gap',
    en: 'The source of the token could not be followed, so two requests may store the same value',
    zh: '无法追踪令牌的来源，两个请求可能写入同一个值',
  },
} as const satisfies Record<string, BasisSpec>;

export type BasisName = keyof typeof BASES;

export interface Basis {
  readonly name: BasisName;
  readonly site: Node;
}
