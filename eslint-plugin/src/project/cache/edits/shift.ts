/** Where the places of a file are after an edit. */
import { countLeading, LineMap } from '../../../frontends/parse/lines.ts';
import type { Range } from '../../../support/types.ts';
import type { Segment } from './align.ts';

export class Shift {
  /** Of the new text. */
  readonly lines: LineMap;
  private readonly linesBefore: LineMap;
  private readonly segments: readonly Segment[];

  constructor(before: string, after: string, segments: readonly Segment[]) {
    this.linesBefore = new LineMap(before);
    this.lines = new LineMap(after);
    this.segments = segments;
  }

  /** Null if the range starts or ends in edited text. */
  range([start, end]: Range): Range | null {
    const first = this.segmentAt(start);
    const last = end > start ? this.segmentAt(end - 1) : first;
    return first && last ? [start + first.shift, end + last.shift] : null;
  }

  /** Null for a line that has been edited. Its columns stay the same too. */
  line(line: number): number | null {
    const [start, next] = [line, line + 1].map((at) =>
      this.linesBefore.offsetAt({ line: at, column: 0 }),
    ) as [number, number];
    // The edit of a body may start with the line break after its brace.
    const last = next > start ? Math.max(start, next - 2) : (this.segments.at(-1)?.range[1] ?? 0) - 1;
    const segment = this.segmentAt(start);
    if (!segment || segment.range[1] <= last || (start === 0 && line > 1)) return null;
    const position = this.lines.positionAt(start + segment.shift);
    return position.column === 0 ? position.line : null;
  }

  private segmentAt(offset: number): Segment | undefined {
    const segment = this.segments[countLeading(this.segments, ({ range }) => range[1] <= offset)];
    return segment && segment.range[0] <= offset ? segment : undefined;
  }
}
