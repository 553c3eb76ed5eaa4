/** `// lockproof: lock` and `// lockproof: not-a-lock`, with which the user classifies an acquire. */
import { tracked } from 'lockproof-engine/caches';
import { isFunction } from 'lockproof-engine/syntax';
import type { Node, Range } from '../../support/types.ts';
import { languageOfFile, LANGUAGES } from '../../workspace/languages.ts';
import type { ParsedFile } from '../../frontends/parse/index.ts';
import { findFile } from '../sources.ts';
import { directivesIn } from '../../frontends/parse/observed.ts';

export type Annotation = 'lock' | 'not-a-lock';

interface AnnotationComment {
  readonly annotation: Annotation;
  readonly range: Range;
}

const ANNOTATION = /^[\s*]*lockproof:\s*(lock|not-a-lock)(?![\w-])/m;

/** The comment to write, in the syntax of the file's language. */
export const annotationFor = (path: string, annotation: Annotation): string =>
  `${LANGUAGES[languageOfFile(path) ?? 'javascript'].comment} lockproof: ${annotation}`;

/** A comment applies to the code on its own line or, if it stands alone, to the next line of code. */
const annotationsByLine = tracked(({ sourceCode, lines }: ParsedFile) => {
  const { text, comments: all } = directivesIn(sourceCode);
  const annotations = new Map<number, AnnotationComment>();
  const comments = text.includes('lockproof:') ? all : [];
  const commentEnds = new Map(comments.map(({ range }) => range));
  const findCodeAfter = (offset: number): number => {
    const next = offset + Math.max(text.slice(offset).search(/\S/), 0);
    const end = commentEnds.get(next);
    return end === undefined ? next : findCodeAfter(end);
  };
  for (const { value, range } of comments) {
    const annotation = ANNOTATION.exec(value)?.[1] as Annotation | undefined;
    if (!annotation) continue;
    const standsAlone = text.slice(range[0] - lines.positionAt(range[0]).column, range[0]).trim() === '';
    annotations.set(lines.positionAt(standsAlone ? findCodeAfter(range[1]) : range[0]).line, {
      annotation,
      range,
    });
  }
  return annotations;
});

export const findAnnotation = (call: Node): Annotation | null => findComment(call)?.annotation ?? null;

/** The `lockproof: lock` comments of a file that apply to none of these calls. */
export function listUnusedAnnotations(file: ParsedFile, calls: readonly Node[]): Range[] {
  const declared = [...annotationsByLine(file).values()].filter(({ annotation }) => annotation === 'lock');
  const used = new Set(declared.length > 0 ? calls.map(findComment) : []);
  return declared.filter((comment) => !used.has(comment)).map(({ range }) => range);
}

/** Looks at the lines from the start of a call's statement to the end of the call, without its callback. */
function findComment(call: Node): AnnotationComment | null {
  const file = findFile(call);
  const annotations = file && annotationsByLine(file);
  if (!annotations?.size || call.type === 'Program') return null;
  let statement: Node = call;
  while (statement.parent && !/Statement$|Declaration$|^Property/.test(statement.type))
    statement = statement.parent;
  const callback = call.type === 'CallExpression' ? call.arguments.find(isFunction) : undefined;
  for (let { line } = callback?.loc.start ?? call.loc.end; line >= statement.loc.start.line; line--) {
    const comment = annotations.get(line);
    if (comment) return comment;
  }
  return null;
}
