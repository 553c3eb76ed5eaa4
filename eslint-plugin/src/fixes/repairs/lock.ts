/** Sorts the commands and reads of a lock by what its repair has to do with them. */
import { commandSpec } from 'lockproof-engine/commands';
import type { Location, WrittenCommand } from '../../project/records/index.ts';
import { idOfLocation } from '../../project/verdict/fragments.ts';
import { distinct } from '../../support/groups.ts';
import { listReads, type Read } from './readers.ts';
import { findSite, type Site } from './sites.ts';
import type { Subject } from './step.ts';
import { changesOwner, lacksNx } from './summary.ts';
import { homeOf } from './syntax.ts';
import type { StepWriter } from './writer.ts';

/** A general wrapper serves other keys too, so a step names the lock's call of it. */
export const placeOf = (command: WrittenCommand): Location => command.wrapperCall ?? command;
const idOf = (command: WrittenCommand): string => [command, placeOf(command)].map(idOfLocation).join();

export interface Commands {
  readonly acquires: readonly WrittenCommand[];
  /** The releases and renewals that have to compare the owner. */
  readonly blind: readonly WrittenCommand[];
  /** Those that do so already. */
  readonly compared: readonly WrittenCommand[];
  /** Those that do not, and have no finding. */
  readonly unreported: readonly WrittenCommand[];
}

export function listCommands(subject: Subject): Commands {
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
  const isOpen = (command: WrittenCommand): boolean =>
    !command.isCompared && !accepted.has(idOfLocation(placeOf(command)));
  // These are reported only once the lock has an owner.
  const isReportedLater = (command: WrittenCommand): boolean =>
    isOpen(command) && (commandSpec(command.name ?? '')?.kind === 'expire' || lacksNx(subject));
  const blind = changesOwner(subject)
    ? later.filter((one) => reported.includes(one) || isReportedLater(one))
    : [];
  return {
    acquires: all.filter(({ stored }) => stored),
    blind,
    compared: later.filter((one) => one.isCompared && !blind.includes(one)),
    unreported: later.filter((one) => isOpen(one) && !blind.includes(one)),
  };
}

/** A command with what the findings say about it. */
export interface ReportedSite extends Site {
  readonly messageIds: readonly string[];
  readonly isFallback: boolean;
}

export interface RepairedLock extends Record<'acquires' | 'blind' | 'compared', readonly ReportedSite[]> {
  /** The reads that look whether the key is free, before a SET without NX. */
  readonly checks: readonly Read[];
  readonly otherReads: readonly Read[];
  /** The SETs that have never been refused, since they have neither NX nor such a read in their function. */
  readonly unchecked: readonly Site[];
}

export function describeLock(writer: StepWriter, commands: Commands): RepairedLock {
  const { subject } = writer;
  const find = (record: WrittenCommand): ReportedSite => {
    const own = subject.findings.filter(({ written }) => idOf(written?.command ?? record) === idOf(record));
    const isFallback = own.some(({ written }) => written?.isFallback);
    return { ...findSite(writer, record), messageIds: own.map(({ messageId }) => messageId), isFallback };
  };
  const acquires = commands.acquires.map(find);
  const [blind, compared] = [commands.blind.map(find), commands.compared.map(find)];
  const reads = listReads(writer);
  const precedesAcquire = ({ call }: Read): boolean =>
    acquires.some(({ own }) => homeOf(own) === homeOf(call) && call.range[0] < own.range[0]);
  const checks = lacksNx(subject) ? reads.filter(precedesAcquire) : [];
  const otherReads = reads.filter((read) => !checks.includes(read));
  const isChecked = ({ own }: Site): boolean => checks.some(({ call }) => homeOf(call) === homeOf(own));
  const unchecked = lacksNx(subject) ? acquires.filter((site) => !isChecked(site)) : [];
  return { acquires, blind, compared, checks, otherReads, unchecked };
}
