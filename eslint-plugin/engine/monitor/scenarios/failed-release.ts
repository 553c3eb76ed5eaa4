/** Finds the release by which an owner means to give a key up, if it leaves that key in place. */
import { explainFailure } from '../../checkers/releases/idle-release.ts';
import type { Section } from '../../checkers/section/section.ts';
import { findIdleScript, guessesKey, isBlankKey, type LaterRequest } from '../../classify/later-requests.ts';
import { comparesToken } from '../../explore/commands.ts';
import { localSite } from '../../explore/sites.ts';
import { isArgument } from '../../interpreter/approximations.ts';
import { derivesFrom, leavesOf, type Value } from '../../interpreter/values.ts';
import { isSameKey } from '../../lock/key.ts';
import { hasEffect, triesToRelease } from '../../lock/uses.ts';
import { isSpecificPattern, patternOf } from '../../models/redis/keys.ts';
import type { Command } from '../../models/redis/server.ts';
import type { Node } from '../../syntax.ts';
import type { Violation } from '../invariant.ts';
import type { Ending } from './hold-work.ts';

/** True if the request has removed the key. The run lets any value pass for the unknown token, even a missing one. */
export const isReleased = ({ uses }: LaterRequest): boolean =>
  uses.some((use) => hasEffect(use, 'delete') && !offersNoToken(use.command));

const offersNoToken = ({ ownerChecks }: Command): boolean =>
  ownerChecks.length > 0 &&
  ownerChecks.every(
    ({ offered }) =>
      offered.kind === 'constant' && /^(?:|0|false|null|undefined)$/.test(String(offered.value)),
  );

/** The command that is meant as the request's release, whether or not it succeeds. */
export const findAttempt = (request: LaterRequest): Command | undefined =>
  request.uses.find(triesToRelease)?.command ??
  findIdleScript(request) ??
  request.commands.find((command) => isMisdirected(command, request));

/**
 * True for a compare-and-delete of a key that nobody holds, if it is given the owner's key or its id in the wrong place, or makes its
 * key of nothing but the values of the owner check. A request that frees its old seat for a new one uses another input.
 */
function isMisdirected(command: Command, { keyState, commands }: LaterRequest): boolean {
  const missed = command.effects.find(({ attempted, keyState: found }) => attempted === 'delete' && !found);
  if (!missed || !comparesToken(command)) return false;
  const operands = command.args.flatMap((arg) => (arg.kind === 'list' ? arg.items : arg));
  if (isBlankKey(missed.key) || operands.some(({ id }) => id === keyState.key.id)) return true;
  if (isSpecificPattern(patternOf(missed.key)) && !isSameKey(missed.key, keyState)) return false;
  const known = commands.filter(({ number }) => number < command.number).flatMap(({ args }) => args);
  const isKnown = (leaf: Value): boolean =>
    leaf.kind === 'constant' || known.some((value) => derivesFrom(value, leaf));
  const offersKeyPart = operands.some(
    (each) => isArgument(each) && each.id !== missed.key.id && derivesFrom(keyState.key, each),
  );
  return offersKeyPart || leavesOf(missed.key).every(isKnown);
}

/** A script that cannot delete is wrong where it is sent. Any other release is wrong where it gets its operands. */
export function describeFailedRelease(
  { release, trace, keyState }: Pick<Ending, 'keyState' | 'release' | 'trace'>,
  path: Section,
  counterpart?: Node,
): Violation {
  const fault = explainFailure(release, keyState);
  const isOfScript = ['deletesNothing', 'namesOtherKey', 'skipsDelete'].includes(fault.kind);
  const local = localSite(release);
  if (fault.kind === 'deletesNothing' && guessesKey(release, keyState))
    return { gap: 'releaseNotFollowed', path, site: local };
  const acquire = localSite(path.keyState.acquire);
  const details = { acquire, release: local, counterpart: counterpart ?? local, fault };
  const site = isOfScript && !counterpart ? release.site : local;
  const report = { defect: 'failedRelease', site, details, faultTrace: trace } as const;
  // What a script compares is a guess too, if its text has come out of unread code.
  const script = release.name === 'eval' && release.script === undefined ? release.written.slice(0, 1) : [];
  const operands = [...release.args.slice(0, 1), ...script].map((given) => [keyState.key, given] as const);
  return { gap: 'releaseFailed', path, site: local, report, witness: { operands } };
}
