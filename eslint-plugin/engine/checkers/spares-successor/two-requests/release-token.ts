/** Checks that a release offers the token of its own acquire. The run assumes that a comparison with an unknown value holds for A only. */
import { entryOf } from '../../../explore/call-stack.ts';
import { comparesToken, initialValue } from '../../../explore/commands.ts';
import { derivesFrom, isMadeIn, leavesOf, type Value } from '../../../interpreter/values.ts';
import { isOfHolder } from '../../../lock/key-on-path.ts';
import { containsFreshRandom, listRandomParts, listVariableParts } from '../../../lock/stored-value.ts';
import { OPAQUE_WRAPPER } from '../../../models/opaque-wrapper.ts';
import { dependsOnInput } from '../../../models/redis/keys.ts';
import type { Command } from '../../../models/redis/server.ts';
import type { KeyContext } from '../../context.ts';
import { isCutFromParts } from '../../../lock/token-sources.ts';

/** True if the release gets neither the part of the value that identifies this acquisition, nor a token from its own caller. */
export function comparesUntracedValue(lock: KeyContext, release: Command): boolean {
  if (!comparesToken(release) || release.library === OPAQUE_WRAPPER) return false;
  const { key } = lock.keyState;
  const whole = initialValue(lock.keyState);
  const varying = listVariableParts(whole).filter((part) => !derivesFrom(key, part));
  const own = varying.some(containsFreshRandom) ? varying.filter(containsFreshRandom) : varying;
  // A piece that the release cuts from the token may lack that part.
  const isPiece = (arg: Value): boolean =>
    arg.id !== whole.id && isCutFromParts(arg) && !isCutFromParts(whole);
  const offered = release.args.filter((arg) => !isPiece(arg)).flatMap(leavesOf);
  if (own.length === 0 || offered.some((arg) => own.some((part) => derivesFrom(arg, part)))) return false;
  if (isOfHolder(release, lock)) return true;
  if (lock.lifetime !== 'hold') return !offered.some((arg) => dependsOnInput(arg) && !derivesFrom(key, arg));
  const named = release.effects.map((effect) => effect.key.id);
  return !release.args
    .filter(({ id }) => !named.includes(id))
    .flatMap(leavesOf)
    .some((arg) => dependsOnInput(arg) || isFromRecord(arg));
}

/** The later request of a hold reads its token from a record, such as the row that a query returns. */
const isFromRecord = (value: Value): boolean =>
  value.kind === 'unknown' &&
  (value.origin === 'result' || (value.origin === 'member' && value.from.some(isFromRecord)));

/** True if the release takes its token from a variable, a table or a call that was not read, rather than from its caller. */
export const comparesKeptValue = (
  { keyState, baselineTrace, lifetime }: KeyContext,
  release: Command,
): boolean =>
  !baselineTrace.context.hasThreads &&
  release.library !== OPAQUE_WRAPPER &&
  comparesToken(release) &&
  release.args
    .slice(release.args.findIndex(({ id }) => id === keyState.key.id) + 1)
    .filter((arg) => lifetime !== 'hold' || !isFromRecord(arg))
    .some((arg) =>
      arg.kind === 'unknown' ? arg.origin === 'state' || arg.origin === 'result' : arg.kind === 'promise',
    );

/** True if a request stores its token in a variable or field that outlives it. Only a second request shows whether the release reads it there. */
export function isKeptInSharedSlot(lock: KeyContext, release: Command): boolean {
  if (lock.lifetime === 'leadership' || !comparesToken(release) || !isOfHolder(release, lock)) return false;
  const token = initialValue(lock.keyState);
  const writes = lock.baselineTrace.events.filter(({ kind, name }) => kind === 'write' && name !== '');
  return containsFreshRandom(token) && writes.some(({ values: [value] }) => value?.id === token.id);
}

/** True if one request generates the token, presents it at its release, and stores it nowhere for another request to find. */
export function keepsTokenToItself(lock: KeyContext, release: Command): boolean {
  const entry = entryOf(lock.keyState.acquire);
  const generated = listRandomParts(initialValue(lock.keyState)).filter((part) => isMadeIn(part, entry));
  const written = lock.baselineTrace.events.flatMap(({ kind, values }) => (kind === 'write' ? values : []));
  const isStored = generated.some((part) => written.some((value) => derivesFrom(value, part)));
  return generated.length > 0 && isOfHolder(release, lock) && !isStored;
}
