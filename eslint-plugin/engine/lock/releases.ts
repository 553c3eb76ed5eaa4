/** Decides whether a release ends a section, or rolls back a key that its request would otherwise have kept. */
import { listSites } from '../explore/call-stack.ts';
import { isSettled, listChoices, type Choice } from '../explore/trace-queries.ts';
import type { Trace } from '../explore/trace.ts';
import { identifiersIn } from '../interpreter/facts.ts';
import type { Branch, TraceEvent } from '../interpreter/run.ts';
import { derivesFrom, type Value } from '../interpreter/values.ts';
import type { Command } from '../models/redis/server.ts';
import {
  ancestorsOf,
  contains,
  functionAround,
  parameterNames,
  protectedBlockOf,
  type Node,
} from '../syntax.ts';
import type { Course } from './course.ts';
import { isMadeOfInputs } from './stored-value.ts';

const ROLES = {
  afterFailure: 'rollback',
  /** `if (!isOpen) return release(); await book()` */
  beforeWork: 'rollback',
  /** `if (!(await book())) await release()` */
  onOutcome: 'rollback',
  /** `if (isSealed) { await save(); await release(); } else await reject()` may as well be a section with a leak. */
  onOneBranch: 'unknown',
  endsSection: 'end',
} as const;

export interface ReleaseRole {
  readonly value: (typeof ROLES)[keyof typeof ROLES];
  readonly reason: keyof typeof ROLES;
  readonly release: Command;
}

/** @param kept a path of the same request that succeeds and keeps the key */
export const listRoles = (courses: readonly Course[], kept: Course | undefined): ReleaseRole[] =>
  courses.flatMap((course) => {
    if (!course.release) return [];
    const reason = explainRelease(course.release, course, kept);
    return { value: ROLES[reason], reason, release: course.release };
  });

function explainRelease(release: Command, course: Course, kept: Course | undefined): ReleaseRole['reason'] {
  const { path, work, rest } = course;
  const { acquire } = path.keyState;
  if (!kept) return 'endsSection';
  if (course.hasFailed || handlesFailure(release.callStack, acquire.callStack)) return 'afterFailure';
  // What the request does either way, as after an early `return` from the function that locks, is not the work that it keeps the key for.
  const undone =
    countSites(kept.work.filter((each) => hasSite(work, each) || !hasSite(rest, each))) - countSites(work);
  // An early `return` before the release only skips it, so it is not among these.
  const tests = listChoices(release.callStack, path.baselineTrace)
    .flatMap(({ branches }) => branches)
    .filter(({ eventIndex }) => eventIndex > acquire.eventIndex);
  if (undone < 0 || (undone === 0 && tests.length === 0)) return 'endsSection';
  if (tests.some((test) => testsResultOf(work, test))) return 'onOutcome';
  return undone > 0 && work.filter(isSettled).every((each) => hasSite(kept.work, each))
    ? 'beforeWork'
    : 'onOneBranch';
}

const hasSite = (work: readonly TraceEvent[], { site }: TraceEvent): boolean =>
  work.some((each) => each.site === site);

/** A retry or a longer loop is not more work. */
const countSites = (work: readonly TraceEvent[]): number => new Set(work.map(({ site }) => site)).size;

/** The path on which the request succeeds and keeps its key. If a release ends the section on another path, it is a leak instead. */
export const findKeepingCourse = (courses: readonly Course[]): Course | undefined =>
  courses
    .filter(({ release, hasFailed, path }) => !release && !hasFailed && !path.baselineTrace.stopped)
    .toSorted((a, b) => countSites(b.work) - countSites(a.work))
    .find((kept) => listRoles(courses, kept).every(({ value }) => value !== 'end'));

/** True if a call only rolls back. In a request that keeps its key, one that no path has reached waits for a failure. */
export function isRollback(call: Node, roles: readonly ReleaseRole[], isKept: boolean): boolean {
  const own = roles.filter(({ release }) => release.callStack.includes(call));
  return (isKept || own.length > 0) && own.every(({ value }) => value === 'rollback');
}

/** True if one of the calls that lead to a release is in an error handler, and the acquire is outside that handler. */
export const handlesFailure = (calls: readonly Node[], acquires: readonly Node[]): boolean =>
  calls
    .flatMap(ancestorsOf)
    .some((node) => protectedBlockOf(node) && !acquires.some((call) => contains(node, call)));

/** True if a branch tests what the work returns, or what it passes to its callback. */
export function testsResultOf(work: readonly TraceEvent[], { condition, site }: Branch): boolean {
  const callback = site && functionAround(site);
  const tested = site ? identifiersIn(site.type === 'IfStatement' ? site.test : site) : null;
  const caller = callback && parameterNames(callback).some((name) => tested?.has(name)) && callback.parent;
  return work.some((each) => each.site === caller || (each.result && derivesFrom(condition, each.result)));
}

/** The choices of a release that may depend on how the work has gone, if only through a flag. */
export function listChoicesAfter(work: TraceEvent, release: Command, trace: Trace): Choice[] {
  const sites = listSites(work.site, work.scope);
  // `if (acquired) return { release: () => … }` only makes the closure, and does so before any work.
  const precedesWork = (test: Node): boolean =>
    ![
      ...release.callStack.filter((call) => contains(test.parent ?? test, call)),
      ...sites.filter(({ range }) => range[0] < test.range[1]),
    ]
      .map(functionAround)
      .includes(functionAround(test));
  // `if (!options.keep)` and `if (Date.now() < deadline)` test nothing that the work produces.
  const ignoresWork = ({ condition }: Branch): boolean =>
    isMadeOfInputs(condition) || countsKeys(condition, release);
  return listChoices(release.callStack, trace)
    .filter(({ test, side }) => !precedesWork(test) && !sites.some((site) => contains(side, site)))
    .filter(({ branches }) => branches.length === 0 || !branches.every(ignoresWork));
}

/** True for the `keys.length` of `if (keys.length) await redis.del(...keys)`. */
function countsKeys(condition: Value, release: Command): boolean {
  if (condition.kind !== 'unknown') return false;
  const [of] = condition.from;
  if (condition.origin === 'computed') return condition.from.some((part) => countsKeys(part, release));
  return of?.kind === 'list' && release.effects.some(({ key }) => of.items.some(({ id }) => id === key.id));
}
