/** Renders histograms as SVG, one panel per key pattern. */
import { singleLine } from '../shared.ts';
import type { Bar } from './bars.ts';
import { findBarIndex, formatDuration, type Mark } from './draw.ts';

export interface Panel {
  readonly title: string;
  readonly bars: readonly Bar[];
  readonly marks: readonly Mark[];
}

const WIDTH = 720;
const HEIGHT = 300;
const LEFT = 24;
/** The vertical extent of the bars; the labels of the marks are above it. */
const TOP = 112;
const BASE = 254;
const NAMES = 50;
const LINE = 15;

const STYLE = `
text { font: 12px system-ui, sans-serif; fill: #24292f }
.title { font-weight: 600; font-size: 15px }
.bar { fill: #4c8eda } .mark { stroke: #c4432b; stroke-width: 1.5 } .note { fill: #c4432b; stroke: #ffffff; stroke-width: 4; paint-order: stroke } .paper { fill: #ffffff }
@media (prefers-color-scheme: dark) {
  text { fill: #e6edf3 } .mark { stroke: #ff8a73 } .note { fill: #ff8a73; stroke: #0d1117 } .paper { fill: #0d1117 }
}`;

export function toSvg(panels: readonly Panel[]): string {
  const height = panels.length * HEIGHT;
  const parts = panels.map(
    (panel, index) => `<g transform="translate(0 ${index * HEIGHT})">${renderPanel(panel)}</g>`,
  );
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 ${WIDTH} ${height}" width="${WIDTH}" height="${height}" role="img">`,
    `<title>${escapeMarkup(panels.map(({ title }) => title).join('; '))}</title>`,
    `<style>${STYLE}</style>`,
    `<rect class="paper" width="${WIDTH}" height="${height}"/>`,
    ...parts,
    '</svg>',
    '',
  ].join('\n');
}

function renderPanel({ title, bars, marks }: Panel): string {
  const step = (WIDTH - 2 * LEFT) / bars.length;
  const maxCount = Math.max(...bars.map(({ count }) => count));
  const columns = bars.map(({ toMs, count }, index) => {
    const x = LEFT + index * step;
    const tall = (count / maxCount) * (BASE - TOP);
    const middle = round(x + step / 2);
    return [
      `<rect class="bar" x="${round(x + 2)}" y="${round(BASE - tall)}" width="${round(step - 4)}" height="${round(tall)}"><title>${count}</title></rect>`,
      `<text x="${middle}" y="${BASE + 18}" text-anchor="middle">≤ ${formatDuration(toMs)}</text>`,
    ].join('');
  });
  const places = marks.map((mark) => ({ ...mark, x: round(LEFT + toPosition(bars, mark.ms) * step) }));
  const isRight = ({ x }: { x: number }): boolean => x > WIDTH * 0.7;
  // In this order, no mark's line crosses another mark's label.
  const left = places.filter((place) => !isRight(place)).sort((a, b) => a.x - b.x);
  const right = places.filter(isRight).sort((a, b) => b.x - a.x);
  const rows = [...left, ...right].map((place, index) => ({ ...place, y: NAMES + index * LINE }));
  const lines = rows.map(({ x, y }) => `<line class="mark" x1="${x}" x2="${x}" y1="${y - 6}" y2="${BASE}"/>`);
  const names = rows.map(({ name, ms, x, y }) => {
    const [anchor, shift] = isRight({ x }) ? ['end', -5] : ['start', 5];
    return `<text class="note" x="${x + shift}" y="${y + 4}" text-anchor="${anchor}">${escapeMarkup(name)} ${formatDuration(ms)}</text>`;
  });
  return [
    `<text class="title" x="${LEFT}" y="28">${escapeMarkup(title)}</text>`,
    ...columns,
    ...lines,
    ...names,
  ].join('\n');
}

/** The position of a duration in bar widths, interpolated within its bar. */
function toPosition(bars: readonly Bar[], ms: number): number {
  const index = findBarIndex(bars, ms);
  const to = bars[index]?.toMs ?? ms;
  const from = bars[index - 1]?.toMs ?? 0;
  const part = to === Infinity ? 0.5 : (ms - from) / (to - from);
  return index + Math.min(1, Math.max(0, part));
}

const round = (value: number): number => Math.round(value * 10) / 10;

export const escapeMarkup = (text: string): string =>
  singleLine(text).replace(/[&<>"]/g, (char) => `&#${char.codePointAt(0) ?? 0};`);
