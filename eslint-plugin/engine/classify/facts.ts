/** The observations that the evidence table is written in. Those that need a replay are computed on first use. */
import { mayBeLock } from '../explore/candidates.ts';
import { creationKind, readsKey } from '../explore/commands.ts';
import { replyComparisonOf } from '../explore/reply-flow.ts';
import { isSameRequest } from '../explore/trace-queries.ts';
import { runContended, type ContendedRun } from '../lock/contended-run.ts';
import { mutationsOf, type KeyOnPath } from '../lock/key-on-path.ts';
import { hasEffect, type KeyUse } from '../lock/uses.ts';
import type { EffectKind } from '../models/redis/server.ts';
import { comparesOwner } from './behaviour.ts';
import { collectNames, type NameFacts } from './names.ts';

export interface Facts extends KeyOnPath {
  /** The commands that delete or renew the key. */
  readonly mutations: readonly KeyUse[];
  readonly creation: EffectKind | undefined;
  /** The request that sets the key also deletes or renews it. */
  readonly inOneRequest: boolean;
  readonly deletes: boolean;
  /** Another path or file has confirmed a lock with this key. */
  readonly isKnownLock: boolean;
  /** No path of the file has paired this acquire with a change of its key, or was cut before it could. */
  readonly isAlone: boolean;
  readonly names: NameFacts;
  readonly contended: ContendedRun;
  readonly comparesOwner: boolean;
  /** The acquire's reply is compared with a constant. */
  readonly checksReply: boolean;
}

export function collectFacts(key: KeyOnPath, isKnownLock: boolean, isAlone = false): Facts {
  const { baselineTrace, keyState, uses } = key;
  const mutations = mutationsOf(key);
  const creation = isScriptedAcquire(key) ? 'acquire' : creationKind(keyState);
  let contended: ContendedRun | undefined;
  let isOwnerCompared: boolean | undefined;
  return {
    ...key,
    mutations,
    creation,
    isKnownLock,
    isAlone,
    inOneRequest: mutations.some(({ command }) => isSameRequest(command, keyState.acquire, baselineTrace)),
    deletes: mutations.some((use) => hasEffect(use, 'delete')),
    names: collectNames(key, mutations),
    get contended() {
      return (contended ??= runContended(key));
    },
    get comparesOwner() {
      // Every holder of an INCR lock stores 1, so its value identifies no owner.
      return (isOwnerCompared ??= creation !== 'increment' && uses.some((use) => comparesOwner(use, key)));
    },
    get checksReply() {
      return replyComparisonOf(baselineTrace, this.contended.trace, keyState.acquire) !== null;
    },
  };
}

/** A script that tests the key and sets it only if it is free is as conditional as SET NX. */
function isScriptedAcquire(key: KeyOnPath): boolean {
  const { baselineTrace, keyState } = key;
  return (
    creationKind(keyState) === 'write' &&
    readsKey(keyState.acquire, keyState) &&
    mayBeLock(baselineTrace, keyState) &&
    !runContended(key).overwrites
  );
}
