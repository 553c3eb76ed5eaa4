/**
 * Models a lock wrapper whose code is unavailable, by its name: `locks.acquireLock(key, owner, ttl)`. Only the key and
 * the owner are known, not how it refuses or renews.
 */
import { pure } from '../caches.ts';
import { fulfilled } from '../interpreter/promises.ts';
import type { ExternalCall } from '../interpreter/run.ts';
import { TRUE, unknown, type Value } from '../interpreter/values.ts';
import { hasLockWord, isWrapperAcquireName, isWrapperReleaseName } from '../knowledge/vocabulary.ts';
import { beginCommand } from './redis/begin.ts';
import type { Server } from './redis/server.ts';

/** The `library` of such a wrapper's commands. */
export const OPAQUE_WRAPPER = 'opaque wrapper';

const isWrapperName = pure((name) => isWrapperAcquireName(name) || isWrapperReleaseName(name));

/** Returns undefined unless the call is named as a lock operation and receives a key. */
export function callOpaqueWrapper(server: Server, call: ExternalCall): Value | undefined {
  const { name, callee, args, scope, site } = call;
  const [key, given] = args;
  if (callee.kind !== 'unknown' || !key || !isWrapperName(name) || !isKey(key)) return undefined;
  const acquires = isWrapperAcquireName(name);
  const command = beginCommand(server, { name: OPAQUE_WRAPPER }, call);
  const keyState = server.find(key);
  if (acquires) {
    const owner = given && isOwner(given) ? given : unknown(`owner of ${key.id}`, 'state');
    server.recordEffect(command, 'acquire', key, server.put(command, key, owner), null);
  } else {
    // A release that receives an owner is assumed to compare it.
    const deletes = keyState && (keyState.holder === scope.activation.request || !given || !isOwner(given));
    server.recordEffect(command, deletes ? 'delete' : 'miss', key, keyState, null);
    if (deletes) server.remove(keyState);
  }
  return fulfilled(scope.activation.idAt(site), TRUE);
}

/** Tables, screens and connections are locked too, so the argument must look like a Redis key. */
const isKey = (value: Value): boolean =>
  (value.kind === 'unknown' && value.origin === 'result' && hasLockWord(value.name)) ||
  value.kind === 'template' ||
  (value.kind === 'constant' && /lock|[:_/-]/i.test(String(value.value)));

/** Excludes durations, option objects and callbacks. */
const isOwner = (value: Value): boolean =>
  value.kind === 'template' ||
  value.kind === 'fresh' ||
  (value.kind === 'constant' && typeof value.value === 'string') ||
  (value.kind === 'unknown' && !/ttl|time|sec|ms$|expir|duration|option|config/i.test(value.name));
