/** Judges a fix by where it ends: its token arrives, and it leaves no new finding behind. */
import { areReadAlike, isRollback, type Finding, type FixVerifier } from 'lockproof-engine';
import type { FileLock } from '../../locks/index.ts';
import { chainOf, withCallers, type Route, type Site } from '../../project/description/sites/index.ts';
import { searchSites } from '../../project/description/sites/origins.ts';
import { isOnlyPrecaution } from '../../project/description/sites/precautions.ts';
import { keyAt } from '../../project/description/sites/same-key.ts';
import { lifetimeOf, locksThrough } from '../../project/helpers/token-callers.ts';
import { isExported } from '../../project/helpers/uses.ts';
import type { OpenFile } from '../../project/interfaces.ts';
import { isReplyTested } from '../../semantic/flow/replies.ts';
import { fileOf, spanOf } from '../../semantic/sources.ts';
import { keyReadingOf } from '../../semantic/strings/evaluate.ts';
import { overlaps } from '../../support/spans.ts';
import type { FunctionNode, Node } from '../../support/types.ts';
import { warnInHolders } from '../javascript/command/holder-warning.ts';
import { warnWhenLost } from '../javascript/local/lease-loss.ts';
import type { FixRequest } from '../request.ts';
import {
  catchObstacle,
  caveatAt,
  decline,
  isDraft,
  unlessDeclined,
  type Caveat,
  type Draft,
  type DraftEdit,
} from '../draft/index.ts';
import { spanBeforeFix, type Verifiers } from '../draft/verify.ts';

/**
 * A run has to lead from the acquire that stores a new token to each command that expects it. Only for a helper that nothing calls can
 * that be left to its future callers, and not in a hold, whose later requests know nothing but the owner.
 * @throws {Obstacle} if the token does not arrive
 */
export const verifyArrivals = (
  { file, lock }: Pick<FixRequest, 'file' | 'lock'>,
  { tokenRoutes = [] }: Draft,
  verifiers: Verifiers,
): Caveat[] =>
  tokenRoutes.flatMap((route): Caveat[] => {
    // A test has no verifier, so its routes pass.
    const arrival =
      route.acquires.length > 0
        ? verifiers.forChanged(fileOf(route.call).path)?.followToken(route)
        : 'uncalled';
    const isDoubtful = arrival === 'notFollowed' || arrival === 'uncalled';
    if (arrival === 'stranded' || (isDoubtful && lock && lifetimeOf(file, lock) === 'hold'))
      decline('noRequest', route.call);
    if (arrival === 'notFollowed') return [caveatAt('tokenNotFollowed', route.call)];
    // Code outside the project may end a key that its request keeps, with the function that rolls it back.
    const exported = findExportedRollback(route, file);
    return exported ? [caveatAt('laterCallWithoutToken', exported)] : [];
  });

/** Where a release may as well end a section, only a function that builds this very key counts, such as `cancel(seat)`. */
function findExportedRollback({ acquires, site }: Route, file: OpenFile): FunctionNode | undefined {
  // The finding may be in a helper, so the file of the request is asked.
  const locks = acquires.flatMap((call) => locksThrough(call, file, fileOf(call).path, 'locks') ?? []);
  const rollsBack = locks.some(({ roles, isKept }) => isRollback(site.call, roles, isKept));
  const buildsKey = (inner: Site): boolean =>
    areReadAlike(keyReadingOf(keyAt(inner)), keyReadingOf(keyAt(site)));
  return chainOf(site)
    .slice(1)
    .filter((inner) => rollsBack || (locks.some(({ isKept }) => isKept) && buildsKey(inner)))
    .flatMap(({ helper }) => helper?.fn ?? [])
    .find(isExported);
}

/** The call that a release of the fixed program stands for. It may have taken the place of that call's check. */
function findOldRelease(release: Node, file: OpenFile, lock: FileLock): Node | undefined {
  const span = spanBeforeFix(release);
  return searchSites(file, lock)
    .filter(({ use }) => use.role === 'release')
    .flatMap(withCallers)
    .find(
      ({ call, inner, use }) => span && overlaps(span, spanOf(inner ? call : (use.guard?.branch ?? call))),
    )?.call;
}

/** True for the unchecked reply of a precaution in the fixed program, which the rule does not report. */
export function isOfPrecaution(
  { defect, site }: Finding,
  { file, lock }: Pick<FixRequest, 'file' | 'lock'>,
): boolean {
  const old = defect === 'uncheckedRelease' && !file.language && lock && findOldRelease(site, file, lock);
  return !!old && isOnlyPrecaution(old, file, lock);
}

/** A new finding fails a check that has passed with a baseline. One does not count if the next safe fix removes it. */
export function findAddedFinding(
  { file, lock, singleFile }: Pick<FixRequest, 'file' | 'lock' | 'singleFile'>,
  verifiers: readonly FixVerifier[],
): Caveat[] {
  const mayWarn = (site: Node): boolean => {
    const old = lock && findOldRelease(site, file, lock);
    const inHolders = old && catchObstacle(() => warnInHolders(old, file, lock));
    const isInReach = ({ path = file.path }: DraftEdit): boolean => !singleFile || path === file.path;
    if (inHolders) return isDraft(inHolders) && inHolders.edits.every(isInReach);
    const offset = Math.ceil(site.range[0]);
    // The lock does not list a script that only runs once it gets a token.
    const commands = spanBeforeFix(site)?.path === file.path ? file.facts().commands : [];
    const script = commands.find(({ call, op }) => op === 'script' && call.range[0] === offset);
    const release = script
      ? { call: script.call, command: script, keyNode: null }
      : lock?.releases.findLast(({ call }) => call === old || call.range[0] <= offset);
    return !!release && !!unlessDeclined(() => warnWhenLost(release, lock?.acquire ?? null));
  };
  // The rule does not report a reply that is tested.
  const isSettled = (site: Node): boolean =>
    (site.type === 'CallExpression' && isReplyTested(site)) || mayWarn(site);
  const added = verifiers
    .flatMap((verifier) => verifier.listAddedFindings())
    .filter((one) => !isOfPrecaution(one, { file, lock }))
    .find(({ defect, site }) => defect !== 'uncheckedRelease' || !isSettled(site));
  return added ? [{ change: 'addsFinding', at: spanBeforeFix(added.site) }] : [];
}
