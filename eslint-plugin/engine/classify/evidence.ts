/** The classifier's result, and the wording of its reasons. */
import type { Node } from '../syntax.ts';

/** `recommended` reports confirmed locks and `strict` adds likely ones. Undecided keys are listed, but not checked. */
export type Confidence = 'confirmed' | 'likely' | 'undecided';

export type Verdict = Confidence | 'notALock';

export type EvidenceName = keyof typeof EVIDENCE_TEXTS;

export interface Evidence {
  readonly name: EvidenceName;
  readonly site: Node | null;
}

export interface Classification {
  /** The row of the table that has decided, or the function that overrules it. Absent if the budget was spent first. */
  readonly row?: string;
  readonly verdict: Verdict;
  /** The deciding reason comes first. */
  readonly evidence: readonly Evidence[];
}

export const EVIDENCE_TEXTS = {
  annotatedLock: {
    en: 'A `lockproof: lock` comment marks it as a lock.',
    zh: '`lockproof: lock` 注释将它标记为锁。',
  },
  annotatedNotALock: {
    en: 'A `lockproof: not-a-lock` comment excludes it.',
    zh: '已通过 `lockproof: not-a-lock` 注释排除。',
  },
  configuredKey: { en: 'The key matches the `lockKeys` setting.', zh: '该键与 `lockKeys` 配置匹配。' },
  ignoredKey: { en: 'The key matches the `ignoreKeys` setting.', zh: '该键与 `ignoreKeys` 配置匹配。' },
  lockLibrary: { en: 'A lock library or lock helper manages the key.', zh: '该键由锁库或加锁函数管理。' },
  sameKeyAsLock: { en: 'The same key is used as a lock elsewhere.', zh: '同一个键在别处被用作锁。' },
  confirmedByCaller: {
    en: 'A caller in another file uses it as a lock.',
    zh: '另一个文件中的调用方把它用作锁。',
  },
  conditionalAcquire: { en: 'The key is set only if it does not exist.', zh: '仅在键不存在时才写入。' },
  releasedAfterWork: {
    en: 'One request sets the key, works, and deletes it on success.',
    zh: '同一个请求先写入该键，执行业务，成功后再删除。',
  },
  ownerCompared: {
    en: 'A release or renewal uses the owner that the key stores.',
    zh: '释放或续期时用到了该键所存的持有者。',
  },
  renewedDuringWork: {
    en: 'A timer renews the key while the work runs.',
    zh: '业务执行期间有定时器为该键续期。',
  },
  releasedByHolder: {
    en: 'The request that sets the key also releases or renews it.',
    zh: '写入该键的请求也会释放它或为它续期。',
  },
  pairedRelease: {
    en: 'One function acquires the key and another releases or renews it.',
    zh: '一个函数加锁，另一个函数释放或续期。',
  },
  brokenAcquire: {
    en: 'The key is used as a lock, although its SET cannot be refused.',
    zh: '该键被当作锁使用，但它的 SET 总会成功。',
  },
  excludesCompetitor: {
    en: 'It is named as a lock, and a second request is refused.',
    zh: '名称表明它是锁，且第二个请求会被拒绝。',
  },
  lockName: {
    en: 'The key or a function that uses it is named as a lock.',
    zh: '键名或相关函数名表明它是锁。',
  },
  namedWithoutRelease: {
    en: 'It is acquired under the name of a lock, and no release is in sight.',
    zh: '加锁时的名称表明它是锁，但没有看到对应的释放。',
  },
  nonAtomicAcquire: {
    en: 'It looks like a lock, but has no NX, and no work is visible before its release.',
    zh: '看起来是锁，但没有使用 NX，释放之前也看不到业务逻辑。',
  },
  keptOnSuccess: {
    en: 'It is named as a lock, but stays set after successful work.',
    zh: '名称像锁，但业务成功后该键仍然保留。',
  },
  unclearDelete: {
    en: 'The key is set conditionally and deleted, but the delete may not be a release.',
    zh: '该键按条件写入后又被删除，但无法确定删除是否为释放锁。',
  },
  comparedWithoutNx: {
    en: 'A release compares the owner of this key, but its SET has no NX, so no request is ever refused.',
    zh: '释放时会比较该键的持有者，但它的 SET 没有 NX，因此不会拒绝任何请求。',
  },
  noReleaseFound: {
    en: 'The key is set like a lock, but no release was found.',
    zh: '写入方式像加锁，但没有找到对应的释放。',
  },
  noAcquireFound: {
    en: 'A key named as a lock is deleted, but no acquire was found.',
    zh: '删除了名称像锁的键，但没有找到对应的加锁。',
  },
  unconditionalWrite: { en: 'The key is written whether or not it exists.', zh: '无论键是否存在都会写入。' },
  privateKey: {
    en: 'The key contains a fresh random value, so it cannot be contended.',
    zh: '键名含有新生成的随机值，不会发生竞争。',
  },
  counter: { en: 'The key is a counter.', zh: '该键是计数器。' },
  replacedByResult: { en: 'The value is later replaced by a result.', zh: '该键的值随后被结果覆盖。' },
  storesData: { en: 'The key stores application data.', zh: '该键保存的是业务数据。' },
  writtenUnderLock: {
    en: 'The key is written while another lock is held.',
    zh: '该键是在持有另一把锁期间写入的。',
  },
  excludesNoRequest: {
    en: 'A second request behaves the same when the key exists.',
    zh: '键已存在时，第二个请求的行为没有变化。',
  },
  releasedOnlyOnFailure: {
    en: 'The key is deleted only after a failure, to allow a retry.',
    zh: '该键只在失败后删除，以便重试。',
  },
  oneTimeCode: { en: 'The value is a one-time code.', zh: '该键保存的是一次性验证码。' },
  markerName: {
    en: 'It is named as a deduplication or throttling marker.',
    zh: '名称表明它是去重或限流标记。',
  },
  deliberateRelease: {
    en: 'Only forced or general-purpose deletes remove the key.',
    zh: '只有强制删除或通用删除函数会移除该键。',
  },
  leftToExpire: { en: 'The key is a marker that is left to expire.', zh: '该键是等待自然过期的标记。' },
} as const;
