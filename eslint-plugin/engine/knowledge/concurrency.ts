/** Name heuristics for how often, and how concurrently, frameworks call application code. */
import { words } from './vocabulary.js';

/** A function or class that calls its callback for each request, job or tick. */
export const isRegistrationName = words(
  '^(?:on|add (?:event )?listener|set interval|subscribe|consume|listen|process|work|define|handle|register)$',
  '^(?:use|route|post|put|patch|delete|all|get|serve|create server|(?:on|each) (?:message|request|job|batch))$',
  'schedule(?: job)?|cron|worker|consumer|handler',
);

/** A registration name that is also used for running one callback, as in `await pool.use(work)`. */
export const isAmbiguousRegistration = words('^(?:use|handle|work|get|all)$|handler');

/** A function that calls its callback for each item of a list. The items differ, and so do their keys. */
export const isIterationName = words('each|map|filter|reduce|times|series|parallel|batch');

/** An in-process lock or queue, which may run one callback at a time. */
export const isSerializerName = words(
  'mutex|semaphore|sema|exclusive(?:ly)?|serial\\w*|limit(?:er)?|bottleneck|queue (?:add|push)|async lock|enqueue',
);

/** A function that runs once in the life of a process. */
export const isStartupName = words(
  '^(?:main|start(?:up)?|boot(?:strap)?|init(?:iali[sz]e)?|set ?up|seed|warm ?up)|migrat\\w+|module init|bootstrap',
);

export const isElectionName = words('leader(?:ship)?|elect(?:ion|or)?|campaign for|master|primary');

/** A decorator that makes one instance serve all requests. */
export const isSingletonDecorator = words('^(?:injectable|controller|service|processor|resolver|singleton)$');

/** An option of such a decorator, or an injected value, that gives each request its own instance. */
export const isRequestScopeName = words('^(?:request|transient|prototype)$');

/** A framework's base class whose subclasses are instantiated for each request or job. */
export const isPerRequestBase = words('^(?:base )?(?:service|controller|subscription|command|job)$');

/** An object whose properties may be getters that read the current request. */
export const isRequestContextName = words('ctx|context|req|request|cls|als|session');
