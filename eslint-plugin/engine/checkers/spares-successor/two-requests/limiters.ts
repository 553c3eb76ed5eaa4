/** Finds an in-process mutex or queue in front of an acquire. Its code is not run, so the run lets both requests through. */
import { callStack } from '../../../explore/call-stack.ts';
import type { Trace } from '../../../explore/trace.ts';
import { identifiersIn } from '../../../interpreter/facts.ts';
import type { TraceEvent } from '../../../interpreter/run.ts';
import type { Activation } from '../../../interpreter/scope.ts';
import { derivesFrom, type Unknown, type Value } from '../../../interpreter/values.ts';
import type { Caveat } from '../../../knowledge/basis.ts';
import { isMutexName, isQueueName, LIMIT_OPTIONS, LIMITERS } from '../../../knowledge/concurrency.ts';
import { optionOf } from '../../../models/libraries/lease.ts';
import type { Command } from '../../../models/redis/server.ts';

/** @param call the call that request B repeats */
export function findLimiter(acquire: Command, call: Activation, { events }: Trace): Caveat | null {
  const before = events.slice(0, acquire.eventIndex).filter(({ scope }) => callStack(scope).includes(call));
  const bases = before.flatMap((event) =>
    event.kind === 'call' && !isPrivate(event.self ?? event.callee, before)
      ? (judgeCall(event, acquire) ?? [])
      : [],
  );
  return bases.find((basis) => basis === 'singleHolder') ?? bases[0] ?? null;
}

/** A package's limiter that a request creates and stores nowhere holds no other request back. */
const isPrivate = (limiter: Value | undefined, events: readonly TraceEvent[]): boolean =>
  limiter?.kind === 'unknown' &&
  LIMITERS.has(limiter.module) &&
  events.some(({ result }) => result?.id === limiter.id) &&
  !events.some(({ values }) => values.some((value) => derivesFrom(value, limiter)));

function judgeCall({ self, callee, name, site }: TraceEvent, acquire: Command): Caveat | null {
  if (site.type !== 'CallExpression') return null;
  const limiter = self ?? callee;
  if (limiter?.kind === 'unknown' && LIMITERS.has(limiter.module)) {
    const limit = limitOf(limiter);
    return limit === null ? 'overlapNotFollowed' : limit === 1 ? 'singleHolder' : null;
  }
  const names = [...identifiersIn(site.callee), name, ...(self?.kind === 'unknown' ? self.path : [])].join(
    ' ',
  );
  const receivesSection = callStack(acquire).some((each) => each.site === site);
  return isMutexName(names) || (receivesSection && isQueueName(names)) ? 'overlapNotFollowed' : null;
}

/** The limit in `pLimit(5)` or `new PQueue({ concurrency: 1 })`; null if it is not a known number. */
function limitOf({ from, module }: Unknown): number | null {
  const [first] = from;
  const given =
    first?.kind === 'object' ? LIMIT_OPTIONS.map((option) => optionOf(option, from)).find(Boolean) : first;
  if (!given) return LIMITERS.get(module) ?? null;
  return given.kind === 'constant' ? Number(given.value) : null;
}
