/**
 * Finds the work under a lock, and makes sure that the renewal ends with it: a lease that renews for ever would block its key.
 * If the release may be skipped, a `finally` calls `letExpire()`, so that the TTL ends the lock as it did before.
 */
import { ancestorsOf, contains, isJump } from 'lockproof-engine/syntax';
import { functionOf } from '../../../semantic/ast.js';
import { holderOf } from '../../../semantic/reply-uses.js';
import { replyNode } from '../../../semantic/commands.js';
import { fileOf, nodesIn, sourceOf } from '../../../semantic/sources.js';
import { readsOf } from '../../../semantic/variables.js';
import type { CallExpression, Node, TSESTree } from '../../../support/types.js';
import { decline, type DraftEdit } from '../../plan/draft.js';
import { newlineOf } from '../import/text.js';
import { startWithComments } from '../import/header.js';
import type { TokenPlan } from '../lock/token.js';
import {
  append,
  block,
  indentRange,
  insertAfter,
  insertAt,
  insertBefore,
  lines,
  replaceRange,
  statementsIn,
} from '../text/edits.js';
import { layoutOf } from '../text/layout.js';
import { findDetour, findRepetition, findSkip, isAcquiredAt, mayLeave, type Acquire } from './outcome.js';

/** A lock after its acquire has been rewritten to a renewing lease. */
export interface RenewingLease {
  /** Null in a callback that is given the lease. */
  readonly acquire: CallExpression | null;
  /** The expression that holds the lease. */
  readonly name: string;
  /** The code that runs under the lock. */
  readonly work: readonly Node[];
  /** The releases that the work may contain. */
  readonly releases?: readonly Node[];
  /** True if the expression surely holds a lease at a place. */
  readonly isHeldAt: (place: Node) => boolean;
  /** False if TypeScript cannot infer the variable's type inside a callback. */
  readonly reachesCallbacks: boolean;
}

/** How a request names its lease. */
export interface Holder extends Pick<RenewingLease, 'isHeldAt' | 'name' | 'reachesCallbacks'> {
  readonly acquire: Acquire;
}

/** A release in the function of the acquire. */
export interface SectionEnd {
  /** The call, or the check around it. */
  readonly anchor: Node;
  /** False if a helper may return without the command. */
  readonly isCertain: boolean;
  /** True if it names the key and the token, and so still works after `letExpire()`. */
  readonly isByToken: boolean;
}

export interface RenewedSection extends RenewingLease {
  /** The statements that move into a new `try`. */
  readonly wrapped: readonly Node[];
}

export function closeSection(plan: TokenPlan, holder: Holder, ends: readonly SectionEnd[]): RenewedSection {
  const { call } = holder.acquire;
  const fn = functionOf(call);
  const releases = ends.map(({ anchor }) => anchor);
  // The work goes on after the function if a callback releases the lock, or if it is released only after an error.
  const nested = releases.find((release) => functionOf(release) !== fn);
  const isReleased = releases.some((release) => !isAfterError(release, call));
  if (nested ?? fn?.generator) decline('releaseInCallback', nested ?? releases[0] ?? call);
  if (!isReleased) decline('releaseNotInFinally', releases[0] ?? call);
  const statement = releases.flatMap((release) => findFinally(release, call) ?? []).at(-1);
  const { work, wrapped } = statement
    ? { work: [statement.block], wrapped: closeFinally(plan, holder, ends, statement) }
    : addFinally(plan, holder, ends);
  return { ...holder, acquire: call, work, releases, wrapped };
}

const isAfterError = (release: Node, acquire: Node): boolean =>
  ancestorsOf(release).some((node) => node.type === 'CatchClause' && !contains(node, acquire));

const findFinally = (release: Node, acquire: Node): TSESTree.TryStatement | undefined =>
  ancestorsOf(release)
    .filter((node) => node.type === 'TryStatement')
    .find(({ finalizer }) => finalizer && contains(finalizer, release) && !contains(finalizer, acquire));

const stopRenewal = ({ name, isHeldAt }: Holder, place: Node): string =>
  lines(
    '// Ends the renewal even if the release is skipped.',
    `${name}${isHeldAt(place) ? '.' : '?.'}letExpire();`,
  );

/** Returns the statements that it wraps. */
function closeFinally(
  plan: TokenPlan,
  holder: Holder,
  ends: readonly SectionEnd[],
  statement: TSESTree.TryStatement,
): readonly Node[] {
  const { acquire } = holder;
  const obstacle = contains(statement.block, acquire.call)
    ? findRepetition(acquire, statement)
    : findDetour(acquire, statement);
  const outside = ends.find(({ anchor }) => !contains(statement, anchor));
  if (obstacle ?? outside) decline('releaseNotInFinally', obstacle ?? outside?.anchor ?? statement);
  const finalizer = statement.finalizer ?? statement;
  const own = ends.filter(({ anchor }) => contains(finalizer, anchor));
  if (own.some(({ anchor, isCertain }) => isCertain && !findSkip(acquire, anchor, finalizer))) return [];
  const cleanUp = statementsIn(finalizer) ?? [];
  const [first = finalizer] = cleanUp;
  if (!own.every(({ isByToken }) => isByToken)) return wrap(plan, cleanUp, stopRenewal(holder, first));
  assertOwnLines(cleanUp);
  plan.edits.push(insertBefore(first, stopRenewal(holder, first)));
  return [];
}

function addFinally(
  plan: TokenPlan,
  holder: Holder,
  ends: readonly SectionEnd[],
): Pick<RenewedSection, 'work' | 'wrapped'> {
  const statements = findHeldStatements(holder.acquire, ends);
  const [first = holder.acquire.call] = statements;
  const release = findTrailingRelease(holder.acquire, statements, ends);
  const work = statements.slice(0, statements.length - release.length);
  const only = work.length === 1 && first.type === 'TryStatement' && !first.finalizer ? first : null;
  const [start, end = start] = [release[0], release.at(-1)];
  const last = work.at(-1);
  if (!start || !end || !last) {
    const stop = stopRenewal(holder, first);
    if (only) plan.edits.push(append(only, block(' finally', stop)));
    return { work, wrapped: only ? [] : wrap(plan, work, stop) };
  }
  assertOwnLines(statements);
  const source = sourceOf(start);
  const gap = source.text.slice(last.range[1], startWithComments(source, start));
  if (gap.trim() !== '') decline('dropsComment', last);
  plan.caveats.push({ change: 'releasesOnError' });
  plan.edits.push(
    ...(only ? [] : [openTry(first)]),
    replaceRange(
      first,
      [last.range[1], last.range[1] + gap.length],
      lines(...(only ? [' finally {'] : ['', '} finally {']), '\t'),
    ),
    insertAfter(end, '}'),
  );
  return { work, wrapped: only ? release : statements };
}

/** The statements from the acquire to the last release, and further ones that need their variables. */
function findHeldStatements(acquire: Acquire, ends: readonly SectionEnd[]): readonly Node[] {
  const { call } = acquire;
  const [{ anchor } = { anchor: call }] = ends;
  const hasRelease = (node: Node): boolean => ends.some((end) => contains(node, end.anchor));
  const hasAll = (node: Node): boolean => ends.every((end) => contains(node, end.anchor));
  const around = ancestorsOf(call).find((node) => node.type === 'TryStatement' && hasAll(node));
  // Only this `try` may run the `catch` of an error that follows the acquire.
  if (around?.type === 'TryStatement' && ends.some((end) => !contains(around.block, end.anchor))) {
    const loop = findRepetition(acquire, around);
    return loop ? decline('releaseNotInFinally', loop) : [around];
  }
  const isStart = (node: Node): boolean =>
    isAcquiredAt(node, acquire) &&
    !(node.type === 'VariableDeclaration' && !nodesIn(node).some((one) => mayLeave(one, call)));
  const body =
    ancestorsOf(anchor)
      .filter((node) => hasAll(node) && functionOf(node) === functionOf(call))
      .map((node) => statementsIn(node) ?? [])
      .findLast((list) => list.some(isStart)) ?? [];
  const start = body.findIndex(isStart);
  const first = body[start];
  if (!first || start > body.findIndex(hasRelease)) decline('releaseNotInFinally', anchor);
  const obstacle = findDetour(acquire, first);
  if (obstacle) decline('releaseNotInFinally', obstacle);
  const held = body.slice(start, body.findLastIndex(hasRelease) + 1);
  for (const next of body.slice(start + held.length))
    if (findReference(held, (name) => name.range[0] >= next.range[0])) held.push(next);
  const hoisted = findReference(held, (name) => name.range[0] < first.range[0]);
  return hoisted ? decline('releaseNotInFinally', hoisted) : held;
}

const findReference = (statements: readonly Node[], test: (name: Node) => boolean): Node | undefined =>
  statements
    .flatMap((node) => sourceOf(node).getDeclaredVariables(node))
    .flatMap(({ references }) => references.map(({ identifier }) => identifier))
    .find(test);

/** The only release and the test of its reply, if they end the statements and nothing but an error can skip them. Otherwise empty. */
function findTrailingRelease(
  acquire: Acquire,
  statements: readonly Node[],
  [end, another]: readonly SectionEnd[],
): readonly Node[] {
  const index = statements.findIndex((node) => !!end && contains(node, end.anchor));
  const [first] = statements.slice(index);
  if (!end?.isCertain || another || index < 1 || !first || findSkip(acquire, end.anchor, first)) return [];
  const [work, release] = [statements.slice(0, index), statements.slice(index)];
  const reply = end.anchor.type === 'CallExpression' ? holderOf(replyNode(end.anchor)) : null;
  const testsReply = (node: Node): boolean =>
    node.type === 'IfStatement' && !!reply && readsOf(reply).some((read) => contains(node.test, read));
  const jumps = statements
    .flatMap(nodesIn)
    .some((node) => isJump(node) && functionOf(node) === functionOf(first));
  const isApart = !findReference(work, (name) => name.range[0] >= first.range[0]);
  return first.type !== 'TryStatement' && !jumps && isApart && release.slice(1).every(testsReply)
    ? release
    : [];
}

function wrap({ edits }: TokenPlan, statements: readonly Node[], cleanUp: string): readonly Node[] {
  const [first, last] = [statements[0], statements.at(-1)];
  assertOwnLines(statements);
  if (first && last) edits.push(openTry(first), insertAfter(last, block('} finally', cleanUp)));
  return statements;
}

const openTry = (first: Node): DraftEdit =>
  insertAt(first, startWithComments(sourceOf(first), first), lines('try {', '\t'));

function assertOwnLines(statements: readonly Node[]): void {
  const shared = statements.find(
    (node) => sourceOf(node).getTokenBefore(node)?.loc.end.line === node.loc.start.line,
  );
  if (shared) decline('sharedLine', shared);
}

/** Indents the wrapped statements, and the new code within them. The edits that wrap them lie at their very ends. */
export function indentWrapped(edits: readonly DraftEdit[], { wrapped }: RenewedSection): DraftEdit[] {
  const [first, last] = [wrapped[0], wrapped.at(-1)];
  if (!first?.parent || !last) return [...edits];
  const source = sourceOf(first);
  const [start, end] = [startWithComments(source, first), last.range[1]];
  const own = edits.filter(
    ({ path, range, text }) =>
      path === fileOf(first).path &&
      start <= range[0] &&
      range[0] < end &&
      !/^\s*(?:try|\}? ?finally) \{\s*$/.test(text),
  );
  const margins = indentRange(first.parent, [start, end]).filter(({ range: [at] }) =>
    edits.every(({ path, range }) => path !== fileOf(first).path || at < range[0] || at >= range[1]),
  );
  const newline = newlineOf(source);
  const indent = (edit: DraftEdit): DraftEdit => ({
    ...edit,
    text: edit.text.replaceAll(newline, newline + layoutOf(first).indent),
  });
  return [...edits.map((edit) => (own.includes(edit) ? indent(edit) : edit)), ...margins];
}
