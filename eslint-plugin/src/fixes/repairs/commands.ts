/** The steps for a lock's own commands: what its acquires store, and how each release and renewal compares that. */
import { commandSpec } from 'lockproof-engine/commands';
import { idOfLocation } from '../../project/verdict/fragments.js';
import type { Location, WrittenCommand } from '../../project/records/index.js';
import { findOptionalToken } from '../../semantic/redis/optional-token.js';
import { resolve } from '../../semantic/resolution/values.js';
import { distinct } from '../../support/groups.js';
import { lazy } from '../../support/once.js';
import { isScript } from '../../workspace/languages.js';
import { rewriteAcquire } from './acquire.js';
import { listCallers, listHeartbeats } from './callers.js';
import { writeGuard } from './guard.js';
import { climbToRequests, isRepeatable, OwnerRoute } from './owner.js';
import { writePreviewSteps } from './previews.js';
import { findChecked, listReads, type Read } from './readers.js';
import { findSite, findStoredOwner, type LockSites, type Site } from './sites.js';
import { giveUp, writeDisableComment, type Subject } from './step.js';
import {
  changesOwner,
  isCheckedInClient,
  isOwnedByToken,
  lacksNx,
  needsToken,
  rewritesAcquire,
} from './summary.js';
import { homeOf, isSpelledAlike } from './syntax.js';
import { STEPS } from './texts.js';
import {
  compareNewValue,
  describeReaders,
  prepareValue,
  replaceWeakValue,
  storeInCallers,
  storeValue,
  supplyFallback,
  updateChecks,
} from './value.js';
import type { StepWriter } from './writer.js';

export const WITHOUT_LOCK = new Set(['releaseByNonHolder', 'releaseWithoutAcquire']);
const IN_SLOT = new Set(['lostRelease', 'sharedSlot']);

/** The commands on a string key that a script or one SET can stand in for. */
const PLAIN = new Set(['del', 'expire', 'pexpire', 'psetex', 'set', 'setex', 'setnx', 'unlink']);

const placeOf = (command: WrittenCommand): Location => command.wrapperCall ?? command;
const idOf = (command: WrittenCommand): string => [command, placeOf(command)].map(idOfLocation).join();
const isPlain = ({ name, isScript }: WrittenCommand): boolean => !isScript && PLAIN.has(name ?? '');

interface Commands {
  readonly acquires: readonly WrittenCommand[];
  /** The releases and renewals that have to compare the owner. */
  readonly blind: readonly WrittenCommand[];
  /** Those that do so already. */
  readonly compared: readonly WrittenCommand[];
}

function listCommands(subject: Subject): Commands {
  const { findings, locks } = subject;
  const reported = findings.flatMap(({ written }) => written?.command ?? []);
  const recorded = [...reported, ...locks.flatMap(({ written }) => written)];
  // A general wrapper has a record of its own, which knows nothing of the lock that calls it.
  const scopeOf = ({ operands: { scope } }: WrittenCommand): string | null => scope && idOfLocation(scope);
  const wrappers = recorded.filter(({ wrapperCall }) => wrapperCall).flatMap((one) => scopeOf(one) ?? []);
  const own = recorded.filter((one) => one.wrapperCall ?? !wrappers.includes(scopeOf(one) ?? ''));
  const all = distinct(own, idOf);
  const later = all.filter(({ role, stored }) => role !== 'acquire' && !stored);
  const accepted = new Set(locks.flatMap(({ suppressed = [] }) => suppressed.map(idOfLocation)));
  // These are reported only once the lock has an owner.
  const isReportedLater = (command: WrittenCommand): boolean =>
    !command.isCompared &&
    !accepted.has(idOfLocation(placeOf(command))) &&
    (commandSpec(command.name ?? '')?.kind === 'expire' || lacksNx(subject));
  const blind = changesOwner(subject)
    ? later.filter((one) => reported.includes(one) || isReportedLater(one))
    : [];
  return {
    acquires: all.filter(({ stored }) => stored),
    blind,
    compared: later.filter((one) => one.isCompared && !blind.includes(one)),
  };
}

export function writeCommandSteps(writer: StepWriter): void {
  const { subject } = writer;
  const { findings, uses, style } = subject;
  const commands = listCommands(subject);
  const { acquires, blind } = commands;
  const storesObject = ({ path, operands: { value } }: WrittenCommand): boolean =>
    !!value && isScript(path) && resolve(writer.nodeAt(value)).type === 'ObjectExpression';
  if (
    findings.every(({ written }) => written?.style.isClient === false) ||
    // Only Upstash takes an object as a value, so any other receiver is a store of its own.
    (style.library !== 'upstash' && acquires.some(storesObject))
  ) {
    writer.add({ text: STEPS.changeStore, places: [...acquires, ...blind] });
    writer.add({ text: STEPS.useMutex, places: findings, code: writeDisableComment(subject) });
  } else if (isScript(findings[0].path)) writeJavaScriptSteps(planRepair(writer, commands));
  else writePreviewSteps(writer, acquires, blind);

  const isRewritten = (call: Location): boolean =>
    [...acquires, ...blind].some((one) => idOfLocation(one) === idOfLocation(call));
  // A write of other data would keep the owner's own release from matching.
  const overwrites = uses.filter((use) => use.role === 'overwrite' && !use.callStack.some(isRewritten));
  if (changesOwner(subject)) writer.say(STEPS.moveData, overwrites);
  const refused = findings.filter(({ messageId }) => WITHOUT_LOCK.has(messageId));
  writer.say(STEPS.skipRelease, refused);
  if (blind.length > 0) writer.add({ text: STEPS.findOthers });
}

/** A command with what the findings say about it. */
interface ReportedSite extends Site {
  readonly messageIds: readonly string[];
  readonly isFallback: boolean;
}

interface LockRepair extends Omit<LockSites, 'acquires'>, Record<keyof Commands, readonly ReportedSite[]> {
  readonly writer: StepWriter;
  readonly route: OwnerRoute;
  /** The reads that look whether the key is free, before a SET without NX. */
  readonly checks: readonly Read[];
  readonly otherReads: readonly Read[];
  /** True if each acquire gets a new value. */
  readonly isNew: boolean;
}

/** True after `--fix` has moved some requests to tokens. Only the others change then. */
const isHalfMoved = (blind: readonly ReportedSite[]): boolean =>
  blind.length > 0 && blind.every(({ isFallback }) => isFallback);

function planRepair(writer: StepWriter, commands: Commands): LockRepair {
  const { subject } = writer;
  const find = (record: WrittenCommand): ReportedSite => {
    const own = subject.findings.filter(({ written }) => idOf(written?.command ?? record) === idOf(record));
    const isFallback = own.some(({ written }) => written?.isFallback);
    return { ...findSite(writer, record), messageIds: own.map(({ messageId }) => messageId), isFallback };
  };
  const acquires = commands.acquires.map(find);
  const [blind, compared] = [commands.blind.map(find), commands.compared.map(find)];
  const stored = acquires.flatMap((acquire) => findStoredOwner(acquire) ?? []);
  const later = [...blind, ...compared];
  const ways = lazy(() => climbToRequests(acquires, later));
  const sites = { acquires, blind, compared, later, stored, ways };
  const reads = listReads(writer);
  const precedesAcquire = ({ call }: Read): boolean =>
    acquires.some(({ own }) => homeOf(own) === homeOf(call) && call.range[0] < own.range[0]);
  const checks = lacksNx(subject) ? reads.filter(precedesAcquire) : [];
  const otherReads = reads.filter((read) => !checks.includes(read));
  // A value that is made in the acquire's call has no name to compare it by.
  const isNameless = ({ passed, record }: Site): boolean =>
    !!passed && !record.stored?.isRecord && !isRepeatable(passed);
  const needsValue = needsToken(subject) || (blind.length > 0 && acquires.some(isNameless));
  const isNew = !isHalfMoved(blind) && needsValue && !replaceWeakValue(writer, sites);
  const route = new OwnerRoute(writer, isNew ? [] : stored, ways);
  return { ...sites, writer, route, checks, otherReads, isNew };
}

const recordsOf = (sites: readonly Site[]): Location[] => sites.map(({ record }) => record);

function writeJavaScriptSteps(repair: LockRepair): void {
  const { writer, route, acquires, blind, compared, later, stored, checks, otherReads, isNew } = repair;
  // A SET without NX is never refused, unless its own function looks whether the key is free.
  const isChecked = ({ call }: Site): boolean => checks.some((check) => homeOf(check.call) === homeOf(call));
  const unchecked = lacksNx(writer.subject) ? acquires.filter((site) => !isChecked(site)) : [];
  const heartbeats = listHeartbeats(unchecked, later);
  if (heartbeats.length > 0) {
    writer.say(STEPS.splitHeartbeat, recordsOf(unchecked));
    writer.say(STEPS.renewInHeartbeat, heartbeats);
    writer.say(STEPS.guardInScript, recordsOf(blind));
    return;
  }
  // The readers of a record do not mind another field.
  const uses = isNew && !acquires[0]?.record.stored?.isRecord ? otherReads.flatMap((read) => read.uses) : [];
  const callers = listCallers(writer.subject, unchecked);
  writer.fallback.push(...describeReaders(repair, uses), { text: STEPS.handleRefusal, places: callers });
  if (isHalfMoved(blind)) for (const node of stored) storeInCallers(route, node);
  for (const site of acquires) repairAcquire(repair, site);
  if (isNew) {
    if (acquires.length === 0) giveUp('no acquire');
    for (const { own, passed } of compared)
      compareNewValue(route, own, passed ?? giveUp('a hidden comparison'));
    updateChecks(route, repair, uses);
  }
  for (const site of blind)
    if (site.isFallback) supplyFallback(route, site);
    else repairBlindCommand(repair, site);
  writer.say(STEPS.handleRefusal, callers);
  sayRest(repair);
}

function repairAcquire(repair: LockRepair, site: ReportedSite): void {
  const { writer, route, blind, checks, otherReads, isNew } = repair;
  const { record, own } = site;
  const { expiry } = record;
  if (!rewritesAcquire(site) || record.isScript) {
    if (isNew) storeValue(route, site);
    if (rewritesAcquire(site)) writer.say(STEPS.acquireInScript, [record]);
    return;
  }
  if (!isPlain(record)) giveUp('no SET');
  const isBeforeExpiry = ({ call }: Read): boolean =>
    !!expiry && homeOf(call) === homeOf(own) && call.range[0] < expiry.range[0];
  if ([...checks, ...otherReads.filter(isBeforeExpiry)].some(({ uses }) => uses.length > 0))
    giveUp('a check that may let the owner in again');
  rewriteAcquire(writer, site, isNew ? prepareValue(route, site) : null, checks);
  // The same EXPIRE may renew the lock later on.
  if (expiry && !blind.some((one) => idOfLocation(placeOf(one.record)) === idOfLocation(expiry)))
    writer.say(STEPS.dropExpire, [expiry]);
}

function repairBlindCommand(repair: LockRepair, site: ReportedSite): void {
  const { writer, route, acquires, stored, otherReads, isNew } = repair;
  const { record, own, passed } = site;
  const [first] = acquires;
  const checked = !isNew && isCheckedInClient(site) ? findChecked(otherReads, own) : null;
  const field = checked ? checked.field : findOwnerField(repair);
  const storesOwner = !!checked || stored.some((node) => isSpelledAlike(node, passed));
  if (record.role === 'renew' && passed && (field ? isNew : !storesOwner)) giveUp('a write of other data');
  if (first && first.own !== first.call && !first.passed && !field)
    giveUp('a wrapper that changes the value');
  const owner = checked?.operand ? route.quote(checked.operand) : route.bring(own);
  if (!owner) route.open.push(own);
  if (isPlain(record)) writeGuard(writer, site, acquires, field, owner);
  else writer.say(STEPS.guardInScript, [record]);
}

/** Null unless the lock stores a record. */
function findOwnerField({ acquires, isNew }: LockRepair): string | null {
  const { isRecord, ownerField } = acquires[0]?.record.stored ?? {};
  if (!isRecord) return null;
  return isNew ? 'token' : (ownerField ?? giveUp('a record without an owner'));
}

/** Says what only the user can write. */
function sayRest({ writer, route: { open }, acquires, blind, isNew }: LockRepair): void {
  const { findings, lifetime } = writer.subject;
  const untraced = findings.filter(
    ({ messageId, written }) => messageId === 'blindRenew' && !written?.command,
  );
  writer.say(STEPS.guardInScript, untraced);
  if (lifetime === 'leadership' && isNew && open.length > 0) giveUp('commands in several files');
  if (lifetime !== 'hold') writer.say(STEPS.passToken, open);
  else if (isNew) writer.add({ text: STEPS.saveToken, places: open });
  else writer.say(isOwnedByToken(writer.subject) ? STEPS.saveToken : STEPS.passOwnerId, open);
  const slots = findings.flatMap((one) => (IN_SLOT.has(one.messageId) ? (one.origin ?? one) : []));
  writer.say(STEPS.dropSlot, slots);
  const fallbacks = blind.filter(({ isFallback }) => isFallback);
  const defaults = acquires.filter(({ call }) => findOptionalToken(call));
  writer.say(STEPS.dropFallback, recordsOf(fallbacks));
  if (fallbacks.length > 0) writer.say(STEPS.dropDefault, recordsOf(defaults));
}
