/**
 * ESLint edits one file at a time, so it makes a whole move in steps. First the helper gets the code of the whole fix, beside a
 * fallback for the callers that pass no token yet. Then each caller moves, and last the fallback goes. What is left is the whole fix.
 */
import { chainOf, usesAt } from '../../../../project/description/sites/index.js';
import { fileOf } from '../../../../semantic/sources.js';
import type { Node } from '../../../../support/types.js';
import { listFilesWithCopies, selectCopies, selectFile, type Draft } from '../../../plan/draft.js';
import { hasTextValue } from '../../command/stored-value.js';
import { releaseOnce } from '../release-once.js';
import type { SelectedLock } from '../selection.js';
import { writePlan } from '../write.js';
import { planWith } from './index.js';
import { listSignatureChanges, type Move, type Step } from './match.js';
import type { Widening } from './widening.js';
import { isNullable, writeMove } from './write.js';

/** Each file on the way from a request to its command may take one run of ESLint. */
const MAX_FILES = 3;

/**
 * The part of a move that works in one file alone, or null while that file has to wait for another.
 * @throws {Obstacle} if a helper cannot take an optional token
 */
export function draftFirstStep(
  lock: SelectedLock,
  whole: Move,
  keepsRedisErrors: boolean,
  path: string,
): Draft | null {
  if (whole.slot || whole.steps.some(({ from }) => isNullable(from, whole))) return null;
  const move = lock.request ? whole : planWith('optional', lock);
  const helpers = [...move.widenings, ...(move.deferred ?? [])];
  if (!helpers.every(isDeclaredInOneFile)) return null;
  // Until a caller moves, it passes its old value in the token's place, and the runtime takes no object.
  const passesOldValue = ({ kind, site }: Step): boolean =>
    kind === 'replace' && !!move.deferred?.some(({ fn }) => fn === site.inner?.helper?.fn);
  if (move.steps.some(passesOldValue) && !hasTextValue(usesAt(lock.sites))) return null;
  const plan = writeMove(move, { leavesOldValue: true });
  if (!lock.request) plan.signatures.push(...listSignatureChanges(whole));
  const written = writePlan(plan, lock, keepsRedisErrors);
  const draft = releaseOnce({ ...written, title: 'acceptToken' }, lock.sites, plan.names);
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

type Helper = Pick<Widening, 'callbacks' | 'fn' | 'options' | 'signatures'>;

const isDeclaredInOneFile = ({ fn, signatures, callbacks = [], options }: Helper): boolean =>
  [...signatures, ...callbacks, options?.type ?? fn].every((part) => fileOf(part) === fileOf(fn));
