/** Queries on the calls that are active at a command or an event. */
import { registersExitHook } from '../interpreter/background.ts';
import { refersTo, routeHandlerOf } from '../interpreter/external-calls.ts';
import type { TraceEvent } from '../interpreter/run.ts';
import type { Activation } from '../interpreter/scope.ts';
import type { Command } from '../models/redis/server.ts';
import { routeOf, type Node } from '../syntax.ts';

export type Located = Pick<Command, 'site' | 'activation'>;

export const locateEvent = ({ site, scope }: Pick<TraceEvent, 'site' | 'scope'>): Located => ({
  site,
  activation: scope.activation,
});

/** The active calls, innermost first. */
export function callStack({ activation }: Pick<Command, 'activation'>): Activation[] {
  const calls: Activation[] = [];
  for (let at: Activation | null = activation; at; at = at.caller) calls.push(at);
  return calls;
}

/** A place, and each active call that led to it. */
export const listSites = (site: Node, inner: Pick<Command, 'activation'>): Node[] => [
  site,
  ...callStack(inner).flatMap((call) => call.site ?? []),
];

/** True if the same calls have led to two commands, in one run or in two. */
export const hasSameCalls = (a: Command, b: Command): boolean =>
  a.callStack.length === b.callStack.length &&
  a.callStack.every((call, depth) => call === b.callStack[depth]);

/** The call of the entry. */
export const rootOf = (call: Activation): Activation => (call.caller?.caller ? rootOf(call.caller) : call);

/** Identifies the entry call that a command runs in. It is stable across runs of the same path. */
export const entryOf = ({ activation }: Pick<Command, 'activation'>): string => rootOf(activation).callPath;

/** The outermost call of a function; undefined in top-level code. */
export const entryCallOf = (inner: Pick<Command, 'activation'>): Activation | undefined =>
  callStack(inner).findLast(({ fn }) => fn);

export function commonCall(first: Located, second: Located): Activation | null {
  const around = new Set(callStack(second));
  return callStack(first).find((call) => around.has(call)) ?? null;
}

/** The calls between a site and one of its callers, innermost first. */
export function callsBelow(caller: Activation | null, inner: Located): Activation[] {
  const calls = callStack(inner);
  return calls.slice(0, Math.max(0, caller ? calls.indexOf(caller) : 0));
}

/** A site, and the calls through which a caller reaches it, each in its own file. */
export const sitesBelow = (caller: Activation | null, inner: Located): Node[] =>
  [inner.site].concat(callsBelow(caller, inner).map(({ here }) => here));

/** The call through which a caller reaches a site, in the caller's own file. */
export const siteWithin = (caller: Activation | null, inner: Located): Node =>
  callsBelow(caller, inner).at(-1)?.site ?? inner.site;

/** The timer, innermost event handler or route handler on the call stack; undefined for the request itself. */
export const enclosingHandler = (inside: Pick<Command, 'activation'>): Activation | undefined =>
  callStack(inside).find(
    ({ background, caller, fn, site }) =>
      background &&
      (!caller?.background ||
        (site?.type === 'CallExpression' &&
          site.arguments.some((given) => !!fn && refersTo(given, fn)) &&
          routeOf(site) !== null &&
          site.parent.type !== 'AwaitExpression')),
  ) ?? routeHandlerOf(inside.activation);

/** True in a handler such as `process.on('SIGTERM', …)` or Fastify's `onClose`. It belongs to no request, even if a request has registered it. */
export const runsAtExit = (command: Command): boolean => registersExitHook(enclosingHandler(command)?.site);

/** True in a timer or handler that no call around the acquire has started, such as one that renews all of a service's locks. */
export function isSharedTask(command: Command, acquire: Command): boolean {
  const own = callStack(acquire);
  return command.activation.background && !callStack(command).some((call) => call.fn && own.includes(call));
}
