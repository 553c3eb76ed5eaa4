/** Decides whether a refused request certainly goes on as if it held the lock. */
import { enclosingHandler, isSameRequest } from '../../classify/behaviour.js';
import { containsFreshRandom } from '../../classify/stored-value.js';
import { eventIds } from '../../explore/contended-run.js';
import {
  comparesToken,
  hasSameCalls,
  isPartOfAcquire,
  triesToRelease,
  type LockContext,
} from '../../explore/key-context.js';
import { callerNames } from '../../explore/names.js';
import { callsReturningReply } from '../../explore/reply-flow.js';
import { canonicalName } from '../../knowledge/command-aliases.js';
import { isModelledCommand } from '../../knowledge/commands.js';
import { isAcquireName, isRenewName, isTakeoverName } from '../../knowledge/vocabulary.js';
import { ancestorsOf } from '../../syntax.js';
import { compareWithRefusal, isAwaitedChange, type Refusal } from './refusal.js';

/** True if a refused request does all the work or, where no work is visible, hides the refusal from its caller. */
export function worksWithoutLock(lock: LockContext): boolean {
  const { baselineTrace, contended } = lock;
  const refusal = compareWithRefusal(lock);
  if (!refusal) return false;
  if (refusal.isIgnored && baselineTrace.context.hasThreads) return worksInThread(lock);
  if (refusal.isIgnored)
    return !keepsCampaigning(refusal, lock) && (releasesInRequest(lock) || !tellsCaller(lock));
  // Two branches may end in the same release.
  const [first, second] = [baselineTrace, contended.trace].map(
    ({ commands }) => commands.at(-1)?.activation.callPath,
  );
  return !contended.changesBehaviour && first === second && (hidesRefusal(lock) || sendsMoreCommands(lock));
}

/**
 * Threads and tasks run in place, so a heartbeat or a wait looks like the request's own work. A refusal that changes anything counts
 * as ignored only if the request itself releases, and the refused request makes no other attempt.
 */
function worksInThread({ baselineTrace, keyState, uses, contended }: LockContext): boolean {
  const { acquire } = keyState;
  const later = contended.trace.commands.slice(acquire.number + 1);
  const releases = uses.filter(
    (use) =>
      triesToRelease(use) &&
      !isPartOfAcquire(use, keyState) &&
      isSameRequest(use.command, acquire, baselineTrace),
  );
  return (
    !contended.changesBehaviour ||
    (releases.length > 0 && !later.some((command) => hasSameCalls(command, acquire)))
  );
}

/** True if a refused candidate tries again where the leader renews. It knows that it does not lead, and waits for none of the work. */
function keepsCampaigning({ attempt, repeated }: Refusal, { lifetime, contended }: LockContext): boolean {
  const [held, refused] = [contended.eventsIfAcquired, contended.eventsIfRefused].map((events) =>
    events.find(({ kind }) => kind === 'command'),
  );
  const differs = refused?.site === attempt.site && !!held && held.site !== attempt.site;
  return lifetime === 'leadership' && differs && !repeated.some(isAwaitedChange);
}

const sendsMoreCommands = ({ keyState, contended }: LockContext): boolean =>
  contended.eventsIfAcquired.some(
    ({ kind, scope }) => kind === 'command' && enclosingHandler(scope) === enclosingHandler(keyState.acquire),
  );

/** A helper that only starts a heartbeat still leaves the work and the release to its caller. */
const releasesInRequest = ({ baselineTrace, keyState, uses }: LockContext): boolean =>
  uses.some(
    (use) =>
      !isPartOfAcquire(use, keyState) &&
      (triesToRelease(use) || !use.command.activation.background) &&
      isSameRequest(use.command, keyState.acquire, baselineTrace),
  );

/** True if the two requests return or store something else, so that the caller can tell them apart. */
function tellsCaller({ contended: { eventsIfAcquired, eventsIfRefused } }: LockContext): boolean {
  const [held, refused] = [eventsIfAcquired, eventsIfRefused].map((events) =>
    eventIds(events.filter(({ kind }) => kind !== 'call' && kind !== 'command')).join(),
  );
  return held !== refused;
}

/** True for a `lock(key)` function that returns the same whether or not it acquired. */
function hidesRefusal({ keyState: { acquire, value }, contended }: LockContext): boolean {
  const refused = contended.trace.commands[acquire.number];
  if (refused && callsReturningReply(acquire, refused).length > 0) return false;
  const name = callerNames(acquire).find((each) => !isModelledCommand(canonicalName(each)));
  const isReturned =
    ancestorsOf(acquire.site).find((node) => node.type.endsWith('Statement'))?.type === 'ReturnStatement';
  const isPlain = acquire.effects.some(({ kind }) => kind === 'write');
  return (
    !comparesToken(acquire) &&
    (isPlain || containsFreshRandom(value) || isReturned) &&
    isAcquireName(name) &&
    !isTakeoverName(name) &&
    !isRenewName(name)
  );
}
