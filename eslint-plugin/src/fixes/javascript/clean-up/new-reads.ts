/** Asks the parsed result of a draft which of the file's old names its new code reads. */
import type { OpenFile } from '../../../project/interfaces.ts';
import { nodesIn, sourceOf, textOf } from '../../../semantic/sources.ts';
import type { Node } from '../../../support/types.ts';
import { applyEdits, findEditAround, normalizeEdits, oldOffsetOf, placeEdits } from '../../draft/apply.ts';
import { listOmissions } from '../../draft/excerpt.ts';
import type { DraftEdit } from '../../draft/index.ts';

interface NewReads {
  /** The offsets, in the old text, of the names that declare these variables. */
  readonly variables: ReadonlySet<number | null>;
  /** Such as `this.owner`. */
  readonly members: ReadonlySet<string>;
}

/** Null if the edits overlap or their result does not parse, which the verifier reports. */
export function findNewReads(file: OpenFile, unsorted: readonly DraftEdit[]): NewReads | null {
  const { text } = file.facts().sourceCode;
  const edits = normalizeEdits([...unsorted, ...listOmissions(file, unsorted)]);
  const program = edits && file.parse(applyEdits(text, edits));
  if (!program) return null;
  const placed = placeEdits(edits);
  const findOldOffset = ({ range: [start] }: Node): number | null =>
    findEditAround([start, start + 1], placed) ? null : oldOffsetOf(start, placed);
  const references = sourceOf(program).scopeManager?.scopes.flatMap((scope) => scope.references) ?? [];
  const added = references.filter(({ identifier }) => findOldOffset(identifier) === null);
  const accesses = nodesIn(program).filter(
    (node) => node.type === 'MemberExpression' && findOldOffset(node.property) === null,
  );
  return {
    variables: new Set(added.flatMap(({ resolved }) => resolved?.identifiers.map(findOldOffset) ?? [])),
    members: new Set(accesses.map(textOf)),
  };
}
