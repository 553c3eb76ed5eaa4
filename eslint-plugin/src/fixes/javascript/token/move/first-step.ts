/**
 * ESLint edits one file at a time, so it makes a whole move in steps. First the helper gets the code of the whole fix, beside a
 * fallback for the callers that pass no token yet. Then each caller moves, and last the fallback goes. What is left is the whole fix.
 */
import { chainOf } from '../../../../project/description/sites/index.js';
import { fileOf } from '../../../../semantic/sources.js';
import type { Node, Span } from '../../../../support/types.js';
import { listFilesWithCopies, selectCopies, selectFile, type Draft } from '../../../plan/draft.js';
import { TokenPlan } from '../plan.js';
import { releaseOnce } from '../release-once.js';
import { keepsCommand, writePlan, type Scope } from '../write.js';
import type { Move, Step } from './match.js';
import { matchWidening, type Widening } from './widening.js';
import { isNullable, writeMove } from './write.js';

/** Each file on the way from a request to its command may take one run of ESLint. */
const MAX_FILES = 3;

/**
 * The part of a move that works in one file alone, or null while that file has to wait for another.
 * @param signatures the functions whose callers the commands' matcher may take as known
 * @throws {Obstacle} if a helper cannot take an optional token
 */
export function draftFirstStep(
  whole: Move,
  scope: Scope,
  signatures: readonly Span[],
  path: string,
): Draft | null {
  if (whole.steps.some(({ from }) => isNullable(from, whole))) return null;
  const move = withOptionalTokens(whole);
  const helpers = [...move.widenings, ...(move.deferred ?? [])];
  if (!helpers.every(isDeclaredInOneFile)) return null;
  const plan = writeMove(new TokenPlan(), move, { leavesOldValue: true });
  plan.signatures.push(...signatures);
  const draft = releaseOnce({ ...writePlan(plan, scope), title: 'acceptToken' }, scope.sites, plan.names);
  const copies = listFilesWithCopies(draft);
  const countFiles = ({ site }: Step): number =>
    new Set([...copies, ...chainOf(site).map(({ call }) => fileOf(call).path)]).size;
  if (move.steps.some((step) => countFiles(step) > MAX_FILES)) return null;

  const isOwn = (node: Node): boolean => fileOf(node).path === path;
  const route = [...copies, ...move.steps.map(({ site }) => fileOf(site.call).path)];
  const waitsForCode =
    copies.some((home) => home !== path) || draft.edits.some((edit) => !route.includes(edit.path ?? path));
  const waitsForHelper = move.steps.some(
    ({ site: { call, inner } }) =>
      isOwn(call) && helpers.some(({ fn }) => fn === inner?.helper?.fn && !isOwn(fn)),
  );
  if (waitsForCode || waitsForHelper) return null;
  return helpers.some(({ fn }) => isOwn(fn)) ? selectFile(draft, path) : selectCopies(draft, path);
}

const isDeclaredInOneFile = ({
  fn,
  signatures,
  callbacks = [],
  options,
}: Partial<Pick<Widening, 'callbacks' | 'options'>> & Pick<Widening, 'fn' | 'signatures'>): boolean =>
  [...signatures, ...callbacks, options?.type ?? fn].every((part) => fileOf(part) === fileOf(fn));

/** The same move, but each helper goes on serving the callers that pass no token. */
function withOptionalTokens({ tightenings = [], ...move }: Move): Move {
  const route = new Set(move.widenings.map(({ fn }) => fn));
  const optional = new Map<object, Widening>(
    move.widenings.map((one) => [one, one.isRequired ? matchWidening(one.fn, route) : one]),
  );
  const steps = move.steps.map((step): Step => {
    const { site } = step;
    const from = optional.get(step.from) ?? step.from;
    if (step.kind === 'pass') return { ...step, from, input: optional.get(step.input) ?? step.input };
    const operand =
      step.kind === 'refer' && from.kind === 'widening' && keepsCommand(site.use) && site.use.value;
    return operand ? { site, from, kind: 'replace', operand } : { ...step, from };
  });
  return { ...move, steps, widenings: [...optional.values()], deferred: tightenings };
}
