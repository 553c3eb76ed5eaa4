/** Code frames: the source lines of a location. */
import type { Location } from 'eslint-plugin-lockproof/project';
import { widthOf } from '../../terminal.js';
import type { Run } from '../run.js';

const MAX_LINES = 8;
const GUTTER = 6;
/** The characters kept before the location when a long line is cut. */
const LEAD = 20;

const expandTabs = (text: string): string => text.replaceAll('\t', '  ');

/** A location within one line is underlined. */
export function drawFrame(location: Location, { analyzer, terminal }: Run): string[] {
  const lines = analyzer.readLines(location);
  const room = terminal.width - GUTTER - 4;
  const clip = (text: string): string => expandTabs(text.length > room ? `${text.slice(0, room)}…` : text);
  const row = (label: number | string, text: string): string =>
    `${terminal.styled('dim', `${String(label).padStart(GUTTER)} |`)} ${text}`.trimEnd();

  const [first = ''] = lines;
  const indent = /^\s*/.exec(first)?.[0] ?? '';
  if (lines.length > 1) {
    const shown = lines
      .slice(0, MAX_LINES)
      .map((line) => (line.startsWith(indent) ? line.slice(indent.length) : line));
    const rows = shown.map((line, index) => row(location.line + index, clip(line)));
    return lines.length > MAX_LINES ? [...rows, row('', '…')] : rows;
  }
  const start = location.column - 1;
  const whole = first.slice(indent.length, start);
  const lead = whole.length > room - LEAD ? `…${whole.slice(-LEAD)}` : whole;
  const offset = widthOf(expandTabs(lead));
  const length = widthOf(clip(lead + first.slice(start, location.endColumn - 1))) - offset;
  const underline = terminal.styled('cyan', '^'.repeat(Math.max(1, length)));
  return [row(location.line, clip(lead + first.slice(start))), row('', ' '.repeat(offset) + underline)];
}
