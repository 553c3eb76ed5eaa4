/** Judges the work of a hold's later request, by comparing its run as the owner with the one in which B has taken the key. */
import { timeToLive } from '../../checkers/ends/time-to-live.ts';
import type { Section } from '../../checkers/section/section.ts';
import type { LaterRequest } from '../../classify/later-requests.ts';
import {
  callStack,
  commonCall,
  enclosingHandler,
  entryCallOf,
  type Located,
} from '../../explore/call-stack.ts';
import { creationKind, readsKey } from '../../explore/commands.ts';
import { dependsOnReply } from '../../explore/control-dependence.ts';
import { scanOf } from '../../explore/prescan/scanned-files.ts';
import { localSite } from '../../explore/sites.ts';
import type { Trace } from '../../explore/trace.ts';
import { derivesFrom, leavesOf, type Value } from '../../interpreter/values.ts';
import type { AssumptionName } from '../../knowledge/basis.ts';
import { isCompletionName, isValidationName } from '../../knowledge/vocabulary.ts';
import { promiseUseOf } from '../../lock/promise-use.ts';
import { idOfVariables } from '../../lock/stored-value.ts';
import { listKeyUses, triesToRelease } from '../../lock/uses.ts';
import { isInHelper, listWork, type Work } from '../../lock/work.ts';
import { methodOf, queriesOf, someInput, type Query } from '../../models/databases/queries.ts';
import { isConditionalWrite } from '../../models/databases/updates.ts';
import { isAcquiredElsewhere, type Command } from '../../models/redis/server.ts';
import { contains, isInFinally, type Node } from '../../syntax.ts';
import type { Outcome, Violation } from '../invariant.ts';
import { isAmong, isChange, queryOf } from './changes.ts';
import { findPurpose } from './purpose.ts';

export interface Ending extends LaterRequest {
  /** The command that is meant as its release. */
  readonly release: Command;
}

export function judgeWork(ending: Ending, late: Trace, path: Section): Outcome[] {
  const { trace, first, release } = ending;
  const site = localSite(release);
  const assume = (basis: AssumptionName): Outcome[] => [{ basis, path, site }];
  const changes = listChanges(ending, trace);
  const awaited = changes.filter(({ end }) => end !== null);
  const underHold = awaited.filter(({ start }) => start < release.eventIndex);
  const work = underHold.at(-1) ?? awaited[0] ?? changes[0];
  if (!work) return [];
  const purpose = findPurpose(underHold.length > 0 ? underHold : [work], release, trace);
  // A request that releases first and then tells others about it is the usual cancellation.
  if (purpose === 'cancels' || (purpose === null && underHold.length === 0))
    return awaited.length > 0 ? assume('onlyCancels') : [];
  if (work.end === null) {
    const isLeftRunning = work.start < release.eventIndex && promiseUseOf(work.site) !== 'kept';
    return isLeftRunning ? [{ gap: 'workNotAwaited', path, site }] : [];
  }
  if (underHold.length === 0)
    return reliesOnRecord(ending, trace)
      ? assume('recordDecides')
      : [report('workOutsideLock', work, ending, path)];
  if (awaited.some((again) => !underHold.includes(again) && underHold.some(({ id }) => id === again.id)))
    return [{ gap: 'workOutsideLock', path, site }];
  const repeated = listChanges(ending, late);
  if (underHold.some((each) => !isAmong(each, repeated)))
    return [{ basis: 'lateOwnerStops', path, site: localSite(first) }];
  if (reliesOnRecord(ending, late)) return assume('recordDecides');
  const lateStart = repeated.find((each) => isAmong(each, [work]))?.start ?? Infinity;
  if (mayBeStoppedUnseen(ending, late, lateStart)) return assume('refusalHandled');
  // A job that is handed the key and frees it in a `finally` is the second half of a section. There, too, the TTL has to cover the work.
  const isJob = purpose === null && first === release && release.callStack.some(isInFinally);
  if (isJob && !waitsPastTtl(work, trace, path)) return assume('startsInTime');
  const witness = { usual: trace, faulted: late, offence: lateStart };
  return [{ ...report('lostHoldWorks', work, ending, path), witness }];
}

/** True if the job sleeps before its work, or is queued with a `delay`, for longer than the hold lasts. */
function waitsPastTtl(work: Work, { run }: Trace, { baselineTrace, keyState }: Section): boolean {
  const ttl = timeToLive(baselineTrace, keyState);
  const sleeps = run.delays.flatMap(({ ms, endedAt }) => ((endedAt ?? Infinity) <= work.start ? ms : []));
  const delays = baselineTrace.events
    .filter(({ values }) => values.some((value) => derivesFrom(value, keyState.value)))
    .flatMap(({ values }) => values)
    .flatMap((value) => (value.kind === 'object' ? (value.properties.get('delay') ?? []) : []));
  return !!ttl && [...sleeps, ...delays].some((ms) => ms.kind === 'constant' && Number(ms.value) > ttl.ms);
}

/** The work of one request, in its own run or in a replay of it. */
function listOwnWork({ first, keyState }: LaterRequest, trace: Trace): Work[] {
  const attempt = trace.commands[first.number];
  return attempt ? listWork(trace, attempt, keyState).filter(({ isInBackground }) => !isInBackground) : [];
}

/** A helper may keep a list of its holds in Redis, and an unknown call may only look the key up. Neither is work of the request. */
function listChanges(request: LaterRequest, trace: Trace): Work[] {
  const onKey = trace.commands.filter(({ site }) =>
    request.uses.some(({ command }) => command.site === site),
  );
  const isBookkeeping = (work: Work): boolean =>
    work.kind === 'command' && isInHelper(work, entryCallOf(work) ?? null, onKey);
  const isLookUp = (query: Query | undefined): boolean =>
    !!query &&
    !query.operation &&
    !isCompletionName(methodOf(query.event)) &&
    isResultOf(query, request.keyState.key);
  return listOwnWork(request, trace).filter(
    (work) => isChange(work, trace) && !isBookkeeping(work) && !isLookUp(queryOf(work, trace)),
  );
}

const isResultOf = ({ results }: Query, value: Value): boolean =>
  someInput(value, (input) => results.some(({ id }) => id === input.id));

/**
 * True if a read or a conditional write decides whether the request works. It has to come before any other change. Unless it plainly goes
 * to a database, it has to be about what the key is made of, which the check of a session or of a request's body is not.
 */
function reliesOnRecord(request: LaterRequest, trace: Trace): boolean {
  if (readsInTransaction(trace) || claimsSameItem(request)) return true;
  const { key } = request.keyState;
  const work = listOwnWork(request, trace).filter(({ end }) => end !== null);
  const until = work.find((each) => isChange(each, trace))?.start ?? Infinity;
  const isGivenId = ({ args }: Query): boolean =>
    leavesOf(key).some((id) => id.kind !== 'constant' && args.some((arg) => derivesFrom(arg, id)));
  const isOfRecord = (query: Query): boolean =>
    query.isCertain ||
    (query.operation !== undefined && (query.calls.length > 1 || isGivenId(query) || isResultOf(query, key)));
  return work
    .flatMap((each) => (each.start <= until ? (queryOf(each, trace) ?? []) : []))
    .some(
      (query) =>
        isConditionalWrite(query) ||
        (isValidationName(methodOf(query.event)) && (isGivenId(query) || isOfRecord(query))) ||
        (isOfRecord(query) && trace.run.branches.some(({ condition }) => isResultOf(query, condition))),
    );
}

/** A SET NX of `sold:7` under the hold `seat:7` is a conditional write too, if the request keeps that key. */
function claimsSameItem({ trace, keyState }: LaterRequest): boolean {
  return trace.server.acquired.some(
    (claim) =>
      claim.symbolicKey !== keyState.symbolicKey &&
      !isAcquiredElsewhere(claim) &&
      creationKind(claim) === 'acquire' &&
      idOfVariables(claim.key) === idOfVariables(keyState.key) &&
      !listKeyUses(trace, claim).some(triesToRelease),
  );
}

/** A transaction that reads before it writes leaves the decision to the database. */
function readsInTransaction({ run }: Trace): boolean {
  const operations = queriesOf(run).flatMap(({ operation }) => operation ?? []);
  const first = operations.includes('begin') ? operations[operations.indexOf('begin') + 1] : undefined;
  return first === 'read' || first === 'lockRow';
}

/** True if the run has only guessed at a test of B's value before the work, or has called a handler although its middleware has checked the key. */
function mayBeStoppedUnseen({ first, keyState }: Ending, { commands, run }: Trace, start: number): boolean {
  const guesses = run.branches.filter(({ eventIndex }) => eventIndex <= start);
  const route = enclosingHandler(first)?.site;
  const isOfMiddleware = (read: Command): boolean =>
    read.number < first.number && callStack(read).some(({ site }) => site === route);
  const isGuessedAt = ({ name, reply }: Command): boolean =>
    name !== 'eval' &&
    !!reply &&
    guesses.some(({ condition }) => !comparesOrder(condition) && dependsOnReply(condition, reply));
  return commands.some(
    (command) => readsKey(command, keyState) && (isOfMiddleware(command) || isGuessedAt(command)),
  );
}

/** B's value has not expired, so a test such as `hold.expiresAt < now` stops nobody. */
const comparesOrder = (condition: Value): boolean =>
  condition.kind === 'unknown' &&
  (condition.predicate?.kind === 'not' ? comparesOrder(condition.predicate.of) : condition.name === '<');

/** The finding stands at the work, in the function that also releases. Another file that is analysed for that function reports it itself. */
function report(
  defect: 'lostHoldWorks' | 'workOutsideLock',
  work: Work,
  { trace, release }: Ending,
  path: Section,
): Violation {
  const owner = commonCall(work, release);
  const callOf = (inner: Located): Node =>
    [inner, ...callStack(inner)].findLast(({ site }) => site && owner?.fn && contains(owner.fn.body, site))
      ?.site ?? inner.site;
  const counterpart = callOf(work);
  const isHere = contains(trace.context.program, counterpart);
  const site = isHere ? counterpart : localSite(release);
  const gap = defect === 'lostHoldWorks' ? 'lateOwnerWorks' : defect;
  if (!isHere && owner?.fn && scanOf(owner.module).lockFunctions.has(owner.fn)) return { gap, path, site };
  const acquire = isAcquiredElsewhere(path.keyState) ? site : localSite(path.keyState.acquire);
  const details = { acquire, release: isHere ? callOf(release) : site, counterpart, isLater: true };
  return { gap, path, site, report: { defect, site, details, faultTrace: trace } };
}
