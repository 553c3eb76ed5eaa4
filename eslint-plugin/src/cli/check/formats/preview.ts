/** The first lines of a fix, as a diff without context. */
import type { Finding, Rewrite } from '../../../api/index.ts';
import { hunksBetween } from '../../lines.ts';
import type { Run } from '../run.ts';
import { clip, commonIndent, expandTabs, formatRow } from './frame.ts';

const MAX_ROWS = 8;

interface Row {
  readonly sign: '+' | '-';
  readonly text: string;
}

interface Hunk {
  /** In the text before the fix. */
  readonly line: number;
  readonly rows: readonly Row[];
}

function listHunks({ before, after }: Rewrite['files'][number]): Hunk[] {
  const toRows = (sign: Row['sign'], lines: readonly string[]): Row[] =>
    lines.map((line) => ({ sign, text: expandTabs(line.trimEnd()) })).filter(({ text }) => text !== '');
  return hunksBetween(before, after).map((hunk) => ({
    line: hunk.line,
    rows: [...toRows('-', hunk.removed), ...toRows('+', hunk.added)],
  }));
}

/** Imports and added helpers would fill the preview, so the changes nearest to a finding come first. */
export function drawPreview(
  { files }: Rewrite,
  findings: readonly [Finding, ...Finding[]],
  run: Run,
): string[] {
  const [{ path }] = findings;
  const hunks = files.filter((file) => file.path === path).flatMap(listHunks);
  const distance = ({ line }: Hunk): number =>
    Math.min(...findings.filter((each) => each.path === path).map((each) => Math.abs(each.line - line)));
  const shown = new Set<Hunk>();
  let room = MAX_ROWS;
  for (const hunk of hunks.toSorted((a, b) => distance(a) - distance(b))) {
    if (hunk.rows.length > room && shown.size > 0) break;
    shown.add(hunk);
    room -= hunk.rows.length;
  }
  const rows = hunks.flatMap((hunk) => (shown.has(hunk) ? hunk.rows : [])).slice(0, MAX_ROWS);
  const indent = commonIndent(rows.map(({ text }) => text));
  const hidden = files.flatMap(listHunks).flatMap((hunk) => hunk.rows).length - rows.length;
  const { terminal, texts } = run;
  return [
    ...rows.map(({ sign, text }) =>
      formatRow(sign, terminal.styled(sign === '+' ? 'green' : 'red', clip(text.slice(indent), run)), run),
    ),
    ...(hidden > 0
      ? [formatRow('', terminal.styled('dim', texts.check.moreLines(hidden, files.length)), run)]
      : []),
  ];
}
