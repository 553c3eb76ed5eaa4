/**
 * Reports the order read, acquire, write on one record, where the write depends on the read and nothing reads the record again.
 * The previous holder may have changed it in between.
 */
import {
  commonCall,
  enclosingHandler,
  entryOf,
  locateEvent,
  type Located,
} from '../../explore/call-stack.ts';
import { creationKind, readsKey } from '../../explore/commands.ts';
import { localSite } from '../../explore/sites.ts';
import { isSettled, listTestsOf } from '../../explore/trace-queries.ts';
import type { Run } from '../../interpreter/run.ts';
import type { Value } from '../../interpreter/values.ts';
import { commandSpec } from '../../knowledge/commands.ts';
import { isIdentityNoun, isStateNoun, nounOf } from '../../knowledge/orms.ts';
import { isDiscarded } from '../../lock/promise-use.ts';
import { hasEffect, listKeyUses } from '../../lock/uses.ts';
import {
  isWrite,
  methodOf,
  queriesOf,
  readsAmong,
  someInput,
  type Query,
} from '../../models/databases/queries.ts';
import {
  changesOf,
  fieldsUsed,
  isConditional,
  isSameReceiver,
  isSameRecord,
  isSameTable,
  savesResultOf,
  sharesId,
} from '../../models/databases/records.ts';
import {
  changesRecord,
  isUnderLock,
  queriesUnderLock,
  reportOrder,
  siteIn,
  type Section,
} from '../section/section.ts';

export function checkStaleRead(section: Section): void {
  if (!section.release || section.skips.has('staleRead')) return;
  for (const [read, write] of [...findStaleQueries(section), ...findStaleKeys(section)]) {
    const { acquire } = section.keyState;
    const caller = commonCall(read, acquire);
    reportOrder(
      section,
      { defect: 'staleRead', site: siteIn(caller, read) },
      { acquire: siteIn(caller, acquire), counterpart: localSite(write) },
    );
  }
}

function* findStaleQueries(section: Section): Generator<[read: Located, write: Located]> {
  const locked = queriesUnderLock(section);
  const writes = locked.filter(changesRecord);
  if (writes.length === 0) return;
  const { commands, run } = section.baselineTrace;
  const gets = readsAmong(commands, run);
  locked.push(...gets.filter(({ index }) => index > section.start));
  for (const read of [...queriesOf(run), ...gets]) {
    if (!isFetched(read) || !isUnprotected(section, locateEvent(read.event), read.index)) continue;
    const related = writes.filter(
      (write) => (read.operation === 'read' || isGetterFor(read, write)) && isSameRecord(read, write),
    );
    for (const write of related) {
      const earlier = locked.filter((query) => query.index < write.index && !isWrite(query));
      if (isConditional(write, read) || earlier.some((query) => readsAgain(query, read))) break;
      if (dependsOn(write, read, earlier, run)) yield [locateEvent(read.event), locateEvent(write.event)];
    }
  }
}

/** A getter that is not awaited, such as `request.getUser()`, reads memory. */
const isFetched = ({ isCertain, event }: Query): boolean =>
  isCertain || event.kind === 'command' || isSettled(event);

/** `balanceOf` for `setBalance`, `isPaid` for `markPaid`. */
const isGetterFor = (read: Query, write: Query): boolean =>
  !read.operation && write.nouns.includes(nounOf(methodOf(read.event)));

/** Finds stale reads of data in Redis: a SET of a value computed from an earlier GET, or a counter change after a limit test. */
function* findStaleKeys(section: Section): Generator<[read: Located, write: Located]> {
  const { commands, events } = section.baselineTrace;
  for (const read of commands.slice(0, section.keyState.acquire.number)) {
    const { name, reply, args } = read;
    const [key] = args;
    if (name !== 'get' || !key || reply?.kind !== 'unknown' || readsKey(read, section.keyState)) continue;
    const index = events.findIndex(
      ({ kind, values: [first] }, at) => at > read.eventIndex && kind !== 'log' && first?.id === key.id,
    );
    const next = events[index];
    const isUsedUnderLock = next && isUnderLock(section, locateEvent(next), index);
    if (!isUsedUnderLock || !isUnprotected(section, read, read.eventIndex)) continue;
    const isLimitTested = listTestsOf(reply, section.baselineTrace).some(
      ({ condition }) => condition.kind === 'unknown' && /^[<>]/.test(condition.name),
    );
    const isStale = /(?:in|de)cr(?:by)?$/i.test(next.name)
      ? isLimitTested && isDiscarded(next.site)
      : commandSpec(next.name)?.kind === 'write' &&
        next.values.some((value) => someInput(value, ({ id }) => id === reply.id));
    if (isStale) yield [read, locateEvent(next)];
  }
}

/** True if this request reads before the acquire, and under no other lock that it keeps until then. */
function isUnprotected({ baselineTrace, keyState, start }: Section, read: Located, index: number): boolean {
  const { acquire } = keyState;
  const isOwn = entryOf(read) === entryOf(acquire) && enclosingHandler(read) === enclosingHandler(acquire);
  if (index > start || !isOwn) return false;
  return !baselineTrace.server.acquired.some(
    (other) =>
      other.acquire.eventIndex < index &&
      creationKind(other) === 'acquire' &&
      listKeyUses(baselineTrace, other).some(
        (use) => hasEffect(use, 'delete') && use.command.eventIndex > start,
      ),
  );
}

function readsAgain(query: Query, read: Query): boolean {
  if (query.operation === 'reload') return savesResultOf(query, read);
  const isSameCall = methodOf(query.event) === methodOf(read.event) && isSameTable(query, read);
  if (isSameCall)
    return (
      read.args.length === 0 ||
      sharesId(read, query) ||
      query.args.some((arg) => fieldsUsed(arg, read).length > 0)
    );
  const isGetter = read.results.some(({ id }) => id === query.receiver?.id);
  return (
    query.operation === 'lockRow' || (query.operation === 'read' && !isGetter && isSameTable(query, read))
  );
}

/** @param earlier the other calls under the lock before the write */
function dependsOn(write: Query, read: Query, earlier: readonly Query[], run: Run): boolean {
  const usedIn = (values: readonly Value[]): string[] =>
    values.flatMap((value) => fieldsUsed(value, read)).filter((field) => !isIdentityNoun(field));
  const conditions = run.branches.flatMap(({ condition, eventIndex }) =>
    eventIndex <= write.index ? condition : [],
  );
  // Another query by the same id may repeat the test in a way that is not visible here.
  const isRetested = earlier.some(
    (query) =>
      sharesId(read, query) && conditions.some((condition) => fieldsUsed(condition, query).length > 0),
  );
  const tested = isRetested ? [] : usedIn(conditions);
  const { fields, values } = changesOf(write, read);
  const computed = usedIn(values);
  const isAbsent =
    read.results.some((result) => run.truthOf(result) === false || run.isMissing(result)) ||
    read.calls.some(({ name }) => /(?:\b|_)count/i.test(name));
  // The next number of a sequence, from its last row.
  const isIncremented = (value: Value): boolean =>
    value.kind === 'unknown' && value.name === '+' && usedIn([value]).some((field) => fields.includes(field));
  if (values.some((value) => someInput(value, isIncremented))) return true;
  // Filling a cache twice loses nothing.
  if (isAbsent && /^(?:set|put)$/.test(methodOf(write.event))) return false;
  if (write.operation === 'insert' || isAbsent) return tested.includes('') && (isAbsent || read.sql !== null);
  if (fields.length === 0) {
    const isSameStore = isSameReceiver(read, write) || !write.event.self || savesResultOf(write, read);
    return (
      (computed.length > 0 && isSameStore) ||
      tested.some((field) => isStateNoun(field) || write.nouns.includes(field))
    );
  }
  return computed.includes('') || [...computed, ...tested].some((field) => fields.includes(field));
}
