/** Reports a sleep or a timeout under an unrenewed lock that is longer than the lock's TTL. */
import { tracesWithKey } from '../../classify/trace-index.js';
import { localSite } from '../../explore/sites.js';
import { identifiersIn } from '../../interpreter/facts.js';
import type { Run, TraceEvent } from '../../interpreter/run.js';
import type { Value } from '../../interpreter/values.js';
import { propertyIn } from '../../models/databases/updates.js';
import { ancestorsOf, isFunction, lastName } from '../../syntax.js';
import { timeToLive } from '../time-to-live.js';
import { promiseUseOf } from './promise-use.js';
import { callsBelow, isSideTask, isUnderLock, locate, reportOrder, siteIn, type Section } from './section.js';
import { SHORTEST_TTL_MS } from './ttl-unit.js';

export function checkLongWait(section: Section): void {
  const { baselineTrace, keyState, release, owner, start, end } = section;
  if (!release || keyState.renews) return;
  const waits = [
    ...baselineTrace.run.delays.filter((delay) => delaysWork(delay, end)),
    ...baselineTrace.events
      .slice(start, end)
      .flatMap((event, offset) =>
        timeoutsOf(event).map((ms) => ({ ...event, ms, eventIndex: start + offset })),
      ),
  ];
  const ttl = waits.length > 0 ? timeToLive(baselineTrace, keyState) : null;
  if (!ttl || ttl.ms < SHORTEST_TTL_MS) return;
  for (const wait of waits) {
    const ms = wait.ms.kind === 'constant' ? Number(wait.ms.value) : 0;
    if (
      !(ms > ttl.ms) ||
      !isUnderLock(section, locate(wait), wait.eventIndex) ||
      isSideTask(section, locate(wait)) ||
      isRenewed(section)
    )
      continue;
    const helper = callsBelow(owner, locate(wait)).findLast(({ args }) => args.includes(wait.ms));
    const site = helper ? siteIn(helper.caller, locate(wait)) : localSite(locate(wait));
    reportOrder(section, { defect: 'waitExceedsTtl', site }, { ms, ttlMs: ttl.ms });
  }
}

/** True for a sleep that ends before the release, and for a timer that aborts the work. */
function delaysWork({ site, endedAt }: Run['delays'][number], end: number): boolean {
  const isSleep =
    promiseUseOf(site) === 'awaited' ||
    ancestorsOf(site).some((node) => node.type === 'NewExpression' && lastName(node.callee) === 'Promise');
  const [callback] = 'arguments' in site ? site.arguments : [];
  const aborts =
    !!callback &&
    isFunction(callback) &&
    [...identifiersIn(callback)].some((name) => /^(?:abort|rej(?:ect)?)$/.test(name));
  return aborts || (isSleep && (endedAt ?? Infinity) <= end);
}

/** The timeout of a queued job or a cache entry does not bound the call that creates it. */
function timeoutsOf({ kind, name, values }: TraceEvent): readonly Value[] {
  if (kind !== 'call' || /^new |(?:\b(?:add|set)|enqueue\w*|schedule\w*)$/i.test(name)) return [];
  if (name === 'AbortSignal.timeout') return values;
  return values.flatMap((value) => propertyIn(value, 'timeout') ?? propertyIn(value, 'timeoutMs') ?? []);
}

const isRenewed = ({ traces, keyState: { pattern, acquire } }: Section): boolean =>
  tracesWithKey(traces, pattern).some(({ commands }) =>
    commands.some((command) =>
      command.effects.some(
        ({ kind, keyState }) =>
          (kind === 'extend' || kind === 'write') &&
          keyState?.acquire.activation.callPath === acquire.activation.callPath &&
          keyState.expiry !== command &&
          keyState.acquire !== command,
      ),
    ),
  );
