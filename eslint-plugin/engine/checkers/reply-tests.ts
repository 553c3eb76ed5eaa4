/** The reply of an acquire is tested. Does the test tell a taken lock from a busy one? */
import { hasEffect, type KeyUse, type LockContext, type Report } from '../explore/key-context.js';
import { constantsIn, replyComparisonOf, type ReplyComparison } from '../explore/reply-flow.js';
import type { Trace } from '../explore/trace.js';
import type { Command } from '../models/redis/server.js';

/** Null where it does, and where nobody tests the reply at all. */
export function findBrokenReplyTest({
  baselineTrace,
  keyState: { acquire },
  uses,
  contended: { trace, eventsIfAcquired, eventsIfRefused },
}: LockContext): Report | null {
  const { site } = acquire;
  const [before, after] = [eventsIfAcquired, eventsIfRefused].map(
    (events) =>
      new Set(
        events.flatMap(({ kind, id, site }) =>
          kind === 'call' ? [`${site.range[0]} ${id}`] : kind === 'return' ? [id] : [],
        ),
      ),
  );
  const isInverted =
    acquire.args.some((arg) => arg.kind === 'constant' && arg.value === 'GET') &&
    [...(before ?? [])].every((id) => after?.has(id)) &&
    (after?.size ?? 0) > (before?.size ?? 0);
  if (isInverted) return { defect: 'invertedReply', site, faultTrace: trace };
  const compared = replyComparisonOf(baselineTrace, trace, acquire);
  const differs = untilReleased(baselineTrace, acquire, uses) !== untilReleased(trace, acquire, uses);
  // SET … GET answers a refused request with whatever is stored.
  const refused = trace.commands[acquire.number]?.reply;
  if (refused && constantsIn(refused).length === 0) return null;
  if (!compared || differs || canFail(compared)) return null;
  return { defect: 'cannotFail', site, compared, faultTrace: trace };
}

/** It can, where one of the answers is asked for and another is not; then it is something else that lets A in. */
function canFail({ replies, with: compared }: ReplyComparison): boolean {
  const asked = replies.filter((answer) => compared.includes(answer));
  return asked.length > 0 && asked.length < replies.length;
}

/** All that others see between asking for the lock and giving it back, or looking whose it is before that. */
function untilReleased(
  { events, commands }: Trace,
  { number, site: asking }: Command,
  uses: readonly KeyUse[],
): string {
  const places = uses.flatMap((use) =>
    hasEffect(use, 'delete', 'read') && use.command.site !== asking ? [use.command.site] : [],
  );
  const release = commands.find(({ number: other, site }) => other > number && places.includes(site));
  return events
    .slice((commands[number]?.eventIndex ?? 0) + 1, release?.eventIndex)
    .flatMap(({ kind, id }) => (kind === 'command' ? [] : [`${kind} ${id}`]))
    .join();
}
