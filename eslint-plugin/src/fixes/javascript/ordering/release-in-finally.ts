/** Wraps the work between an acquire and its release in `try`, and the release in `finally`. */
import { contains, isFinallyBlock, isJump } from 'lockproof-engine/syntax';
import { nodesIn, nodesOfType, sourceOf, textOf } from '../../../semantic/sources.ts';
import { statementOf, statementsIn } from '../../../semantic/syntax/statements.ts';
import type { Node, TSESTree } from '../../../support/types.ts';
import { tag, type Draft, type DraftEdit } from '../../draft/index.ts';
import type { FixRequest } from '../../request.ts';
import { startWithComments } from '../import/header.ts';
import { lines, openBlockAt, replaceRange } from '../text/edits.ts';
import { joinReleases } from './join-releases.ts';
import {
  endOfRelease,
  findStartOfWork,
  listCallsTo,
  listMovableReleases,
  namesDeclaredBy,
  mayKeepForLaterRequest,
  onlyLogs,
  onlyReleases,
} from './work.ts';

export function releaseInFinally(request: FixRequest): Draft | null {
  const sent = request.finding?.details?.release;
  const own = sent && statementOf(sent);
  if (!sent || !own) return null;
  const movable = listMovableReleases(sent);
  // A release that stands in a `finally` already need not move.
  for (const release of movable.length === 0 && tryThatOnlyRuns(own) ? [own] : movable) {
    const edits =
      wrapOnlyRelease(request, release) ??
      (movable.includes(release) ? joinReleases(request, release) : null);
    if (!edits) continue;
    // A `finally` shows that the lock is meant to be released after an error.
    return release.parent && isFinallyBlock(release.parent) && onlyReleases(sent)
      ? { title: 'releaseInFinally', edits: tag('widenTry', edits) }
      : { title: 'releaseInFinally', edits: tag('other', edits), caveats: [{ change: 'releasesOnError' }] };
  }
  return null;
}

function wrapOnlyRelease({ file, finding, lock }: FixRequest, release: Node): DraftEdit[] | null {
  if (!finding || !lock) return null;
  const existing = tryThatOnlyRuns(release);
  const end = existing ?? release;
  const body = statementsIn(end.parent) ?? [];
  const acquires = finding.keyState.acquire.callStack;
  const work = body.slice(findStartOfWork(body, acquires, release), body.indexOf(end));
  const [first] = work;
  if (!first || first.loc.start.line === end.loc.start.line) return null;
  // A `try` with both the acquire and the work gets the `finally` itself.
  if (acquires.some((call) => contains(first, call))) return null;
  const releases = listCallsTo('delete', lock);
  if (work.some((statement) => releases.some((call) => contains(statement, call)))) return null;
  if (mayKeepForLaterRequest(work, file, lock)) return null;
  if (existing) return moveIntoTry(first, work, existing);
  const [last, closing] = [body.at(-1), endOfRelease(release)];
  // `return result` after the release moves into the block that declares `result`.
  const moved = last && body.at(-2) === closing && isBareReturn(last) ? last : null;
  const escaping = namesDeclaredBy(work).filter(
    ({ range }) => range[0] >= release.range[0] || range[0] < first.range[0],
  );
  if (escaping.some((name) => !moved || !contains(moved, name))) return null;
  const movesReturn = moved && escaping.length > 0;
  const start = startWithComments(sourceOf(release), release);
  // A blank line would end the block.
  const blank = movesReturn
    ? null
    : /(?<=\n)([ \t]*\r?\n)+(?=[ \t]*$)/.exec(sourceOf(release).text.slice(0, start));
  return [
    ...openBlockAt(first, 'try {', start),
    ...(blank ? [replaceRange(release, [blank.index, blank.index + blank[0].length], '')] : []),
    ...openBlockAt(
      release,
      lines(...(movesReturn ? [`\t${textOf(moved)}`] : []), '} finally {'),
      closing.range[1],
    ),
    replaceRange(release, [closing.range[1], (movesReturn ? moved : closing).range[1]], lines('', '}')),
  ];
}

/** A `catch` would swallow the errors of statements that move into the `try`, and other clean-up may depend on them. */
function tryThatOnlyRuns(release: Node): TSESTree.TryStatement | null {
  const block = release.parent;
  const statement = block?.parent;
  if (!block || statement?.type !== 'TryStatement' || statement.handler || statement.finalizer !== block)
    return null;
  const isAlone = statement.finalizer.body.every((other) => other === release || onlyLogs(other));
  return isAlone && !nodesIn(block).some(isJump) ? statement : null;
}

function moveIntoTry(
  first: Node,
  work: readonly Node[],
  { block, range }: TSESTree.TryStatement,
): DraftEdit[] | null {
  const source = sourceOf(block);
  const [next] = block.body;
  if (!next || source.getCommentsBefore(next).length + source.getCommentsBefore(block).length > 0)
    return null;
  const declared = block.body.flatMap((node) => source.getDeclaredVariables(node)).map(({ name }) => name);
  const isShadowed = work
    .flatMap((one) => nodesOfType(one, 'Identifier'))
    .some(({ name }) => declared.includes(name));
  const escapes = namesDeclaredBy(work).some(
    ({ range: [at] }) => at < first.range[0] || at >= block.range[1],
  );
  if (isShadowed || escapes) return null;
  return [
    ...openBlockAt(first, 'try {', range[0]),
    replaceRange(block, [range[0], next.range[0]], lines('\t')),
  ];
}

/** True for `return name` without a comment above it. */
const isBareReturn = (statement: Node): boolean =>
  statement.type === 'ReturnStatement' &&
  statement.argument?.type === 'Identifier' &&
  sourceOf(statement).getCommentsBefore(statement).length === 0;
