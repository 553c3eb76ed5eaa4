/**
 * Reports a wait under an unrenewed lock that is longer than the lock's TTL. With a TTL of 10 s:
 *
 *     await sleep(6000); await sleep(6000);      sleeps in sequence add up, so the second is reported
 *     await http.get(url, { timeout: 30000 });   a timeout is only a limit, so each counts by itself
 */
import { callsBelow, locateEvent, sitesBelow, type Located } from '../../explore/call-stack.ts';
import { localSite } from '../../explore/sites.ts';
import { identifiersIn } from '../../interpreter/facts.ts';
import type { Delay, TraceEvent } from '../../interpreter/run.ts';
import { propertyIn, type Value } from '../../interpreter/values.ts';
import { REQUEST_SDKS } from '../../knowledge/durations.ts';
import { createsLastingThing } from '../../knowledge/vocabulary.ts';
import { promiseUseOf } from '../../lock/promise-use.ts';
import { tracesWithKey } from '../../lock/trace-index.ts';
import { ancestorsOf, boundNames, contains, functionAround, lastName, type Node } from '../../syntax.ts';
import { timeToLive } from '../ends/time-to-live.ts';
import { SHORTEST_TTL_MS } from '../ends/ttl-unit.ts';
import { combinatorAround, isIteration } from '../section/async-calls.ts';
import { isSideTask, isUnderLock, reportOrder, siteIn, type Section } from '../section/section.ts';
import { sourcesOf } from '../section/sources.ts';

interface Wait extends Omit<Delay, 'endedAt'> {
  /** False for a timeout. */
  readonly isSleep: boolean;
}

export function checkLongWait(section: Section): void {
  const { baselineTrace, keyState, release } = section;
  const waits = release && !keyState.renews ? listWaits(section) : [];
  const ttl = waits.length > 0 ? timeToLive(baselineTrace, keyState) : null;
  if (!ttl || ttl.ms < SHORTEST_TTL_MS) return;
  for (const { site, ms } of measureWaits(waits, ttl.ms, section))
    if (ms > ttl.ms && !isRenewed(section))
      reportOrder(section, { defect: 'waitExceedsTtl', site }, { ms, ttlMs: ttl.ms });
}

/** The sleeps and timeouts that hold up the request while it has the lock. */
function listWaits(section: Section): Wait[] {
  const { baselineTrace, start, end } = section;
  const timers = baselineTrace.run.delays
    .map((delay) => ({ ...delay, isSleep: isAwaitedTimer(delay) && (delay.endedAt ?? Infinity) <= end }))
    .filter((timer) => timer.isSleep || abortsWork(timer));
  const limitsOfCalls = baselineTrace.events
    .slice(start, end)
    .flatMap((event, offset) =>
      timeoutsOf(event).map((ms) => ({ ...event, ms, eventIndex: start + offset, isSleep: false })),
    );
  return [...timers, ...limitsOfCalls].filter(
    (wait) =>
      isUnderLock(section, locateEvent(wait), wait.eventIndex) && !isSideTask(section, locateEvent(wait)),
  );
}

/** The duration of each constant wait. A sleep includes the earlier ones, until their sum has passed the TTL. */
function* measureWaits(
  waits: readonly Wait[],
  ttlMs: number,
  section: Section,
): Generator<{ site: Node; ms: number }> {
  let sleptMs = 0;
  // A run executes only some rounds of a loop, so the first one is counted for all.
  const countedInLoop = new Set<Node>();
  for (const wait of waits) {
    const site = siteOfDuration(wait, section);
    if (wait.ms.kind !== 'constant' || countedInLoop.has(site)) continue;
    const ownMs = Number(wait.ms.value) || 0;
    const rounds = roundsAround(site, section);
    if (rounds) countedInLoop.add(site);
    const addsUp = wait.isSleep && sleptMs <= ttlMs && !isConcurrent(section, locateEvent(wait));
    if (addsUp) sleptMs += ownMs * (rounds ?? 1);
    yield { site, ms: addsUp ? sleptMs : ownMs };
  }
}

/** The outermost call that passes the duration. */
function siteOfDuration(wait: Wait, { owner }: Section): Node {
  const helper = callsBelow(owner, locateEvent(wait)).findLast(({ args }) => args.includes(wait.ms));
  return helper ? siteIn(helper.caller, locateEvent(wait)) : localSite(locateEvent(wait));
}

/** True for `await setTimeout(ms)`, and for a timer within `new Promise(…)`. */
const isAwaitedTimer = ({ site }: Delay): boolean =>
  promiseUseOf(site) === 'awaited' ||
  ancestorsOf(site).some((node) => node.type === 'NewExpression' && lastName(node.callee) === 'Promise');

/** True for a timer that calls `abort`, or rejects the promise around it. */
function abortsWork({ site }: Delay): boolean {
  const [callback] = 'arguments' in site ? site.arguments : [];
  const executor = functionAround(site);
  const rejects = executor?.parent.type === 'NewExpression' ? boundNames(executor.params[1] ?? null) : [];
  return !!callback && ['abort', 'reject', ...rejects].some((name) => identifiersIn(callback).has(name));
}

/** The number of rounds of a `for (let i = 0; i < 30; i++)` under the lock that sleeps in each of them; otherwise null. */
function roundsAround(site: Node, { keyState }: Section): number | null {
  const loop = ancestorsOf(site).find(({ type }) => type === 'BlockStatement')?.parent;
  if (loop?.type !== 'ForStatement' || keyState.acquire.callStack.some((call) => contains(loop, call)))
    return null;
  const { init, test, update } = loop;
  if (
    init?.type !== 'VariableDeclaration' ||
    test?.type !== 'BinaryExpression' ||
    update?.type !== 'UpdateExpression'
  )
    return null;
  const [first = NaN, bound = NaN] = [init.declarations[0]?.init, test.right].map((node) => {
    const source = node && sourcesOf(node).find(({ type }) => type !== 'Identifier');
    return source?.type === 'Literal' ? Number(source.value) : NaN;
  });
  return bound > first ? bound - first + (test.operator === '<=' ? 1 : 0) : null;
}

/** True for a wait that may run beside others, as in `Promise.all` or a callback of `map`. */
const isConcurrent = ({ owner }: Section, wait: Located): boolean =>
  sitesBelow(owner, wait).some(
    (call) =>
      isIteration(call) || !!combinatorAround(call) || (call !== wait.site && promiseUseOf(call) === 'kept'),
  );

const boundsEveryRequest = (callee: Value | undefined): boolean =>
  callee?.kind === 'unknown' && REQUEST_SDKS.has(callee.module);

/** The timeout of a queued job, a cache entry or a sandbox does not bound the call that creates it. */
function timeoutsOf({ kind, name, site, values, self, callee }: TraceEvent): readonly Value[] {
  if (kind !== 'call' || name.startsWith('new ')) return [];
  if (createsLastingThing(lastName(site)) && !boundsEveryRequest(callee)) return [];
  if (name === 'AbortSignal.timeout' || name === 'context.WithTimeout') return values.slice(-1);
  if (/^(?:p|with)Timeout$/.test(lastName(site)))
    return values.slice(1, 2).map((limit) => propertyIn(limit, 'milliseconds') ?? limit);
  const own = values.flatMap(timeoutOption);
  // `axios.create({ timeout })` sets the default of every request.
  const isInstance = self?.kind === 'unknown' && self.module === 'axios' && self.name === 'create';
  return own.length === 0 && isInstance ? self.from.flatMap(timeoutOption) : own;
}

const timeoutOption = (options: Value): Value | [] =>
  propertyIn(options, 'timeout') ?? propertyIn(options, 'timeoutMs') ?? [];

/** True if any path extends or rewrites the key after the acquire has given it its first TTL. */
export const isRenewed = ({ traces, keyState: { pattern, acquire } }: Section): boolean =>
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
