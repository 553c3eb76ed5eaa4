/** What a lock has to show before it passes. Each basis, gap and finding bears on some of these. */

interface Text {
  readonly en: string;
  readonly zh: string;
}

interface ObligationSpec {
  readonly title: Text;
  /** What happens if it is refuted, as a clause. */
  readonly failure: Text;
  /** The gap of a lock about which no run and no assumption says anything. */
  readonly unseen: Text;
  /** The change of the code that lets a run show it. */
  readonly remedy: Text;
}

export type Obligation = 'excludes' | 'ends' | 'releases' | 'exits' | 'sparesSuccessor';

/** In the order of a lock's life. */
export const OBLIGATIONS: Readonly<Record<Obligation, ObligationSpec>> = {
  excludes: {
    title: { en: 'It excludes other requests', zh: '排斥其他请求' },
    failure: { en: 'a second request could work under the lock', zh: '第二个请求仍能在锁被占用时执行业务' },
    unseen: {
      en: 'Cannot tell whether a request that did not get the lock stays out of the work',
      zh: '无法判断没有拿到锁的请求是否会执行业务',
    },
    remedy: {
      en: 'Test the result of the acquire, and return before the work if it did not get the lock',
      zh: '请判断加锁的结果，失败时在执行业务之前退出',
    },
  },
  ends: {
    title: { en: 'It ends if its holder dies', zh: '持有者崩溃后会过期' },
    failure: { en: 'the lock could stay for ever', zh: '锁可能永不过期' },
    unseen: { en: 'Cannot tell whether the key gets a TTL', zh: '无法判断该键是否设置了 TTL' },
    remedy: {
      en: 'Give the SET a TTL, and write its options in the call itself',
      zh: '请给 SET 加上 TTL，并把选项直接写在调用中',
    },
  },
  releases: {
    title: { en: 'Its own release succeeds', zh: '自己的释放能成功' },
    failure: { en: 'its release did not remove its key', zh: '释放操作没有删除自己的键' },
    unseen: {
      en: 'Cannot tell whether the release removes the key which the acquire has set',
      zh: '无法判断释放操作是否会删除加锁时写入的键',
    },
    remedy: {
      en: 'Pass the release the same variables for the key and the token as the acquire',
      zh: '请让释放和加锁使用同一个键变量和同一个令牌变量',
    },
  },
  exits: {
    title: { en: 'Every exit releases it', zh: '每条退出路径都会释放' },
    failure: { en: 'a path ended with the lock still held', zh: '有一条路径结束时锁仍未释放' },
    unseen: {
      en: 'Cannot tell whether every path after the acquire releases the lock',
      zh: '无法判断加锁之后的每条路径是否都会释放锁',
    },
    remedy: {
      en: 'Start a `try` directly after the acquire. Release in its `finally`, or only in its `catch` if a later request releases the lock',
      zh: '请在加锁之后紧接着开始 `try`，并在它的 `finally` 中释放锁；如果由之后的请求释放，则只在 `catch` 中释放',
    },
  },
  sparesSuccessor: {
    title: { en: 'It spares the next holder', zh: '不会破坏下一个持有者的锁' },
    failure: {
      en: "a late request could change the next holder's lock",
      zh: '超时的请求仍会改动下一个持有者的锁',
    },
    unseen: {
      en: "Cannot tell whether a request that outlasts the TTL leaves the next holder's key alone",
      zh: '无法判断执行超过 TTL 的请求是否会改动下一个持有者的键',
    },
    remedy: {
      en: 'Make a random token for each acquire, and change the key only in a script that compares it',
      zh: '请为每次加锁生成随机令牌，并且只在比较该令牌的脚本中修改这个键',
    },
  },
};

export const OBLIGATION_NAMES = Object.keys(OBLIGATIONS) as readonly Obligation[];
