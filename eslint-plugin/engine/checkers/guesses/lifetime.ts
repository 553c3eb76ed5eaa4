/** A lock counts as a section unless a run shows that it is kept. That is a guess if no run has seen how its request goes on. */
import type { Located } from '../../explore/call-stack.ts';
import type { Guess } from '../../interpreter/values.ts';
import { runContended } from '../../lock/contended-run.ts';
import { describeCourse, type Course } from '../../lock/course.ts';
import { listAcquisitions, type KeyOnPath } from '../../lock/key-on-path.ts';
import { handlesFailure } from '../../lock/releases.ts';
import { isAcquiredElsewhere } from '../../models/redis/server.ts';
import { listBranchesOn, listInformed, type Runs } from './runs.ts';

export function findUnseenCourse({ lock }: Runs): Located | undefined {
  const own = isAcquiredElsewhere(lock.keyState) ? [] : [describeCourse(lock)];
  if (own.some(showsSection)) return undefined;
  const courses = [...own, ...listAcquisitions(lock).map(describeCourse)];
  if (courses.length === 0) return findUnreadKey(lock);
  if (courses.some(showsSection)) return undefined;
  // A request that keeps its key is a hold once the run of a later one has got to the release.
  const isAnyCut = lock.traces.some(({ run }) => run.isTruncated);
  const cut = courses.find(
    ({ path, work }) => path.baselineTrace.run.isTruncated || (isAnyCut && work.length > 0),
  );
  return cut?.path.keyState.acquire ?? courses.map(findMisreading).find(Boolean);
}

/** A hold too is released in a `catch`, which a run also enters when it is cut. */
const showsSection = (course: Course): boolean =>
  !!course.release &&
  !handlesFailure(course.release.callStack, course.path.keyState.acquire.callStack) &&
  !findMisreading(course);

/** An acquire whose key comes out of unread code may be that of a release which has none. */
const findUnreadKey = ({ traces }: KeyOnPath): Guess | undefined =>
  traces
    .flatMap(({ server }) => server.acquired.map(({ key }) => key.guess))
    .find((guess) => guess?.kind === 'call');

/** The unread code that gets the reply, if the holder then gives up before any work, as a refused request does. */
function findMisreading({ path, work, release, hasFailed }: Course): Guess | undefined {
  const { baselineTrace: trace, keyState } = path;
  const isAllWork = (guesses: readonly Guess[]): boolean =>
    work.every(({ site }) => site === keyState.acquire.site || guesses.some((guess) => guess.site === site));
  const deciding = trace.run.guesses.filter(
    (guess) => guess.kind === 'relay' || !!guess.called || listBranchesOn(guess, trace).length > 0,
  );
  if (!(release || hasFailed) || deciding.length === 0 || !isAllWork(deciding)) return undefined;
  const informed = listInformed(trace, runContended(path).trace);
  return isAllWork(informed) ? informed[0] : undefined;
}
