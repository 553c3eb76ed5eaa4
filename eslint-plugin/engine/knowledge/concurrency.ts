/**
 * How often, and how concurrently, frameworks call application code. A documented API can justify an assumption. A name that only
 * suggests that calls never overlap withholds a report, but leaves the lock undecided.
 */
import { words } from './vocabulary.ts';

/** A function or class that calls its callback for each request, job or tick. */
export const isRegistrationName = words(
  '^(?:on|add (?:event )?listener|set interval|subscribe|consume|listen|process|work|define|handle|register)$',
  '^(?:use|route|post|put|patch|delete|all|get|serve|create server|(?:on|each) (?:message|request|job|batch))$',
  'schedule(?: job)?|cron|worker|consumer|handler',
);

/** A function or class that calls its callback at fixed times. */
export const isSchedulerName = words('^(?:schedule(?: job)?|cron(?: job)?)$');

/** A registration name that is also used for running one callback, as in `await pool.use(work)`. */
export const isAmbiguousRegistration = words('^(?:use|handle|work|get|all)$|handler');

/** A function that calls its callback for each item of a list. The items differ, and so do their keys. */
export const isIterationName = words('each|map|filter|reduce|times|series|parallel|batch');

/** A platform function that calls its callback once. */
export const isOneShotName = words(
  '^(?:set (?:timeout|immediate)|next tick|queue microtask|once|then|catch|finally)$',
);

/** The packages that limit how many callbacks run at a time, each with its limit if none is given. */
export const LIMITERS: ReadonlyMap<string | null, number> = new Map([
  ['async-lock', 1],
  ['async-mutex', 1],
  ['async-sema', 1],
  ['await-lock', 1],
  ['bottleneck', Infinity],
  ['p-limit', Infinity],
  ['p-queue', Infinity],
]);

export const LIMIT_OPTIONS: readonly string[] = ['concurrency', 'maxConcurrent'];

/** Heuristic: an in-process lock. */
export const isMutexName = words('mutex|semaphore|sema|exclusive(?:ly)?|async lock');

/** Heuristic: a function that may hold its callback back until earlier ones have ended. */
export const isQueueName = words('serial\\w*|limit(?:er)?|bottleneck|queue (?:add|push)|enqueue');

/** The hooks that Nest, Moleculer and Egg call once in the life of a process. */
export const isStartupHook = words(
  '^(?:on module init|on application bootstrap|(?:did|will) ready|started)$',
);

/** Heuristic: a function that runs once in the life of a process. */
export const isStartupName = words(
  '^(?:main|start(?:up)?|boot|init(?:iali[sz]e)?|set ?up|seed|warm ?up)|migrat\\w+|bootstrap',
);

/** Heuristic. `master data` and `primary address` name no role. */
export const isElectionName = words(
  'leader(?:ship)?(?! board)|elect(?:ion|or)?|campaign for',
  '(?:master|primary)(?: (?:lock|lease|key|node|role|status))?$',
);

/** A decorator that makes one instance serve all requests. */
export const isSingletonDecorator = words('^(?:injectable|controller|service|processor|resolver|singleton)$');

/** An option of such a decorator, or an injected value, that gives each request its own instance. */
export const isRequestScopeName = words('^request$');

/** An option that gives each consumer its own instance. */
export const isTransientScopeName = words('^transient$');

/** The frameworks that instantiate the subclasses of their base classes for each request. */
export const isPerRequestPackage = (source: string | null): boolean => /^(?:egg|thinkjs)$/.test(source ?? '');

/** Heuristic: a base class that may come from such a framework. */
export const isPerRequestBase = words('^(?:base )?(?:service|controller|subscription|command|job)$');

/** An object whose properties may be getters that read the current request. */
export const isRequestContextName = words('ctx|context|req|request|cls|als|session');

/** Heuristic: the object that a web framework creates for each request. */
export const isHttpRequestName = words('^(?:req|request|ctx)$');
