/**
 * A holder that releases twice is harmless with a plain DEL. With a token, the second release would report the lock as lost, so the
 * fix lets the holder release once. The first release goes if nothing runs between the two, and otherwise a flag skips the second.
 *
 *                                             let isReleased = false;
 *     try {                                   try {
 *       await unlock(key);                      await unlock(key, token);
 *                                               isReleased = true;
 *       await notify();                         await notify();
 *     } finally {                             } finally {
 *       await unlock(key);                      if (!isReleased) await unlock(key, token);
 *     }                                       }
 */
import { ancestorsOf, contains, isLoop } from 'lockproof-engine/syntax';
import { findAwaitingStatement } from '../../../project/description/uses/check-branches.ts';
import { chainOf, pairedSitesOf, type Site } from '../../../project/description/sites/index.ts';
import { getsAcquiredKey } from '../../../project/description/sites/same-key.ts';
import { functionOf } from '../../../semantic/syntax/ast.ts';
import { invocationOf, resultsOf } from '../../../semantic/syntax/functions.ts';
import { isPure } from '../../../semantic/effects/purity.ts';
import { referencesTo } from '../../../semantic/resolution/references.ts';
import { isDropped } from '../../../semantic/flow/reply-uses.ts';
import { fileOf, sourceOf, textOf } from '../../../semantic/sources.ts';
import { nextStatement, statementsAfter, statementsIn } from '../../../semantic/syntax/statements.ts';
import { distinct } from '../../../support/groups.ts';
import type { FunctionNode, Node } from '../../../support/types.ts';
import { tag, tagsOf, type Draft, type DraftEdit, type TaggedEdit } from '../../draft/index.ts';
import { removeWithComments } from '../text/comments.ts';
import {
  asCode,
  block,
  editRange,
  ifStatement,
  insertAfter,
  insertBefore,
  lines,
  replaceRange,
} from '../text/edits.ts';
import type { Names } from '../text/names.ts';
import { maySkipCall, onlyReleases } from '../../../project/description/sites/only-releases.ts';
import { isReleasedAgain, listFinalizers, listUnguardedEvents } from '../command/match/repeated-release.ts';
import { listTriesAround } from '../../../project/description/errors.ts';

/** A statement that releases before a `finally` or a `catch` does so again. */
interface EarlyRelease {
  readonly kind: 'early';
  readonly node: Node;
  readonly again: Node;
}

/** A local function that only releases. */
interface Closure {
  readonly kind: 'closure';
  readonly node: FunctionNode;
  /** Listeners may overlap, so they set the flag first. Otherwise a release that has failed can be tried again. */
  readonly isListener: boolean;
  /** True if its callers get the reply of a DEL, which is 0 the second time. */
  readonly returnsCount: boolean;
}

type Repetition = (EarlyRelease | Closure) & { readonly site: Site };

/** Keeps the edits as they are unless each repeated release can be prevented. */
export function releaseOnce(draft: Draft, sites: readonly Site[], names: Names): Draft {
  const releases = sites.filter(({ use }) => use.role === 'release').flatMap(pairedSitesOf);
  const repeated = releases.filter(isReleasedAgain);
  // A `catch` repeats a release only if later work fails, so it gets the flag only if a run shows that.
  const quieter = (whole: Draft): Draft | null =>
    skipRepetitions(
      whole,
      releases.flatMap((site) => matchEarlyRelease(site, listHandlersOfRest) ?? []),
      names,
    );
  if (repeated.length === 0) return { ...draft, quieter };
  const repetitions = repeated.flatMap(
    (site) => matchEarlyRelease(site, listFinalizers) ?? matchClosure(site) ?? [],
  );
  return (
    (repetitions.length === repeated.length ? skipRepetitions(draft, repetitions, names) : null) ?? draft
  );
}

/** The `catch` blocks that handle a failure of the code after a statement. */
const listHandlersOfRest = (statement: Node): Node[] =>
  listTriesAround(statement).flatMap(({ block: tried, handler }) =>
    handler && statementsAfter(statement).some((later) => contains(tried, later)) ? handler : [],
  );

function skipRepetitions(draft: Draft, repetitions: readonly Repetition[], names: Names): Draft | null {
  if (repetitions.length === 0) return null;
  const all = distinct(repetitions, ({ node }) => node);
  let edits = [...draft.edits];
  for (const { node } of all.filter(isNeedless))
    edits = [...quiet(removeWithComments(node, false)), ...edits.filter((edit) => !isEditOf(node, edit))];
  const flagged = all.filter((repetition) => !isNeedless(repetition));
  for (const request of Map.groupBy(flagged, ({ site }) => site.partners[0]?.call).values()) {
    const place = findFlagPlace(request);
    if (!place) return null;
    const flag = names.declare(place.parent ?? place, 'isReleased', 'hasReleased');
    edits.unshift(...quiet(insertBefore(place, `let ${flag} = false;`)));
    for (const repetition of request)
      edits =
        repetition.kind === 'closure'
          ? guardClosure(repetition, flag, edits)
          : [...edits, ...quiet(setFlag(repetition.node, flag))];
    const repeats = request.flatMap((repetition) => (repetition.kind === 'early' ? repetition.again : []));
    for (const again of new Set(repeats))
      edits = rewrite(again, edits, (code) => ifStatement(again, `!${flag}`, code));
  }
  return {
    ...draft,
    edits,
    caveats: (draft.caveats ?? []).filter(({ change }) => change !== 'releasesTwice'),
  };
}

/** The statement that does nothing but wait for the release. */
function statementOfRelease({ call, use }: Site): Node | null {
  const statement = use.guard || use.command.keys.length !== 1 ? null : findAwaitingStatement(call);
  return statementsIn(statement?.parent) ? statement : null;
}

function matchEarlyRelease(site: Site, listCleanups: (statement: Node) => Node[]): Repetition | null {
  const node = maySkipCall(site) ? statementOfRelease(site) : null;
  const [again, another] = new Set(
    site.partners
      .flatMap(({ partners }) => partners)
      .filter((other) => getsAcquiredKey(site, other) && textOf(other.call) === textOf(site.call))
      .filter((other) => other.partners.every((acquire) => site.partners.includes(acquire)))
      .flatMap((other) => statementOfRelease(other) ?? [])
      .filter((other) => !!node && listCleanups(node).some((cleanup) => contains(cleanup, other))),
  );
  return node && again && !another && functionOf(again) === functionOf(node)
    ? { kind: 'early', site, node, again }
    : null;
}

/** True if nothing runs between an early release and the one in `finally`. */
function isNeedless(repetition: Repetition): boolean {
  if (repetition.kind !== 'early') return false;
  const next = nextStatement(repetition.node);
  const region = ancestorsOf(repetition.node).find((node) => node.type === 'TryStatement');
  return (
    next?.type === 'ReturnStatement' &&
    (!next.argument || isPure(next.argument)) &&
    region?.finalizer?.body[0] === repetition.again
  );
}

function matchClosure(site: Site): Repetition | null {
  const { call, inner, use } = site;
  const node = functionOf(call);
  if (!node || !chainOf(site).every(onlyReleases)) return null;
  const isListener = listUnguardedEvents(call).length > 0;
  const closure = { kind: 'closure', site, node, isListener, returnsCount: false } as const;
  if (node.body.type === 'BlockStatement') {
    const hasOwnLines = (node.body.body[0] ?? node).loc.start.line > node.body.loc.start.line;
    return hasOwnLines && resultsOf(node).length === 0 ? closure : null;
  }
  const returnsNothing = isListener
    ? referencesTo(node)
        .map(invocationOf)
        .every((one) => one?.type !== 'CallExpression' || isDropped(one))
    : !!inner?.helper && resultsOf(inner.helper.fn).length === 0;
  if (returnsNothing && (isListener || node.body === call)) return closure;
  return !isListener && node.body === use.command.call && use.command.op === 'del'
    ? { ...closure, returnsCount: true }
    : null;
}

/** The statement above which the flag is declared. The flag is never cleared, so it has to be new for each acquisition. */
function findFlagPlace(request: readonly Repetition[]): Node | null {
  const users = request.flatMap((repetition) =>
    repetition.kind === 'early'
      ? [repetition.node, repetition.again]
      : [repetition.node, ...referencesTo(repetition.node)],
  );
  const acquires = [...new Set(request.flatMap(({ site }) => site.partners))].flatMap(({ call }) => {
    const attempt = functionOf(call);
    return attempt && !users.every((one) => contains(attempt, one)) ? referencesTo(attempt) : call;
  });
  const runsOnce = (acquire: Node, scope: Node): boolean =>
    acquires.length === 1 && !ancestorsOf(acquire).some((node) => isLoop(node) && contains(scope, node));
  const servesOne = (place: Node, scope: Node): boolean =>
    acquires.every(
      (acquire) =>
        functionOf(acquire) === functionOf(place) &&
        ancestorsOf(place).every((node) => !isLoop(node) || contains(node, acquire)) &&
        (acquire.range[1] <= place.range[0] || (contains(scope, acquire) && runsOnce(acquire, scope))),
    );
  for (const scope of users.slice(0, 1).flatMap(ancestorsOf)) {
    const place = statementsIn(scope)?.find((statement) => users.some((one) => contains(statement, one)));
    const hasAll = users.every((one) => fileOf(one) === fileOf(scope) && contains(scope, one));
    if (place && hasAll && acquires.length > 0 && servesOne(place, scope)) return place;
  }
  return null;
}

const quiet = (...edits: DraftEdit[]): TaggedEdit[] => tag('recordLoss', edits);

const setFlag = (release: Node, flag: string): DraftEdit => insertAfter(release, `${flag} = true;`);

function guardClosure(
  { node, isListener, returnsCount }: Closure,
  flag: string,
  edits: readonly TaggedEdit[],
): TaggedEdit[] {
  const statements = statementsIn(node.body);
  const [first = node] = statements ?? [];
  const check = ifStatement(first, flag, returnsCount ? 'return 0;' : 'return;', statements ? 0 : 1);
  const set = `${flag} = true;`;
  if (statements)
    return isListener
      ? [...quiet(insertBefore(first, lines(check, set))), ...edits]
      : [...quiet(insertBefore(first, check), setFlag(statements.at(-1) ?? first, flag)), ...edits];
  const write = (code: string): string[] => {
    if (isListener) return [set, `await ${code};`];
    return returnsCount
      ? [`const deleted = await ${code};`, set, 'return deleted;']
      : [`await ${code};`, set];
  };
  // The verifier knows a function by its offset, which a mere insertion in front of it would change.
  const [start] = node.range;
  return [
    ...(node.async ? [] : quiet(replaceRange(node, [start, start + 1], `async ${textOf(node).charAt(0)}`))),
    ...rewrite(node.body, edits, (code) =>
      block('', check, ...write(code.replace(/^await /, ''))).trimStart(),
    ),
  ];
}

/** A statement's edits include the lines that are inserted after it. */
function isEditOf(node: Node, { path, range }: DraftEdit): boolean {
  const { text } = sourceOf(node);
  const end = statementsIn(node.parent) ? text.indexOf('\n', node.range[1]) : node.range[1];
  return path === fileOf(node).path && node.range[0] <= range[0] && range[1] <= end;
}

/** Replaces a node and its edits by code that is built around the edited text. */
function rewrite(node: Node, edits: readonly TaggedEdit[], write: (code: string) => string): TaggedEdit[] {
  const own = edits.filter((edit) => isEditOf(node, edit));
  const range = [node.range[0], Math.max(node.range[1], ...own.map((edit) => edit.range[1]))] as const;
  return [
    ...edits.filter((edit) => !own.includes(edit)),
    ...tag(tagsOf(own), quiet(replaceRange(node, range, write(asCode(editRange(node, range, own), node))))),
  ];
}
