/**
 * A later request runs with a key whose value is unknown, so whatever it offers passes for the owner. These tests compare its operands
 * with what the acquiring request has really stored, and has told its client.
 */
import type { Section } from '../../checkers/section/section.ts';
import { fileWithPattern } from '../../classify/acquired-elsewhere.ts';
import { isCalledByOther } from '../../classify/later-requests.ts';
import { entryCallOf } from '../../explore/call-stack.ts';
import { comparesToken, failsToDelete, initialValue } from '../../explore/commands.ts';
import { isArgument } from '../../interpreter/approximations.ts';
import { isSameText } from '../../interpreter/spelling.ts';
import { derivesFrom, hasFresh, leavesOf, unwrapTemplate, type Value } from '../../interpreter/values.ts';
import { areReadAlike, readKey } from '../../lock/key.ts';
import { isRecord, leavesRequest } from '../../lock/stored-value.ts';
import { dependsOnInput, patternOf, symbolicKeyOf } from '../../models/redis/keys.ts';
import { isAcquiredElsewhere, type Command } from '../../models/redis/server.ts';
import { childrenOf, type Node } from '../../syntax.ts';
import type { Ending } from './hold-work.ts';

/** The values that a release compares with the whole stored text, and not with a field of it. */
const listOffers = ({ ownerChecks }: Command): Value[] =>
  ownerChecks.flatMap(({ keyState, stored, offered }) =>
    stored.id === keyState.value.id ? unwrapTemplate(offered) : [],
  );

/** True if the request has found its offer in a field of the stored record. It then cannot equal the whole record. */
export function offersFieldAsRecord({ release, trace, keyState }: Ending, path: Section): boolean {
  const isField = (value: Value): boolean =>
    value.kind === 'unknown' && value.origin === 'member' && derivesFrom(value, keyState.value);
  return (
    isRecord(initialValue(path.keyState)) &&
    listOffers(release).some(
      (offered) =>
        isArgument(offered) &&
        trace.run.equalityTests.some(
          ({ operands }) => operands.some(isField) && operands.some(({ id }) => id === offered.id),
        ),
    )
  );
}

/** True if the owner can hardly have the stored text in the value that its release offers. */
export function offersOtherValue(release: Command, path: Section): boolean {
  const stored = initialValue(path.keyState);
  const differs = (offered: Value): boolean => {
    if (isSameText(stored, offered, symbolicKeyOf)) return false;
    if (offered.kind === 'function' || offered.kind === 'object') return stored.kind !== offered.kind;
    // The acquire has stored `user.id`, and the release offers `user`.
    const isContainer = isArgument(unwrapTemplate(stored)) && derivesFrom(stored, offered);
    return (
      isArgument(offered) && (isContainer || (isRecord(stored) && !leavesRequest(stored, path.baselineTrace)))
    );
  };
  const offers = isAcquiredElsewhere(path.keyState) ? [] : listOffers(release);
  return isCrossed(release, path) || (offers.length > 0 && offers.every(differs));
}

const hasInputOf = (key: Value, value: Value): boolean =>
  leavesOf(value).some((leaf) => isArgument(leaf) && derivesFrom(key, leaf));

/** True for `release(userId, seat)` beside `hold(seat, userId)`. Only the names of two entries' parameters suggest that. */
const isCrossed = ({ effects, ownerChecks }: Command, { keyState }: Section): boolean =>
  !hasInputOf(keyState.key, initialValue(keyState)) &&
  ownerChecks.some(({ offered }) => hasInputOf(keyState.key, offered)) &&
  effects.every(({ key }) => !hasInputOf(keyState.key, key));

/** The compare-and-deletes that make a key from the hold's own id which nothing acquires, such as `seat:7` for `seat:hold:7`. */
export function listStrayReleases(path: Section): Command[] {
  const { traces, keyState, baselineTrace } = path;
  if (isAcquiredElsewhere(keyState) || leavesRequest(keyState.key, baselineTrace)) return [];
  const acquired = traces.flatMap(({ server }) => server.acquired);
  const isStray = (key: Value): boolean =>
    hasInputOf(keyState.key, key) &&
    !acquired.some((held) => areReadAlike(held, readKey(key))) &&
    fileWithPattern(baselineTrace.context.crossFile?.taken, patternOf(key)) === null;
  return traces
    .flatMap(({ commands, plan }) => (plan.steps.length === 1 ? commands : []))
    .filter(
      (command) =>
        comparesToken(command) &&
        failsToDelete(command) &&
        command.effects.every(({ key }) => isStray(key)) &&
        !isCalledByOther(command, traces),
    );
}

/** True if the release compares a literal, although each owner stores another value. */
export function offersConstant(release: Command, { keyState }: Section): boolean {
  const offers = isAcquiredElsewhere(keyState) ? [] : listOffers(release);
  const stored = initialValue(keyState);
  // An entry gets the default of a parameter in place of its caller's argument.
  const hasDefault = entryCallOf(release)?.fn?.params.some(hasDefaultValue);
  return (
    offers.length > 0 &&
    !hasDefault &&
    offers.every(({ kind }) => kind === 'constant') &&
    (dependsOnInput(stored) || hasFresh(stored))
  );
}

const hasDefaultValue = (pattern: Node): boolean =>
  pattern.type === 'AssignmentPattern' || childrenOf(pattern).some(hasDefaultValue);
