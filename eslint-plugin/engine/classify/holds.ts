/** Recognises a hold, as on a seat: one request stores its owner, and a later one compares that and deletes the key. It needs no lock word. */
import { creationKind } from '../explore/key-context.js';
import { wordsOf } from '../explore/names.js';
import { roleOf } from '../explore/roles.js';
import { isArgument } from '../interpreter/approximations.js';
import { unwrapTemplate, type Value } from '../interpreter/values.js';
import { isMarkerWord, isSecretName } from '../knowledge/vocabulary.js';
import { isSpecificPattern } from '../models/redis/keys.js';
import type { Command, KeyState } from '../models/redis/server.js';

export const isHold = (keyState: KeyState): boolean =>
  creationKind(keyState) === 'acquire' &&
  !!keyState.expiry &&
  isSpecificPattern(keyState.pattern) &&
  isArgument(unwrapTemplate(keyState.value)) &&
  // A one-time secret is stored, compared and deleted in the same way.
  ![isMarkerWord, isSecretName].some((test) => test(wordsOf(keyState)));

/** True for a GET of the key whose reply is compared with another value. */
export const isOwnerCheck = (command: Command, key: Value): boolean =>
  command.effects.some((effect) => effect.key.id === key.id && roleOf(command, effect) === 'compareOwner');
