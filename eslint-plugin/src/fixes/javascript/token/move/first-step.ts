/**
 * ESLint edits one file at a time, so it makes a whole move in steps. First the helper gets the code of the whole fix, beside a
 * fallback for the callers that pass no token yet. Then each caller moves, and last the fallback goes. What is left is the whole fix.
 */
import { familyOf } from '../../../../project/description/sites/callers.js';
import { chainOf, isAcquire } from '../../../../project/description/sites/index.js';
import { functionsAround } from '../../../../semantic/ast.js';
import { parametersOf } from '../../../../semantic/functions.js';
import { fileOf, spanOf } from '../../../../semantic/sources.js';
import type { Node, Span } from '../../../../support/types.js';
import type { DraftEdit } from '../../../plan/draft.js';
import { addMarker } from '../tighten/marker.js';
import { TokenPlan } from '../plan.js';
import { withoutFallbacks, type WholeMove } from './all-requests.js';
import type { Move, Step } from './match.js';
import { writeResults } from './result.js';
import { hasSlot } from './slots.js';
import type { Widening } from './widening.js';
import { isNullable, writeMove } from './write.js';

/** True if the helpers can change before their callers do. Until those move, they pass no token and take a result for a boolean. */
export function mayGoInSteps(move: WholeMove): boolean {
  const { lock, results, steps, widenings, forced, held } = move;
  const uses = lock.roots.map(({ use }) => use);
  if (forced.length > 0 || held || lock.needs.keepsValue || hasSlot(uses)) return false;
  if (widenings.some(({ fn, index }) => index < parametersOf(fn).length)) return false;
  // With a token from the helper, a caller that passes none would compare the old value with the new one.
  const comparesValue = lock.roots.some(
    (root) => !isAcquire(root) && !root.use.tokenCheck && (root.use.value ?? root.use.guard),
  );
  return (
    !results ||
    (results.suitsOldCallers &&
      // A caller's move recognises the token only in the result of the helper that has stored it.
      results.functions.length <= 1 &&
      !comparesValue &&
      !steps.some(({ from }) => isNullable(from, move)))
  );
}

/** Each file on the way from a request to its command takes one run of ESLint. */
const MAX_FILES = 3;

/**
 * True if a file has helpers that can change before the rest: each helper is declared in one file only, and this file calls none that
 * another has yet to change.
 */
export function mayWidenAlone(
  steps: readonly Step[],
  changed: readonly (Partial<Widening> & Pick<Widening, 'fn'>)[],
  path: string,
): boolean {
  const isOwn = (node: Node): boolean => fileOf(node).path === path;
  const isWhole = changed.every(({ fn, signatures = familyOf(fn).signatures, callbacks = [], options }) =>
    [...signatures, ...callbacks, options?.type ?? fn].every((part) => fileOf(part) === fileOf(fn)),
  );
  const waits = steps.some(
    ({ site: { call, inner } }) =>
      isOwn(call) && changed.some(({ fn }) => fn === inner?.helper?.fn && !isOwn(fn)),
  );
  const isShort = steps.every(
    ({ site }) => new Set(chainOf(site).map(({ call }) => fileOf(call).path)).size <= MAX_FILES,
  );
  return isWhole && isShort && changed.some(({ fn }) => isOwn(fn)) && !waits;
}

/** The same move with optional tokens. Null unless the edits in this file work without the others. */
export function writeFirstStep(move: WholeMove, path: string): TokenPlan | null {
  const { results, tightenings } = move;
  const changed = [...move.widenings, ...tightenings, ...(results?.functions ?? [])];
  if (!mayWidenAlone(move.steps, changed, path) || !mayGoInSteps(move)) return null;
  const widenings = new Map(move.widenings.map((one) => [one, { ...one, isRequired: false }]));
  const steps = withoutFallbacks(move).steps.map((step): Step => {
    const from = step.from.kind === 'widening' ? widenings.get(step.from) : undefined;
    if (!from) return step;
    const { value, role, isAtomic } = step.site.use;
    const onlyChangesValue = role === 'acquire' || role === 'compareOwner' || isAtomic;
    return step.kind === 'refer' && value && onlyChangesValue
      ? { site: step.site, from, kind: 'replace', operand: value }
      : { ...step, from };
  });
  const plan = new TokenPlan();
  const nameToken = writeMove(plan, { steps, widenings: [...widenings.values()] }, { optional: tightenings });
  if (results) writeResults(plan, results, nameToken);
  plan.edits.push(...tightenings.flatMap(({ fn, name }) => addMarker(fn, name)));
  return plan;
}

/**
 * False if a command needs new code outside its own file, such as the copy of a wrapper's method. An edit within a request does not count,
 * because that request makes it when it moves.
 */
export function worksInOneFile({ path }: Span, edits: readonly DraftEdit[], { steps }: Move): boolean {
  const requests = steps.flatMap(({ site, from }) =>
    from.kind === 'widening' || from.kind === 'existing'
      ? []
      : spanOf(functionsAround(site.call).at(-1) ?? site.call),
  );
  return edits.every(
    (edit) =>
      edit.path === path ||
      requests.some(
        ({ path: home, range }) =>
          home === edit.path && range[0] <= edit.range[0] && edit.range[1] <= range[1],
      ),
  );
}
