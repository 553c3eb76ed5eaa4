/**
 * The steps for a lock's own commands. Their code may make a check atomic, or replace a literal that nothing reads. Half a repair could
 * end the findings and leave the lock broken, so if any command needs more than that, all steps are in words.
 */
import type { Location, WrittenCommand } from '../../project/records/index.ts';
import { idOfLocation } from '../../project/verdict/fragments.ts';
import { resolve } from '../../semantic/resolution/values.ts';
import { overlaps } from '../../support/spans.ts';
import { isScript } from '../../workspace/languages.ts';
import { findOwnerSwitch } from '../../project/description/sites/owner-switch.ts';
import { rewriteAcquire } from './acquire.ts';
import { writeGuard } from './guard.ts';
import {
  describeLock,
  listCommands,
  placeOf,
  type Commands,
  type RepairedLock,
  type ReportedSite,
} from './lock.ts';
import { declareToken, quoteOwner, quoteStoredOwner, type Owner } from './owner.ts';
import { writePreviewSteps } from './previews.ts';
import { findChecked, type Read } from './readers.ts';
import { findStoredOwner, type Site } from './sites.ts';
import { giveUp, writeDisableComment, type Step, type Subject } from './step.ts';
import { changesOwner, isCheckedInClient, needsToken, rewritesAcquire } from './summary.ts';
import { copyOf, homeOf, isSpelledAlike, replace, rewrite } from './syntax.ts';
import { STEPS } from './texts.ts';
import { chooseExample, listExpiries, listStepsInWords } from './words.ts';
import type { StepWriter } from './writer.ts';

export const WITHOUT_LOCK = new Set(['releaseByNonHolder', 'releaseWithoutAcquire']);

/** The commands on a string key that a script or one SET can stand in for. */
const PLAIN = new Set(['del', 'expire', 'pexpire', 'psetex', 'set', 'setex', 'setnx', 'unlink']);

const isPlain = ({ record: { name, isScript, wrapperCall } }: Site): boolean =>
  !isScript && !wrapperCall && PLAIN.has(name ?? '');

export function writeCommandSteps(writer: StepWriter): void {
  const { subject } = writer;
  const { findings, style } = subject;
  const commands = listCommands(subject);
  const { acquires, blind } = commands;
  const closing = listClosingSteps(subject, commands);
  const storesObject = ({ path, operands: { value } }: WrittenCommand): boolean =>
    !!value && isScript(path) && resolve(writer.nodeAt(value)).type === 'ObjectExpression';
  if (
    findings.every(({ written }) => written?.style.isClient === false) ||
    // Only Upstash takes an object as a value, so any other receiver is a store of its own.
    (style.library !== 'upstash' && acquires.some(storesObject))
  ) {
    writer.add({ text: STEPS.changeStore, places: [...acquires, ...blind].map(placeOf) });
    // A mutex gives the lock no TTL.
    const races = findings.filter(({ rule }) => !rule.endsWith('/require-expiry'));
    writer.add({ text: STEPS.useMutex, places: races, code: writeDisableComment(races) });
  } else if (isScript(findings[0].path)) {
    const lock = describeLock(writer, commands);
    const [ownerSwitch] = lock.blind.flatMap(({ call, record }) =>
      record.role === 'release' ? (findOwnerSwitch(call) ?? []) : [],
    );
    if (ownerSwitch) {
      writer.say(STEPS.splitForced, [ownerSwitch], { name: copyOf(ownerSwitch) });
      return;
    }
    writer.fallback.push(...listStepsInWords(subject, lock), ...closing);
    writer.example = chooseExample(subject, lock);
    writeCode(writer, lock);
  } else writePreviewSteps(writer, acquires, blind);
  for (const step of closing) writer.add(step);
}

function listClosingSteps(subject: Subject, { acquires, blind, unreported }: Commands): Step[] {
  const { findings, uses } = subject;
  const isRewritten = (call: Location): boolean =>
    [...acquires, ...blind].some((one) => idOfLocation(one) === idOfLocation(call));
  // A write of other data would keep the owner's own release from matching.
  const overwrites = uses.filter((use) => use.role === 'overwrite' && !use.callStack.some(isRewritten));
  return [
    { text: STEPS.moveData, places: changesOwner(subject) ? overwrites : [] },
    { text: STEPS.skipRelease, places: findings.filter(({ messageId }) => WITHOUT_LOCK.has(messageId)) },
    ...(blind.length > 0
      ? [{ text: STEPS.changeOthers, places: unreported.map(placeOf) }, { text: STEPS.findOthers }]
      : []),
  ];
}

function writeCode(writer: StepWriter, lock: RepairedLock): void {
  const { subject } = writer;
  const { acquires, blind, unchecked } = lock;
  if (unchecked.length > 0) giveUp('callers that expect no refusal');
  if (subject.findings.some(({ messageId, written }) => messageId === 'blindRenew' && !written?.command))
    giveUp('a renewal that no run has sent');
  const token = needsToken(subject) ? replaceLiteral(writer, lock) : null;
  for (const site of acquires) repairAcquire(writer, lock, site, token);
  writer.say(STEPS.dropExpire, listExpiries(lock));
  for (const site of blind) {
    if (!isPlain(site) || site.isFallback) giveUp('a command that other code needs');
    writeGuard(writer, site, acquires, findOwner(subject, lock, site, token));
  }
}

function replaceLiteral(writer: StepWriter, { acquires, blind, compared, otherReads }: RepairedLock): Owner {
  const { lifetime, uses } = writer.subject;
  const mayBeRead =
    compared.length > 0 ||
    otherReads.some((read) => read.uses.length > 0) ||
    uses.some(({ role }) => role === 'unknown');
  if (mayBeRead || lifetime !== 'section') giveUp('a value that other code may need');
  return declareToken(writer, acquires, blind);
}

function repairAcquire(
  writer: StepWriter,
  lock: RepairedLock,
  site: ReportedSite,
  token: Owner | null,
): void {
  const { checks, otherReads } = lock;
  const { call, value, record } = site;
  const { expiry } = record;
  if (!token && !rewritesAcquire(site)) return;
  if (!isPlain(site) || !value) giveUp('no SET');
  if (token && !rewritesAcquire(site)) {
    writer.write(rewrite(call, replace(value, token.code)), STEPS.storeToken, { owner: token.code });
    return;
  }
  const isBeforeExpiry = (read: Read): boolean =>
    !!expiry && homeOf(read.call) === homeOf(call) && read.call.range[0] < expiry.range[0];
  if ([...checks, ...otherReads.filter(isBeforeExpiry)].some(({ uses }) => uses.length > 0))
    giveUp('a check that may let the owner in again');
  rewriteAcquire(writer, site, token?.code ?? null, checks);
}

function findOwner(subject: Subject, lock: RepairedLock, site: ReportedSite, token: Owner | null): Owner {
  const { acquires, blind, otherReads } = lock;
  const { record, call, value } = site;
  const checked = !token && isCheckedInClient(site) ? findChecked(otherReads, call) : null;
  const isRewritten = (use: Location): boolean =>
    [...acquires, ...blind].some((one) => overlaps(one.record, use));
  const isOverwritten = subject.uses.some((use) => use.role === 'overwrite' && !isRewritten(use));
  if (!checked && (isOverwritten || !acquires.every(isPlain)))
    giveUp('a value that may be stored in another form');
  if (!checked && otherReads.some((read) => read.uses.length > 0 && homeOf(read.call) === homeOf(call)))
    giveUp('a check that may let others in');
  const owner = checked
    ? quoteOwner(checked.operand, checked.field, call)
    : (token ?? quoteStoredOwner(acquires, call));
  const owners = checked ? [checked.operand] : acquires.map(findStoredOwner);
  if (record.role === 'renew' && value && !owner.field && !owners.some((one) => isSpelledAlike(one, value)))
    giveUp('a write of other data');
  return owner;
}
