/** Recognises a hold, as on a seat: one request stores its owner, and a later one compares that and deletes the key. It needs no lock word. */
import { creationKind, isCompareAndDelete } from '../explore/key-context.js';
import { wordsOf } from '../explore/names.js';
import { roleOf } from '../explore/roles.js';
import { isArgument } from '../interpreter/approximations.js';
import { derivesFrom, leavesOf, unwrapTemplate, type Value } from '../interpreter/values.js';
import { isMarkerWord, isPartyName, isSecretName } from '../knowledge/vocabulary.js';
import { isSpecificPattern } from '../models/redis/keys.js';
import type { Command, KeyState } from '../models/redis/server.js';
import { rejectsCompetitor } from './behaviour.js';
import type { Facts } from './facts.js';
import type { KeyOnPath } from './key-on-path.js';
import { findIdleScript, findKey, listLaterRequests } from './later-requests.js';
import { isRecord } from './stored-value.js';

/** The input of the request that is stored, or those in the fields of a JSON record. One of them may name the owner. */
function listInputs({ key, value }: KeyState): Value[] {
  const parts = isRecord(value)
    ? leavesOf(value).filter((leaf) => !derivesFrom(key, leaf))
    : [unwrapTemplate(value)];
  return parts.filter(isArgument);
}

export const isHold = (keyState: KeyState): boolean =>
  creationKind(keyState) === 'acquire' &&
  !!keyState.expiry &&
  isSpecificPattern(keyState.pattern) &&
  listInputs(keyState).length > 0 &&
  // A one-time secret is stored, compared and deleted in the same way.
  ![isMarkerWord, isSecretName].some((test) => test(wordsOf(keyState)));

/**
 * A later request compares the stored owner before it deletes the key. So does one that checks a one-time code. But the value of a
 * hold is an id, and two requests compete for its key, or it is deleted by a script, which no code needs.
 */
export function isOwnedHold(facts: Facts): boolean {
  const { keyState, mutations } = facts;
  const isOwner = isHold(keyState) && listInputs(keyState).some((key) => isPartyName(wordsOf({ key })));
  return (
    isOwner &&
    facts.comparesOwner &&
    (mutations.some(isCompareAndDelete) || rejectsCompetitor(facts.contended))
  );
}

/** True if a later request means to release the key with a script that changes nothing. No pair of entries shows such a release. */
export const hasIdleRelease = ({ traces, keyState }: KeyOnPath): boolean =>
  !keyState.acquire.library &&
  traces.some(({ commands }) => commands.some((command) => command.script && findKey(command, keyState))) &&
  listLaterRequests(traces, keyState).some(findIdleScript);

/** True for a GET of the key whose reply is compared with another value. */
export const isOwnerCheck = (command: Command, key: Value): boolean =>
  command.effects.some((effect) => effect.key.id === key.id && roleOf(command, effect) === 'compareOwner');
