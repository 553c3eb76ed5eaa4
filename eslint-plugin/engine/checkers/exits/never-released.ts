/**
 * Reports a function that waits for a lock, works and never releases it, while other users of the key do. A key that is
 * meant to expire, such as a cooldown, is not waited for.
 */
import { commonCall, locateEvent } from '../../explore/call-stack.js';
import { withLockBudget } from '../../explore/path.js';
import { isSettled } from '../../explore/trace-queries.js';
import { derivesFrom } from '../../interpreter/values.js';
import { commandSpec } from '../../knowledge/commands.js';
import { runContended } from '../../lock/contended-run.js';
import { areReadAlike, readKey } from '../../lock/key.js';
import { isSpecificPattern } from '../../models/redis/keys.js';
import { queriesUnderLock, reportOrder, siteIn, type Section } from '../section/section.js';
import { waitsForLock } from '../section/waiting.js';
import { isOwnershipPassedOn } from './handover.js';

export function checkNeverReleased(sections: readonly Section[]): void {
  for (const section of sections) {
    const { baselineTrace, keyState, uses } = section;
    const { plan, stopped, run, context, stepResults } = baselineTrace;
    if (uses.length > 0 || stopped || run.exit || plan.failingCall || plan.steps.length > 1) continue;
    if (!isSpecificPattern(keyState.pattern) || stepResults.some(({ threw }) => threw)) continue;
    const work = queriesUnderLock(section).findLast(({ event }) => isSettled(event));
    const holder = work && commonCall(keyState.acquire, locateEvent(work.event));
    if (!holder?.fn) continue;
    const site = siteIn(holder, keyState.acquire);
    const released = sections.filter((other) => other.release && areReadAlike(other.keyState, keyState));
    const [neighbour] = released;
    if (
      !neighbour?.release ||
      released.some((other) => other.keyState.acquire.callStack.includes(site)) ||
      mayBeReleasedLater(section, released) ||
      !withLockBudget(context, keyState, () => waitsForLock(section) && !isThrottled(section))
    )
      continue;
    reportOrder(
      section,
      { defect: 'neverReleased', site },
      { acquire: site, release: siteIn(neighbour.owner, neighbour.release) },
    );
  }
}

/** True if the key or the token is handed on, or a function only releases the key and no holder calls it. */
function mayBeReleasedLater(section: Section, released: readonly Section[]): boolean {
  const { baselineTrace, keyState, traces } = section;
  const handed = [keyState.key, keyState.value].filter(({ kind }) => kind !== 'constant');
  const isHandedOn = queriesUnderLock(section).some(({ args }) =>
    args.some((arg) => handed.some((value) => derivesFrom(arg, value))),
  );
  const usual = new Set(released.flatMap(({ release }) => release?.callStack ?? []));
  const hasOtherRelease = traces.some(({ commands }) =>
    commands.some(
      ({ effects, callStack }) =>
        effects.some(({ kind, key }) => kind === 'miss' && areReadAlike(readKey(key), keyState)) &&
        !callStack.every((call) => usual.has(call)),
    ),
  );
  return isHandedOn || hasOtherRelease || isOwnershipPassedOn(baselineTrace, keyState);
}

/** A refused request that reads the TTL sleeps until the key expires, and expects no release. */
const isThrottled = (section: Section): boolean =>
  runContended(section).trace.commands.some(({ name }) => commandSpec(name)?.kind === 'ttl');
