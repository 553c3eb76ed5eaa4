/** Recognises locks whose owner is a process and not a request, so that an id of the process is the right value. */
import { entryCallOf } from '../../explore/call-stack.ts';
import { routeHandlerOf } from '../../interpreter/external-calls.ts';
import { leavesOf, type Value } from '../../interpreter/values.ts';
import { isOwnerName } from '../../knowledge/vocabulary.ts';
import { eventIds, runContended } from '../../lock/contended-run.ts';
import { commandsWith } from '../../lock/uses.ts';
import type { KeyContext } from '../context.ts';
import { isProcessProperty, tokenSourcesOf } from '../../lock/token-sources.ts';
import { isMainLoop, runsInPool } from './two-requests/concurrency.ts';

/** The host name identifies a process together with its id, or with the time at which it started. */
export function isOwnedByProcess(lock: KeyContext): boolean {
  const { keyState, uses, lifetime } = lock;
  const { acquire } = keyState;
  if (lifetime === 'leadership' && leavesOf(keyState.token).some(isServerId)) return true;
  const sources = tokenSourcesOf(keyState);
  if (!sources.has('host') || !(sources.has('pid') || sources.has('clock'))) return false;
  const [release] = commandsWith(uses, 'delete');
  const entry = entryCallOf(acquire);
  const isStartedOnce = !runsInPool(acquire) && !routeHandlerOf(acquire.activation);
  return (
    lifetime === 'leadership' ||
    (!!release && !!entry && isMainLoop(acquire, release, entry) && isStartedOnce) ||
    onlyRegistersOwner(lock)
  );
}

/** `process.env.SERVER_ID`, by which other servers may find the leader. */
const isServerId = (value: Value): boolean =>
  value.kind === 'unknown' && isProcessProperty(value) && isOwnerName(value.name);

/** True if a refused request does, stores and returns all that the owner does: the key assigns something to a process, and admits no request. */
function onlyRegistersOwner(lock: KeyContext): boolean {
  const { eventsIfAcquired, eventsIfRefused, replyEscapes } = runContended(lock);
  const ifRefused = new Set(eventIds(eventsIfRefused));
  return !replyEscapes && eventIds(eventsIfAcquired).every((id) => ifRefused.has(id));
}
