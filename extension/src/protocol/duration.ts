import { languageOf } from 'eslint-plugin-lockproof/text';

const UNITS = [
  { ms: 3_600_000, en: 'h', zh: '小时' },
  { ms: 60_000, en: 'min', zh: '分钟' },
  { ms: 1000, en: 's', zh: '秒' },
  { ms: 1, en: 'ms', zh: '毫秒' },
] as const;

/** Formats a TTL in the largest unit that needs no fraction: `8 s`, `10 min`. */
export function durationIn(locale: string, ttlMs: number): string {
  const unit = UNITS.find(({ ms }) => ttlMs >= ms && ttlMs % ms === 0) ?? UNITS[3];
  return `${ttlMs / unit.ms} ${unit[languageOf(locale)]}`;
}
