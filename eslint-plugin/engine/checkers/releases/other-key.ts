/** Finds a release whose key is a misspelling of the acquired one, such as `id` for `order:${id}`. The lock then stays held. */
import { commonCall, siteWithin } from '../../explore/call-stack.ts';
import { comparesToken, creationKind, failsToDelete } from '../../explore/commands.ts';
import { callerNames } from '../../explore/names.ts';
import { isSameRequest, passesToCall } from '../../explore/trace-queries.ts';
import type { Trace } from '../../explore/trace.ts';
import { isSameText } from '../../interpreter/spelling.ts';
import type { Value } from '../../interpreter/values.ts';
import { hasLockWord, isReleaseName, namesLockKey } from '../../knowledge/vocabulary.ts';
import type { KeyOnPath } from '../../lock/key-on-path.ts';
import type { KeyUse } from '../../lock/uses.ts';
import { OPAQUE_WRAPPER } from '../../models/opaque-wrapper.ts';
import { differInKeyPrefix } from '../../models/redis/connections.ts';
import { dependsOnInput, isSuffixOf, patternOf, symbolicKeyOf } from '../../models/redis/keys.ts';
import type { Command, KeyState } from '../../models/redis/server.ts';
import { isInFinally, receiverName } from '../../syntax.ts';
import type { Report } from '../context.ts';
import { siteIn } from '../section/section.ts';

/** @param acquired the patterns of all keys that the file acquires. A release of one of those serves another acquire. */
export function findMisdirectedRelease(path: KeyOnPath, acquired: ReadonlySet<string>): Command | undefined {
  const { baselineTrace: trace, keyState: held, uses } = path;
  if (creationKind(held) !== 'acquire' || held.acquire.library === OPAQUE_WRAPPER) return undefined;
  if (trace.server.keyStates.includes(held))
    return trace.commands.find((command) => isMeantFor(held, command, trace));
  return uses.find(
    (use) =>
      missesByPrefix(use, held) || (isRespelt(use, held, trace) && !acquired.has(patternOf(use.effect.key))),
  )?.command;
}

/** True for a release through `sendCommand` after an acquire that has got the client's `keyPrefix`, and for the reverse. */
const missesByPrefix = ({ command, effect }: KeyUse, { acquire, key }: KeyState): boolean =>
  effect.kind === 'delete' &&
  symbolicKeyOf(effect.key) === symbolicKeyOf(key) &&
  differInKeyPrefix(acquire, command);

/** A command of `sendCommand` has to spell out the prefix that the client adds for the other one. */
export const maySpellPrefix = ({ isVerbatim, effects }: Command, { acquire, key }: KeyState): boolean =>
  isVerbatim !== acquire.isVerbatim &&
  effects.some(({ key: other }) => (isVerbatim ? isLongerForm(other, key) : isLongerForm(key, other)));

const isLongerForm = (long: Value, short: Value): boolean => long.id !== short.id && isSuffixOf(short, long);

export function describeOtherKey(release: Command, { acquire }: KeyState): Report {
  const owner = commonCall(acquire, release);
  // A `withLock` of another file is reported there, so its callers' locks only record the defect.
  const isForeign = !!owner?.fn && owner.module.tag !== '';
  const site = isForeign ? siteWithin(owner, release) : siteIn(owner, release);
  return { defect: 'otherKeyReleased', site, details: { acquire: siteIn(owner, acquire), release: site } };
}

/**
 * Between two entries, the model lets a key without a literal part stand for any key. This sees through that where the release
 * adds text to the very inputs of the acquire's key. A bare parameter may instead be the whole key, which the acquire has returned.
 */
function isRespelt({ command, effect }: KeyUse, { key }: KeyState, { plan }: Trace): boolean {
  const isClosure = plan.steps.some((step) => 'returned' in step);
  // In `trySet(fullKey)` and `release(name)`, the parameters are only taken to be the same.
  const names = new Set(
    plan.steps.flatMap((step) => ('entry' in step ? step.entry.parameters.slice(0, 1) : [])),
  );
  return (
    names.size <= 1 &&
    effect.kind === 'delete' &&
    comparesToken(command) &&
    (effect.key.kind === 'template' || isClosure) &&
    inputsOf(key).length > 0 &&
    inputsOf(key).join() === inputsOf(effect.key).join() &&
    isSameText(key, effect.key, symbolicKeyOf) === false
  );
}

function isMeantFor(held: KeyState, command: Command, trace: Trace): boolean {
  const { acquire, key, value } = held;
  const [effect] = command.effects;
  if (!effect || command.number < acquire.number || command.effects.some(({ keyState }) => keyState))
    return false;
  if (!failsToDelete(command) || (acquire.library !== null && !comparesToken(command))) return false;
  if (maySpellPrefix(command, held)) return false;
  // Another receiver may be a wrapper that adds the missing prefix.
  const mayAddPrefix =
    receiverOf(command) !== receiverOf(acquire) &&
    (!command.receiver || command.receiver.id !== acquire.receiver?.id);
  if (mayAddPrefix && (!comparesToken(command) || isSuffixOf(effect.key, key) || isSuffixOf(key, effect.key)))
    return false;
  if (comparesToken(command))
    return (
      value.kind !== 'constant' &&
      command.args.some(({ id }) => id === value.id) &&
      (differsInSpelling(key, effect.key) ||
        (isSameRequest(command, acquire, trace) && isOtherKey(key, effect.key)))
    );
  // A plain DEL of a similar key may also clear the cache entry that the lock protects.
  return (
    differsInSpelling(key, effect.key) &&
    isSameRequest(command, acquire, trace) &&
    (isSuffixOf(effect.key, key) || isSuffixOf(key, effect.key) || namesLockKey(patternOf(effect.key))) &&
    hasLockWord([held.pattern, ...callerNames(acquire)].join(' ')) &&
    (callerNames(command).some(isReleaseName) || command.callStack.some(isInFinally)) &&
    trace.commands.at(-1)?.site === command.site &&
    !trace.events.slice(acquire.eventIndex).some((event) => passesToCall(event, key))
  );
}

/** True if two keys of one request never match, or match for one input only. */
const isOtherKey = (a: Value, b: Value): boolean =>
  isSameText(a, b, symbolicKeyOf) === false || (b.kind === 'constant' && dependsOnInput(a));

const receiverOf = ({ site }: Command): string => (site.type === 'CallExpression' ? receiverName(site) : '');

const partsOf = (key: Value): readonly Value[] => (key.kind === 'template' ? key.parts : [key]);

const inputsOf = (key: Value): string[] =>
  partsOf(key).flatMap((part) => (part.kind === 'constant' ? [] : symbolicKeyOf(part)));

/** True if one key is made of the other's inputs, and their literal texts differ. An unknown part cannot make up for that. */
function differsInSpelling(a: Value, b: Value): boolean {
  const literalOf = (key: Value): string =>
    partsOf(key)
      .map((part) => (part.kind === 'constant' ? String(part.value) : ''))
      .join('');
  const isShortened = (short: Value, long: Value): boolean =>
    inputsOf(short).every((id) => inputsOf(long).includes(id)) &&
    (inputsOf(short).length === inputsOf(long).length || literalOf(short).length < literalOf(long).length);
  return literalOf(a) !== literalOf(b) && (isShortened(a, b) || isShortened(b, a));
}
