/** B had the lock first. Does A work all the same, or give back what it never had? */
import { isSameRequest } from '../classify/behaviour.js';
import { contentionPoint, runContended } from '../explore/contended-run.js';
import { guardsCommand } from '../explore/control-dependence.js';
import {
  damageToCompetitor,
  entryOf,
  hasEffect,
  readsKey,
  type KeyUse,
  type LockContext,
} from '../explore/key-context.js';
import { callerNames } from '../explore/names.js';
import { replySites } from '../explore/reply-flow.js';
import { blameSite, localSite } from '../explore/sites.js';
import type { Trace } from '../explore/trace.js';
import { derivesFrom } from '../interpreter/values.js';
import { isMarkerWord } from '../knowledge/vocabulary.js';
import { errorAt } from '../models/libraries/lease.js';
import { symbolicKeyOf } from '../models/redis/keys.js';
import type { Command, KeyState } from '../models/redis/server.js';
import { worksWithoutLock } from './critical-section.js';
import { isReentry } from './non-atomic-acquire.js';
import {
  isCalledExternally,
  isTestedExternally,
  isWokenExternally,
  mayBeStopped,
  passesReplyOn,
} from './opaque-guards.js';
import { findBrokenReplyTest } from './reply-tests.js';

export function checkContendedAcquire(lock: LockContext): void {
  const { keyState, contended, report } = lock;
  if (
    isReentry(lock) ||
    contended.replyEscapes ||
    isCalledExternally(keyState.acquire) ||
    isWokenExternally(lock)
  )
    return;
  const { acquire } = keyState;
  const isPlain = acquire.effects.some(({ kind, range }) => kind === 'write' && !range);
  const broken = findBrokenReplyTest(lock);
  if (broken) {
    report(
      isPlain
        ? { defect: 'setWithoutNx', site: blameSite(acquire, keyState.key), faultTrace: contended.trace }
        : broken,
    );
    return;
  }
  const harm = harmOf(lock);
  const isWorking =
    worksWithoutLock(lock) &&
    !takesLater(lock) &&
    !asksForHolder(lock) &&
    !asksForResult(lock) &&
    !isDoubtful(lock, worksWithoutLock);
  const vain = releaseInVain(lock);
  if ((!isWorking && harm.length === 0 && !vain) || isTestedExternally(lock)) return;
  if (!isWorking && isDoubtful(lock, goesWrong)) return;
  if ((isWorking && mayBeStopped(contended)) || ((isWorking || vain) && passesReplyOn(contended))) return;
  const faultTrace = contended.trace;
  if (isWorking) {
    const refused = faultTrace.commands[acquire.number];
    // A helper may tell, and its caller not listen.
    // Nobody here calls what others start.
    const calls = refused ? replySites(acquire, refused).slice(1) : [];
    const ignored = calls.findLast((site) => site.type === 'CallExpression');
    if (isPlain) report({ defect: 'setWithoutNx', site: blameSite(acquire, keyState.key), faultTrace });
    else
      report({ defect: 'uncheckedAcquire', site: ignored ?? blameSite(acquire, keyState.key), faultTrace });
    return;
  }
  if (vain) report({ defect: 'releaseOfNothing', site: blameSite(vain, keyState.key), faultTrace });
  for (const use of harm) {
    const site = blameSite(use.command, use.effect.key);
    const { range } = use.effect;
    if (range) report({ defect: 'unguardedScript', site, range, faultTrace });
    else if (hasEffect(use, 'delete')) {
      // Whoever calls a helper of another file is to blame for doing so after a refusal.
      const place = site === use.command.site ? localSite(use.command) : site;
      const isOwnAffair = place !== site && place === localSite(acquire);
      if (!isOwnAffair) report({ defect: 'releaseWithoutAcquire', site: place, faultTrace });
    } else if (hasEffect(use, 'extend')) report({ defect: 'blindRenew', site, faultTrace });
  }
}

/** Does A get a lock after all: that of the next item, or the one that it has taken from B? */
function takesLater({ baselineTrace, keyState, contended: { trace } }: LockContext): boolean {
  const later = ({ server }: Trace): KeyState[] =>
    server.acquired.filter(({ acquire }) => acquire.number > keyState.acquire.number);
  const usual = new Set(later(baselineTrace).map(({ symbolicKey }) => symbolicKey));
  return later(trace).some(
    ({ symbolicKey, acquire }) =>
      !usual.has(symbolicKey) &&
      (symbolicKey === keyState.symbolicKey || acquire.site === keyState.acquire.site),
  );
}

/** A library throws where a lock is given back by whoever never had it: the release whose error ends the request. */
function releaseInVain({ keyState, contended: { trace } }: LockContext): Command | undefined {
  const asking = trace.commands[keyState.acquire.number] ?? keyState.acquire;
  const errors = new Set(trace.stepResults.flatMap(({ threw, result }) => (threw ? [result.id] : [])));
  return trace.commands.find(
    ({ library, site, effects, activation }) =>
      library !== null &&
      entryOf({ activation }) === entryOf(asking) &&
      errors.has(errorAt(site).id) &&
      effects.some(({ kind, holder }) => kind === 'miss' && holder === 'B'),
  );
}

/** Does the value that the holder stored decide who may work, in a way that can't be followed? */
function asksForHolder({ baselineTrace, uses, keyState, contended: { trace } }: LockContext): boolean {
  // What is asked for a release comes after the work.
  const releasing = new Set(
    uses
      .filter((use) => hasEffect(use, 'delete', 'extend'))
      .flatMap(({ command }) => [
        command,
        ...baselineTrace.commands.filter((read) => guardsCommand(read, command, baselineTrace)),
      ])
      .map(({ site }) => site),
  );
  // Whoever looked before B had the lock has seen nothing of B.
  const asked = contentionPoint(baselineTrace, keyState);
  const stored = trace.commands.flatMap((command) =>
    command.reply && command.number >= asked && readsKey(command, keyState) && !releasing.has(command.site)
      ? [command.reply]
      : [],
  );
  return trace.run.branches.some(({ condition }) => stored.some((value) => derivesFrom(condition, value)));
}

/**
 * Whoever is refused first asks for what the holder will store, and works only if that does not come: a cache that fills itself.
 * What must happen once is another matter.
 */
function asksForResult({ baselineTrace, keyState, contended: { trace } }: LockContext): boolean {
  if (isMarkerWord([keyState.pattern, ...callerNames(keyState.acquire)].join(' '))) return false;
  const wayTo = ({ site, activation }: Command): string => `${activation.callPath}>${site.range[0]}`;
  const done = new Set(baselineTrace.commands.map(wayTo));
  const stored = new Set(
    baselineTrace.commands
      .filter(({ number }) => number > keyState.acquire.number)
      .flatMap(({ effects }) =>
        effects.flatMap(({ kind, key }) => (kind === 'write' ? [symbolicKeyOf(key)] : [])),
      ),
  );
  return trace.commands.some(
    (command) =>
      command.number > keyState.acquire.number &&
      !done.has(wayTo(command)) &&
      command.effects.some(({ kind, key }) => kind === 'read' && stored.has(symbolicKeyOf(key))),
  );
}

/** What A does to the lock of B in the call that was refused; whoever is refused in one makes no other one. */
function harmOf({ baselineTrace, keyState, contended: { trace } }: LockContext): KeyUse[] {
  const asking = trace.commands[contentionPoint(baselineTrace, keyState)];
  return damageToCompetitor(trace, keyState.acquire.number, keyState).filter(
    ({ command }) =>
      !asking || (entryOf(command) === entryOf(asking) && isSameRequest(command, asking, trace)),
  );
}

const goesWrong = (lock: LockContext): boolean =>
  worksWithoutLock(lock) || harmOf(lock).length > 0 || !!releaseInVain(lock);

const MAX_DOUBTS = 4;

/** Conditions that only a refused request meets (`if (offline) return true`) were guessed. Is all well the other way round? */
function isDoubtful(lock: LockContext, isWrong: (other: LockContext) => boolean): boolean {
  const { baselineTrace, keyState, contended, replay } = lock;
  const known = new Set(baselineTrace.run.branches.map(({ id }) => id));
  const replies = contended.trace.commands.flatMap(({ reply }) => reply ?? []);
  const guessed = contended.trace.run.branches.filter(
    // What another key holds is no guess: both can be true.
    ({ id, loading, condition }) =>
      !loading && !known.has(id) && !replies.some((reply) => derivesFrom(condition, reply)),
  );
  return guessed.slice(0, MAX_DOUBTS).some(({ id, value }) => {
    const branchOverrides = new Map([...(baselineTrace.plan.branchOverrides ?? []), [id, !value]]);
    const other = {
      ...lock,
      contended: runContended({
        baselineTrace,
        keyState,
        replay: (change) => replay({ ...change, branchOverrides }),
      }),
    };
    return !isWrong(other);
  });
}
