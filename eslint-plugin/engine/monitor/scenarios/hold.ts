/** The scenarios of a hold: what each later request does while the key is its owner's, and after B has taken it. */
import type { Section } from '../../checkers/section/section.js';
import { listLaterRequests, runAsOwner, type LaterRequest } from '../../classify/later-requests.js';
import { findCallers, subjectOf, type Caller, type Subject } from '../../explore/callers.js';
import { comparesToken, initialValue } from '../../explore/key-context.js';
import { scanOf } from '../../explore/prescan/scanned-files.js';
import { localSite } from '../../explore/sites.js';
import { execute } from '../../explore/trace.js';
import { isArgument } from '../../interpreter/approximations.js';
import { derivesFrom, leavesOf, type Value } from '../../interpreter/values.js';
import { isSpecificPattern } from '../../models/redis/keys.js';
import type { Command } from '../../models/redis/server.js';
import { contains, type Node } from '../../syntax.js';
import type { Outcome } from '../invariant.js';
import { judgeSuccessor } from '../spares-successor.js';
import { describeFailedRelease, findAttempt, isReleased } from './failed-release.js';
import { judgeWork, type Ending } from './hold-work.js';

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
  if (endings.length === 0) return [{ basis: 'callerReleases', path }];
  return endings.map((ending): Outcome => {
    const { release, caller, trace } = ending;
    const site = localSite(release);
    if (isReleased(ending))
      return isCrossed(release, path)
        ? { gap: 'releaseNotFollowed', path, site }
        : { basis: 'endedLater', path, site };
    const { files } = trace.context;
    const isReportedThere =
      caller && scanOf({ files, program: caller.file.program }).lockFunctions.has(caller.entry.node);
    return isReportedThere
      ? { gap: 'releaseFailed', path, site }
      : describeFailedRelease(release, trace, path, caller?.use);
  });
}

/** True for `release(userId, seat)` beside `hold(seat, userId)`. Only the names of two entries' parameters suggest that. */
function isCrossed({ effects, ownerChecks }: Command, { keyState }: Section): boolean {
  const isInKey = (value: Value): boolean =>
    leavesOf(value).some((leaf) => isArgument(leaf) && derivesFrom(keyState.key, leaf));
  return (
    !isInKey(initialValue(keyState)) &&
    ownerChecks.some(({ offered }) => isInKey(offered)) &&
    effects.every(({ key }) => !isInKey(key))
  );
}

/** The same request runs after the key has expired and B has taken it. It spares B's key, and does none of the work that needs the hold. */
export const lateOwnerStaysOut = ({ path, endings }: Hold): Outcome[] =>
  endings.flatMap((ending) => {
    const { trace, first, keyState, release } = ending;
    const interleaving = { at: first.number, when: 'expiredAndTaken' } as const;
    const late = execute(trace.context, { ...trace.plan, interleaving });
    // A release that looks at the owner is not meant to be forced, whatever it is called.
    const harm = judgeSuccessor(late, keyState, path, { mayBeForced: release.ownerChecks.length === 0 });
    return [...harm, ...judgeWork(ending, late, path)];
  });
