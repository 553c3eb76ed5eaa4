/** A histogram of holds for the terminal. */
import type { Bar } from './bars.ts';

/** A labelled duration on the scale, such as the P99. */
export interface Mark {
  readonly name: string;
  readonly ms: number;
}

const EIGHTHS = ['', '▏', '▎', '▍', '▌', '▋', '▊', '▉'];

/** For example 250 ms, 1.5 s, 2 min. */
export function formatDuration(ms: number): string {
  if (ms === Infinity) return '∞';
  if (ms < 1_000) return `${Number(ms.toPrecision(3))} ms`;
  return ms < 120_000
    ? `${Number((ms / 1_000).toPrecision(3))} s`
    : `${Number((ms / 60_000).toPrecision(3))} min`;
}

/** Returns the index of the bar that includes `ms`, or of the last bar. */
export const findBarIndex = (bars: readonly Bar[], ms: number): number => {
  const index = bars.findIndex(({ toMs }) => ms <= toMs);
  return index < 0 ? bars.length - 1 : index;
};

/** A line for each bar, with the marks that fall into it. */
export function drawBars(bars: readonly Bar[], marks: readonly Mark[], width: number): string[] {
  const maxCount = Math.max(...bars.map(({ count }) => count));
  return bars.map(({ toMs, count }, index) => {
    const eighths = Math.round((count / maxCount) * width * 8);
    const bar = '█'.repeat(Math.floor(eighths / 8)) + (EIGHTHS[eighths % 8] ?? '');
    const here = marks.filter(({ ms }) => findBarIndex(bars, ms) === index);
    const notes = here.map(({ name, ms }) => `${name} ${formatDuration(ms)}`).join(', ');
    const line = `≤ ${formatDuration(toMs)}`.padStart(9);
    return `${line}  ${count > 0 ? `${bar || '▏'} ${count}` : '·'}${notes && `   ← ${notes}`}`;
  });
}
