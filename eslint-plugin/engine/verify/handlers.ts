/**
 * One run may serve several requests: a set-up function registers its routes, listeners and jobs, and the interpreter calls them all.
 * A fix changes the number of awaits in one of them, and with it their interleaving. So each handler is compared on its own.
 */
import { callStack } from '../explore/call-stack.ts';
import { actsOn } from '../explore/commands.ts';
import type { Trace } from '../explore/trace.ts';
import type { TraceEvent } from '../interpreter/run.ts';
import { Scope, type Activation } from '../interpreter/scope.ts';
import { fingerprint, UNDEFINED } from '../interpreter/values.ts';
import type { Command } from '../models/redis/server.ts';
import type { FixedProgram } from './fixed-runs.ts';

/** The call path of a function that was given to external code and is called by it. It is the same before and after a fix. */
export type Handler = string;

const isHandler = ({ repeat, site }: Activation): boolean =>
  !!repeat && (site?.type === 'CallExpression' || site?.type === 'NewExpression');

const findCall = (activation: Activation, handler: Handler): Activation | undefined =>
  callStack({ activation }).find(({ callPath }) => callPath === handler);

/** The innermost handler around each lock that a fix edits. Empty if some edited command is in none, so that only the whole run shows it. */
export function listEditedHandlers(
  { commands, server }: Trace,
  { isBesideEdit, isChanged }: FixedProgram,
): Handler[] {
  const handlers = server.acquired.flatMap((lock) => {
    const own = commands.filter((command) => actsOn(command, lock));
    const call = callStack(lock.acquire).find(
      (one) => isHandler(one) && own.every((command) => callStack(command).includes(one)),
    );
    const isEdited = ({ callStack: calls }: Command): boolean =>
      calls.slice(0, call?.site ? calls.indexOf(call.site) : undefined).some(isBesideEdit);
    return own.some(isEdited) ? (call?.callPath ?? null) : [];
  });
  const found = [...new Set(handlers)].filter((handler) => handler !== null);
  const isCovered = ({ activation, callStack: calls }: Command): boolean =>
    !calls.some(isChanged) || found.some((handler) => findCall(activation, handler));
  return !handlers.includes(null) && commands.every(isCovered) ? found : [];
}

export const isInHandler = (activation: Activation, handler: Handler | null): boolean =>
  handler === null || !!findCall(activation, handler);

/** What the external caller of a handler sees, in the form of the event that ends a step of a plan. */
export function listOutcome({ events }: Trace, handler: Handler | null): TraceEvent[] {
  const last = events.findLast(({ scope }) => handler !== null && findCall(scope.activation, handler));
  const call = last && handler !== null && findCall(last.scope.activation, handler);
  if (!call) return [];
  const { result, error = UNDEFINED } = call;
  const threw = !result || (result.kind === 'promise' && result.state === 'rejected');
  const value = result?.kind === 'promise' ? result.value : (result ?? error);
  const kind = threw ? 'throw' : 'return';
  const id = `${kind}s ${fingerprint(value)}`;
  return [{ kind, site: last.site, name: '', id, scope: new Scope(null, call), values: [value], self: null }];
}
