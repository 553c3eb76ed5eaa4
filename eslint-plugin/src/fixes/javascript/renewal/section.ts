/** Ends a renewal in a `finally`, since a lease that renews for ever would block its key. The TTL then ends the lock as it did before. */
import { contains } from 'lockproof-engine/syntax';
import { sourceOf } from '../../../semantic/sources.ts';
import { statementsIn } from '../../../semantic/syntax/statements.ts';
import type { Node } from '../../../support/types.ts';
import { decline, type DraftEdit } from '../../draft/index.ts';
import { startWithComments } from '../import/header.ts';
import { namesDeclaredBy } from '../ordering/work.ts';
import { append, block, insertAfter, insertAt, lines } from '../text/edits.ts';
import { indentWithEdits } from '../text/indent.ts';

/** Consecutive statements that get a new `finally`. */
export interface Wrap {
  readonly first: Node;
  readonly last: Node;
}

/** The statements from `first` to the last of the nodes, and further ones that need their variables. */
export function matchWrap(first: Node, nodes: readonly Node[]): Wrap {
  const siblings = statementsIn(first.parent) ?? [];
  const rest = siblings.slice(siblings.indexOf(first));
  const outside = nodes.find((node) => !rest.some((statement) => contains(statement, node)));
  if (outside) decline('workNotInTry', outside);
  const lastIndex = rest.findLastIndex((statement) => nodes.some((node) => contains(statement, node)));
  const wrapped = rest.slice(0, lastIndex + 1);
  for (const next of rest.slice(wrapped.length))
    if (namesDeclaredBy(wrapped).some(({ range }) => range[0] >= next.range[0])) wrapped.push(next);
  const last = wrapped.at(-1) ?? first;
  const stranded = namesDeclaredBy(wrapped).find(
    ({ range }) => range[0] < first.range[0] || range[1] > last.range[1],
  );
  if (stranded) decline('workNotInTry', stranded);
  const startsLine = sourceOf(first).getTokenBefore(first)?.loc.end.line !== first.loc.start.line;
  return startsLine ? { first, last } : decline('sharedLine', first);
}

/** Returns `edits` too, indented where they fall into the new `try`. */
export function writeWrap({ first, last }: Wrap, cleanUp: string, edits: readonly DraftEdit[]): DraftEdit[] {
  if (first === last && first.type === 'TryStatement' && !first.finalizer)
    return [...edits, append(first, block(' finally', cleanUp))];
  const start = startWithComments(sourceOf(first), first);
  const close = insertAfter(last, block('} finally', cleanUp));
  return [
    insertAt(first, start, lines('try {', '\t')),
    ...indentWithEdits(first.parent ?? first, [start, close.range[0]], edits),
    close,
  ];
}
