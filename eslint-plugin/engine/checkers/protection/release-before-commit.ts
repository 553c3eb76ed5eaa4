/** Reports the order acquire, write, release, commit: the next holder cannot see the write yet. */
import { locateEvent } from '../../explore/call-stack.ts';
import { localSite } from '../../explore/sites.ts';
import { propertyIn, type Value } from '../../interpreter/values.ts';
import { isBookkeepingName } from '../../knowledge/orms.ts';
import { isDiscarded } from '../../lock/promise-use.ts';
import { isWrite, methodOf, queriesOf, type Query } from '../../models/databases/queries.ts';
import { isSerializable, transactionOf, type Transaction } from '../../models/databases/transactions.ts';
import { authorOf, queriesUnderLock, reportOrder, siteIn, type Section } from '../section/section.ts';

export function checkReleaseBeforeCommit(section: Section): void {
  const { release, end, baselineTrace } = section;
  if (!release) return;
  const all = queriesOf(baselineTrace.run);
  for (const query of queriesUnderLock(section)) {
    if (query.operation && query.operation !== 'read' && !isWrite(query)) continue;
    const transaction = transactionOf(query);
    if (!transaction || transaction.end <= end || !changesData(query, transaction, all)) continue;
    // The holder has not awaited its own transaction, which is reported as unawaited work.
    const { start, begin, commit } = transaction;
    const isOwnCallback = start > section.start && commit.site === begin?.event.site;
    if (isOwnCallback && !release.callStack.includes(commit.site)) continue;
    // A row lock lasts until the commit, so the next holder waits for it.
    const locksRow = all.some(
      ({ operation, index }) => operation === 'lockRow' && index > start && index < end,
    );
    if (locksRow || isSerializable(transaction)) return;
    const site = siteIn(authorOf(section, locateEvent(query.event)), release);
    reportOrder(
      section,
      { defect: 'releaseBeforeCommit', site },
      { release: site, counterpart: localSite(commit) },
    );
    return;
  }
}

function changesData(query: Query, { isHandle, begin }: Transaction, all: readonly Query[]): boolean {
  const { operation, event, receiver, nouns, isCertain, calls } = query;
  if (nouns.some(isBookkeepingName)) return false;
  const mayChange = !VALIDATES.test(methodOf(event));
  const isCommand = !operation && isDiscarded(event.site) && mayChange;
  // An unknown function that is given the transaction is assumed to write through it.
  if (isHandle) return isWrite(query) || isCommand || (!operation && query.args.some(isHandle) && mayChange);
  if (isEntity(receiver, all) || (operation === 'read' && calls.length > 1)) {
    // JPA writes a changed entity at the commit, without any call to save it.
    const isTracked = !!propertyIn(begin?.args[0], 'implicit') && (isCertain || isEntity(receiver, all));
    return PERSISTS.test(methodOf(event)) || (isTracked && isDiscarded(event.site) && mayChange);
  }
  const isService =
    receiver?.kind === 'unknown' &&
    /service$/i.test(receiver.name) &&
    !/redis|mail|sms|message|mq/i.test(receiver.name);
  if (isCertain || isService) return isWrite(query) || isCommand;
  return isWrite(query) && !IN_MEMORY.test(methodOf(event)) && !/redis|cache/i.test(receiver?.id ?? '');
}

const VALIDATES =
  /^_?(?:check|validate|verify|assert|ensure|require|is|has|can|orElse|ifPresent|release|close)/i;
const PERSISTS = /^(?:save|update|delete|destroy)/i;
const IN_MEMORY = /^(?:set|put|write|(?:add|remove)(?:All)?$)/i;

const isEntity = (value: Value | undefined, all: readonly Query[]): boolean =>
  all.some(
    ({ operation, isCertain, results }) =>
      operation === 'read' && isCertain && results.some(({ id }) => id === value?.id),
  );
