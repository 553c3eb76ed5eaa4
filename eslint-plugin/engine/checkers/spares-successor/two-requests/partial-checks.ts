/** Finds an owner check that looks at only a part of the value, so that B's key passes although the two values differ. */
import { initialValue } from '../../../explore/commands.ts';
import { readsValue } from '../../../explore/control-dependence.ts';
import type { Trace } from '../../../explore/trace.ts';
import { derivesFrom, leavesOf, type Value } from '../../../interpreter/values.ts';
import { damageToCompetitor } from '../../../lock/competitor.ts';
import { replayExpiry, type KeyOnPath } from '../../../lock/key-on-path.ts';
import { dependsOnInput } from '../../../models/redis/keys.ts';
import type { Command, KeyState } from '../../../models/redis/server.ts';
import { commandsOf, presentsToken } from './late-commands.ts';

/** True if A deletes B's key after comparing only a part that both stored, such as the owner in `{ owner, at }`. */
export function comparesSharedPart(keyOfA: KeyState, keyOfB: KeyState, trace: Trace): boolean {
  const isStoredByBoth = (part: Value): boolean =>
    [keyOfA, keyOfB].every((keyState) => piecesOf(initialValue(keyState)).some(({ id }) => id === part.id));
  const isShared = (value: Value): boolean =>
    piecesOf(value).every((part) => part.kind === 'constant' || isStoredByBoth(part)) &&
    leavesOf(value).some((part) => part.kind !== 'constant' && !derivesFrom(keyOfA.key, part));
  return !!findWrongDelete(keyOfB, trace) && presentsToken(isShared, keyOfB, trace);
}

/** True if A's script deletes B's key, but would spare a key whose value differs in every part. */
export function scriptIgnoresOwnPart(keyOfB: KeyState, trace: Trace, key: KeyOnPath): boolean {
  const deletion = findWrongDelete(keyOfB, trace);
  const at = key.uses.find(({ command }) => command.site === deletion?.site)?.command.number;
  if (!deletion?.script || at === undefined || restsOnGuess(deletion, keyOfB, trace)) return false;
  return damageToCompetitor(replayExpiry(key, at), at, key.keyState).length === 0;
}

/** True if a script, or the program's own test of B's value, has taken a branch on an unknown condition. The run keeps to what it has assumed. */
const restsOnGuess = (script: Command, { value }: KeyState, { run }: Trace): boolean =>
  run.branches.some(
    ({ site, condition, eventIndex }) =>
      (!site || derivesFrom(condition, value)) && eventIndex <= script.eventIndex + 1,
  );

/** Once A has overwritten the value, it is the holder, and its owner check passes rightly. */
const findWrongDelete = (keyOfB: KeyState, trace: Trace): Command | undefined =>
  commandsOf('A', keyOfB, trace).find(({ effects }) =>
    effects.some(({ kind, keyState, holder }) => kind === 'delete' && keyState === keyOfB && holder === 'B'),
  );

/** A's last command, if it leaves B's key alone after a test that does not look at A's own part of the token. */
export function findDoubtfulCheck(keyOfA: KeyState, keyOfB: KeyState, trace: Trace): Command | undefined {
  const read = commandsOf('A', keyOfB, trace).at(-1);
  if (!read || read.number < keyOfB.acquire.number) return undefined;
  const [ofA, ofB] = [initialValue(keyOfA), initialValue(keyOfB)];
  const ownParts = leavesOf(ofA).filter((part) => !derivesFrom(ofB, part));
  const sharedParts = leavesOf(ofA).filter(
    (part) => part.kind !== 'constant' && derivesFrom(ofB, part) && !derivesFrom(keyOfA.key, part),
  );
  // What a helper gets from its caller may be the whole token.
  const isPassed = (part: Value): boolean =>
    dependsOnInput(part) && !derivesFrom(keyOfA.key, part) && !derivesFrom(ofB, part);
  const hasOwnPart = (value: Value): boolean =>
    ownParts.some((part) => derivesFrom(value, part)) || leavesOf(value).some(isPassed);
  if (read.script) {
    const hasSharedPart = read.args.some((arg) => sharedParts.some((part) => derivesFrom(arg, part)));
    return ownParts.length > 0 && hasSharedPart && !read.args.some(hasOwnPart) ? read : undefined;
  }
  if (!readsValue(read)) return undefined;
  const end = trace.commands[read.number + 1]?.eventIndex ?? Infinity;
  const followsRead = ({ eventIndex }: { eventIndex: number }): boolean =>
    eventIndex > read.eventIndex && eventIndex <= end;
  const tested = [
    ...trace.run.branches.filter(followsRead).map(({ condition }) => condition),
    ...trace.run.equalityTests.filter(followsRead).flatMap(({ operands }) => operands),
  ];
  const isGuessed = tested.some(
    (value) => value.kind === 'unknown' && value.id !== ofB.id && derivesFrom(value, ofB),
  );
  return isGuessed && !tested.some(hasOwnPart) ? read : undefined;
}

/** What is written side by side in a text or in JSON. Unlike a leaf, `count + 1` is another piece than `count`. */
function piecesOf(value: Value): Value[] {
  if (value.kind === 'template') return value.parts.flatMap(piecesOf);
  const [encoded] = value.kind === 'unknown' && value.name === 'JSON.stringify' ? value.from : [];
  return encoded?.kind === 'object' ? [...encoded.properties.values()].flatMap(piecesOf) : [value];
}
