/** Reports a sleep or a timeout under an unrenewed lock that is longer than the lock's TTL. */
import { tracesWithKey } from '../../classify/trace-index.js';
import { localSite } from '../../explore/sites.js';
import { identifiersIn } from '../../interpreter/facts.js';
import type { Run, TraceEvent } from '../../interpreter/run.js';
import type { Value } from '../../interpreter/values.js';
import { createsLastingThing } from '../../knowledge/vocabulary.js';
import { propertyIn } from '../../models/databases/updates.js';
import { ancestorsOf, boundNames, contains, isFunction, lastName, type Node } from '../../syntax.js';
import { timeToLive } from '../ends/time-to-live.js';
import { SHORTEST_TTL_MS } from '../ends/ttl-unit.js';
import { combinatorAround, isIteration } from '../section/async-calls.js';
import { promiseUseOf } from '../section/promise-use.js';
import {
  callsBelow,
  isSideTask,
  isUnderLock,
  locateEvent,
  reportOrder,
  siteIn,
  type Located,
  type Section,
} from '../section/section.js';
import { sourcesOf } from '../section/sources.js';

export function checkLongWait(section: Section): void {
  const { baselineTrace, keyState, release, start, end } = section;
  if (!release || keyState.renews) return;
  const { delays } = baselineTrace.run;
  const sleeps = delays.filter((delay) => isSleep(delay) && (delay.endedAt ?? Infinity) <= end);
  const waits = [
    ...delays.filter((delay) => sleeps.includes(delay) || abortsWork(delay)),
    ...baselineTrace.events
      .slice(start, end)
      .flatMap((event, offset) =>
        timeoutsOf(event).map((ms) => ({ ...event, ms, eventIndex: start + offset })),
      ),
  ];
  const ttl = waits.length > 0 ? timeToLive(baselineTrace, keyState) : null;
  if (!ttl || ttl.ms < SHORTEST_TTL_MS) return;
  let sleptMs = 0;
  const counted = new Set<Node>();
  for (const wait of waits) {
    if (
      wait.ms.kind !== 'constant' ||
      !isUnderLock(section, locateEvent(wait), wait.eventIndex) ||
      isSideTask(section, locateEvent(wait))
    )
      continue;
    const site = siteOfDuration(wait, section);
    if (counted.has(site)) continue;
    const ownMs = Number(wait.ms.value) || 0;
    // Sleeps in sequence add up. The one that passes the TTL is reported.
    const addsUp =
      sleptMs <= ttl.ms &&
      sleeps.some((sleep) => sleep === wait) &&
      !isConcurrent(section, locateEvent(wait));
    const rounds = roundsAround(site, section);
    if (rounds) counted.add(site);
    if (addsUp) sleptMs += ownMs * (rounds ?? 1);
    const ms = addsUp ? sleptMs : ownMs;
    if (ms <= ttl.ms || isRenewed(section)) continue;
    reportOrder(section, { defect: 'waitExceedsTtl', site }, { ms, ttlMs: ttl.ms });
  }
}

type Delay = Run['delays'][number];

/** The outermost call that passes the duration. */
function siteOfDuration(wait: Omit<Delay, 'endedAt'>, { owner }: Section): Node {
  const helper = callsBelow(owner, locateEvent(wait)).findLast(({ args }) => args.includes(wait.ms));
  return helper ? siteIn(helper.caller, locateEvent(wait)) : localSite(locateEvent(wait));
}

const isSleep = ({ site }: Delay): boolean =>
  promiseUseOf(site) === 'awaited' ||
  ancestorsOf(site).some((node) => node.type === 'NewExpression' && lastName(node.callee) === 'Promise');

/** True for a timer that calls `abort`, or rejects the promise around it. */
function abortsWork({ site }: Delay): boolean {
  const [callback] = 'arguments' in site ? site.arguments : [];
  const executor = ancestorsOf(site).find(isFunction);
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

const isConcurrent = ({ owner }: Section, wait: Located): boolean =>
  [wait.site, ...callsBelow(owner, wait).map(({ here }) => here)].some(
    (call) =>
      isIteration(call) ||
      combinatorAround(call) !== undefined ||
      (call !== wait.site && promiseUseOf(call) === 'kept'),
  );

/** The SDKs in which `create` is the request itself, and `timeout` always its limit. */
const REQUEST_SDKS: ReadonlySet<string | null> = new Set([
  '@anthropic-ai/sdk',
  'groq-sdk',
  'openai',
  'stripe',
]);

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
