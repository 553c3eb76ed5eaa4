/** The wording of a race's steps and consequences. */
import type { RaceCost, RaceDeed } from 'eslint-plugin-lockproof/project';
import { message, type Text } from '../../../../eslint-plugin/src/support/text.ts';

type Describe = (who: string, other: string, ttl: string | null) => string;

const deeds: Record<RaceDeed, Record<keyof Text, Describe>> = {
  takes: {
    en: (who, _, ttl) => `${who} acquires the lock${ttl ? ` for ${ttl}` : ''}`,
    zh: (who, _, ttl) => `${who} 加锁成功${ttl ? `，TTL ${ttl}` : ''}`,
  },
  takesAlike: {
    en: (who, other) => `${who} acquires the lock with the same value as ${other}`,
    zh: (who, other) => `${who} 加锁成功，写入的值与 ${other} 相同`,
  },
  takesForever: {
    en: (who) => `${who} acquires the lock without a TTL`,
    zh: (who) => `${who} 加锁成功，但没有 TTL`,
  },
  isRefused: { en: (who) => `${who} fails to acquire the lock`, zh: (who) => `${who} 加锁失败` },
  reads: {
    en: (who) => `${who} checks that it still holds the lock`,
    zh: (who) => `${who} 确认锁仍属于自己`,
  },
  outlives: {
    en: (who, _, ttl) => `${who} is still working when the ${ttl ? `${ttl} TTL` : 'lock'} expires`,
    zh: (who, _, ttl) => `${ttl ? `${ttl}后锁过期` : '锁已过期'}，${who} 还在执行`,
  },
  mistakes: {
    en: (who, other) => `${who} reads ${other}'s value and mistakes it for its own`,
    zh: (who, other) => `${who} 读到 ${other} 的值，误以为是自己的`,
  },
  isTold: { en: (who) => `${who} learns that its lease is lost`, zh: (who) => `${who} 得知租约已丢失` },
  deletes: {
    en: (who, other) => `${who} deletes ${other}'s lock`,
    zh: (who, other) => `${who} 删掉了 ${other} 的锁`,
  },
  extends: {
    en: (who, other) => `${who} extends ${other}'s lock`,
    zh: (who, other) => `${who} 给 ${other} 的锁续了期`,
  },
  ignoresRefusal: {
    en: (who) => `${who} fails to acquire the lock and works anyway`,
    zh: (who) => `${who} 加锁失败，却照常执行`,
  },
  ignoresLoss: {
    en: (who) => `${who} ignores the reply that its lease is lost`,
    zh: (who) => `${who} 的锁已经丢失，却忽略了返回值`,
  },
  writes: {
    en: (who, other) => `${who} writes while ${other} holds the lock`,
    zh: (who, other) => `${other} 持有锁，${who} 却照常写入`,
  },
  dies: { en: (who) => `${who} crashes, and its lock stays`, zh: (who) => `${who} 崩溃，锁没有释放` },
  leaves: {
    en: (who) => `${who} returns without releasing the lock`,
    zh: (who) => `${who} 返回，没有释放锁`,
  },
  throws: { en: (who) => `${who} throws, and its lock stays`, zh: (who) => `${who} 抛出异常，锁没有释放` },
};

const costs: Record<RaceCost, Text> = {
  thirdEnters: {
    en: 'B keeps working without a lock, so the next request runs at the same time.',
    zh: 'B 还在执行却已没有锁，下一个请求会同时进入。',
  },
  bothWork: { en: 'A and B work at the same time.', zh: 'A 和 B 同时执行。' },
  overwritten: { en: 'A overwrites what B has written.', zh: 'A 会覆盖 B 写入的数据。' },
  lockedForever: {
    en: 'No request can acquire this lock until you delete the key by hand.',
    zh: '手动删除这个键之前，任何请求都无法加锁。',
  },
  lockedUntilExpiry: {
    en: 'Every other request waits until the lock expires.',
    zh: '锁过期之前，其他请求都只能等待。',
  },
};

const DELETE = { en: "Can delete another request's lock. ", zh: '可能误删其他请求的锁。' };
const OVERWRITE = { en: "Can overwrite another request's data. ", zh: '可能覆盖其他请求的数据。' };
const LEAK = { en: 'Can leave the lock held. ', zh: '锁可能得不到释放。' };

export const catalog = {
  deeds,
  costs,
  /** The start of a diagnostic's message, by its harmful step. */
  harms: {
    deletes: DELETE,
    extends: { en: "Can extend another request's lock. ", zh: '可能给其他请求的锁续期。' },
    ignoresRefusal: { en: 'Can run without the lock. ', zh: '可能在未持锁时执行。' },
    ignoresLoss: { en: 'A lost lock goes unnoticed. ', zh: '锁丢失后无法察觉。' },
    writes: OVERWRITE,
    dies: LEAK,
    leaves: LEAK,
    throws: LEAK,
  } satisfies Partial<Record<RaceDeed, Text>>,
  /** The start of a diagnostic's message by its rule, for a finding without a standard harmful step. */
  ruleHarms: {
    'no-get-then-del': DELETE,
    'no-release-without-acquire': DELETE,
    'no-stale-read': OVERWRITE,
    'no-unguarded-script': { en: "Can change another request's lock. ", zh: '可能改动其他请求的锁。' },
    'require-unique-token': {
      en: "Can mistake another request's lock for its own. ",
      zh: '可能把其他请求的锁当成自己的。',
    },
    'require-write-guard': OVERWRITE,
  },
  expiresAfterCheck: { en: 'The lock expires right after the check', zh: '刚确认完，锁就过期了' },
  endsWell: {
    en: 'Lockproof replayed the same race on the fixed code.',
    zh: 'Lockproof 在修复后的代码上重演了同一个竞态。',
  },
  line: message({ en: (line: number) => `line ${line}`, zh: (line) => `第 ${line} 行` }),
  moment: message({
    en: (harm: string, place: string | null, ttl: string | null) =>
      `${ttl ? `If request A outlives the ${ttl} TTL, ` : ''}**${harm}**${place ? ` (${place})` : ''}.`,
    zh: (harm, place, ttl) =>
      `${ttl ? `请求 A 的执行超过 ${ttl}的 TTL 后，` : ''}**${harm}**${place ? `（${place}）` : ''}。`,
  }),
};
