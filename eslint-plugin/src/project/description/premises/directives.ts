/** A `@ts-expect-error` is an error itself once the line below it compiles. */
import type { SourceFile } from '../../../semantic/sources.ts';
import type { Span } from '../../../support/types.ts';

/** The directives above the lines of a range. */
export function listExpectedErrors({ path, sourceCode }: SourceFile, [start, end]: Span['range']): Span[] {
  const [first, last] = [sourceCode.getLocFromIndex(start).line, sourceCode.getLocFromIndex(end).line];
  return sourceCode
    .getAllComments()
    .filter(
      ({ value, loc }) =>
        value.includes('@ts-expect-error') && loc.end.line >= first - 1 && loc.end.line < last,
    )
    .map(({ range }) => ({ path, range }));
}
