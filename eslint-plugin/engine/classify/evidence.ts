/** What the runs and the names say of a key, before anything is made of it. */
import { creationKind, hasEffect, type KeyUse, type LockContext } from '../explore/key-context.js';
import { callerNames, entryNames, isCalledLockKey, wordsOf } from '../explore/names.js';
import { replyComparisonOf } from '../explore/reply-flow.js';
import {
  hasLockWord,
  isAcquireName,
  isGenericName,
  isMarkerWord,
  isReleaseName,
  isRenewName,
  isSweepName,
} from '../knowledge/vocabulary.js';
import { patternOf } from '../models/redis/keys.js';
import type { EffectKind } from '../models/redis/server.js';
import { isWithin } from '../syntax.js';
import { isComparing, isSameRequest } from './behaviour.js';
import { isShutdown } from './names.js';

export interface Evidence {
  /** What deletes the key or extends it. */
  readonly mutations: readonly KeyUse[];
  /** The names of the functions that do so. */
  readonly releaserNames: readonly string[];
  /** How the key came to be. */
  readonly creation: EffectKind | undefined;
  /** Is there a word of locking around it? */
  readonly hasLockName: boolean;
  /** Is there a word of a record, or of a throttle? */
  readonly hasMarkerName: boolean;
  /** Is its owner compared? */
  readonly comparesOwner: boolean;
  /** Is the reply to taking it tested? */
  readonly checksReply: boolean;
  /** Does the request that takes it act on it, too? */
  readonly inOneRequest: boolean;
  readonly deletes: boolean;
  /** Is it taken by a function with a name such as `acquire`? */
  readonly hasAcquireName: boolean;
  /** Is it acted on by a function with a name such as `release` or `renew`? */
  readonly hasReleaseName: boolean;
  /** Is it acted on only by functions that serve any key, or an administrator? */
  readonly onlyGenericDeletes: boolean;
}

export function collectEvidence(lock: LockContext, mutations: readonly KeyUse[]): Evidence {
  const { baselineTrace, keyState, uses, contended } = lock;
  const { acquire } = keyState;
  const commands = mutations.map(({ command }) => command);
  const creation = creationKind(keyState);
  const words = [
    ...entryNames(baselineTrace),
    ...[acquire, ...commands].flatMap(callerNames),
    wordsOf(keyState),
    keyState.pattern,
  ].join(' ');
  // Everybody who counts has the same number: it tells nobody's own.
  const comparesOwner = creation !== 'increment' && uses.some((use) => isComparing(use, lock));
  // `releaseLock` may call `delKey`.
  const releaserNames = commands
    .map(callerNames)
    .map((around) => around.find((name) => !isGenericName(name)) ?? around[0] ?? '');
  // `acquire` may return a function `cleanup`, which gives back what it took.
  const isReturned = commands.some(
    ({ site }) => acquire.activation.fn && isWithin(acquire.activation.fn, site),
  );
  // `setTtl(name)` that makes `lock:${name}` of it serves locks alone.
  const isForLocks = mutations.every(
    ({ effect }) => effect.kind === 'extend' && hasLockWord(patternOf(effect.key)),
  );
  return {
    mutations,
    releaserNames,
    creation,
    hasLockName: hasLockWord(words) || isCalledLockKey(acquire),
    hasMarkerName: isMarkerWord(words),
    comparesOwner,
    checksReply: replyComparisonOf(baselineTrace, contended.trace, acquire) !== null,
    inOneRequest: commands.some((command) => isSameRequest(command, acquire, baselineTrace)),
    deletes: mutations.some((use) => hasEffect(use, 'delete')),
    hasAcquireName: callerNames(acquire).some(isAcquireName),
    hasReleaseName: releaserNames.some((name) => isReleaseName(name) || isRenewName(name)),
    onlyGenericDeletes:
      !comparesOwner &&
      !isReturned &&
      !releaserNames.some((name) => isShutdown(name, keyState)) &&
      releaserNames.every((name) => isSweepName(name) || (isGenericName(name) && !isForLocks)),
  };
}
