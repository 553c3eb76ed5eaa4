/** The messages of `lockproof ttl`. */
import { message } from '../shared.ts';
import type { AdviceBasis, AdviceWarning } from '../../events/advice.ts';

const SAMPLE_EVENT = '{"type":"released","key":"order:lock:1","holdMs":120,"ttlMs":8000}';
const SAMPLE_METRIC = 'lockproof_hold_duration_seconds_bucket{le="0.25"} 42';

function translateWarning(warning: AdviceWarning): string {
  switch (warning.code) {
    case 'too-few-holds':
      return `只有 ${warning.holds} 条持锁记录，至少需要 ${warning.neededHolds} 条才能给出建议`;
    case 'hold-near-ttl':
      return `持锁时长的 P99 达到 TTL 的 ${Math.round(warning.p99Percent)}%，已超过一半，余量不足`;
    case 'hold-over-ttl':
      return `${warning.holds} 次持锁超过了 TTL，最长 ${Math.round(warning.longestHoldMs)} ms，${warning.renewals > 0 ? '全靠续期维持' : '且没有续期'}`;
    case 'losses-at-stalls':
      return `${warning.allLosses} 次丢锁中有 ${warning.losses} 次发生在进程卡顿时：调大 TTL 只会掩盖问题，应拆分耗时任务`;
    case 'losses-at-start':
      return `${warning.allLosses} 次丢锁中有 ${warning.losses} 次发生在进程启动后 ${warning.withinMs / 1_000} 秒内：请在预热完成后再加锁`;
  }
}

export const catalog = {
  summary: { en: 'advise a TTL from recorded hold times', zh: '根据持锁记录推荐 TTL' },
  usage: { en: 'lockproof ttl FILE [options]', zh: 'lockproof ttl FILE [选项]' },
  about: {
    en: 'FILE holds lock events as JSON lines, Prometheus metrics, or the output of watch --json; - reads standard input. An event needs only key and holdMs.',
    zh: 'FILE 可以是锁事件（每行一个 JSON）、Prometheus 指标或 watch --json 的输出；- 表示标准输入。事件只需包含 key 和 holdMs。',
  },
  options: {
    svg: { en: 'also write the histograms to FILE', zh: '同时将直方图写入 FILE' },
    commit: {
      en: 'milliseconds from the last lease check to the commit of the write',
      zh: '从最后一次检查租约到写入提交所需的毫秒数',
    },
  },
  examples: [
    'lockproof ttl events.ndjson --svg holds.svg',
    'curl -s localhost:9464/metrics | lockproof ttl -',
  ],

  invalidCommit: {
    en: '--commit needs a number of milliseconds, 0 or more',
    zh: '--commit 须为不小于 0 的毫秒数',
  },
  noHolds: message({
    en: (file: string, skipped: number) =>
      `${file} has no hold times (lines skipped: ${skipped}). A line looks like ${SAMPLE_EVENT}, or like ${SAMPLE_METRIC}`,
    zh: (file, skipped) =>
      `${file} 中没有持锁记录（已跳过 ${skipped} 行）。每行格式应为 ${SAMPLE_EVENT} 或 ${SAMPLE_METRIC}`,
  }),
  skipped: message({
    en: (count: number) =>
      `${count} ${count === 1 ? 'line' : 'lines'} skipped: no readable hold time or round trip.`,
    zh: (count) => `已跳过 ${count} 行：其中没有可识别的持锁时长或往返时间。`,
  }),
  input: { en: 'standard input', zh: '标准输入' },
  anyLock: { en: 'all locks', zh: '所有锁' },
  holds: message({ en: (count: number) => `${count} holds`, zh: (count) => `持锁 ${count} 次` }),
  used: { en: 'TTL in use', zh: '当前 TTL' },
  advised: { en: 'advised TTL', zh: '建议 TTL' },
  tooShort: message({
    en: (ms: number) =>
      `No renewal was recorded, and the TTL in use, ${ms} ms, can expire before the work ends.`,
    zh: (ms) => `没有续期记录，当前 TTL（${ms} ms）可能在业务完成前到期。`,
  }),
  beyondBuckets: {
    en: 'Some holds exceed the last bucket of these metrics: configure the histogram with higher bucket boundaries.',
    zh: '部分持锁时长超出了指标的最大分桶，请为直方图增加更大的分桶。',
  },
  uncovered: message({
    en: (count: number, total: number, isUpperBound: boolean) =>
      `${isUpperBound ? 'Up to ' : ''}${count} of ${total} recorded holds would have lost the lock with this TTL: use it only with renewal.`,
    zh: (count, total, isUpperBound) =>
      `按此 TTL，${total} 次持锁中${isUpperBound ? '最多' : ''}有 ${count} 次会丢锁，必须配合续期使用。`,
  }),
  covering: message({
    en: (ms: number) => `Without renewal, ${ms} ms covers every recorded hold.`,
    zh: (ms) => `如不续期，需要 ${ms} ms 才能覆盖全部记录。`,
  }),
  warning: { en: (warning: AdviceWarning) => warning.message, zh: translateWarning },
  basis: message({
    en: ({ holdP99Ms, roundTripMs, commitMarginMs, pauseMarginMs }: AdviceBasis) =>
      `P99 of the holds ${Math.round(holdP99Ms)} ms + round trip ${Math.round(roundTripMs)} ms + commit ${Math.round(commitMarginMs)} ms + pauses ${Math.round(pauseMarginMs)} ms, rounded up`,
    zh: ({ holdP99Ms, roundTripMs, commitMarginMs, pauseMarginMs }) =>
      `持锁时长 P99 ${Math.round(holdP99Ms)} ms + 往返 ${Math.round(roundTripMs)} ms + 提交 ${Math.round(commitMarginMs)} ms + 停顿 ${Math.round(pauseMarginMs)} ms，向上取整`,
  }),
};
