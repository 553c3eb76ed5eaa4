/** Chinese for the texts that `lockproof/testing` provides in English. */
import type { NotApplicable } from '../../testing/prove.ts';
import type { ObservedStep } from '../../testing/run.ts';

export const TITLES_ZH: Readonly<Record<string, string>> = {
  founding: '持有者停顿超过 TTL 后，不会误删下一个持有者的锁',
  'own-release': '释放锁后键被删除',
  busy: '持锁期间，其他请求加锁失败',
  'two-at-once': '两个请求同时加锁，只有一个成功',
  'own-value': '每次加锁写入不同的值',
  'late-release': '过期后释放锁不会返回成功',
  'overtaken-release': '锁在释放的两条命令之间易主时，不会被误删',
  ttl: '持有者崩溃后，锁会自动过期',
  'own-renewal': '持有者可以续期',
  'late-renewal': '过期后续期不会延长下一个持有者的锁',
  revival: '续期不会重建已过期的锁',
};

export const REASONS_ZH: Readonly<Record<NotApplicable, string>> = {
  'no-renew': '没有续期函数',
  'no-pttl': 'observer 不支持 pttl，无法读取 TTL',
  'no-proxy': '未能拦截释放操作的响应，无法在两条命令之间暂停',
  'mute-release': '释放函数没有返回值，调用方无法得知已丢锁',
};

const OUTCOMES: Readonly<Record<string, string>> = {
  taken: '成功',
  busy: '被占用',
  expired: '已过期',
  kept: '仍存在',
  released: '成功',
  refused: '被拒绝',
  extended: '已延长',
  'renewed, as it answers': '返回成功但未生效',
  none: '无',
  one: '一方成功',
  both: '双方都成功',
  limited: '已设置',
  'longer than given': '比指定的长',
  different: '不同',
  'the same': '相同',
  nobody: '不存在',
  A: '属于 A',
  B: '属于 B',
};

const translate = (observed: string): string => OUTCOMES[observed] ?? observed;

/** What precedes the outcome of each kind of step. */
const ACTIONS: Readonly<Record<Exclude<ObservedStep['step']['what'], 'overtaken'>, string>> = {
  acquire: '加锁：',
  pause: '停顿超过 TTL：键',
  release: '释放锁：',
  renew: '续期：',
  race: 'A 和 B 同时加锁：',
  ttl: '键的 TTL：',
  values: 'A 和 B 的值：',
  check: '键的值：',
};

export function translateStep({ step: { who, what, expected }, observed, ok }: ObservedStep): string {
  if (what === 'overtaken') return `${who} 释放锁；两条命令之间锁过期，被 ${who === 'A' ? 'B' : 'A'} 抢到`;
  if (expected === 'ended') return `${who} 释放锁`;
  const actor = who === 'redis' ? '' : `${who} `;
  const broken = ok ? '' : `（应为：${translate(expected)}）`;
  return actor + ACTIONS[what] + translate(observed) + broken;
}
