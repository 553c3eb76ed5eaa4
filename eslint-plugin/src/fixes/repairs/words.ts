/** The steps for a lock that gets no code. They name the places, and say what has to hold there. */
import { isTokenDefect } from 'lockproof-engine';
import type { Location } from '../../project/records/index.ts';
import { idOfLocation } from '../../project/verdict/fragments.ts';
import { findOptionalToken } from '../../semantic/redis/optional-token.ts';
import { commandAt } from '../../semantic/sources.ts';
import { inputOf } from '../../semantic/syntax/inputs.ts';
import type { Node } from '../../support/types.ts';
import { listCallers, listCallsOmitting, listCallsWithoutToken, listHeartbeats } from './callers.ts';
import { EXAMPLES } from './examples.ts';
import { placeOf, type RepairedLock, type ReportedSite } from './lock.ts';
import type { Site } from './sites.ts';
import { sentences, type Places, type Step, type Subject } from './step.ts';
import { isCheckedInClient, isOwnedByToken, needsToken, rewritesAcquire } from './summary.ts';
import { homeOf } from './syntax.ts';
import { STEPS } from './texts.ts';

const IN_SLOT = new Set(['lostRelease', 'sharedSlot']);

const callsOf = (sites: readonly Site[]): Node[] => sites.map(({ own }) => own);
const isRenewal = ({ record }: Site): boolean => record.role === 'renew';
const deletesSeveralKeys = ({ call, record }: Site): boolean =>
  !record.isScript && (commandAt(call)?.keys.length ?? 0) > 1;

/** The EXPIREs that one SET makes needless. One that also renews the lock stays. */
export const listExpiries = ({ acquires, blind }: RepairedLock): Location[] =>
  acquires
    .filter((site) => rewritesAcquire(site) && !site.record.isScript)
    .flatMap(({ record }) => record.expiry ?? [])
    .filter((expiry) => !blind.some(({ record }) => idOfLocation(placeOf(record)) === idOfLocation(expiry)));

export function listStepsInWords(subject: Subject, lock: RepairedLock): Step[] {
  const { acquires, blind, compared, checks, unchecked } = lock;
  const heartbeats = listHeartbeats(unchecked, [...blind, ...compared]);
  if (heartbeats.length > 0)
    return [
      { text: STEPS.splitHeartbeat, places: callsOf(unchecked) },
      { text: STEPS.renewInHeartbeat, places: heartbeats },
      ...describeGuards(subject, blind),
    ];
  const rewritten = acquires.filter(rewritesAcquire);
  const fallbacks = blind.filter(({ isFallback }) => isFallback);
  const defaults = fallbacks.length > 0 ? acquires.filter(({ own }) => findOptionalToken(own)) : [];
  const slots = subject.findings.flatMap((one) => (IN_SLOT.has(one.messageId) ? (one.origin ?? one) : []));
  const acquireAtOnce = sentences(
    STEPS.acquireAtOnce,
    STEPS.stopIfRefused,
    checks.length > 0 && STEPS.refuseAsCheck,
    rewritten.some(({ record }) => record.wrapperCall) && STEPS.leaveWrapper,
  );
  return [
    { text: acquireAtOnce, places: callsOf(rewritten) },
    { text: STEPS.dropExpire, places: listExpiries(lock) },
    { text: STEPS.handleRefusal, places: listCallers(subject, unchecked) },
    ...(needsToken(subject) ? describeNewValue(subject, lock) : []),
    ...describeRoute(subject, lock),
    ...describeGuards(subject, blind),
    { text: STEPS.dropSlot, places: slots },
    { text: STEPS.dropFallback, places: callsOf(fallbacks) },
    { text: STEPS.dropDefault, places: callsOf(defaults) },
  ];
}

/** A SET that stores its parameter may serve other keys too. The finding is then at the lock's own call, which chooses the value. */
function listPlacesOfValue({ findings }: Subject, acquire: Site): Places {
  const { passed, record, own } = acquire;
  const reported = findings.filter(
    ({ messageId, written }) =>
      isTokenDefect(messageId) &&
      !!written?.command &&
      idOfLocation(written.command) === idOfLocation(record),
  );
  const isForwarded = !!passed && !!inputOf(passed) && !findOptionalToken(own);
  return isForwarded && reported.length > 0 ? reported : listCallsWithoutToken(acquire);
}

function describeNewValue(subject: Subject, { acquires, otherReads }: RepairedLock): Step[] {
  const { lifetime } = subject;
  const isRecord = acquires.some(({ record }) => record.stored?.isRecord);
  // The readers of a record do not mind another field.
  const uses = isRecord ? [] : otherReads.flatMap((read) => read.uses);
  const text = sentences(
    lifetime === 'leadership' ? STEPS.storeId : STEPS.storeUnique,
    isRecord && STEPS.addField,
    uses.length > 0 && STEPS.keepPrefix,
  );
  return [
    { text, places: acquires.flatMap((site) => listPlacesOfValue(subject, site)) },
    { text: STEPS.compareWhole, places: uses.flatMap(({ comparison }) => comparison ?? []) },
    { text: STEPS.readPrefix, places: uses.flatMap(({ comparison, node }) => (comparison ? [] : node)) },
  ];
}

/** Names the commands to which the owner's value has yet to get. */
function describeRoute(subject: Subject, { acquires, blind, compared, otherReads }: RepairedLock): Step[] {
  if (subject.lifetime === 'leadership') return [];
  const isHalfMoved = blind.some(({ isFallback }) => isFallback);
  const waiting = needsToken(subject)
    ? [...blind, ...(isHalfMoved ? [] : compared)]
    : blind.filter((site) => !isCheckedInClient(site));
  const places = waiting
    .filter((site) => !acquires.some(({ own }) => homeOf(own) === homeOf(site.own)))
    .flatMap(listCallsWithoutToken);
  // A helper may check the owner only if it is given one.
  for (const { operand } of otherReads.flatMap(({ uses }) => uses))
    places.push(...listCallsOmitting(operand && inputOf(operand)));
  if (subject.lifetime === 'section') return [{ text: STEPS.passToken, places }];
  return [{ text: isOwnedByToken(subject) ? STEPS.saveToken : STEPS.passOwnerId, places }];
}

function describeGuards(subject: Subject, blind: readonly ReportedSite[]): Step[] {
  const { findings, lifetime, style } = subject;
  const describe = (site: ReportedSite): Step => ({
    text: sentences(
      isCheckedInClient(site) ? STEPS.compareRead : STEPS.compareOwner,
      style.hasScripts ? STEPS.byScript : STEPS.byTransaction,
      !!site.record.wrapperCall && STEPS.leaveWrapper,
      deletesSeveralKeys(site) && STEPS.leaveOtherKeys,
      isRenewal(site) && (lifetime === 'leadership' ? STEPS.stepDown : STEPS.stopWork),
    ),
    places: [site.own],
  });
  const untraced = findings.filter(
    ({ messageId, written }) => messageId === 'blindRenew' && !written?.command,
  );
  return [
    ...blind.filter(({ isFallback }) => !isFallback).map(describe),
    { text: sentences(STEPS.compareOwner, STEPS.byScript), places: untraced },
  ];
}

/** Empty if no example fits. */
export function chooseExample(subject: Subject, { blind }: RepairedLock): string {
  const guarded = blind.filter(({ isFallback }) => !isFallback);
  const parts = [
    needsToken(subject) && subject.lifetime !== 'leadership' && EXAMPLES.token,
    !guarded.every(isRenewal) && EXAMPLES.release,
    guarded.some(isRenewal) && EXAMPLES.renew,
  ];
  return subject.style.hasScripts ? parts.filter(Boolean).join('\n\n') : '';
}
