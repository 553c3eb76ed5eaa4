/** Recognises a hold, as on a seat: one request stores its owner, and a later one compares that and deletes the key. It needs no lock word. */
import { argumentNode } from '../explore/arguments.ts';
import { creationKind } from '../explore/commands.ts';
import { wordsOf } from '../explore/names.ts';
import { roleOf } from '../explore/roles.ts';
import { isArgument } from '../interpreter/approximations.ts';
import { derivesFrom, leavesOf, unwrapTemplate, type Value } from '../interpreter/values.ts';
import { isMarkerWord, isPartyName, isSecretName } from '../knowledge/vocabulary.ts';
import type { KeyOnPath } from '../lock/key-on-path.ts';
import { isRecord } from '../lock/stored-value.ts';
import { isCompareAndDelete } from '../lock/uses.ts';
import { isSpecificPattern } from '../models/redis/keys.ts';
import type { Command, KeyState } from '../models/redis/server.ts';
import { lastName } from '../syntax.ts';
import { hasGuardedMutation, rejectsCompetitor } from './behaviour.ts';
import type { Facts } from './facts.ts';
import { findIdleScript, findKey, guessesKey, listLaterRequests } from './later-requests.ts';

/** The stored value, or the fields of a JSON record apart from the key's own parts. One of them may be the owner. */
function listParts({ key, value }: KeyState): Value[] {
  return isRecord(value)
    ? leavesOf(value).filter((leaf) => !derivesFrom(key, leaf))
    : [unwrapTemplate(value)];
}

/** True if the value, its variable or a field of its record is named as an owner. Its source may be a session, a body or a header. */
function namesOwner(keyState: KeyState): boolean {
  const { acquire, key, value } = keyState;
  const unknowns = listParts(keyState).filter((part) => part.kind === 'unknown');
  const written = unknowns.length > 0 && argumentNode(acquire, value);
  const [record] = value.kind === 'unknown' && isRecord(value) ? value.from : [];
  const fields =
    record?.kind === 'object'
      ? [...record.properties].flatMap(([name, field]) => (derivesFrom(key, field) ? [] : name))
      : // A record without a variable part has already become text.
        (wordsOf({ key: value }).match(/(?<=[{,]")\w+(?=":)/g) ?? []);
  return [
    ...unknowns.map((part) => wordsOf({ key: part })),
    written ? lastName(written) : '',
    ...fields,
  ].some(isPartyName);
}

export const isHold = (keyState: KeyState): boolean =>
  creationKind(keyState) === 'acquire' &&
  !!keyState.expiry &&
  isSpecificPattern(keyState.pattern) &&
  (listParts(keyState).some(isArgument) || namesOwner(keyState)) &&
  // A one-time secret is stored, compared and deleted in the same way.
  ![isMarkerWord, isSecretName].some((test) => test(wordsOf(keyState)));

/**
 * A later request compares the stored owner before it deletes the key. So does one that checks a one-time code. But the value of a
 * hold is an id, and two requests compete for its key, or it is deleted by a script, which no code needs.
 */
export function isOwnedHold(facts: Facts): boolean {
  const { keyState, mutations } = facts;
  return (
    isHold(keyState) &&
    namesOwner(keyState) &&
    // A fixed owner is compared too, although that stops no request.
    (facts.comparesOwner ||
      facts.uses.some(({ command }) => isOwnerCheck(command, keyState.key)) ||
      hasGuardedMutation(facts)) &&
    (mutations.some(isCompareAndDelete) || rejectsCompetitor(facts.contended))
  );
}

/** True if a later request means to release the key with a script that changes nothing. No pair of entries shows such a release. */
export const hasIdleRelease = ({ traces, keyState }: KeyOnPath): boolean =>
  !keyState.acquire.library &&
  traces.some(({ commands }) => commands.some((command) => command.script && findKey(command, keyState))) &&
  listLaterRequests(traces, keyState)
    .map(findIdleScript)
    .some((script) => script && !guessesKey(script, keyState));

/** True for a GET of the key whose reply is compared with another value. */
export const isOwnerCheck = (command: Command, key: Value): boolean =>
  command.effects.some((effect) => effect.key.id === key.id && roleOf(command, effect) === 'compareOwner');
