/** Finds a release that is sent and leaves its key in place, although the run knows the key, the token and the whole script. */
import { isBlankKey } from '../../classify/later-requests.ts';
import { commonCall, enclosingHandler, siteWithin } from '../../explore/call-stack.ts';
import { actsOn, comparesToken, failsToDelete } from '../../explore/commands.ts';
import { callerNames } from '../../explore/names.ts';
import { isSettled } from '../../explore/trace-queries.ts';
import { isSameText } from '../../interpreter/spelling.ts';
import { derivesFrom, type Value } from '../../interpreter/values.ts';
import type { ReleaseFault } from '../../knowledge/defects.ts';
import { isReleaseName } from '../../knowledge/vocabulary.ts';
import { isOfHolder, type KeyOnPath } from '../../lock/key-on-path.ts';
import { containsFreshRandom, listRandomParts } from '../../lock/stored-value.ts';
import { analyzeScript } from '../../lua/standalone/analyze.ts';
import { OPAQUE_WRAPPER } from '../../models/opaque-wrapper.ts';
import { symbolicKeyOf } from '../../models/redis/keys.ts';
import { causes, type Command, type KeyState } from '../../models/redis/server.ts';
import { isInFinally } from '../../syntax.ts';
import type { Report } from '../context.ts';
import { isOwnershipPassedOn } from '../exits/handover.ts';
import { siteIn } from '../section/section.ts';
import { maySpellPrefix } from './other-key.ts';
import { isDelete, isUnreadScript, listScriptBranches, mayDelete } from './scripts.ts';

/** The last command that the holder sends with its token, if it is meant as the release and cannot be one. */
export function findIdleRelease(path: KeyOnPath): Command | undefined {
  const { baselineTrace: trace, keyState: held } = path;
  if (!trace.server.keyStates.includes(held) || held.acquire.library === OPAQUE_WRAPPER) return undefined;
  const generated = [held.key, held.value].flatMap(listRandomParts);
  const isOfLock = (arg: Value): boolean =>
    isBlankKey(arg) || generated.some((part) => derivesFrom(arg, part));
  const release = trace.commands
    .slice(held.acquire.number + 1)
    .findLast(
      (command) =>
        comparesToken(command) &&
        isOfHolder(command, path) &&
        enclosingHandler(command) === enclosingHandler(held.acquire) &&
        command.args.some(isOfLock),
    );
  if (
    !release ||
    generated.length === 0 ||
    release.scriptErrors.length > 0 ||
    maySpellPrefix(release, held) ||
    !isMeantAsRelease(release, path)
  )
    return undefined;
  // A script may keep the key for a reason of its own, such as a count of holds or the content of another key.
  const hasOpenCondition = listScriptBranches(release, trace.run).length > 0;
  if (
    release.effects.some(
      ({ kind, keyState }) => (kind !== 'read' && kind !== 'miss') || (keyState && keyState !== held),
    )
  )
    return undefined;
  return (getsKey(release, held) ? !hasOpenCondition : missesKey(release, path)) ? release : undefined;
}

/** A script that changes nothing may ask for the owner. It is a release only if the work is over and nothing else frees the key. */
function isMeantAsRelease(command: Command, path: KeyOnPath): boolean {
  if (command.script === undefined) return !isUnreadScript(command) && failsToDelete(command);
  const { effects, acquisitions } = analyzeScript(command.script);
  if (acquisitions.length > 0 || !effects.every(isDelete)) return false;
  if (effects.length > 0 && actsOn(command, path.keyState)) return true;
  const { events } = path.baselineTrace;
  const endsWork = events.slice(path.keyState.acquire.eventIndex, command.eventIndex).some(isSettled);
  const isCleanUp = command.callStack.some(isInFinally) || callerNames(command).some(isReleaseName);
  return endsWork && (effects.length > 0 || isCleanUp);
}

const getsKey = (release: Command, held: KeyState): boolean =>
  actsOn(release, held) || (!!release.args[0] && symbolicKeyOf(release.args[0]) === held.symbolicKey);

/** Two keys that are merely unknown may be equal. These cannot be, and the request keeps its token from any other release. */
function missesKey(
  { args: [key], receiver }: Command,
  { keyState: held, baselineTrace }: KeyOnPath,
): boolean {
  if (!key || isOwnershipPassedOn(baselineTrace, held)) return false;
  if (isBlankKey(key) || containsFreshRandom(key) !== containsFreshRandom(held.key)) return true;
  return receiver?.id === held.acquire.receiver?.id && isSameText(key, held.key, symbolicKeyOf) === false;
}

/** Says which operand of a release is wrong. */
export function explainFailure(release: Command, held: KeyState): ReleaseFault {
  const {
    script,
    effects,
    args: [key],
  } = release;
  if (!getsKey(release, held))
    return { kind: key && derivesFrom(key, held.value) ? 'getsTokenAsKey' : 'getsOtherKey' };
  const stray = effects.find(({ keyState }) => !keyState)?.range;
  if (script && stray) return { kind: 'namesOtherKey', code: script.slice(...stray) };
  if (script === undefined || causes(release, 'delete')) return { kind: 'getsOtherValue' };
  return { kind: mayDelete(script) ? 'skipsDelete' : 'deletesNothing' };
}

/** A wrong script is reported where it is sent, and a wrong operand where it is passed. */
export function describeIdleRelease(release: Command, held: KeyState): Report {
  const owner = commonCall(held.acquire, release);
  const site = getsKey(release, held) ? release.site : siteWithin(owner, release);
  const details = {
    acquire: siteIn(owner, held.acquire),
    release: siteIn(owner, release),
    fault: explainFailure(release, held),
  };
  return { defect: 'failedRelease', site, details, ...(site === release.site && { home: site }) };
}
