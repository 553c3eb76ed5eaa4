/**
 * Renews a lock by its token. The acquire and the release stay as they are, in whichever helpers they live.
 *
 *     if (!(await lock(key, token))) return;      if (!(await lock(key, token))) return;
 *                                                 const lease = keepLease(token, key, { maxHoldMs });
 *     try { … } finally {                         try { … } finally {
 *                                                   lease?.letExpire();
 *       await unlock(key, token);                   await unlock(key, token);
 */
import { comparesToken, hasRandomToken } from 'lockproof-engine';
import { ancestorsOf, contains, isLoop } from 'lockproof-engine/syntax';
import { listResultVariables, type WorkSection } from '../../../locks/work/index.js';
import { functionOf } from '../../../semantic/ast.js';
import { conditionsOf, testsOf } from '../../../semantic/reply-uses.js';
import { isTypeScript, spanOf } from '../../../semantic/sources.js';
import { firstCommonStatement, statementsIn } from '../../../semantic/statements.js';
import { readsOf } from '../../../semantic/variables.js';
import type { Node } from '../../../support/types.js';
import { Obstacle, type DraftEdit } from '../../plan/draft.js';
import { insertBefore, writeCall } from '../text/edits.js';
import type { Names } from '../text/names.js';
import { findInsertionPlace, insertStatement } from './check-site.js';
import { writeChecks, type Checks } from './checks.js';
import { writeHoldLimit } from './hold-limit.js';
import { matchWrap, writeWrap, type Wrap } from './section.js';
import { matchKeyName, matchTokenName, writeTokenName, type TokenName } from './token-name.js';
import { matchSet, writeSet, type TrackedSet } from './tracked-set.js';

/** Where the renewal runs. */
interface Extent {
  /** The first statement of the work. */
  readonly start: Node;
  readonly end: Wrap | { readonly attempt: Node; readonly cleanUp: Node };
  /** The releases inside it. A renewal that outlived one would report a loss. */
  readonly releases: readonly Node[];
}

export interface KeptLease extends Extent {
  /** Null if the runtime acquires. */
  readonly set: TrackedSet | null;
  readonly token: TokenName;
  /** Null if the token has to name the lock by itself. */
  readonly key: TokenName | null;
  readonly options: readonly string[];
}

export function matchKeptLease(section: WorkSection): KeptLease | Obstacle {
  const { keyState } = section.key;
  const set = keyState.acquire.library ? null : matchSet(section);
  if (set instanceof Obstacle) return set;
  const extent = matchExtent(section);
  if (extent instanceof Obstacle) return extent;
  if (set && !hasToken(section)) return new Obstacle('needsToken', spanOf(section.acquire));
  const key = set && matchKeyName(section, set.operands.key, extent.start);
  if (key instanceof Obstacle) return key;
  const token = matchTokenName(section, extent.start);
  if (token instanceof Obstacle) return token;
  return { ...extent, set, token, key, options: writeHoldLimit(section, extent.start) };
}

/** True if each acquire stores a value of its own, and the release looks at it. */
function hasToken({ lock, key: { keyState, baselineTrace } }: WorkSection): boolean {
  const compares = baselineTrace.commands.some((command) =>
    command.effects.some(
      (effect) =>
        effect.keyState === keyState &&
        (effect.kind === 'read' || (comparesToken(command) && command.name !== 'eval')),
    ),
  );
  return compares && (hasRandomToken(keyState) || lock.token.isOwn) && lock.token.lifetime !== 'shared';
}

function matchExtent({ acquire, work }: WorkSection): Extent | Obstacle {
  const steps = [
    ...work.waits,
    ...[...work.lateWrites.values()].flatMap(({ site, mayCheck }) => (mayCheck ? site : [])),
  ];
  const first = firstCommonStatement(steps);
  const around = first ? [first, ...ancestorsOf(first)].filter((node) => functionOf(node) === work.fn) : [];
  const replies = [
    ...testsOf(acquire).map(({ node }) => node),
    ...listResultVariables(acquire).flatMap(readsOf),
  ];
  const tests = around
    .flatMap(conditionsOf)
    .flatMap(([test]) => (replies.some((reply) => contains(test, reply)) ? test : []));
  const start = around.findLast(
    (node) => statementsIn(node.parent) && ![acquire, ...tests].some((part) => contains(node, part)),
  );
  if (!start) return new Obstacle('workNotInTry', spanOf(steps[0] ?? acquire));
  const releases = [...work.releases];
  const outer = around.slice(around.indexOf(start));
  const attempt = outer.find(
    (node) => (node !== start && isLoop(node)) || (node.type === 'TryStatement' && node.finalizer),
  );
  const [cleanUp] =
    attempt?.type === 'TryStatement' && steps.every((step) => contains(attempt.block, step))
      ? (attempt.finalizer?.body ?? [])
      : [];
  const end = attempt && cleanUp ? { attempt, cleanUp } : matchWrap(start, steps);
  if (end instanceof Obstacle) return end;
  const limit = 'last' in end ? end.last.range[1] : end.cleanUp.range[0];
  const isInside = (release: Node): boolean =>
    start.range[0] <= release.range[0] &&
    release.range[1] <= limit &&
    !work.calls.some(({ call }) => call === release);
  return { start, end, releases: releases.filter(isInside) };
}

export function writeKeptLease(
  { set, token, key, options, start, end, releases }: KeptLease,
  checks: Checks,
  names: Names,
): DraftEdit[] {
  const name = names.declare(functionOf(start) ?? start, 'lease', 'lockLease');
  const { code, edits } = writeTokenName(token, names);
  const keyCode = key && writeTokenName(key, names).code;
  const args = options.length > 0 ? [code, keyCode ?? 'undefined', options] : [code, keyCode ?? []].flat();
  const keep = `${name} = ${writeCall(names.import(start, 'keepLease'), args)};`;
  const stop = `${name}?.letExpire();`;
  const before = [...(set ? writeSet(set, names) : []), ...edits];
  const inside = [
    ...writeChecks(checks, { name, isPresentAt: () => false }, names),
    ...releases.flatMap((release) => insertStatement(findInsertionPlace(release), stop)),
  ];
  if ('last' in end)
    return [...before, insertBefore(start, `const ${keep}`), ...writeWrap(end, stop, inside)];
  const declare = (): string =>
    `let ${name}${isTypeScript(start) ? `: ${names.import(start, 'LockLease')} | null` : ''} = null;`;
  const started =
    end.attempt === start
      ? [insertBefore(start, `const ${keep}`)]
      : [insertBefore(end.attempt, declare()), insertBefore(start, keep)];
  return [...before, ...started, ...inside, insertBefore(end.cleanUp, stop)];
}
