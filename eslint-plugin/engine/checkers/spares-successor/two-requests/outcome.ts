/** Runs two overlapping requests for a lock, and reads from the trace whether their tokens stay apart. */
import { initialValue } from '../../../explore/commands.ts';
import { keyOfRequest } from '../../../explore/overlap.ts';
import type { Overlap } from '../../../explore/plan.ts';
import type { Trace } from '../../../explore/trace.ts';
import { derivesFrom, leavesOf, somePart, type Fresh, type Value } from '../../../interpreter/values.ts';
import type { KeyOnPath } from '../../../lock/key-on-path.ts';
import { inputsOf } from '../../../lock/stored-value.ts';
import { hasEffect } from '../../../lock/uses.ts';
import { causes, type Command, type KeyState } from '../../../models/redis/server.ts';
import { isResultDiscarded, type Node } from '../../../syntax.ts';
import { commandsOf, presentsToken } from './late-commands.ts';
import { comparesSharedPart, findDoubtfulCheck, scriptIgnoresOwnPart } from './partial-checks.ts';

export type OverlapResult =
  | { readonly kind: 'noOverlap'; readonly trace: Trace }
  | {
      readonly kind: 'separate' | 'sharedToken' | 'sharedSlot' | 'lostRelease';
      readonly trace: Trace;
      readonly keyOfB: KeyState;
      /** The write that puts B's token or flag where A finds it. */
      readonly slot?: Node | undefined;
      /** True if that write goes to the lock's entry in a table of held locks. */
      readonly isInTable?: boolean;
      /** A's GET or script, if only a guess about its owner check spares B's key. */
      readonly doubtfulCheck?: Command | undefined;
    };

export type Overlapping = Exclude<OverlapResult, { kind: 'noOverlap' }>;

/** Null if the two requests could not be made to overlap, or did not finish. */
export function runTwoRequests(key: KeyOnPath, repeats: Overlap['repeats']): OverlapResult | null {
  const { keyState, uses, replay } = key;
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
    return isSameEntry(write?.entry, keyOfB)
      ? { kind: 'sharedSlot', ...result, slot, isInTable: !!write?.entry }
      : null;
  if (scriptIgnoresOwnPart(keyOfB, trace, key)) return { kind: 'sharedToken', ...result };
  // Only one request meets an injected failure, and the other may be meant to keep its key.
  const isLeftHeld =
    !trace.plan.failingCall &&
    uses.some((use) => hasEffect(use, 'delete')) &&
    server.keyStates.includes(keyOfB) &&
    ofB.every((command) => command.eventIndex < parkedAt || causes(command, 'extend'));
  if (!isLeftHeld)
    return { kind: 'separate', ...result, doubtfulCheck: findDoubtfulCheck(keyOfA, keyOfB, trace) };
  // `id = count++` hands out a number, and records nothing about the key.
  const flag = writes.find(
    ({ site }) => site.parent?.type !== 'UpdateExpression' || isResultDiscarded(site.parent),
  );
  return flag && isSameEntry(flag.entry, keyOfB) ? { kind: 'lostRelease', ...result, slot: flag.site } : null;
}

/** A reply, such as that of INCR, is the server's and differs for each request. */
const isSameValue = (a: Value, b: Value): boolean =>
  a.id === b.id && leavesOf(a).every(({ kind }) => kind !== 'reply');

/** The run gives both requests the same inputs. An entry of a Map is really the same only if its key follows from the lock's key. */
function isSameEntry(entry: Value | undefined, { key }: KeyState): boolean {
  const partsOf = (part: Value): readonly Value[] | null =>
    part.kind === 'unknown' && part.origin === 'member' ? null : inputsOf(part);
  return (entry ? leavesOf(entry) : []).every(
    (leaf) => leaf.kind !== 'unknown' || somePart(key, ({ id }) => id === leaf.id, partsOf),
  );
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
