/**
 * Logs a lost lock at the holder's call of a release helper, if other requests call that helper as a precaution, or after a refusal.
 *
 *     async function unlock(key, token) {               async function unlock(key, token) {
 *       await redis.eval(RELEASE, 1, key, token);         return await redis.eval(RELEASE, 1, key, token);
 *     }                                                 }
 *     await unlock(key, token);                         const released = await unlock(key, token);
 *                                                       if (!released) console.warn('Lock expired before release');
 */
import { contains } from 'lockproof-engine/syntax';
import { findAwaitingStatement } from '../../../project/description/uses/check-branches.ts';
import type { FileLock } from '../../../locks/index.ts';
import { familyOf } from '../../../project/description/sites/callers.ts';
import { isPaired, withCallers, type Site } from '../../../project/description/sites/index.ts';
import { searchSites } from '../../../project/description/sites/origins.ts';
import { listPrecautions } from '../../../project/description/sites/precautions.ts';
import type { OpenFile } from '../../../project/interfaces.ts';
import { isDropped } from '../../../semantic/flow/reply-uses.ts';
import { nodesOfType, spanOf } from '../../../semantic/sources.ts';
import { statementsIn } from '../../../semantic/syntax/statements.ts';
import type { Node } from '../../../support/types.ts';
import { decline, tag, type Draft, type DraftEdit } from '../../draft/index.ts';
import { findOtherDeclaration } from '../../../project/description/premises/dependents.ts';
import { prepend, replace } from '../text/edits.ts';
import { Names } from '../text/names.ts';
import { matchHeldFlagAt } from './match/held.ts';
import { writeHeldFlag } from './write/held.ts';
import { checkReply, writeIsFailure, writeLossWarning } from './write/loss.ts';

/**
 * Null if only holders send the release. A warning within the helper is then tried, as it is if no flag can keep a refused request silent.
 * @throws {Obstacle} if there is a precaution, and the helper cannot return the reply to the holders
 */
export function warnInHolders(release: Node, file: OpenFile, lock: FileLock): Draft | null {
  const all = searchSites(file, lock);
  const site = all.flatMap(withCallers).find(({ call }) => call === release);
  const [precaution] = site ? listPrecautions(site, { file, all }) : [];
  const holders = site?.helper?.callers.filter(isPaired) ?? [];
  if (!site || !(precaution ?? holders.some(matchHeldFlagAt))) return null;
  const returned = returnReply(site);
  if (!site.helper || !returned || holders.some((one) => listPrecautions(one, { file, all }).length > 0))
    return precaution ? decline('sharedWithPrecaution', precaution.call) : null;
  const names = new Names();
  return {
    title: 'warnWhenLost',
    edits: tag('recordLoss', [...returned, ...holders.flatMap((holder) => warnAt(holder, names))]),
    signatures: [spanOf(site.helper.fn)],
  };
}

/** Null unless the helper always ends with the release, and no caller or type depends on its result. */
function returnReply({ call, helper, use }: Site): DraftEdit[] | null {
  const statement = findAwaitingStatement(call);
  if (!statement || !helper || helper.escape) return null;
  const { fn, callers } = helper;
  // The fix that merges a check into the command asks whether this one can follow.
  const check = use.guard?.removable ? use.guard.branch : statement;
  const last = statementsIn(fn.body)?.at(-1);
  const endsWithRelease =
    (last === statement || last === check) &&
    nodesOfType(fn.body, 'ReturnStatement').every((exit) => !exit.argument && contains(check, exit));
  const isResultFree =
    familyOf(fn).types.length <= 1 &&
    !findOtherDeclaration(fn) &&
    callers.every((one) => isDropped(one.call));
  if (!endsWithRelease || !isResultFree) return null;
  const type = fn.returnType?.typeAnnotation;
  return [...(type ? [replace(type, 'Promise<unknown>')] : []), prepend(statement, 'return ')];
}

function warnAt(holder: Site, names: Names): DraftEdit[] {
  const { call } = holder;
  const needed = matchHeldFlagAt(holder);
  const flag = needed && writeHeldFlag(needed, names);
  const writeTest = (name: string): string => (flag ? `${flag.name} && ` : '') + writeIsFailure(call, name);
  return [
    ...(flag?.edits ?? []),
    ...checkReply(names, call, 'released', writeLossWarning(call, null), writeTest),
  ];
}
