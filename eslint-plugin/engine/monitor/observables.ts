/** RxJS runs the callback of `finalize` when the stream has ended, so `work().pipe(finalize(release))` releases after the work. */
import type { Trace } from '../explore/trace.ts';
import type { TraceEvent } from '../interpreter/run.ts';
import { derivesFrom } from '../interpreter/values.ts';
import type { Work } from '../lock/work.ts';
import type { Command } from '../models/redis/server.ts';
import { lastName } from '../syntax.ts';

/** These end a stream only when its source ends. Others, such as `timeout` and `takeUntil`, unsubscribe while the work goes on. */
const WAITING_OPERATORS: ReadonlySet<string> = new Set([
  'catchError',
  'concatMap',
  'defer',
  'filter',
  'finalize',
  'from',
  'lastValueFrom',
  'map',
  'mergeMap',
  'of',
  'retry',
  'tap',
  'throwError',
]);

/** The export of RxJS that an event calls; null for any other event. */
function operatorOf({ callee }: TraceEvent): string | null {
  const isOfRxjs = callee?.kind === 'unknown' && /^rxjs(?:\/|$)/.test(callee.module ?? '');
  return isOfRxjs ? (callee.path.at(-1) ?? null) : null;
}

/** True if `finalize` sends the release, in a pipe whose source comes from the work. */
export function finalizesWork(release: Command, work: Work, { events }: Trace): boolean {
  const result = events[work.start]?.result;
  const finalizer = events.find(
    (event) => operatorOf(event) === 'finalize' && release.callStack.includes(event.site),
  )?.result;
  if (!result || !finalizer) return false;
  const source = events.find(
    ({ site, values }) => lastName(site) === 'pipe' && values.some(({ id }) => id === finalizer.id),
  )?.self;
  const operators = events.flatMap((event) => operatorOf(event) ?? []);
  return !!source && derivesFrom(source, result) && operators.every((name) => WAITING_OPERATORS.has(name));
}
