/** The scenarios of a hold: what each later request does while the key is its owner's, and after B has taken it. */
import type { Section } from '../../checkers/section/section.ts';
import { listLaterRequests, runAsOwner, type LaterRequest } from '../../classify/later-requests.ts';
import { findCallers, subjectOf, type Caller, type Subject } from '../../explore/callers.ts';
import { comparesToken } from '../../explore/commands.ts';
import { execute } from '../../explore/execute.ts';
import { scanOf } from '../../explore/prescan/scanned-files.ts';
import { localSite } from '../../explore/sites.ts';
import type { Trace } from '../../explore/trace.ts';
import { isSpecificPattern } from '../../models/redis/keys.ts';
import { contains, type Node } from '../../syntax.ts';
import type { Outcome } from '../invariant.ts';
import { judgeSuccessor } from '../spares-successor.ts';
import { describeFailedRelease, findAttempt, isReleased } from './failed-release.ts';
import { judgeWork, type Ending } from './hold-work.ts';
import { listStrayReleases, offersConstant, offersFieldAsRecord, offersOtherValue } from './offered-owner.ts';

export interface Hold {
  readonly path: Section;
  /** The requests that end it. One that starts in another file names its call there. */
  readonly endings: readonly (Ending & { readonly caller?: Caller })[];
}

const MAX_CALLER_DEPTH = 2;
const MAX_CALLERS = 6;

export function stageHold(path: Section): Hold {
  const { traces, keyState, baselineTrace } = path;
  const endings = listLaterRequests(traces, keyState)
    .flatMap(asEnding)
    // A general `del(key)` serves other keys too.
    .filter(({ release }) => isSpecificPattern(keyState.pattern) || comparesToken(release))
    .flatMap((ending) => {
      const [step] = ending.trace.plan.steps;
      return step && 'entry' in step
        ? withCallers(ending, subjectOf(step.entry, baselineTrace.context), MAX_CALLER_DEPTH)
        : [];
    });
  return { path, endings };
}

function asEnding(request: LaterRequest): Ending[] {
  const release = findAttempt(request);
  return release ? [{ ...request, release }] : [];
}

/** A caller in another file may make the check that a request lacks, or do the work around a helper that has none. */
function withCallers(ending: Ending, subject: Subject, depth: number): Hold['endings'] {
  const { context } = ending.trace;
  const callers = depth > 0 && isReleased(ending) ? findCallers(context, subject) : [];
  const outer = callers
    .filter(({ file }) => file.path !== context.path)
    .slice(0, MAX_CALLERS)
    .flatMap((caller) => {
      const follows = (code: Node): boolean =>
        [caller, subject].some(({ file }) => contains(file.program, code));
      const trace = execute(context, { steps: [{ entry: caller.entry }], exit: caller.use, follows });
      return runAsOwner(trace, ending.keyState)
        .flatMap(asEnding)
        .filter(({ release }) => release.site === ending.release.site)
        .map((each) => ({ ...each, caller }))
        .flatMap((each) => withCallers(each, caller, depth - 1));
    });
  return outer.length > 0 ? outer : [ending];
}

/** The owner's later request runs while the key is still theirs. Its release removes the key. */
export function ownerEndsHold({ path, endings }: Hold): Outcome[] {
  const strays = listStrayReleases(path).map((release): Outcome => ({
    gap: 'releaseFailed',
    path,
    site: localSite(release),
  }));
  if (endings.length === 0) return [{ basis: 'callerReleases', path }, ...strays];
  const outcomes = endings.map((ending): Outcome => {
    const { release, caller, trace } = ending;
    const site = localSite(release);
    if (isReleased(ending) && !offersFieldAsRecord(ending, path) && !offersConstant(release, path))
      return offersOtherValue(release, path)
        ? { gap: 'releaseNotFollowed', path, site }
        : { basis: 'endedLater', path, site };
    const { files } = trace.context;
    const isReportedThere =
      caller && scanOf({ files, program: caller.file.program }).lockFunctions.has(caller.entry.node);
    return isReportedThere
      ? { gap: 'releaseFailed', path, site }
      : describeFailedRelease(ending, path, caller?.use);
  });
  return [...outcomes, ...strays];
}

/** The same request runs after the key has expired and B has taken it. It spares B's key, and does none of the work that needs the hold. */
export const lateOwnerStaysOut = ({ path, endings }: Hold): Outcome[] =>
  endings.flatMap((ending) => {
    const { keyState, release } = ending;
    const late = runLate(ending);
    // A release that looks at the owner is not meant to be forced, whatever it is called.
    const harm = judgeSuccessor(late, keyState, path, { mayBeForced: release.ownerChecks.length === 0 });
    const work = judgeWork(ending, late, path);
    const whole = work.some(assumesCheck) || work.some(lacksCheck) ? judgeWholeRequest(ending, path) : null;
    return [...harm, ...(whole && (work.some(assumesCheck) || whole.some(showsCheck)) ? whole : work)];
  });

const runLate = ({ trace: { context, plan }, first }: Ending): Trace =>
  execute(context, { ...plan, interleaving: { at: first.number, when: 'expiredAndTaken' } });

const assumesCheck = (outcome: Outcome): boolean =>
  'basis' in outcome && (outcome.basis === 'recordDecides' || outcome.basis === 'refusalHandled');

const lacksCheck = (outcome: Outcome): boolean => 'gap' in outcome && outcome.gap === 'lateOwnerWorks';

const showsCheck = (outcome: Outcome): boolean => 'basis' in outcome && outcome.basis === 'lateOwnerStops';

const STEPS_FOR_WHOLE_REQUEST = 6_000;
const followsAll = (): boolean => true;

/**
 * The check of the hold may lie in a function of the project, which runs skip unless it leads to a lock command. So the
 * request is run again with all of its code. Null if it does not finish.
 */
function judgeWholeRequest({ trace, keyState, release }: Ending, path: Section): Outcome[] | null {
  const { context, plan } = trace;
  const judge = (): Outcome[] | undefined => {
    const start = execute(context, { steps: plan.steps, exit: plan.exit, follows: followsAll });
    const ending = runAsOwner(start, keyState)
      .flatMap(asEnding)
      .find(
        (each) =>
          release.callStack.every((call) => each.release.callStack.includes(call)) && !each.trace.stopped,
      );
    return ending && judgeWork(ending, runLate(ending), path);
  };
  const [outcome] = context.budget.spend(trace, STEPS_FOR_WHOLE_REQUEST, judge) ?? [];
  return outcome ? [outcome] : null;
}
