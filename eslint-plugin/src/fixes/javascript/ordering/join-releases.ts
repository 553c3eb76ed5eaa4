/**
 * Replaces the releases at a request's exits by one in a `finally` around all of its work.
 *
 *                                     try {
 *     const order = await load();       const order = await load();
 *     if (!order) {                     if (!order) {
 *       await unlock(key);
 *       return null;                      return null;
 *     }                                 }
 *     await ship(order);                await ship(order);
 *                                     } finally {
 *     await unlock(key);                await unlock(key);
 *                                     }
 *
 * If code that waits follows a release, that release stays in its place, and a flag tells the `finally` that it has run.
 */
import { ancestorsOf, contains, isLoop } from 'lockproof-engine/syntax';
import { functionOf } from '../../../semantic/syntax/ast.ts';
import { targetOf } from '../../../semantic/resolution/definitions.ts';
import { outcomeAt } from '../../../semantic/flow/reply-uses.ts';
import { nodesIn, textOf } from '../../../semantic/sources.ts';
import { statementOf, statementsAfter, statementsIn, upToExit } from '../../../semantic/syntax/statements.ts';
import type { CallExpression, Node } from '../../../support/types.ts';
import type { DraftEdit } from '../../draft/index.ts';
import type { FixRequest } from '../../request.ts';
import { removeWithComments, removeWithNote } from '../text/comments.ts';
import {
  append,
  asCode,
  block,
  ifStatement,
  insertAfter,
  insertBefore,
  lines,
  openBlockAt,
  prepend,
  removeAfter,
} from '../text/edits.ts';
import { Names } from '../text/names.ts';
import {
  endOfRelease,
  findStartOfWork,
  listCallsTo,
  namesDeclaredBy,
  mayKeepForLaterRequest,
} from './work.ts';

const partsOf = (release: Node): Node[] => [...new Set([release, endOfRelease(release)])];
const codeOf = (release: Node): string =>
  lines(...partsOf(release).map((part) => asCode(textOf(part), part)));

/** @param model the statement of the reported release */
export function joinReleases({ file, finding, lock }: FixRequest, model: Node): DraftEdit[] | null {
  const fn = functionOf(model);
  if (!finding || !lock || !fn) return null;
  const acquire = finding.keyState.acquire.callStack.find((call) => functionOf(call) === fn);
  const releases = nodesIn(fn.body).filter(
    (node) => node.type === model.type && codeOf(node) === codeOf(model),
  );
  const areAlike = listCallsTo('delete', lock).every(
    (call) => !contains(fn.body, call) || releases.some((one) => contains(one, call)),
  );
  const work = acquire?.type === 'CallExpression' && areAlike ? findWork(acquire, model, releases) : [];
  const [first, last] = [work[0], work.at(-1)];
  if (!first?.parent || !last || first.loc.start.line === first.parent.loc.start.line) return null;
  if (!releases.every((release) => functionOf(release) === fn && statementsIn(release.parent))) return null;
  const kept = releases.filter((release) => !mayBeJoined(release, work));
  const isInWork = (node: Node): boolean => work.some((statement) => contains(statement, node));
  const acquiresAgain = listCallsTo('acquire', lock).some(isInWork);
  if (!kept.every(isInWork) || (kept.length > 0 && acquiresAgain)) return null;
  if (mayKeepForLaterRequest(work, file, lock)) return null;
  const removals = releases.filter((release) => !kept.includes(release)).flatMap(removeRelease);
  if (!removals.every((edit) => edit !== null)) return null;
  const isKept = ({ range: [at] }: DraftEdit): boolean =>
    !removals.some(({ range }) => range[0] <= at && at < range[1]);
  const flag = kept.length > 0 && new Names().declare(first.parent, 'isReleased', 'hasReleased');
  const release = codeOf(model);
  const finalizer = block('finally', flag ? ifStatement(model, `!${flag}`, release) : release);
  const marks = flag
    ? [
        insertBefore(first, `let ${flag} = false;`),
        ...kept.map((one) => prepend(one, lines(`${flag} = true;`, '\t'))),
      ]
    : [];
  const wrapping =
    first === last && first.type === 'TryStatement' && !first.finalizer
      ? [append(first, ` ${finalizer}`)]
      : [...openBlockAt(first, 'try {', last.range[1]).filter(isKept), insertAfter(last, `} ${finalizer}`)];
  return [...marks.slice(0, 1), ...wrapping, ...marks.slice(1), ...removals];
}

/** The statements from the successful acquire to the last release. Empty unless their normal end releases the lock. */
function findWork(acquire: CallExpression, release: Node, releases: readonly Node[]): Node[] {
  const statements = [acquire, ...ancestorsOf(acquire)].filter(({ parent }) => statementsIn(parent));
  // The acquire may have a `try` of its own.
  const isBeside = ({ parent, type }: Node): boolean => type === 'TryStatement' && parent === release.parent;
  const own = (statements.find(isBeside) ?? statementOf(acquire))?.parent;
  // Work that stands in `if (acquired) { … }` has a block of its own.
  const branch = [release, ...releases]
    .flatMap(ancestorsOf)
    .findLast(
      (node) =>
        node.type === 'BlockStatement' &&
        node.parent.type === 'IfStatement' &&
        node.parent.parent === own &&
        outcomeAt(node.parent, acquire) === null &&
        outcomeAt(node, acquire) === true,
    );
  const body = statementsIn(branch ?? own) ?? [];
  const rest = body.slice(branch ? 0 : findStartOfWork(body, [acquire], release));
  const end = rest.findLastIndex((statement) => releases.some((one) => contains(statement, one)));
  const closing = rest[end];
  if (!closing || !alwaysReleases(closing, releases)) return [];
  const tail = rest.slice(end + partsOf(closing).length);
  const work = rest.slice(0, rest.length - tail.length);
  const isUsedOutside = (statements: readonly Node[]): boolean =>
    namesDeclaredBy(statements).some((name) => !statements.some((one) => contains(one, name)));
  // The code after the release moves into the `try` if it reads the work's variables.
  const wrapped = isUsedOutside(work) ? [...work, ...tail] : work;
  const isDeclaredInside = namesDeclaredBy(wrapped.filter((one) => one !== release)).some((name) =>
    partsOf(release).some((part) => contains(part, name)),
  );
  if (isUsedOutside(wrapped) || isDeclaredInside) return [];
  return releases.includes(closing) && wrapped === work ? work.slice(0, end) : wrapped;
}

function alwaysReleases(statement: Node | null | undefined, releases: readonly Node[]): boolean {
  const holds = (part: Node | null | undefined): boolean => alwaysReleases(part, releases);
  if (statement && releases.includes(statement)) return true;
  switch (statement?.type) {
    case 'BlockStatement':
      return statement.body.some(holds);
    case 'IfStatement':
      return holds(statement.consequent) && holds(statement.alternate);
    case 'TryStatement':
      return holds(statement.finalizer) || holds(statement.block);
    default:
      return false;
  }
}

/** True if the release would move past no code that waits or may acquire again, or if the new `finally` runs before it. */
function mayBeJoined(release: Node, work: readonly Node[]): boolean {
  const isInWork = (node: Node): boolean => work.some((statement) => contains(statement, node));
  const [last] = work.slice(-1);
  if (!last) return false;
  if (!isInWork(release)) {
    const handled = release.parent?.parent;
    return (
      statementsAfter(last)[0] === release ||
      (handled?.type === 'CatchClause' && contains(handled.parent.block, last))
    );
  }
  const following = upToExit(statementsAfter(release)).filter(isInWork);
  const leaves = /^(?:Return|Throw)Statement$/.test(following.at(-1)?.type ?? '');
  const mayWait = (node: Node): boolean =>
    node.type === 'AwaitExpression' || (node.type === 'CallExpression' && !!targetOf(node.callee)?.async);
  return (
    (leaves || !ancestorsOf(release).filter(isInWork).some(isLoop)) &&
    !following.flatMap(nodesIn).some(mayWait)
  );
}

/** Heuristic for a comment that would be untrue without the release below it. */
const NAMES_RELEASE = /releas|unlock|释放|解锁/i;

/** Null if it would leave an empty block. */
function removeRelease(release: Node): DraftEdit | DraftEdit[] | null {
  const { parent } = release;
  if (statementsIn(parent)?.length !== partsOf(release).length)
    return partsOf(release).map((part) => removeWithNote(part, NAMES_RELEASE) ?? removeWithComments(part));
  const region = parent?.parent;
  return region?.type === 'TryStatement' && region.finalizer === parent && region.handler
    ? removeAfter(region.handler)
    : null;
}
