/**
 * Decides whether a violation is exact. Every report of a checker and of the monitor passes through `findGuess`: an exact violation is
 * a finding, and any other leaves the lock undecided, with the place of the guess.
 */
import type { Located } from '../../explore/call-stack.ts';
import { localSite } from '../../explore/sites.ts';
import { BASES, type Caveat } from '../../knowledge/basis.ts';
import { listFactsOf, type ViolationName } from '../../knowledge/defects.ts';
import type { Fact } from '../../knowledge/facts.ts';
import type { KeyOnPath } from '../../lock/key-on-path.ts';
import type { Node } from '../../syntax.ts';
import type { Witness } from '../context.ts';
import { findCut, type Absence } from './cut-runs.ts';
import { findIdleCommands } from './handed-functions.ts';
import { findUnseenCourse } from './lifetime.ts';
import { findOpaqueHandling } from './opaque-tests.ts';
import { findLetExpire, findTimerRecipient, findUnreadReleaser, findUnreadScheduler } from './release.ts';
import { findUnreadGuard, findUnreadOwnerCheck } from './reply.ts';
import { completeWitness, type Runs } from './runs.ts';
import { findRelayedValue, findUnreadOperand, findUnreadOptions } from './values.ts';

interface FactCheck {
  readonly find: (runs: Runs) => Located | undefined;
  /** Finds code that plainly serves to make the fact untrue, and is assumed to succeed. */
  readonly assumed?: Pick<FactCheck, 'caveat' | 'find'>;
  /** What the lock rests on if the fact is a guess. */
  readonly caveat: Caveat;
  /** Set if the fact says that something does not happen, or not in time. A run that was cut cannot show that. */
  readonly absence: Absence | null;
}

/** A function that was left to unread code may send the command that a run lacks. */
const orIdleCommands =
  (find: FactCheck['find']): FactCheck['find'] =>
  (runs) =>
    find(runs) ?? (runs.lock.baselineTrace.context.hasThreads ? undefined : findIdleCommands(runs));

const findGuard = orIdleCommands(findUnreadGuard);

const CHECKS: Readonly<Record<Fact, FactCheck>> = {
  optionsRead: { find: findUnreadOptions, caveat: 'optionsNotRead', absence: null },
  refusalIgnored: {
    find: findGuard,
    caveat: 'refusalNotFollowed',
    assumed: { find: findOpaqueHandling, caveat: 'refusalHandled' },
    absence: 'difference',
  },
  lossIgnored: { find: findGuard, caveat: 'lossNotFollowed', absence: 'difference' },
  ownerUnchecked: { find: findUnreadOwnerCheck, caveat: 'lossNotFollowed', absence: null },
  // The work is over by then, so no obligation depends on it.
  releaseUnchecked: { find: findGuard, caveat: 'lossHandled', absence: 'difference' },
  neverReleased: {
    find: orIdleCommands(findUnreadReleaser),
    caveat: 'handoverNotFollowed',
    assumed: { find: findLetExpire, caveat: 'keptOnPurpose' },
    absence: 'event',
  },
  timerRuns: { find: findTimerRecipient, caveat: 'handoverNotFollowed', absence: 'event' },
  operandsDiffer: { find: orIdleCommands(findUnreadOperand), caveat: 'operandNotFollowed', absence: 'event' },
  valueKnown: { find: findRelayedValue, caveat: 'tokenNotFollowed', absence: null },
  isSection: { find: findUnseenCourse, caveat: 'lifetimeNotFollowed', absence: null },
  releasedEarly: { find: orIdleCommands(findUnreadScheduler), caveat: 'orderNotFollowed', absence: 'event' },
  runsEnded: { find: () => undefined, caveat: 'restNotFollowed', absence: 'difference' },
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
    const { find, assumed, caveat, absence } = CHECKS[fact];
    const runs = completeWitness(fact, lock, witness);
    const handling = assumed?.find(runs);
    if (assumed && handling) return { name: assumed.caveat, site: localSite(handling) };
    const guess = find(runs);
    if (guess) return { name: hasThreads && assumed ? assumed.caveat : caveat, site: localSite(guess) };
    const cut = absence && !hasThreads && findCut(absence, runs);
    if (cut) return { name: BASES[caveat].kind === 'gap' ? 'restNotFollowed' : caveat, site: localSite(cut) };
  }
  return null;
}
