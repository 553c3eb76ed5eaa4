/**
 * Recognises a lock of which only the release is in sight. A compare-and-delete script is evidence by itself. GET, compare and DEL
 * also end a session or use up a one-time code, so there the names decide.
 *
 *     if ((await redis.get(lockKey)) === token) await redis.del(lockKey);       a release
 *     if ((await redis.get(key)) === code) await redis.del(key);                a one-time code
 */
import { comparesToken, creationKind } from '../explore/commands.ts';
import { dependsOnReply, guardsCommand, readsValue } from '../explore/control-dependence.ts';
import { isCalledLockKey, wordsOf } from '../explore/names.ts';
import { typeNameIn } from '../explore/prescan/type-names.ts';
import { settledResult } from '../explore/reply-flow.ts';
import { roleOf } from '../explore/roles.ts';
import { blameSite } from '../explore/sites.ts';
import type { Trace } from '../explore/trace.ts';
import { identifiersIn } from '../interpreter/facts.ts';
import { isNullish, type Value } from '../interpreter/values.ts';
import {
  hasLockWord,
  isLockedState,
  isMarkerWord,
  isOwnerName,
  isPartyName,
  LOCK_API_NAMES,
} from '../knowledge/vocabulary.ts';
import type { KeyOnPath } from '../lock/key-on-path.ts';
import { commandsWith, hasEffect, isCompareAndDelete, listUses } from '../lock/uses.ts';
import { analyzeScript } from '../lua/standalone/analyze.ts';
import type { Command, KeyState } from '../models/redis/server.ts';
import { contains, functionName, isResultDiscarded, type FunctionNode } from '../syntax.ts';
import { findNamedFunction, hasLockPart, listNamesOf } from './names.ts';

type HeldKey = Pick<KeyOnPath, 'baselineTrace' | 'keyState' | 'uses'>;

/** True if a replay as the key's holder may show a release. Replays are costly, so this asks what the first run can already tell. */
export function mayStartRelease(command: Command, key: Value, trace: Trace): boolean {
  const { effects, script } = command;
  if (trace.context.hasThreads || new Set(effects.map((effect) => effect.key.id)).size !== 1) return false;
  if (comparesToken(command))
    return (
      script === undefined ||
      analyzeScript(script).effects.some((effect) => /^(?:DEL|UNLINK)$/.test(effect.command))
    );
  if (!readsValue(command) || !effects.some((effect) => roleOf(command, effect) === 'compareOwner'))
    return false;
  const own = findNamedFunction(blameSite(command, key));
  const compared = listCompared(command, trace);
  const names = [...listNames(own, compared), ...(own ? identifiersIn(own) : [])];
  return isNamedAsLock(command, key, names) || comparesOwner(compared, own, trace);
}

const listNames = (own: FunctionNode | undefined, compared: readonly Compared[]): string[] => [
  ...(own ? [...listNamesOf(own), ...listParameterTypes(own)] : []),
  ...compared.flatMap(({ names }) => names),
];

/** @param acquiresKey true if the file acquires a key. A script for another key may be its faulty release */
export function isLoneRelease({ baselineTrace, keyState, uses }: HeldKey, acquiresKey: boolean): boolean {
  const { program, usageOf } = baselineTrace.context;
  return uses.some((use) => {
    const { command } = use;
    const read = commandsWith(uses, 'read').find((other) => guardsCommand(other, command, baselineTrace));
    const compared = read ? listCompared(read, baselineTrace) : [];
    if (!hasEffect(use, 'delete') || (compared.length === 0 && !comparesToken(command))) return false;
    const site = blameSite(command, keyState.key);
    const own = findNamedFunction(site);
    const names = listNames(own, compared);
    if ([...names, wordsOf({ key: keyState.key })].some(isMarkerWord)) return false;
    if (isCompareAndDelete(use) && onlyDeletes(command, keyState) && hasReply(command))
      return !acquiresKey || isResultDiscarded(site) || isDroppedByCaller(command);
    return (
      (isNamedAsLock(command, keyState.key, names) || comparesOwner(compared, own, baselineTrace)) &&
      !(own && contains(program, site) && usageOf?.(own).isRunElsewhere)
    );
  });
}

/** A script that does more, such as one that finishes a job, is no plain release. */
const onlyDeletes = (command: Command, held: KeyState): boolean =>
  listUses(command).every((use) => use.effect.keyState === held && hasEffect(use, 'read', 'delete'));

/** A script that tells its caller nothing may as well close a job that has not been rescheduled meanwhile. */
const hasReply = ({ reply }: Command): boolean => !!reply && !isNullish(reply);

/** True if functions only return the reply, up to a call whose result is discarded. */
function isDroppedByCaller({ activation, reply }: Command): boolean {
  for (let call = activation; call.site && call.caller; call = call.caller) {
    if (settledResult(call) !== reply) return false;
    if (isResultDiscarded(call.site)) return true;
  }
  return false;
}

interface Compared {
  readonly value: Value;
  /** Its words, and the identifiers of the comparison. */
  readonly names: readonly string[];
}

/** The values that a release expects to find in its key, whether Redis or the client compares them. */
export function listExpectedValues(release: Command, { baselineTrace, uses }: HeldKey): Value[] {
  const read = commandsWith(uses, 'read').find((other) => guardsCommand(other, release, baselineTrace));
  return [
    ...release.ownerChecks.map(({ offered }) => offered),
    ...(read ? listCompared(read, baselineTrace).map(({ value }) => value) : []),
  ];
}

/** What the reply of a GET is compared with. */
const listCompared = ({ reply, eventIndex }: Command, { run }: Trace): Compared[] =>
  run.equalityTests.flatMap(({ operands, site, eventIndex: index }) => {
    const at = reply && index > eventIndex ? operands.findIndex((one) => dependsOnReply(one, reply)) : -1;
    const value = at < 0 ? undefined : operands[1 - at];
    if (!value || isNullish(value)) return [];
    return { value, names: [wordsOf({ key: value }), ...(site ? identifiersIn(site) : [])] };
  });

const listParameterTypes = ({ params }: FunctionNode): string[] =>
  params.flatMap((param) => ('typeAnnotation' in param ? typeNameIn(param.typeAnnotation) : null) ?? []);

const isNamedAsLock = (command: Command, key: Value, names: readonly string[]): boolean =>
  hasLockPart(key) ||
  isCalledLockKey(command) ||
  names.some((name) => hasLockWord(name) || isLockedState(name));

/** True if a function that is only called `release` compares an owner, or any code compares the token of its own acquire. */
function comparesOwner(
  compared: readonly Compared[],
  own: FunctionNode | undefined,
  { server }: Trace,
): boolean {
  const isRelease = LOCK_API_NAMES.release.exact.test((own && functionName(own)) ?? '');
  return compared.some(
    ({ value, names }) =>
      (isRelease && names.some((name) => isOwnerName(name) || isPartyName(name))) ||
      server.acquired.some(
        (held) => held.value.id === value.id && creationKind(held) === 'acquire' && hasLockPart(held.key),
      ),
  );
}
