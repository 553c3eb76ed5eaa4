/**
 * Reports a function that waits for a lock, works and never releases it, although other users of the key do, or its helper is made for that. A key
 * that is meant to expire, such as a cooldown, is not waited for.
 */
import { fileWithPattern } from '../../classify/acquired-elsewhere.ts';
import { callsBelow, commonCall, locateEvent } from '../../explore/call-stack.ts';
import { withLockBudget } from '../../explore/path.ts';
import { scanOf } from '../../explore/prescan/scanned-files.ts';
import { isSettled } from '../../explore/trace-queries.ts';
import type { Activation } from '../../interpreter/scope.ts';
import { derivesFrom } from '../../interpreter/values.ts';
import { commandSpec } from '../../knowledge/commands.ts';
import { runContended } from '../../lock/contended-run.ts';
import { areReadAlike, compareKeys, readKey } from '../../lock/key.ts';
import { isSpecificPattern } from '../../models/redis/keys.ts';
import { nodesWithin } from '../../syntax.ts';
import { queriesUnderLock, reportOrder, siteIn, type Section } from '../section/section.ts';
import { mayBePace, waitsForLock } from '../section/waiting.ts';
import { isOwnershipPassedOn } from './handover.ts';
import { offersRelease } from './unused-token.ts';

export function checkNeverReleased(sections: readonly Section[]): void {
  for (const section of sections) {
    const { baselineTrace, keyState, uses } = section;
    const { plan, run, context, stepResults } = baselineTrace;
    if (uses.length > 0 || run.isStuck || run.exit || plan.failingCall || plan.steps.length > 1) continue;
    if (!isSpecificPattern(keyState.pattern) || stepResults.some(({ threw }) => threw)) continue;
    const work = queriesUnderLock(section).findLast(({ event }) => isSettled(event));
    const holder = work && commonCall(keyState.acquire, locateEvent(work.event));
    if (!holder?.fn) continue;
    const site = siteIn(holder, keyState.acquire);
    const released = sections.filter((other) => other.release && areReadAlike(other.keyState, keyState));
    const [neighbour] = released;
    if (
      !(neighbour ?? borrowsMutex(section, holder, sections)) ||
      released.some((other) => other.keyState.acquire.callStack.includes(site)) ||
      deletesUnreadKey(section) ||
      mayBeReleasedLater(section, released) ||
      !withLockBudget(context, keyState, () => waitsForLock(section) && !isThrottled(section))
    )
      continue;
    reportOrder(
      section,
      { defect: 'neverReleased', site },
      { acquire: site, release: neighbour?.release ? siteIn(neighbour.owner, neighbour.release) : null },
    );
  }
}

/** True if a key without any release is taken through a helper that offers one, or whose other keys are released. */
function borrowsMutex(section: Section, holder: Activation, sections: readonly Section[]): boolean {
  const { acquire, pattern } = section.keyState;
  const { crossFile, hasThreads } = section.baselineTrace.context;
  const mayRelease =
    nodesWithin(holder.fn ?? holder.module.program, scanOf(holder.module).releaseCalls).length > 0 ||
    fileWithPattern(crossFile?.released, pattern) !== null;
  if (hasThreads || mayRelease || mayBePace(section)) return false;
  return (
    callsBelow(holder, acquire).some(offersRelease) ||
    sections.some((other) => other.release && other.keyState.acquire.site === acquire.site)
  );
}

/** Where unread code computes one of two keys, a delete that misses in the run may be the lock's release. */
const deletesUnreadKey = ({ baselineTrace, keyState }: Section): boolean =>
  baselineTrace.commands
    .flatMap(({ effects, eventIndex }) => (eventIndex > keyState.acquire.eventIndex ? effects : []))
    .some(
      ({ attempted, key }) =>
        attempted === 'delete' && compareKeys(keyState, readKey(key)).reason === 'noLiteralPart',
    );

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
