/** Runs two overlapping requests for a lock, and reads from the trace whether their tokens stay apart. */
import { readsValue } from '../../explore/control-dependence.js';
import {
  comparesToken,
  damageToCompetitor,
  hasEffect,
  initialValue,
  isSharedTask,
  type KeyContext,
} from '../../explore/key-context.js';
import { keyOfRequest, type Overlap } from '../../explore/overlap.js';
import type { Trace } from '../../explore/trace.js';
import { derivesFrom, leavesOf, somePart, type Fresh, type Value } from '../../interpreter/values.js';
import { symbolicKeyOf } from '../../models/redis/keys.js';
import type { Command, KeyState } from '../../models/redis/server.js';
import type { Node } from '../../syntax.js';

export type Outcome =
  | { readonly kind: 'noOverlap'; readonly trace: Trace }
  | {
      readonly kind: 'separate' | 'sharedToken' | 'sharedSlot' | 'lostRelease';
      readonly trace: Trace;
      readonly keyOfB: KeyState;
      /** The write that puts B's token or flag where A finds it. */
      readonly slot?: Node | undefined;
    };

type Lock = Pick<KeyContext, 'keyState' | 'uses' | 'replay'>;

/** Null if the two requests could not be made to overlap, or did not finish. */
export function runTwoRequests(
  { keyState, uses, replay }: Lock,
  repeats: Overlap['repeats'],
): Outcome | null {
  const distinct = new Set(
    leavesOf(initialValue(keyState))
      .filter((leaf) => leaf.kind === 'unknown' && !derivesFrom(keyState.key, leaf))
      .map(({ id }) => id),
  );
  const overlap = { acquire: keyState.acquire.number, repeats, distinct };
  const trace = replay({ overlap });
  const { server, stopped, run } = trace;
  const [keyOfA, keyOfB] = [keyOfRequest(server, overlap, 'A'), keyOfRequest(server, overlap, 'B')];
  const second = run.secondRequest;
  if (stopped !== null || !keyOfA || second?.parkedAt == null) return null;
  const { parkedAt, sharedWrites: writes } = second;
  const ofB = commandsOf('B', keyOfA, trace);
  const attempts = trace.commands.filter(
    ({ site, activation }) => activation.request === 'B' && site === keyOfA.acquire.site,
  );
  if ([...attempts, ...ofB].every(({ eventIndex }) => eventIndex >= parkedAt))
    return { kind: 'noOverlap', trace };
  if (!keyOfB || keyOfB.acquire.eventIndex >= parkedAt) return null;
  const result = { trace, keyOfB };
  if (isSameValue(initialValue(keyOfA), initialValue(keyOfB))) return { kind: 'sharedToken', ...result };
  if (comparesSharedPart(keyOfA, keyOfB, trace)) return { kind: 'sharedToken', ...result };
  const write = writes.findLast(({ value }) => foreignPartsOf(value, keyOfA).length > 0);
  const slot = write?.site;
  // A later call, such as a timer's next tick, generates a token of its own. A can have that one only through a shared slot.
  const isForeign = (value: Value): boolean =>
    foreignPartsOf(value, keyOfA).some(({ by }) => by === 'B' || (!!slot && 'depth' in repeats));
  if (presentsToken(isForeign, keyOfB, trace))
    return isSameEntry(write?.entry, keyOfB) ? { kind: 'sharedSlot', ...result, slot } : null;
  if (scriptIgnoresOwnPart(keyOfB, trace, { keyState, uses, replay }))
    return { kind: 'sharedToken', ...result };
  // Only one request meets an injected failure, and the other may be meant to keep its key.
  const isLeftHeld =
    !trace.plan.failingCall &&
    uses.some((use) => hasEffect(use, 'delete')) &&
    server.keyStates.includes(keyOfB) &&
    ofB.every(
      ({ eventIndex, effects }) => eventIndex < parkedAt || effects.some(({ kind }) => kind === 'extend'),
    );
  if (!isLeftHeld) return { kind: 'separate', ...result };
  const [flag] = writes;
  return flag && isSameEntry(flag.entry, keyOfB) ? { kind: 'lostRelease', ...result, slot: flag.site } : null;
}

const commandsOf = (request: 'A' | 'B', { symbolicKey }: KeyState, { commands }: Trace): Command[] =>
  commands.filter(
    ({ activation, effects }) =>
      activation.request === request &&
      effects.some(({ key, keyState }) => (keyState?.symbolicKey ?? symbolicKeyOf(key)) === symbolicKey),
  );

/** A reply, such as that of INCR, is the server's and differs for each request. */
const isSameValue = (a: Value, b: Value): boolean =>
  a.id === b.id && leavesOf(a).every(({ kind }) => kind !== 'reply');

/** The run gives both requests the same inputs. An entry of a Map is really the same only if its key follows from the lock's key. */
function isSameEntry(entry: Value | undefined, { key }: KeyState): boolean {
  const partsOf = (part: Value): readonly Value[] | null =>
    part.kind === 'template'
      ? part.parts
      : part.kind === 'unknown' && part.origin !== 'member'
        ? part.from
        : null;
  return (entry ? leavesOf(entry) : []).every(
    (leaf) => leaf.kind !== 'unknown' || somePart(key, ({ id }) => id === leaf.id, partsOf),
  );
}

/** True if A deletes B's key after comparing only a part that both stored, such as the owner in `{ owner, at }`. */
function comparesSharedPart(keyOfA: KeyState, keyOfB: KeyState, trace: Trace): boolean {
  const isStoredByBoth = (part: Value): boolean =>
    [keyOfA, keyOfB].every((keyState) => piecesOf(initialValue(keyState)).some(({ id }) => id === part.id));
  const isShared = (value: Value): boolean =>
    piecesOf(value).every((part) => part.kind === 'constant' || isStoredByBoth(part)) &&
    leavesOf(value).some((part) => part.kind !== 'constant' && !derivesFrom(keyOfA.key, part));
  return !!findWrongDelete(keyOfB, trace) && presentsToken(isShared, keyOfB, trace);
}

/** True if A's script deletes B's key, but would spare a key whose value differs in every part. */
function scriptIgnoresOwnPart(keyOfB: KeyState, trace: Trace, { keyState, uses, replay }: Lock): boolean {
  const deletion = findWrongDelete(keyOfB, trace);
  const at = uses.find(({ command }) => command.site === deletion?.site)?.command.number;
  if (!deletion?.script || at === undefined || restsOnGuess(deletion, trace)) return false;
  return (
    damageToCompetitor(replay({ interleaving: { at, when: 'expiredAndTaken' } }), at, keyState).length === 0
  );
}

/** True if a script took a branch whose condition was unknown. */
const restsOnGuess = (script: Command, { run }: Trace): boolean =>
  run.branches.some(({ site, eventIndex }) => !site && eventIndex === script.eventIndex + 1);

const findWrongDelete = (keyOfB: KeyState, trace: Trace): Command | undefined =>
  commandsOf('A', keyOfB, trace).find(({ effects }) =>
    effects.some(({ kind, keyState }) => kind === 'delete' && keyState === keyOfB),
  );

/** What is written side by side in a text or in JSON. Unlike a leaf, `count + 1` is another piece than `count`. */
function piecesOf(value: Value): Value[] {
  if (value.kind === 'template') return value.parts.flatMap(piecesOf);
  const [encoded] = value.kind === 'unknown' && value.name === 'JSON.stringify' ? value.from : [];
  return encoded?.kind === 'object' ? [...encoded.properties.values()].flatMap(piecesOf) : [value];
}

/** The parts of a value that were generated for another acquisition than this one. */
function foreignPartsOf(value: Value, own: KeyState): Fresh[] {
  const mine = leavesOf(initialValue(own)).filter((leaf) => leaf.kind === 'fresh');
  return leavesOf(value)
    .filter((leaf) => leaf.kind === 'fresh')
    .filter(
      (leaf) =>
        leaf.source !== 'clock' &&
        !mine.some(({ id }) => id === leaf.id) &&
        (leaf.by === 'B' || mine.some(({ site }) => site && site === leaf.site)),
    );
}

/** A timer that renews all of a service's locks acts for B too. */
function renewsForAll(command: Command, { acquire: ofB }: KeyState, { commands, plan }: Trace): boolean {
  const acquire = commands[plan.overlap?.acquire ?? -1] ?? ofB;
  return isSharedTask(command, acquire) && command.effects.every(({ kind }) => kind !== 'delete');
}

/** True if A compares B's key with such a token, in Redis or after a GET. */
function presentsToken(isForeign: (value: Value) => boolean, keyOfB: KeyState, trace: Trace): boolean {
  const late = commandsOf('A', keyOfB, trace).filter(
    (command) => command.number > keyOfB.acquire.number && !renewsForAll(command, keyOfB, trace),
  );
  const read = late.find(readsValue);
  if (!read) return late.some((command) => comparesToken(command) && command.args.some(isForeign));
  const end = trace.commands[read.number + 1]?.eventIndex ?? Infinity;
  return trace.run.equalityTests.some(
    ({ operands, eventIndex }) =>
      eventIndex > read.eventIndex && eventIndex <= end && operands.every(isForeign),
  );
}
