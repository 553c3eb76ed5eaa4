/** Name heuristics for platform calls: logging, clocks, id generators, timers and events. */
import { pure } from '../caches.ts';
import { recordGuess } from '../interpreter/approximations.ts';
import { BACKGROUND, callLater } from '../interpreter/background.ts';
import type { CallSite } from '../interpreter/built-in/index.ts';
import { callValue } from '../interpreter/calls.ts';
import { functionsIn, hasInlineFunction } from '../interpreter/external-calls.ts';
import { ignoreThrown, raise } from '../interpreter/flow.ts';
import { setProperty } from '../interpreter/members.ts';
import { bind } from '../interpreter/patterns.ts';
import { finish, pending, resolve } from '../interpreter/promises.ts';
import type { ExternalCall, Run, TraceEvent } from '../interpreter/run.ts';
import {
  computedBy,
  fingerprintAll,
  fresh,
  NULL,
  UNDEFINED,
  unknown,
  type FreshSource,
  type Function,
  type Unknown,
  type Value,
} from '../interpreter/values.ts';
import {
  countOutcomes,
  derivesFromArguments,
  fillsArgument,
  generatesText,
  uniquenessOf,
} from '../knowledge/generators.ts';
import { isLogMethod, isReportingPath } from '../knowledge/logging.ts';
import { contains, lastName, memberDefinedBy, type Node } from '../syntax.ts';
import { adaptCallStyle } from './callback-adapters.ts';
import { packageOf } from './redis/begin.ts';
import { dependsOnInput } from './redis/keys.ts';
import { causes, type Server } from './redis/server.ts';
import { Timeouts } from './timeouts.ts';

/** Generators of values that may collide. */
const FRESH_SOURCES: readonly (readonly [RegExp, FreshSource])[] = [
  [
    /^(?:Date\.now|new Date|performance\.now|process\.hrtime(?:\.bigint)?|Date|microtime|moment|dayjs)$/,
    'clock',
  ],
  [/(?:^|\.)Temporal\.Now\.(?:instant|\w+ISO)$/, 'clock'],
  [/^(?:Math\.random|(?:node:)?crypto\.randomInt|random)$/, 'random'],
  [/hostname$/i, 'host'],
];

/** Functions without side effects. */
const PURE =
  /^(?:(?:node:)?(?:path|util|crypto|url|querystring|buffer|Buffer|lodash|_|ramda|R)\.|Buffer|Intl|Reflect|Symbol|structuredClone$)/;

/** Heuristic: names of conversions. */
const CONVERTS =
  /(?:^|\.)(?:create(?:Hash|Hmac|Sign|Verify)|update)\.update$|\.(?:digest|join|resolve|format|from|stringify|parse|toString|getTime|toISOString|valueOf|replace|split|slice|hex|base64|unix)$|(?:^|\.)hash\w*$/;

/** `ctx.throw(409)`, `throwBusy()`; not `signal.throwIfAborted()`, nor `throwError` of RxJS. */
const THROWS = /^throw(?!If|On|Unless|When|Error$)(?:[A-Z]\w*)?$/;

/** Functions that throw if their first argument is falsy. */
const ASSERTS = /(?:^|[.:-])(?:assert(?:\.ok|\.isTrue)?|invariant)$/i;

/** ORM methods that share their name with a metric or a pure function. */
const DATABASE =
  /\bselect\w*\.from$|^(?!.*(?:metric|stat|counter|dog|telemetry|monitor|prom|client\.increment)).*\.increment$/i;

const TIMING =
  /^(?:(?:global|globalThis|window|timers|node:timers)\.)?((?:set|clear)(?:Interval|Timeout|Immediate)|queueMicrotask|process\.nextTick)$/;

/** True for a call that runs its callback later, such as `setImmediate(…)`. */
export const isTimingCall = (call: Node): boolean =>
  TIMING.test(lastName(call)) || lastName(call) === 'nextTick';

/** True for a function of Node.js that has ended when it returns. Elsewhere the suffix may be a noun, as in `runSync()`. */
export const isBlockingCall = ({ callee, name }: TraceEvent): boolean =>
  callee?.kind === 'unknown' &&
  /^(?:node:)?(?:child_process|fs|zlib)$/.test(callee.module ?? '') &&
  calleePath(callee, name).endsWith('Sync');

const WAITS = /(?:^|\.)_?(?:sleep|delay|wait|pause|backoff|setTimeout)\w*$/i;

/** Methods that register a handler: `on('close', …)`, `onFinished(response, …)`. */
const EVENTS = /^(?:on|once|on[A-Z]\w*|addListener|addEventListener|prependListener|addHook|finished)$/;

const UNSUBSCRIBES = /^(?:off|remove(?:Event)?Listener|unsubscribe)$/;

/** Classifies a function by its qualified name. */
const classifyCallee = pure((path) => ({
  timing: TIMING.exec(path)?.[1] ?? null,
  isLog: isReportingPath(path) && !DATABASE.test(path),
  isPure: (PURE.test(path) || CONVERTS.test(path)) && !DATABASE.test(path),
  asserts: ASSERTS.test(path),
  exits: /^(?:node:)?process\.(?:default\.)?exit$/.test(path),
  waits: WAITS.test(path),
  source: FRESH_SOURCES.find(([pattern]) => pattern.test(path))?.[1] ?? (uniquenessOf(path) && 'unique'),
  isGuessed: uniquenessOf(path) === 'guessed',
  isText: generatesText(path),
  isDerived: derivesFromArguments(path),
}));

export class Platform {
  /** The function that cancels each timer, by the id of its handle. */
  private readonly timers = new Map<string, () => void>();
  private readonly armed = new Map<Node, number>();
  private readonly timeouts = new Timeouts((call) => this.timer(call, 'setTimeout'));
  private readonly server: Server;

  constructor(server: Server) {
    this.server = server;
  }

  call(call: ExternalCall): Value | undefined {
    const { scope, site, callee, args, name, isNew, self } = call;
    // `new Date().toISOString()` still derives from the clock.
    if (self && (self.kind === 'fresh' || self.kind === 'template'))
      return computedBy(`${self.id}.${name}(${fingerprintAll(args)})`, name, [self, ...args]);
    if (callee.kind !== 'unknown' && callee.kind !== 'fresh') return undefined;
    // `timer.unref()`
    if (self?.kind === 'unknown' && self.name === 'timer' && this.timers.has(self.id)) return self;
    const path = (isNew ? 'new ' : '') + calleePath(callee, name);
    const { timing, isLog, isPure, asserts, exits, waits, source, isGuessed, isText, isDerived } =
      classifyCallee(path);
    const timer = timing ? this.timer(call, timing) : this.timeouts.call(call);
    if (timer) return timer;
    const { run, activation } = scope;
    if (isLog && !isGivenWork(call)) {
      const from = self?.guess ? [self] : [];
      const guess = recordGuess('result', call, [...from, ...args]);
      const id = `log@${site.range[0]}(${fingerprintAll(args)})`;
      scope.record('log', site, path, id, args);
      // `logger.child({ … })` is a logger, too.
      return unknown(activation.idAt(site), 'member', { name, path: path.split('.'), from, guess });
    }
    // The process ends, and so do its timers.
    if (exits || path === 'process.kill') run.activeIntervals.clear();
    if (exits) {
      run.exit ??= { site, scope, eventIndex: run.events.length };
      raise(unknown('process.exit', 'global', { name: 'exit' }));
    }
    const isViolated = (asserts || name === 'throwIf') && args[0] && run.truthOf(args[0]) === !asserts;
    if (isViolated || THROWS.test(name))
      raise(unknown(`error@${site.range[0]}`, 'member', { name: 'Error' }));
    if (/promisify$|callbackify$/.test(path)) return adaptCallStyle(path, args[0]);
    // `promisifyAll(service)` calls none of the methods that it is given.
    if (/(?:promisify|callbackify)\w+$/.test(path) && functionsIn(args).length > 0)
      return unknown(activation.idAt(site), 'member', { name });
    if (name === 'bind') return call.self ?? undefined;
    // `new ReadableStream({ start, cancel })`, `new CronJob({ onTick })`
    const handlers = functionsIn(args).filter(
      (fn) => args.includes(fn) || (isNew && run.externals.reachesLock(fn) && contains(site, fn.node)),
    );
    const [receive] = handlers;
    if (receive && watchesConnection(call, receive)) return self ?? UNDEFINED;
    const member = memberDefinedBy(site);
    if (self && member !== null && args[1]?.kind === 'function') {
      setProperty(self, member, args[1], site, scope);
      return self;
    }
    // `new Worker('orders', async (job) => …)` runs it for each job.
    if (handlers.length > 0 && (isNew || EVENTS.test(name))) {
      const guess = recordGuess('result', call, args);
      // Another file's handlers are skipped unless they lead to a lock.
      guess.called = handlers.filter((fn) => run.externals.shouldEnter(fn, scope, site));
      for (const fn of guess.called) callLater(fn, site, scope);
      return call.self ?? unknown(activation.idAt(site), 'member', { name, from: args, guess });
    }
    // `process.off('SIGTERM', close)` calls nothing.
    if (handlers.length > 0 && UNSUBSCRIBES.test(name)) return call.self ?? UNDEFINED;
    // Every call of `os.hostname()` gives the same name.
    if (source === 'host' && args.length === 0)
      return { ...fresh(source, source, 'once'), site, isOfModule: activation.isReachedFromTopLevel(site) };
    const derives = isDerived && args.length > 0;
    if (source && !derives && functionsIn(args).length === 0) {
      const created = run.loading ? 'once' : 'perRequest';
      const generated: Value = {
        ...fresh(source, activation.idAt(site), created, activation.request),
        site,
        isOfModule: activation.isReachedFromTopLevel(site),
        isText,
        outcomes: args[0]?.kind === 'constant' ? countOutcomes(name, args[0].value) : undefined,
        ...(isGuessed && { guess: recordGuess('name', call) }),
      };
      // `crypto.getRandomValues(bytes)`
      const buffer = fillsArgument(name) && site.type === 'CallExpression' ? site.arguments[0] : undefined;
      if (buffer?.type !== 'Identifier') return generated;
      finish(run, bind(buffer, generated, scope, 'assign'));
      // The result is that buffer. Unless it is read at once, the next call may fill it again.
      const isOwn = scope.declaringScope(buffer.name)?.activation === activation;
      return isOwn || site.parent?.type === 'MemberExpression'
        ? generated
        : { ...generated, guess: recordGuess('buffer', call) };
    }
    if (receive && name === 'randomBytes') {
      const bytes = fresh('unique', activation.idAt(site), 'perRequest', activation.request);
      return callValue(receive, null, [NULL, bytes], site, scope);
    }
    if (waits && !isGivenWork(call) && functionsIn(args).length === 0)
      return recordDelay(call, args[0], sleep(call));
    if ((isPure || derives) && functionsIn(args).length === 0) {
      const from = isPure && call.self && call.self.kind !== 'constant' ? [call.self, ...args] : args;
      const result = computedBy(`${path}(${fingerprintAll(from)})`, name, from);
      return {
        ...result,
        guess: recordGuess(isPure && mayGenerate(call, path) ? 'name' : 'result', call, from),
      };
    }
    return undefined;
  }

  private timer({ scope, site, args, self }: ExternalCall, name: string): Value | undefined {
    const { run, activation } = scope;
    const [fn, delay] = args;
    if (name.startsWith('clear')) {
      if (fn) this.timers.get(fn.id)?.();
      return UNDEFINED;
    }
    if (name === 'queueMicrotask' || name === 'process.nextTick') {
      if (fn) run.scheduler.enqueue(() => void callValue(fn, null, args.slice(1), site, scope));
      return UNDEFINED;
    }
    if (!fn || fn.kind === 'constant') return undefined;
    const timer = unknown(`timer:${activation.idAt(site)}`, 'member', { name: 'timer' });
    const ms = delay?.kind === 'constant' ? Number(delay.value) : delay ? null : 0;
    const reachesLock = fn.kind === 'function' && run.externals.reachesLock(fn);
    // A timer that re-arms itself is bounded like an interval.
    if (activation.background && !run.steering.process) {
      const armed = this.armed.get(site) ?? 0;
      this.armed.set(site, armed + 1);
      if (armed >= MAX_ARMED) {
        const last = this.server.commands.at(-1);
        if (reachesLock && last && causes(last, 'refused')) run.scheduler.preventIdle();
        this.timers.set(timer.id, () => undefined);
        return timer;
      }
    }
    const isEarly = name === 'setTimeout' && isEarlyDelay(run);
    if (name === 'setTimeout') recordDelay({ site, scope }, delay, timer);
    const action = (): void => {
      run.markSettled(timer);
      ignoreThrown(() => callValue(fn, self, args.slice(2), site, scope, BACKGROUND));
    };
    // A timer started at load time matters only while there is a lock to renew.
    const isDue = run.loading ? (): boolean => this.server.keyStates.length > 0 : undefined;
    const cancel = isEarly
      ? run.scheduler.timer(0, false, true, action)
      : run.scheduler.timer(ms, name === 'setInterval', reachesLock, action, isDue);
    if (name === 'setInterval') {
      run.activeIntervals.add(site);
      run.hasStartedInterval = true;
    }
    this.timers.set(timer.id, () => {
      cancel();
      run.activeIntervals.delete(site);
    });
    return timer;
  }
}

/** `tracer.startActiveSpan('pay', work)` and `metrics.time(promise)` do more than report. `log.debug(() => text)` does not. */
function isGivenWork(call: ExternalCall): boolean {
  const { args, name, scope } = call;
  return isLogMethod(name)
    ? args.some((arg) => arg.kind === 'function' && (arg.node.async || scope.run.externals.reachesLock(arg)))
    : args.some(({ kind }) => kind === 'function' || kind === 'promise') || hasInlineFunction(call);
}

/**
 * Assumes a healthy connection: `ready` handlers run at once, and `error` and `close` handlers never.
 * @returns true if the handler was for a connection event
 */
function watchesConnection(
  { name, args: [event], self, site, scope }: ExternalCall,
  handler: Function,
): boolean {
  const { externals, loading } = scope.run;
  if (!EVENTS.test(name) || event?.kind !== 'constant' || externals.reachesLock(handler)) return false;
  if (!loading && packageOf(self) === null) return false;
  const isUp = /^(?:connect|ready)$/.test(String(event.value));
  if (isUp && externals.shouldEnter(handler, scope, site))
    ignoreThrown(() => callValue(handler, null, [], site, scope, BACKGROUND));
  return isUp || /^(?:error|end|close|reconnecting)$/.test(String(event.value));
}

/** `Ids.hex(8)` is named like a conversion, but it is code that was not read and has no input to convert. */
const mayGenerate = ({ self, name, args }: ExternalCall, path: string): boolean =>
  !PURE.test(path) &&
  !(name in String.prototype || name in Date.prototype) &&
  (!self || (self.kind === 'unknown' && self.origin !== 'computed' && !dependsOnInput(self))) &&
  args.every(({ kind }) => kind === 'constant');

/** How often one place may start a timer from within a timer. */
const MAX_ARMED = 3;

/** The qualified name of a callee: `crypto.randomUUID`, `this.logger.warn`. */
export function calleePath(callee: Value, name: string): string {
  if (callee.kind !== 'unknown') return name;
  if (callee.path.length > 0) return callee.path.join('.');
  const [of] = callee.origin === 'member' || callee.origin === 'field' ? callee.from : [];
  return of?.kind === 'unknown' ? `${calleePath(of, of.name)}.${callee.name || name}` : callee.name || name;
}

/** Models the properties of `process`. */
export function platformMember(of: Unknown, name: string): Value | undefined {
  if (of.path[0] !== 'process') return undefined;
  const path = [...of.path, name].join('.');
  if (path === 'process.pid') return fresh('pid', 'pid', 'once');
  // Thread ids differ between requests, but collide across processes.
  if (path === 'process.threadId') return fresh('counter', 'thread', 'perRequest');
  if (path.startsWith('process.env.')) return unknown(path, 'global', { name, path: [...of.path, name] });
  return undefined;
}

/** True if the plan lets the next delay end before any other. */
const isEarlyDelay = ({ delays, loading, steering }: Run): boolean =>
  !loading && delays.length === steering.earlyDelay;

/** A sleep takes as long as other external work, unless the plan ends it early or counts ticks. */
function sleep({ scope: { run, activation }, site, name, args }: ExternalCall): Value {
  if (!isEarlyDelay(run) && !run.steering.process)
    return unknown(activation.idAt(site), 'result', { name, from: args });
  const promise = pending(activation.idAt(site));
  run.scheduler.timer(0, false, true, () => {
    resolve(run, promise, args[1] ?? UNDEFINED);
  });
  return promise;
}

/** @returns `handle`, which ends the delay when it is marked as settled */
function recordDelay({ site, scope }: CallSite, ms: Value | undefined, handle: Value): Value {
  const { delays, events, loading, settledAt } = scope.run;
  if (!loading)
    delays.push({
      ms: ms ?? UNDEFINED,
      site,
      scope,
      eventIndex: events.length,
      get endedAt() {
        return settledAt.get(handle.id) ?? null;
      },
    });
  return handle;
}
