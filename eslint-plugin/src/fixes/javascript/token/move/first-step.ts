/**
 * ESLint edits one file at a time, so it makes a whole move in steps. First the helper gets the code of the whole fix, beside a
 * fallback for the callers that pass no token yet. Then each caller moves, and last the fallback goes. What is left is the whole fix.
 */
import { usesAt } from '../../../../project/description/sites/index.ts';
import { WITH_TESTS } from '../../../../semantic/reach.ts';
import { findCallers } from '../../../../semantic/resolution/references.ts';
import { fileOf, projectOf } from '../../../../semantic/sources.ts';
import type { Draft } from '../../../plan/draft.ts';
import { hasTextValue } from '../../command/stored-value.ts';
import { releaseOnce } from '../release-once.ts';
import type { SelectedLock } from '../selection.ts';
import { markAsStep } from '../tighten/marker.ts';
import { writePlan } from '../write.ts';
import { planWith } from './index.ts';
import { listSignatureChanges, type Move, type Step } from './match.ts';
import type { Widening } from './widening.ts';
import { isNullable, writeMove } from './write.ts';

/** Each file with helpers may take a run of ESLint, and their callers take one more. */
const MAX_LAYERS = 2;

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
  const homes = new Set(helpers.map(({ fn }) => fileOf(fn).path));
  if (!homes.has(path) || homes.size > MAX_LAYERS || !helpers.every(isDeclaredInOneFile)) return null;
  const waitsForHelper = move.steps.some(
    ({ site: { call, inner } }) =>
      fileOf(call).path === path &&
      helpers.some(({ fn }) => fn === inner?.helper?.fn && fileOf(fn).path !== path),
  );
  if (waitsForHelper || helpers.some(isCalledByTest)) return null;
  // Until a caller moves, it passes its old value in the token's place, and the runtime takes no object.
  const passesOldValue = ({ kind, site }: Step): boolean =>
    kind === 'replace' && !!move.deferred?.some(({ fn }) => fn === site.inner?.helper?.fn);
  if (move.steps.some(passesOldValue) && !hasTextValue(usesAt(lock.sites))) return null;
  const plan = writeMove(move, { leavesOldValue: true });
  if (!lock.request) plan.signatures.push(...listSignatureChanges(whole));
  const written = writePlan(plan, lock, keepsRedisErrors);
  const draft = releaseOnce({ ...written, title: 'acceptToken' }, lock.sites, plan.names);
  const requests = move.steps.map(({ site }) => fileOf(site.call).path);
  const waitsForCode = draft.edits.some(
    ({ tags, path: edited = path }) =>
      edited !== path && (!requests.includes(edited) || tags.some(({ kind }) => kind === 'declareCopy')),
  );
  if (waitsForCode) return null;
  return {
    title: draft.title,
    edits: draft.edits.filter((edit) => edit.path === path).map(markAsStep),
    signatures: draft.signatures ?? [],
    importsRuntime: draft.importsRuntime?.filter((one) => one === path) ?? [],
  };
}

type Helper = Pick<Widening, 'callbacks' | 'fn' | 'options' | 'signatures'>;

const isDeclaredInOneFile = ({ fn, signatures, callbacks = [], options }: Helper): boolean =>
  [...signatures, ...callbacks, options?.type ?? fn].every((part) => fileOf(part) === fileOf(fn));

/** No step edits a test, so its call would keep the fallback for good. */
const isCalledByTest = ({ fn }: Helper): boolean =>
  findCallers(fn, WITH_TESTS).calls.some((call) => projectOf(call).isTest(fileOf(call).path));
