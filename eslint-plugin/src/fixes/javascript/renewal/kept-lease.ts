/**
 * Renews a lock by its token and key. The acquire and the release stay as they are, in whichever helpers they live.
 *
 *     if (!(await lock(key, token))) return;      if (!(await lock(key, token))) return;
 *                                                 const lease = keepLease(token, key, { maxHoldMs });
 *     try { … } finally {                         try { … } finally {
 *                                                   lease?.letExpire();
 *       await unlock(key, token);                   await unlock(key, token);
 */
import { comparesToken, hasRandomToken } from 'lockproof-engine';
import { ancestorsOf, contains, isLoop } from 'lockproof-engine/syntax';
import { listResultVariables, type WorkSection } from '../../../locks/work/index.ts';
import { functionOf } from '../../../semantic/syntax/ast.ts';
import { conditionsOf, testsOf } from '../../../semantic/flow/reply-uses.ts';
import { isTypeScript } from '../../../semantic/sources.ts';
import { firstCommonStatement, statementsIn } from '../../../semantic/syntax/statements.ts';
import { readsOf } from '../../../semantic/syntax/variables.ts';
import type { Node } from '../../../support/types.ts';
import { decline, type Draft, type DraftEdit } from '../../draft/index.ts';
import { insertBefore, writeCall } from '../text/edits.ts';
import type { Names } from '../text/names.ts';
import { findInsertionPlace, insertStatement } from './check-site.ts';
import { writeChecks, type Checks } from './checks.ts';
import { writeHoldLimit } from './hold-limit.ts';
import { matchWrap, writeWrap, type Wrap } from './section.ts';
import { nameKey, nameToken } from './token-name.ts';
import { trackSet } from './tracked-set.ts';

/** Where the renewal runs. */
interface Extent {
  /** The first statement of the work. */
  readonly start: Node;
  readonly end: Wrap | { readonly attempt: Node; readonly cleanUp: Node };
  /** The releases inside it. A renewal that outlived one would report a loss. */
  readonly releases: readonly Node[];
}

export function keepLease(
  section: WorkSection,
  checks: Checks,
  names: Names,
): Pick<Draft, 'caveats'> & { edits: DraftEdit[] } {
  // The runtime knows of its own acquires.
  const set = section.key.keyState.acquire.library ? null : trackSet(section, names);
  const { start, end, releases } = matchExtent(section);
  if (set && !hasToken(section)) decline('needsToken', section.acquire);
  const name = names.declare(functionOf(start) ?? start, 'lease', 'lockLease');
  const token = nameToken(section, start, names);
  const key = nameKey(section, set?.key, start, names);
  const options = writeHoldLimit(section, start);
  const args = [token.code, key.code, ...(options.length > 0 ? [options] : [])];
  const keep = `${name} = ${writeCall(names.import(start, 'keepLease'), args)};`;
  const stop = `${name}?.letExpire();`;
  const inside = [
    ...writeChecks(checks, { name, isPresentAt: () => false }, names),
    ...releases.flatMap((release) => insertStatement(findInsertionPlace(release), stop)),
  ];
  const declare = (): string =>
    `let ${name}${isTypeScript(start) ? `: ${names.import(start, 'LockLease')} | null` : ''} = null;`;
  const started =
    'last' in end || end.attempt === start
      ? [insertBefore(start, `const ${keep}`)]
      : [insertBefore(end.attempt, declare()), insertBefore(start, keep)];
  const ended = 'last' in end ? writeWrap(end, stop, inside) : [...inside, insertBefore(end.cleanUp, stop)];
  return {
    edits: [...(set?.edits ?? []), ...key.edits, ...token.edits, ...started, ...ended],
    caveats: [...(set?.caveats ?? []), ...(token.isExposed ? [{ change: 'exposesToken' } as const] : [])],
  };
}

/** True if each acquire stores a value of its own, and the release looks at it. */
function hasToken({ lock, key: { keyState, baselineTrace } }: WorkSection): boolean {
  const compares = baselineTrace.commands.some((command) => {
    const isAtomic = comparesToken(command) && command.name !== 'eval';
    return command.effects.some(
      (effect) => effect.keyState === keyState && (isAtomic || effect.kind === 'read'),
    );
  });
  return compares && (hasRandomToken(keyState) || lock.token.isOwn) && lock.token.lifetime !== 'shared';
}

function matchExtent({ acquire, work }: WorkSection): Extent {
  const checked = [...work.lateWrites.values()].filter(({ mayCheck }) => mayCheck);
  const steps = [...work.waits, ...checked.map(({ site }) => site)];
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
  if (!start) decline('workNotInTry', steps[0] ?? acquire);
  const outer = around.slice(around.indexOf(start));
  const attempt = outer.find(
    (node) => (node !== start && isLoop(node)) || (node.type === 'TryStatement' && node.finalizer),
  );
  const coversWork = attempt?.type === 'TryStatement' && steps.every((step) => contains(attempt.block, step));
  const cleanUp = coversWork && attempt.finalizer?.body[0];
  const end = cleanUp ? { attempt, cleanUp } : matchWrap(start, steps);
  const limit = 'last' in end ? end.last.range[1] : end.cleanUp.range[0];
  const isInside = (release: Node): boolean =>
    start.range[0] <= release.range[0] &&
    release.range[1] <= limit &&
    !work.calls.some(({ call }) => call === release);
  return { start, end, releases: [...work.releases].filter(isInside) };
}
