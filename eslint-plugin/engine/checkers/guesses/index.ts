/**
 * Decides whether a violation is exact. Every report of a checker and of the monitor passes through `findGuess`: an exact violation is
 * a finding, and any other leaves the lock undecided, with the place of the guess.
 */
import { isAcquiredElsewhere } from '../../classify/acquired-elsewhere.js';
import { locateEvent, type Located } from '../../explore/call-stack.js';
import { localSite } from '../../explore/sites.js';
import { BASES, type Caveat } from '../../knowledge/basis.js';
import { listFactsOf, type ViolationName } from '../../knowledge/defects.js';
import type { Fact } from '../../knowledge/facts.js';
import type { KeyOnPath } from '../../lock/key-on-path.js';
import type { Node } from '../../syntax.js';
import type { Witness } from '../context.js';
import { findIdleCommands } from './handed-functions.js';
import { findUnseenCourse } from './lifetime.js';
import { findOpaqueHandling } from './opaque-tests.js';
import { findTimerRecipient, findUnreadReleaser, findUnreadScheduler } from './release.js';
import { findUnreadGuard, findUnreadOwnerCheck } from './reply.js';
import { completeWitness, type Runs } from './runs.js';
import { findRelayedValue, findUnreadOperand, findUnreadOptions } from './values.js';

interface FactCheck {
  readonly find: (runs: Runs) => Located | undefined;
  /** Finds code that plainly serves to make the fact untrue, and is assumed to succeed. */
  readonly assumed?: Pick<FactCheck, 'caveat' | 'find'>;
  /** What the lock rests on if the fact is a guess. */
  readonly caveat: Caveat;
  /** True if the fact says that something does not happen, or not in time. A run that was cut, or that left a function to unread code, cannot show that. */
  readonly needsWholeRun: boolean;
}

const CHECKS: Readonly<Record<Fact, FactCheck>> = {
  optionsRead: { find: findUnreadOptions, caveat: 'optionsNotRead', needsWholeRun: false },
  refusalIgnored: {
    find: findUnreadGuard,
    caveat: 'refusalNotFollowed',
    assumed: { find: findOpaqueHandling, caveat: 'refusalHandled' },
    needsWholeRun: true,
  },
  lossIgnored: { find: findUnreadGuard, caveat: 'lossNotFollowed', needsWholeRun: true },
  ownerUnchecked: { find: findUnreadOwnerCheck, caveat: 'lossNotFollowed', needsWholeRun: false },
  // The work is over by then, so no obligation depends on it.
  releaseUnchecked: { find: findUnreadGuard, caveat: 'lossHandled', needsWholeRun: true },
  neverReleased: { find: findUnreadReleaser, caveat: 'handoverNotFollowed', needsWholeRun: true },
  timerRuns: { find: findTimerRecipient, caveat: 'handoverNotFollowed', needsWholeRun: false },
  operandsDiffer: { find: findUnreadOperand, caveat: 'operandNotFollowed', needsWholeRun: true },
  valueKnown: { find: findRelayedValue, caveat: 'tokenNotFollowed', needsWholeRun: false },
  isSection: { find: findUnseenCourse, caveat: 'lifetimeNotFollowed', needsWholeRun: false },
  releasedEarly: { find: findUnreadScheduler, caveat: 'orderNotFollowed', needsWholeRun: true },
};

/** The guess that a violation rests on; null if each of its facts is exact. */
export function findGuess(
  violation: ViolationName,
  lock: KeyOnPath,
  witness: Witness = {},
): { readonly name: Caveat; readonly site: Node } | null {
  const { hasThreads } = lock.baselineTrace.context;
  for (const fact of [...listFactsOf(violation), ...(witness.facts ?? [])]) {
    // Go, Java and Python have no gaps for guesses, and assume that an unread guard works.
    if (hasThreads && fact !== 'refusalIgnored' && fact !== 'optionsRead') continue;
    const { find, assumed, caveat, needsWholeRun } = CHECKS[fact];
    const runs = completeWitness(fact, lock, witness);
    const handling = assumed?.find(runs);
    if (assumed && handling) return { name: assumed.caveat, site: localSite(handling) };
    const guess = find(runs) ?? (needsWholeRun && !hasThreads ? findIdleCommands(runs) : undefined);
    if (guess) return { name: hasThreads && assumed ? assumed.caveat : caveat, site: localSite(guess) };
    const cut = needsWholeRun && !hasThreads && (findCut(runs) ?? findCutAcquire(lock));
    if (cut) return { name: BASES[caveat].kind === 'gap' ? 'restNotFollowed' : caveat, site: localSite(cut) };
  }
  return null;
}

/** The last event before the step limit, unless the violation had happened by then. */
function findCut({ faulted: { run, events }, offence, lock }: Runs): Located | undefined {
  const cutAt = run.cutAt ?? events.length;
  if (!run.isTruncated || offence < cutAt) return undefined;
  const last = events[cutAt - 1];
  return last ? locateEvent(last) : lock.keyState.acquire;
}

/** A release is judged without its acquire if that lies elsewhere. But the runs of this file may only have been cut before it. */
function findCutAcquire({ keyState, traces }: KeyOnPath): Located | undefined {
  const isCut =
    isAcquiredElsewhere(keyState) &&
    traces.some(({ run }) => run.isTruncated) &&
    traces.every(({ server }) => server.acquired.length === 0);
  return isCut ? keyState.acquire : undefined;
}
