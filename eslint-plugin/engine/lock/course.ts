/** How the request that acquires a key ends: with the key kept, released, or only rolled back. */
import { runsAtExit } from '../explore/call-stack.js';
import { comparesToken, namesKey } from '../explore/commands.js';
import { isSameRequest, stepOf } from '../explore/trace-queries.js';
import type { TraceEvent } from '../interpreter/run.js';
import { derivesFrom, somePart, type Value } from '../interpreter/values.js';
import type { Command, KeyState } from '../models/redis/server.js';
import { contains } from '../syntax.js';
import type { KeyOnPath } from './key-on-path.js';
import { listMissedDeletes } from './key.js';
import { containsFreshRandom, inputsOf, listVariableParts } from './stored-value.js';
import { marksAsDone, triesToRelease } from './uses.js';

/** One path of the acquiring request. */
export interface Course {
  readonly path: KeyOnPath;
  /** The request's own release, whether or not it succeeds. */
  readonly release: Command | undefined;
  /** Its external calls and its commands on other keys, from the acquire to the release or the end. */
  readonly work: readonly TraceEvent[];
  /** The same, after the release. */
  readonly rest: readonly TraceEvent[];
  readonly hasFailed: boolean;
}

export function describeCourse(path: KeyOnPath): Course {
  const { baselineTrace, keyState, uses } = path;
  const { acquire } = keyState;
  const { events, commands, plan } = baselineTrace;
  const step = stepOf(baselineTrace, acquire);
  // A release that is given the token counts even if it names another key, so that such a mistake makes no hold.
  const release = commands.find(
    (command) =>
      command.number > acquire.number &&
      (uses.some((use) => use.command === command && (triesToRelease(use) || marksAsDone(use, keyState))) ||
        missesWithToken(command, keyState) ||
        deletesRelayedKey(command, keyState)) &&
      isSameRequest(command, acquire, baselineTrace) &&
      !runsAtExit(command),
  );
  const onKey = new Set(
    commands.flatMap((each) => (namesKey(each, keyState) ? events[each.eventIndex] : [])),
  );
  const listWork = (from: number, to: number | undefined): TraceEvent[] =>
    events
      .slice(from + 1, to)
      .filter((event) => (event.kind === 'call' || event.kind === 'command') && !onKey.has(event));
  const work = listWork(acquire.eventIndex, release?.eventIndex ?? step?.events[1]);
  const rest = release ? listWork(release.eventIndex, step?.events[1]) : [];
  return { path, release, work, rest, hasFailed: !!plan.failingCall || !!step?.threw };
}

const missesWithToken = (command: Command, { value }: KeyState): boolean =>
  containsFreshRandom(value) &&
  comparesToken(command) &&
  command.args.some((arg) => derivesFrom(arg, value)) &&
  command.effects.some(({ keyState }) => !keyState) &&
  command.effects.every(({ kind, keyState }) => !keyState || kind === 'read');

/** True for a delete whose key has gone through code that was not run: `context = await stage(context); release(context.key)`. */
export function deletesRelayedKey(command: Command, { key, pattern }: KeyState): boolean {
  const parts = listVariableParts(key);
  const carriesKey = (given: Value): boolean =>
    parts.every((part) => derivesFrom(given, part) || derivesFrom(part, given));
  const isRelay = (value: Value): boolean =>
    value.kind === 'unknown' && value.origin === 'result' && value.from.some(carriesKey);
  return listMissedDeletes(command, { pattern }).some(
    (effect) => !effect.keyState && somePart(effect.key, isRelay, inputsOf),
  );
}

/**
 * The path on which the request succeeds and keeps its key, if each path that releases is a rollback. A path that keeps the key
 * but does less than one that releases is a leak, as with an early `return`.
 */
export function findKeepingCourse(courses: readonly Course[]): Course | undefined {
  const releasing = courses.filter(({ release }) => release);
  return courses
    .filter(({ release, hasFailed, path }) => !release && !hasFailed && !path.baselineTrace.stopped)
    .toSorted((a, b) => countWork(b) - countWork(a))
    .find((kept) => releasing.every((course) => isRollback(course, kept)));
}

/** A rollback follows a failure, comes before the end of the work, or depends on its result, as in `if (!row) await release()`. */
function isRollback(course: Course, kept: Course): boolean {
  // What the request does either way, as after an early `return` from the function that locks, is not the work that it keeps the key for.
  const isOwn = ({ site }: TraceEvent): boolean =>
    course.work.some((each) => each.site === site) || course.rest.every((each) => each.site !== site);
  const [done, whole] = [countWork(course), countWork({ work: kept.work.filter(isOwn) })];
  return course.hasFailed || done < whole || (done === whole && releasesOnCondition(course));
}

/** True if a condition after the acquire has chosen the release. An early `return` before it only skips the release. */
const releasesOnCondition = ({ path: { baselineTrace, keyState }, release }: Course): boolean =>
  baselineTrace.run.branches.some(({ site, eventIndex }) => {
    const choice = site?.type === 'IfStatement' || site?.type === 'SwitchCase' ? site : site?.parent;
    return (
      !!choice &&
      eventIndex > keyState.acquire.eventIndex &&
      !!release?.callStack.some(
        (call) => contains(choice, call) && !(choice.type === 'IfStatement' && contains(choice.test, call)),
      )
    );
  });

/** Counts call sites, so that a retry or a longer loop is not more work. */
const countWork = ({ work }: Pick<Course, 'work'>): number => new Set(work.map(({ site }) => site)).size;
