/**
 * A house's own lock helper whose code can't be read: `locks.acquireLock(key, owner, ttl)`. How it refuses, releases and renews is
 * not known; what it is given as the owner is.
 */
import { fulfilled } from '../interpreter/promises.js';
import type { ExternalCall } from '../interpreter/run.js';
import { TRUE, unknown, type Value } from '../interpreter/values.js';
import { hasLockWord } from '../knowledge/vocabulary.js';
import { memoizeByName } from '../memoize.js';
import { beginCommand } from './redis/begin.js';
import type { Server } from './redis/server.js';

/** What its locks are marked with, in place of the name of a library. */
export const OPAQUE_WRAPPER = 'house';

const ACQUIRES = /^(?:(?:try|acquire|obtain|take|claim)\w*lock|lock(?:key)?|acquire)$/i;
const RELEASES = /^(?:(?:release|free|drop)\w*lock|unlock\w*|release)$/i;

export const isWrapperAcquireName = (name: string): boolean => ACQUIRES.test(name);

const isWrapperName = memoizeByName((name) => ACQUIRES.test(name) || RELEASES.test(name));

/** Undefined for what is named otherwise, or gets no key. */
export function callOpaqueWrapper(server: Server, call: ExternalCall): Value | undefined {
  const { name, callee, args, scope, site } = call;
  const [key, given] = args;
  if (callee.kind !== 'unknown' || !key || !isWrapperName(name) || !isKey(key)) return undefined;
  const takes = ACQUIRES.test(name);
  const command = beginCommand(server, { name: OPAQUE_WRAPPER }, call);
  const keyState = server.find(key);
  if (takes) {
    const owner = given && isOwner(given) ? given : unknown(`owner of ${key.id}`, 'state');
    server.recordEffect(command, 'acquire', key, server.put(command, key, owner), null);
  } else {
    // What is given the owner compares it.
    const deletes = keyState && (keyState.holder === 'A' || !given || !isOwner(given));
    server.recordEffect(command, deletes ? 'delete' : 'miss', key, keyState, null);
    if (deletes) server.remove(keyState);
  }
  return fulfilled(scope.activation.idAt(site), TRUE);
}

/** Other things are locked, too: a table, a screen, a connection. */
const isKey = (value: Value): boolean =>
  (value.kind === 'unknown' && value.origin === 'result' && hasLockWord(value.name)) ||
  value.kind === 'template' ||
  (value.kind === 'constant' && /lock|[:_/-]/i.test(String(value.value)));

/** A number is a length of time, an object holds options, a function is the work. */
const isOwner = (value: Value): boolean =>
  value.kind === 'template' ||
  value.kind === 'fresh' ||
  (value.kind === 'constant' && typeof value.value === 'string') ||
  (value.kind === 'unknown' && !/ttl|time|sec|ms$|expir|duration|option|config/i.test(value.name));
