/** The steps for a lock's own commands: what its acquires store, and how each release and renewal compares that. */
import { commandSpec } from 'lockproof-engine/commands';
import { idOfLocation } from '../../project/fragments.js';
import type { Finding, Location, WrittenCommand } from '../../project/records.js';
import { findOptionalToken } from '../../semantic/optional-token.js';
import { locate, textOf } from '../../semantic/sources.js';
import { resolve } from '../../semantic/values.js';
import { distinct } from '../../support/groups.js';
import type { Node } from '../../support/types.js';
import { isScript } from '../../workspace/languages.js';
import { rewriteAcquire } from './acquire.js';
import { listCallers, listHeartbeats } from './callers.js';
import { GuardWriter } from './guard.js';
import { isRepeatable, OwnerRoute } from './owner.js';
import { writePreviewSteps } from './previews.js';
import { findChecked, listReads, type Read } from './readers.js';
import { findSite, findStoredOwner, type Site } from './sites.js';
import { giveUp, writeDisableComment, type Subject } from './step.js';
import { changesOwner, CHECKED_IN_CLIENT, needsToken, OF_ACQUIRE, WITHOUT_NX } from './summary.js';
import { homeOf } from './syntax.js';
import { COMMAND_STEPS as STEPS } from './texts.js';
import { NewValue, replaceWeakValue } from './value.js';
import type { StepWriter } from './writer.js';

const WITHOUT_LOCK = new Set(['releaseByNonHolder', 'releaseWithoutAcquire']);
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
  const { findings, locks, messageIds } = subject;
  const reported = findings.flatMap(({ written }) => written?.command ?? []);
  const recorded = [...reported, ...locks.flatMap(({ written }) => written)];
  // A general wrapper has a record of its own, which knows nothing of the lock that calls it.
  const wrappers = new Set(
    recorded.flatMap(({ wrapperCall, operands: { scope } }) =>
      wrapperCall && scope ? idOfLocation(scope) : [],
    ),
  );
  const all = distinct(
    recorded.filter(
      ({ wrapperCall, operands: { scope } }) => wrapperCall ?? !(scope && wrappers.has(idOfLocation(scope))),
    ),
    idOf,
  );
  const later = all.filter(({ role, stored }) => role !== 'acquire' && !stored);
  const accepted = new Set(locks.flatMap(({ suppressed = [] }) => suppressed.map(idOfLocation)));
  // These are reported only once the lock has an owner.
  const isReportedLater = (command: WrittenCommand): boolean =>
    !command.isCompared &&
    !accepted.has(idOfLocation(placeOf(command))) &&
    (commandSpec(command.name ?? '')?.kind === 'expire' || messageIds.some((id) => WITHOUT_NX.has(id)));
  const blind = changesOwner(subject)
    ? later.filter((one) => reported.includes(one) || isReportedLater(one))
    : [];
  return {
    acquires: all.filter(({ stored }) => stored),
    blind,
    compared: later.filter((one) => one.isCompared && !blind.includes(one)),
  };
}

/** Only Upstash takes an object as a value, so any other receiver is a store of its own. */
const storesObject = (
  writer: StepWriter,
  { style }: Subject,
  { path, operands: { value } }: WrittenCommand,
): boolean =>
  style.library !== 'upstash' &&
  !!value &&
  isScript(path) &&
  resolve(writer.nodeAt(value)).type === 'ObjectExpression';

export function writeCommandSteps(writer: StepWriter, subject: Subject): void {
  const { findings, locks } = subject;
  const commands = listCommands(subject);
  const { acquires, blind } = commands;
  const uses = locks.flatMap((lock) => lock.uses);
  if (
    findings.every(({ written }) => written?.style.isClient === false) ||
    acquires.some((one) => storesObject(writer, subject, one))
  ) {
    writer.say({ text: STEPS.changeStore, places: [...acquires, ...blind] });
    writer.say({ text: STEPS.useMutex, places: findings, code: writeDisableComment(subject) });
  } else if (isScript(findings[0].path)) new CommandSteps(writer, subject, commands).write();
  else writePreviewSteps(writer, subject, acquires, blind);

  const isRewritten = (call: Location): boolean =>
    [...acquires, ...blind].some((one) => idOfLocation(one) === idOfLocation(call));
  // A write of other data would keep the owner's own release from matching.
  const overwrites = uses.filter(
    ({ role, callStack }) => role === 'overwrite' && !callStack.some(isRewritten),
  );
  if (changesOwner(subject)) writer.sayAt(STEPS.moveData, overwrites);
  const refused = findings.filter(({ messageId }) => WITHOUT_LOCK.has(messageId));
  writer.sayAt(STEPS.skipRelease, refused);
  if (blind.length > 0) writer.say({ text: STEPS.findOthers });
}

class CommandSteps {
  private readonly writer: StepWriter;
  private readonly subject: Subject;
  private readonly acquires: readonly Site[];
  private readonly blind: readonly Site[];
  private readonly compared: readonly Site[];
  private readonly reads: Record<'checks' | 'others', Read[]>;
  /** The expressions by which the acquires name their owner. */
  private readonly stored: readonly Node[];
  /** True after `--fix` has moved some requests to tokens. Only the others change then. */
  private readonly isHalfMoved: boolean;
  /** True if each acquire gets a new value. */
  private readonly isNew: boolean;
  private readonly route: OwnerRoute;
  private readonly value: NewValue;

  constructor(writer: StepWriter, subject: Subject, commands: Commands) {
    const find = (record: WrittenCommand): Site => findSite(writer, record);
    this.writer = writer;
    this.subject = subject;
    this.acquires = commands.acquires.map(find);
    this.blind = commands.blind.map(find);
    this.compared = commands.compared.map(find);
    this.reads = listReads(writer, subject, this.acquires);
    this.stored = this.acquires.flatMap((acquire) => findStoredOwner(acquire) ?? []);
    this.isHalfMoved = this.blind.length > 0 && this.blind.every((site) => this.isFallback(site));
    const later = [...this.blind, ...this.compared].map(({ own }) => own);
    // A value that is made in the acquire's call has no name to compare it by.
    const isNameless = ({ passed, record }: Site): boolean =>
      !!passed && !record.stored?.isRecord && !isRepeatable(passed);
    const needsValue = needsToken(subject) || (this.blind.length > 0 && this.acquires.some(isNameless));
    this.isNew = !this.isHalfMoved && needsValue && !replaceWeakValue(writer, subject, this.stored, later);
    const acquires = this.acquires.map(({ own }) => own);
    this.route = new OwnerRoute(writer, subject, this.isNew ? [] : this.stored, { acquires, later });
    this.value = new NewValue(writer, subject, this.route);
  }

  write(): void {
    const { writer, subject, acquires, blind, compared, value, stored } = this;
    const later = [...blind, ...compared];
    // The readers of a record do not mind another field.
    const reads = this.isNew && !acquires[0]?.record.stored?.isRecord ? this.reads.others : [];
    const unchecked = acquires.filter((site) => this.isNeverRefused(site));
    const [callers, heartbeats] = [listCallers(subject, unchecked), listHeartbeats(unchecked, later)];
    if (heartbeats.length > 0) {
      writer.sayAt(
        STEPS.splitHeartbeat,
        unchecked.map(({ record }) => record),
      );
      writer.sayAt(STEPS.renewInHeartbeat, heartbeats.map(locate));
      writer.sayAt(
        STEPS.guardInScript,
        blind.map(({ record }) => record),
      );
      return;
    }
    writer.fallback.push(...value.describeReaders(acquires, later, reads), {
      text: STEPS.handleRefusal,
      places: callers,
    });
    if (this.isHalfMoved) for (const node of stored) value.storeInCallers(node);
    for (const site of acquires) this.writeAcquire(site);
    if (this.isNew && acquires.length === 0) giveUp('no acquire');
    if (this.isNew) value.updateComparisons(compared, reads, later, stored);
    for (const site of blind)
      if (this.isFallback(site)) value.supplyFallback(site);
      else this.writeGuard(site);
    writer.sayAt(STEPS.handleRefusal, callers);
    this.sayRest();
  }

  /** True for a SET without NX whose own function does not look whether the key is free. */
  private isNeverRefused({ call }: Site): boolean {
    const isChecked = this.reads.checks.some((check) => homeOf(check.call) === homeOf(call));
    return !isChecked && this.subject.messageIds.some((id) => WITHOUT_NX.has(id));
  }

  private isReported({ record }: Site, test: (finding: Finding) => boolean): boolean {
    return this.subject.findings.some(
      (one) => test(one) && idOf(one.written?.command ?? record) === idOf(record),
    );
  }

  private isFallback(site: Site): boolean {
    return this.isReported(site, ({ written }) => !!written?.isFallback);
  }

  private writeAcquire(site: Site): void {
    const { writer, reads, value, isNew } = this;
    const { record, own } = site;
    const { expiry } = record;
    const isFaulty = this.isReported(site, ({ messageId }) => OF_ACQUIRE.has(messageId));
    if (!isFaulty || record.isScript) {
      if (isNew) value.store(site);
      if (isFaulty) writer.say({ text: STEPS.acquireInScript, places: [record] });
      return;
    }
    if (!isPlain(record)) giveUp('no SET');
    const isBeforeExpiry = ({ call }: Read): boolean =>
      !!expiry && homeOf(call) === homeOf(own) && call.range[0] < expiry.range[0];
    if ([...reads.checks, ...reads.others.filter(isBeforeExpiry)].some(({ uses }) => uses.length > 0))
      giveUp('a check that may let the owner in again');
    const checks = reads.checks.map(({ call }) => call);
    rewriteAcquire(writer, this.subject, site, isNew ? value.prepare(site) : null, checks);
    // The same EXPIRE may renew the lock later on.
    if (expiry && !this.blind.some((one) => idOfLocation(placeOf(one.record)) === idOfLocation(expiry)))
      writer.say({ text: STEPS.dropExpire, places: [expiry] });
  }

  private writeGuard(site: Site): void {
    const { writer, route, isNew, acquires } = this;
    const { record, own, passed } = site;
    const [first] = acquires;
    const isChecked = !isNew && this.isReported(site, ({ messageId }) => CHECKED_IN_CLIENT.has(messageId));
    const checked = isChecked ? findChecked(this.reads.others, own) : null;
    const field = checked ? checked.field : this.findOwnerField();
    const storesOwner = !!checked || this.stored.some((node) => passed && textOf(node) === textOf(passed));
    if (record.role === 'renew' && passed && (field ? isNew : !storesOwner)) giveUp('a write of other data');
    if (first && first.own !== first.call && !first.passed && !field)
      giveUp('a wrapper that changes the value');
    const owner = checked?.operand ? route.quote(checked.operand) : route.bring(own);
    if (!owner) route.open.push(own);
    const comparison = { field, isEncoded: !!first?.isEncoded && !field };
    if (isPlain(record)) new GuardWriter(writer, this.subject, site, comparison, acquires).write(owner);
    else writer.say({ text: STEPS.guardInScript, places: [record] });
  }

  /** Null unless the lock stores a record. */
  private findOwnerField(): string | null {
    const { isRecord, ownerField } = this.acquires[0]?.record.stored ?? {};
    if (!isRecord) return null;
    return this.isNew ? 'token' : (ownerField ?? giveUp('a record without an owner'));
  }

  /** What only the user can write. */
  private sayRest(): void {
    const { writer, subject, isNew } = this;
    const { findings, lifetime } = subject;
    writer.sayAt(
      STEPS.guardInScript,
      findings.filter(({ messageId, written }) => messageId === 'blindRenew' && !written?.command),
    );
    const open = this.route.open.map(locate);
    if (lifetime === 'leadership' && isNew && open.length > 0) giveUp('commands in several files');
    if (lifetime !== 'hold') writer.sayAt(STEPS.passToken, open);
    else if (isNew) writer.say({ text: STEPS.saveToken, places: open });
    else
      writer.sayAt(
        needsToken(subject) || subject.value === 'random' ? STEPS.saveToken : STEPS.passOwnerId,
        open,
      );
    writer.sayAt(
      STEPS.dropSlot,
      findings.flatMap((one) => (IN_SLOT.has(one.messageId) ? (one.origin ?? one) : [])),
    );
    const fallbacks = this.blind.flatMap((site) => (this.isFallback(site) ? site.record : []));
    const defaults = this.acquires.flatMap(({ call, record }) => (findOptionalToken(call) ? record : []));
    writer.sayAt(STEPS.dropFallback, fallbacks);
    if (fallbacks.length > 0) writer.sayAt(STEPS.dropDefault, defaults);
  }
}
