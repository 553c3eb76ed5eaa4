/** Finds tests of an acquire's reply that cannot distinguish success from refusal. */
import { constantsIn, replyComparisonOf, type ReplyComparison } from '../../explore/reply-flow.ts';
import type { Trace } from '../../explore/trace.ts';
import type { TraceEvent } from '../../interpreter/run.ts';
import { eventIds } from '../../lock/contended-run.ts';
import { commandsWith, type KeyUse } from '../../lock/uses.ts';
import type { Command } from '../../models/redis/server.ts';
import type { LockContext, Report } from '../context.ts';

/** Returns null if the test works, or if there is none. */
export function findBrokenReplyTest({
  baselineTrace,
  keyState,
  uses,
  contended,
}: LockContext): Report | null {
  const { acquire } = keyState;
  const { site } = acquire;
  const { trace, eventsIfAcquired, eventsIfRefused } = contended;
  const getsOldValue = acquire.args.some((arg) => arg.kind === 'constant' && arg.value === 'GET');
  if (getsOldValue && doesMore(eventsIfRefused, eventsIfAcquired))
    return { defect: 'invertedReply', site, faultTrace: trace };
  const compared = replyComparisonOf(baselineTrace, trace, acquire);
  const differs = untilReleased(baselineTrace, acquire, uses) !== untilReleased(trace, acquire, uses);
  // SET … GET returns the stored value to a refused request.
  const refused = trace.commands[acquire.number]?.reply;
  if (refused && constantsIn(refused).length === 0) return null;
  if (!compared || differs || canFail(compared)) return null;
  return { defect: 'cannotFail', site, compared, faultTrace: trace };
}

/** True if one run has all the calls and results of another, and further ones. */
function doesMore(events: readonly TraceEvent[], others: readonly TraceEvent[]): boolean {
  const idOf = ({ kind, id, site }: TraceEvent): string | [] =>
    kind === 'call' ? `${site.range[0]} ${id}` : kind === 'return' ? id : [];
  const [more, fewer] = [new Set(events.flatMap(idOf)), new Set(others.flatMap(idOf))];
  return more.size > fewer.size && fewer.isSubsetOf(more);
}

/** True if the comparison matches some possible replies and not others. */
function canFail({ replies, with: compared }: ReplyComparison): boolean {
  const matched = replies.filter((reply) => compared.includes(reply));
  return matched.length > 0 && matched.length < replies.length;
}

/** The observable events between the acquire and the release or its owner check. */
function untilReleased({ events, commands }: Trace, acquire: Command, uses: readonly KeyUse[]): string {
  const sites = commandsWith(uses, 'delete', 'read').map(({ site }) => site);
  const [attempt, ...later] = commands.slice(acquire.number);
  const release = later.find(({ site }) => site !== acquire.site && sites.includes(site));
  const between = events.slice((attempt?.eventIndex ?? 0) + 1, release?.eventIndex);
  return eventIds(between.filter(({ kind }) => kind !== 'command')).join();
}
