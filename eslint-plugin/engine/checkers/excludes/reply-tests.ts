/** Finds tests of an acquire's reply that cannot distinguish success from refusal. */
import { hasEffect, type KeyUse, type LockContext, type Report } from '../../explore/key-context.js';
import { constantsIn, replyComparisonOf, type ReplyComparison } from '../../explore/reply-flow.js';
import type { Trace } from '../../explore/trace.js';
import type { Command } from '../../models/redis/server.js';

/** Returns null if the test works, or if there is none. */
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
  // SET … GET returns the stored value to a refused request.
  const refused = trace.commands[acquire.number]?.reply;
  if (refused && constantsIn(refused).length === 0) return null;
  if (!compared || differs || canFail(compared)) return null;
  return { defect: 'cannotFail', site, compared, faultTrace: trace };
}

/** True if the comparison matches some possible replies and not others. */
function canFail({ replies, with: compared }: ReplyComparison): boolean {
  const matched = replies.filter((reply) => compared.includes(reply));
  return matched.length > 0 && matched.length < replies.length;
}

/** The observable events between the acquire and the release or its owner check. */
function untilReleased(
  { events, commands }: Trace,
  { number, site: acquireSite }: Command,
  uses: readonly KeyUse[],
): string {
  const releaseSites = uses.flatMap((use) =>
    hasEffect(use, 'delete', 'read') && use.command.site !== acquireSite ? [use.command.site] : [],
  );
  const release = commands.find(({ number: other, site }) => other > number && releaseSites.includes(site));
  return events
    .slice((commands[number]?.eventIndex ?? 0) + 1, release?.eventIndex)
    .flatMap(({ kind, id }) => (kind === 'command' ? [] : [`${kind} ${id}`]))
    .join();
}
