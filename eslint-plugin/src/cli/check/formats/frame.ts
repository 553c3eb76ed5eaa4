/** A code frame: source lines, with a label under each marked call. */
import { pure } from 'lockproof-engine/caches';
import type { Location } from '../../../api/index.ts';
import { LineMap } from '../../../frontends/parse/lines.ts';
import { widthOf, wrapped } from '../../shared/terminal.ts';
import type { Run } from '../run.ts';
import { formatPosition } from './wording.ts';

export interface Label extends Pick<Location, 'path' | 'range'> {
  readonly text: string;
  /** False for a call that is shown only as context. */
  readonly isReported: boolean;
}

/** A label with the line on which its call starts. */
interface Marked extends Label {
  readonly line: number;
  readonly before: string;
  readonly marked: string;
  readonly after: string;
}

const GUTTER = 6;
/** The characters kept before the call when a long line is cut. */
const LEAD = 20;
const LINE_BREAK = /\r\n|[\r\n\u2028\u2029]/;

export const expandTabs = (text: string): string => text.replaceAll('\t', '  ');

export const commonIndent = (lines: readonly string[]): number =>
  Math.min(...lines.map((line) => line.search(/\S|$/)));

export const formatRow = (label: number | string, text: string, { terminal }: Run): string =>
  `${terminal.styled('dim', `${String(label).padStart(GUTTER)} |`)} ${text}`.trimEnd();

const roomOf = ({ terminal }: Run): number => terminal.width - GUTTER - 4;

export const clip = (text: string, run: Run): string =>
  text.length > roomOf(run) ? `${text.slice(0, roomOf(run))}…` : text;

/** @param home the file that the entry names already; any other is named in the frame */
export function drawFrame(labels: readonly Label[], home: string, run: Run): string[] {
  const files = Map.groupBy(labels, ({ path }) => path);
  return [...files].flatMap(([path, inFile]) => {
    const source = run.analyzer.project.read(path)?.text ?? '';
    const marks = inFile.map((label) => markLine(label, source)).sort((a, b) => a.range[0] - b.range[0]);
    const indent = commonIndent(marks.map(({ before }) => before));
    const name =
      files.size > 1 || path !== home
        ? [run.terminal.styled('dim', `${'-->'.padStart(GUTTER + 2)} ${formatPosition({ path })}`)]
        : [];
    return [
      ...name,
      // The labels of one line stand under each other.
      ...marks.flatMap((mark, index) =>
        drawMark({ ...mark, before: mark.before.slice(indent) }, run).slice(
          Number(marks[index - 1]?.line === mark.line && mark.before.length <= roomOf(run) - LEAD),
        ),
      ),
    ];
  });
}

/** The entries are sorted by file, and each shows few files. */
const linesOf = pure((source) => new LineMap(source), 8);

function markLine(label: Label, source: string): Marked {
  const [start, end] = label.range;
  const { line, column } = linesOf(source).positionAt(start);
  const [rest = ''] = source.slice(start).split(LINE_BREAK, 1);
  return {
    ...label,
    line,
    before: expandTabs(source.slice(start - column, start)),
    marked: expandTabs(rest.slice(0, end - start)),
    after: expandTabs(rest.slice(end - start)),
  };
}

function drawMark({ line, before, marked, after, text, isReported }: Marked, run: Run): string[] {
  const room = roomOf(run);
  const lead = before.length > room - LEAD ? `…${before.slice(-LEAD)}` : before;
  const margin = ' '.repeat(widthOf(lead));
  const underline = (isReported ? '^' : '-').repeat(
    Math.max(1, widthOf(clip(lead + marked, run)) - margin.length),
  );
  const note = `${margin}${underline} ${text}`;
  const notes =
    widthOf(note) <= room || !text.includes(' ')
      ? [note]
      : [margin + underline, ...wrapped(text, margin.slice(0, LEAD), room).split('\n')];
  return [
    formatRow(line, clip(lead + marked + after, run), run),
    ...notes.map((each) =>
      formatRow('', run.terminal.styled(isReported ? 'red' : 'cyan', each.trimEnd()), run),
    ),
  ];
}
