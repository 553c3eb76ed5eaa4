/** The scenarios of a hold: what each later request does while the key is its owner's, and after B has taken it. */
import { promiseUseOf } from '../../checkers/section/promise-use.js';
import { commonCall, siteIn, type Section } from '../../checkers/section/section.js';
import { isInHelper, listWork, type Work } from '../../checkers/section/work.js';
import { isAcquiredElsewhere } from '../../classify/acquired-elsewhere.js';
import { enclosingHandler } from '../../classify/behaviour.js';
import { findCallers, subjectOf, type Caller, type Subject } from '../../explore/callers.js';
import { dependsOnReply } from '../../explore/control-dependence.js';
import { callStack, comparesToken, initialValue, readsKey } from '../../explore/key-context.js';
import { scanOf } from '../../explore/prescan/scanned-files.js';
import { localSite } from '../../explore/sites.js';
import { execute, type Trace } from '../../explore/trace.js';
import { derivesFrom, leavesOf, type Value } from '../../interpreter/values.js';
import type { AssumptionName } from '../../knowledge/basis.js';
import { isCancellationName, isCompletionName, isValidationName } from '../../knowledge/vocabulary.js';
import { methodOf, someInput, type Query } from '../../models/databases/queries.js';
import { isConditionalWrite } from '../../models/databases/updates.js';
import type { Command } from '../../models/redis/server.js';
import { ancestorsOf, contains, functionName, lastName, type Node } from '../../syntax.js';
import type { Outcome } from '../invariant.js';
import { isAmong, isChange, queryOf } from './changes.js';
import { describeFailedRelease, findAttempt, findRelease } from './failed-release.js';
import { judgeSuccessor } from '../spares-successor.js';
import { isArgument } from '../../interpreter/approximations.js';
import { isSpecificPattern } from '../../models/redis/keys.js';
import { listLaterRequests, runAsOwner, type LaterRequest } from '../../classify/later-requests.js';

interface Ending extends LaterRequest {
  /** The call in another file through which the request comes. */
  readonly caller?: Caller;
}

export interface Hold {
  readonly path: Section;
  readonly endings: readonly Ending[];
}

export function stageHold(path: Section): Hold {
  const { traces, keyState, baselineTrace } = path;
  const endings = listLaterRequests(traces, keyState).flatMap((request) => {
    const [step] = request.trace.plan.steps;
    const release = findAttempt(request);
    // A general `del(key)` serves other keys too.
    if (
      !step ||
      !('entry' in step) ||
      !release ||
      !(isSpecificPattern(keyState.pattern) || comparesToken(release))
    )
      return [];
    return findRelease(request)
      ? withCallers(request, subjectOf(step.entry, baselineTrace.context), release)
      : request;
  });
  return { path, endings };
}

const MAX_CALLER_DEPTH = 2;

/** A caller in another file may make the check that a request lacks, or do the work around a helper that has none. */
function withCallers(request: Ending, subject: Subject, release: Command, depth = 0): Ending[] {
  const { context } = request.trace;
  const callers = depth < MAX_CALLER_DEPTH ? findCallers(context, subject) : [];
  const outer = callers
    .filter(({ file }) => file.path !== context.path)
    .flatMap((caller) => {
      const follows = (code: Node): boolean =>
        [caller, subject].some(({ file }) => contains(file.program, code));
      const trace = execute(context, { steps: [{ entry: caller.entry }], exit: caller.use, follows });
      return runAsOwner(trace, request.keyState)
        .filter(({ commands }) => commands.some(({ site }) => site === release.site))
        .flatMap((each) => withCallers({ ...each, caller }, caller, release, depth + 1));
    });
  return outer.length > 0 ? outer : [request];
}

/** The owner's later request runs while the key is still theirs. Its release removes the key. */
export function ownerEndsHold({ path, endings }: Hold): Outcome[] {
  if (endings.length === 0) return [{ basis: 'callerReleases', path }];
  return endings.flatMap((ending): Outcome[] => {
    const [release, attempt] = [findRelease(ending), findAttempt(ending)];
    if (release) {
      const site = localSite(release);
      return [
        isCrossed(release, path)
          ? { gap: 'releaseNotFollowed', path, site }
          : { basis: 'endedLater', path, site },
      ];
    }
    if (!attempt) return [];
    const { caller, trace } = ending;
    const violation = describeFailedRelease(attempt, trace, path, caller?.use);
    const isReportedThere =
      caller &&
      scanOf({ ...trace.context, program: caller.file.program }).lockFunctions.has(caller.entry.node);
    return [isReportedThere ? { ...violation, report: undefined } : violation];
  });
}

/** True for `release(userId, seat)` beside `hold(seat, userId)`. Only the names of two entries' parameters suggest that. */
function isCrossed({ effects, ownerChecks }: Command, { keyState }: Section): boolean {
  const isInputOf = (whole: Value, value: Value): boolean =>
    leavesOf(value).some((leaf) => isArgument(leaf) && derivesFrom(whole, leaf));
  return (
    !isInputOf(keyState.key, initialValue(keyState)) &&
    ownerChecks.some(({ offered }) => isInputOf(keyState.key, offered)) &&
    effects.every(({ key }) => !isInputOf(keyState.key, key))
  );
}

/** The same request runs after the key has expired and B has taken it. It spares B's key, and does none of the work that needs the hold. */
export const lateOwnerStaysOut = ({ path, endings }: Hold): Outcome[] =>
  endings.flatMap((ending) => {
    const { trace, first, keyState } = ending;
    const release = findAttempt(ending);
    const interleaving = { at: first.number, when: 'expiredAndTaken' } as const;
    const late = execute(trace.context, { ...trace.plan, interleaving });
    // A release that looks at the owner is not meant to be forced, whatever it is called.
    const harm = judgeSuccessor(late, keyState, path, { mayBeForced: !release?.ownerChecks.length });
    return [...harm, ...(release ? judgeWork(ending, late, release, path) : [])];
  });

function judgeWork(request: LaterRequest, late: Trace, release: Command, path: Section): Outcome[] {
  const { trace, first } = request;
  const changes = listChanges(request, trace);
  const awaited = changes.filter(({ end }) => end !== null);
  const underHold = awaited.filter(({ start }) => start < release.eventIndex);
  const [work = awaited[0] ?? changes[0]] = underHold;
  if (!work) return [];
  const purpose = findPurpose(work, release, trace);
  const assume = (basis: AssumptionName): Outcome[] => [{ basis, path, site: localSite(release) }];
  if (purpose === 'cancels') return awaited.length > 0 ? assume('onlyCancels') : [];
  if (underHold.length === 0) {
    if (purpose !== 'completes') return awaited.length > 0 ? assume('onlyCancels') : [];
    if (work.start < release.eventIndex)
      return promiseUseOf(work.site) === 'kept'
        ? []
        : [{ gap: 'workNotAwaited', path, site: localSite(release) }];
    if (work.end === null) return [];
    return reliesOnRecord(request, trace)
      ? assume('recordDecides')
      : [describe('workOutsideLock', work, release, request, path)];
  }
  if (
    awaited.some((again) => again.start > release.eventIndex && underHold.some(({ id }) => id === again.id))
  )
    return [{ gap: 'workOutsideLock', path, site: localSite(release) }];
  const repeated = listChanges(request, late);
  if (underHold.some((each) => !isAmong(each, repeated)))
    return [{ basis: 'lateOwnerStops', path, site: localSite(first) }];
  if (reliesOnRecord(request, late)) return assume('recordDecides');
  if (mayBeStoppedUnseen(request, late)) return assume('refusalHandled');
  return [describe('lostHoldWorks', underHold.at(-1) ?? work, release, request, path)];
}

/** The work of one request, in its own run or in a replay of it. */
function listOwnWork({ first, keyState }: LaterRequest, trace: Trace): Work[] {
  const attempt = trace.commands[first.number];
  return attempt ? listWork(trace, attempt, keyState).filter(({ isInBackground }) => !isInBackground) : [];
}

/** A helper may keep a list of its holds, which is no work of its caller. */
function listChanges(request: LaterRequest, trace: Trace): Work[] {
  const onKey = trace.commands.filter((command) =>
    request.uses.some((use) => use.command.site === command.site),
  );
  const isBookkeeping = (work: Work): boolean =>
    work.kind === 'command' &&
    onKey.some((command) => isInHelper(work, callStack(work).findLast(({ fn }) => fn) ?? null, [command]));
  return listOwnWork(request, trace).filter((work) => isChange(work, trace) && !isBookkeeping(work));
}

/**
 * Heuristic: `cancel` and `pay` may both write a row and then release, so only their words tell them apart. These are the names of the
 * request, its route or `case`, and its work, and the constants that the work is given. The nearest one decides.
 */
function findPurpose(work: Work, release: Command, trace: Trace): 'cancels' | 'completes' | null {
  const query = queryOf(work, trace);
  const owner = commonCall(work, release);
  const site = siteIn(owner, work);
  const texts = [
    ...ancestorsOf(site).flatMap(labelOf),
    ...(owner ? callStack({ activation: owner }) : []).flatMap(({ fn, site: call }) => [
      (fn && functionName(fn)) ?? '',
      ...(call ? ancestorsOf(call).flatMap(labelOf) : []),
      call?.type === 'CallExpression' ? lastName(call) : '',
    ]),
    lastName(site),
    ...(query?.args ?? [])
      .flatMap(leavesOf)
      .map((leaf) =>
        leaf.kind === 'constant'
          ? String(leaf.value)
          : leaf.kind === 'unknown' && leaf.origin === 'member' && /^[A-Z]/.test(leaf.name)
            ? leaf.name
            : '',
      ),
  ];
  const decisive = texts.find((text) => isCancellationName(text) || isCompletionName(text));
  if (decisive === undefined) return null;
  return isCancellationName(decisive) ? 'cancels' : 'completes';
}

/** The word by which a dispatcher has chosen a branch. */
function labelOf(node: Node): string[] {
  const test =
    node.type === 'SwitchCase'
      ? node.test
      : node.parent?.type === 'IfStatement' && node.parent.consequent === node
        ? node.parent.test
        : null;
  const word = test?.type === 'BinaryExpression' && test.operator.startsWith('==') ? test.right : test;
  if (!word || (word === test && node.type !== 'SwitchCase')) return [];
  return [word.type === 'Literal' ? String(word.value) : lastName(word)];
}

/** True if a read or a conditional write decides whether the request works. It has to come before any other change. */
function reliesOnRecord(request: LaterRequest, trace: Trace): boolean {
  const work = listOwnWork(request, trace).filter(({ end }) => end !== null);
  const firstChange = work.find((each) => isChange(each, trace));
  const isTested = ({ results }: Query): boolean =>
    trace.run.branches.some(({ condition }) =>
      someInput(condition, (input) => results.some(({ id }) => id === input.id)),
    );
  return work
    .filter(({ start }) => start <= (firstChange?.start ?? Infinity))
    .some((each) => {
      const query = queryOf(each, trace);
      if (!query) return false;
      const isOfStore = each !== firstChange || query.operation !== undefined;
      return (
        (isOfStore && isTested(query)) || isValidationName(methodOf(query.event)) || isConditionalWrite(query)
      );
    });
}

/** True if the run has only guessed at a test of B's value, or has called a handler although its middleware has checked the key. */
function mayBeStoppedUnseen({ first, keyState }: LaterRequest, { commands, run }: Trace): boolean {
  const reads = commands.filter((command) => readsKey(command, keyState));
  const route = enclosingHandler(first)?.site;
  return reads.some(
    (read) =>
      (read.number < first.number && callStack(read).some(({ site }) => site === route)) ||
      run.branches.some(
        ({ condition }) =>
          !!read.reply &&
          read.name !== 'eval' &&
          !comparesOrder(condition) &&
          dependsOnReply(condition, read.reply),
      ),
  );
}

/** B's value has not expired, so a test such as `hold.expiresAt < now` stops nobody. */
const comparesOrder = (condition: Value): boolean =>
  condition.kind === 'unknown' &&
  (condition.predicate?.kind === 'not' ? comparesOrder(condition.predicate.of) : condition.name === '<');

/** The finding stands at the work, in the function that also releases. Another file that has such a function reports it by itself. */
function describe(
  defect: 'lostHoldWorks' | 'workOutsideLock',
  work: Work,
  release: Command,
  { trace }: LaterRequest,
  path: Section,
): Outcome {
  const owner = commonCall(work, release);
  const call = (inner: Work | Command): Node =>
    [inner, ...callStack(inner)].findLast((each) => each.site && owner?.fn && contains(owner.fn, each.site))
      ?.site ?? inner.site;
  const isHere = contains(trace.context.program, call(work));
  const site = isHere ? call(work) : localSite(release);
  const isReportedThere = !isHere && !!owner?.fn && scanOf(owner.module).lockFunctions.has(owner.fn);
  const { keyState } = path;
  const details = {
    acquire: isAcquiredElsewhere(keyState) ? site : localSite(keyState.acquire),
    release: isHere ? call(release) : site,
    counterpart: call(work),
    isLater: true,
  };
  const gap = defect === 'lostHoldWorks' ? 'lateOwnerWorks' : defect;
  return {
    gap,
    path,
    site,
    report: isReportedThere ? undefined : { defect, site, details, faultTrace: trace },
  };
}
