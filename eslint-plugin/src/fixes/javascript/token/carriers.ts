/** The ways in which a token can get from the acquires of a lock to all of its releases and renewals. */
import { followsFromKey } from '../../../project/description/uses/key-operands.ts';
import { hasPairedCaller, isAcquire, isPaired } from '../../../project/description/sites/index.ts';
import { isValueOfInstance } from '../../../project/description/sites/instance.ts';
import { handedOutClass, perAcquisitionClass } from '../../../project/description/sites/own-object.ts';
import { mayBeShutdownHook } from '../../../project/description/sites/shutdown.ts';
import { isErrorHandled } from '../../../semantic/syntax/functions.ts';
import { findOptionalToken, findTokenBranch } from '../../../semantic/redis/optional-token.ts';
import { commandAt, fileOf, spanOf } from '../../../semantic/sources.ts';
import { servesData } from '../../../semantic/strings/passed-keys.ts';
import { overlaps } from '../../../support/spans.ts';
import { mayImportRuntime } from '../../manifest.ts';
import { decline, unlessDeclined } from '../../draft/index.ts';
import { identifyClient } from '../command/client.ts';
import { isRecord } from '../command/stored-value.ts';
import { findTestOfError, mayRejectUnhandled } from '../../../project/description/errors.ts';
import { mayBeReplaced } from '../../../project/description/premises/client.ts';
import { findForeignContract } from './signature.ts';
import { mayReplaceClient } from '../tests/index.ts';
import { carryExisting } from './existing.ts';
import { carryInField } from './field.ts';
import { carryInLease, matchInlineLock } from './lease.ts';
import { planMove, replacesOwnValue } from './move/index.ts';
import { listSignatureChanges, type Step } from './move/match.ts';
import { findTokenInput } from './move/required.ts';
import { writeMove } from './move/write.ts';
import { type TokenPlan } from './plan.ts';
import { carryInRetriedLease, matchRetriedLock } from './retried-lease.ts';
import type { SelectedLock } from './selection.ts';

/** Returns null if it does not reach every command. @throws {Obstacle} */
type Carrier = (lock: SelectedLock) => TokenPlan | null;

/** Least invasive first. */
export const CARRIERS: readonly Carrier[] = [inExistingValue, inOwnField, inHandedOutObject, inNewVariable];

/** Declines a lock whose commands no carrier could serve. */
export function assertTakesCarrier({ sites, reported }: SelectedLock): void {
  // A general wrapper's command is no site of a lock by itself. Its calls are.
  const [key] = commandAt(reported)?.keys ?? [];
  if (sites.length === 0) decline(key && servesData(key) ? 'callersToken' : 'otherCommand', reported);
  const opaque = sites.find((site) => isAcquire(site) && !site.use.value);
  if (opaque) decline('convertedValue', opaque.call);
  // A blind branch is removed as a whole or stays for the callers without a token.
  const fallback = sites.find(({ use }) => !use.tokenCheck && findTokenBranch(use.call));
  if (fallback) decline('optionalToken', fallback.call);
}

function inExistingValue(lock: SelectedLock): TokenPlan | null {
  const { sites, leader } = lock;
  if (leader && !sites.every(({ use }) => !use.value || isValueOfInstance(use.value, leader))) return null;
  return carryExisting(lock, leader ?? perAcquisitionClass(sites));
}

function inOwnField(lock: SelectedLock): TokenPlan | null {
  const { sites, leader } = lock;
  const owner = leader ?? (isInline(lock) ? null : perAcquisitionClass(sites));
  return owner && mayAddToken(lock) ? carryInField(sites, owner, !!leader) : null;
}

/** A package's type fixes the signatures of the lock's methods, so only the object can carry a token. */
function inHandedOutObject(lock: SelectedLock): TokenPlan | null {
  const { sites, leader } = lock;
  const isForeign = sites.some(
    ({ use, helper }) => use.role === 'release' && helper && findForeignContract(helper.fn),
  );
  const owner = isForeign && !leader ? handedOutClass(sites) : null;
  const plan = owner && mayAddToken(lock) ? carryInField(sites, owner, false) : null;
  plan?.caveats.push({ change: 'sameObject' });
  return plan;
}

/** Each request makes a token or a lease, and passes it to its helpers, if it has any. */
function inNewVariable(lock: SelectedLock): TokenPlan | null {
  const { leader, value } = lock;
  if (!mayAddToken(lock) || leader) return null;
  const lease = isInline(lock) && tryLease(lock);
  if (lease) return lease;
  const move = planMove(lock);
  const replaced = move.steps.filter(replacesOwnValue).flatMap(({ site }) => site.use.value ?? []);
  // A token from the caller would replace the fields of a record.
  const storesRecord = ({ site }: Step): boolean =>
    isAcquire(site) && !!site.use.value && isRecord(site.use.value);
  if (!isInline(lock) && move.steps.some(storesRecord)) return null;
  // The field or map in which the helper keeps its own token would go on deciding about the release.
  if (value.isMisplaced && !move.slot && replaced[0]) decline('sharedState', replaced[0]);
  const plan = writeMove(move);
  // The search for readers may take a slot of an unknown type for a store.
  const lookups = (move.slot?.tokens ?? []).flatMap(({ constant, reads }) => constant?.declaration ?? reads);
  plan.unaffected = lookups.flatMap((node) =>
    lock.listOtherUses().filter((use) => overlaps(use, spanOf(node))),
  );
  // The value also changes where no caller in sight makes a token.
  plan.changesValue ||= replaced.length > 0;
  plan.signatures.push(...listSignatureChanges(move));
  return plan;
}

const isInline = ({ sites }: SelectedLock): boolean => sites.every(({ partners }) => partners.length > 0);

/** False without an acquire to store it. Declines if a helper has an optional token, and would end up with two. */
function mayAddToken({ sites, reported }: SelectedLock): boolean {
  const optional = sites.find(
    (site) =>
      isAcquire(site) && hasPairedCaller(site) && findOptionalToken(site.call) && !findTokenInput(site),
  );
  if (optional) decline('callersToken', optional.call);
  if (sites.some(isAcquire)) return true;
  return sites.some(({ use }) => use.tokenCheck) ? decline('optionalToken', reported) : false;
}

/** A lease keeps its client, is acquired by a script, and has errors of its own. Code that would notice keeps the user's SET. */
function tryLease({ sites, all, reported }: SelectedLock): TokenPlan | null {
  const section = mayImportRuntime(fileOf(reported))
    ? (matchInlineLock(sites) ?? matchRetriedLock(sites))
    : null;
  if (
    !section ||
    section.release.isAtomic ||
    unlessDeclined(() => identifyClient(section.acquire.command))?.doubts.length !== 0 ||
    isErrorHandled(section.acquire.call) ||
    findTestOfError(section.acquire.call) ||
    mayBeReplaced(section.acquire.command.receiver ?? reported) ||
    mayReplaceClient([section.acquire.call, section.release.call]) ||
    all.some((site) => !isPaired(site) && mayBeShutdownHook(site))
  )
    return null;
  // The runtime's acquire rejects when Redis stalls, where the SET would have waited.
  if (mayRejectUnhandled(section.acquire.call)) return null;
  // A lease changes the acquire's result, which a plain token leaves as it is.
  return followsFromKey(section.acquire)
    ? unlessDeclined(() => ('loop' in section ? carryInRetriedLease(section) : carryInLease(section)))
    : null;
}
