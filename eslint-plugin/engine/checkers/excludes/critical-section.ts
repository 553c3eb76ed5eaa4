/** Decides whether a refused request certainly goes on as if it held the lock. */
import { enclosingHandler, hasSameCalls } from '../../explore/call-stack.ts';
import { comparesToken } from '../../explore/commands.ts';
import { callerNames } from '../../explore/names.ts';
import { callsReturningReply } from '../../explore/reply-flow.ts';
import { canonicalName } from '../../knowledge/command-aliases.ts';
import { isModelledCommand } from '../../knowledge/commands.ts';
import { isAcquireName, isRenewName, isTakeoverName } from '../../knowledge/vocabulary.ts';
import { eventIds } from '../../lock/contended-run.ts';
import { isOfHolder } from '../../lock/key-on-path.ts';
import { containsFreshRandom } from '../../lock/stored-value.ts';
import { isPartOfAcquire, triesToRelease, type KeyUse } from '../../lock/uses.ts';
import { ancestorsOf } from '../../syntax.ts';
import type { LockContext } from '../context.ts';
import { compareWithRefusal, isAwaitedChange, type Refusal } from './refusal.ts';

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
function worksInThread(lock: LockContext): boolean {
  const { acquire } = lock.keyState;
  const { trace, changesBehaviour } = lock.contended;
  const retries = trace.commands.slice(acquire.number + 1).some((command) => hasSameCalls(command, acquire));
  return !changesBehaviour || (listOwnUses(lock).some(triesToRelease) && !retries);
}

/** What the request itself does with the key after its acquire. */
const listOwnUses = (lock: LockContext): KeyUse[] =>
  lock.uses.filter((use) => !isPartOfAcquire(use, lock.keyState) && isOfHolder(use.command, lock));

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
const releasesInRequest = (lock: LockContext): boolean =>
  listOwnUses(lock).some((use) => triesToRelease(use) || !use.command.activation.background);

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
