/**
 * Follows a command's reply through return values and comparisons. A dropped reply is reported at the outermost call whose result
 * still differs, because the helpers below it have returned the reply correctly.
 */
import type { Activation } from '../interpreter/scope.ts';
import { fingerprint, type Primitive, type Value } from '../interpreter/values.ts';
import { isOutcome } from '../models/libraries/lease.ts';
import type { Command } from '../models/redis/server.ts';
import { calledName, type Node } from '../syntax.ts';
import { callStack } from './call-stack.ts';
import type { Trace } from './trace.ts';

/** The value that a call returned, or that its promise settled with; undefined if it threw. */
export function settledResult(call: Activation | undefined): Value | undefined {
  let result = call?.result;
  while (result?.kind === 'promise' && result.state !== 'pending') result = result.value;
  return result;
}

/** Identifies the result of a call. That of a `finally` callback is discarded. */
function idOfResult(call: Activation): string | undefined {
  const { fn, site } = call;
  if (site?.type === 'CallExpression' && calledName(site) === 'finally' && site.arguments[0] === fn)
    return '';
  const result = settledResult(call);
  return result && fingerprint(result);
}

/**
 * The calls whose result depends on a command's reply, innermost first. The caller of the last one drops it.
 * @param refused the same command in a run where it was refused
 */
export function callsReturningReply(succeeded: Command, refused: Command): Activation[] {
  const calls: Activation[] = [];
  let [a, b]: [Activation, Activation] = [succeeded.activation, refused.activation];
  while (a.caller && b.caller && a.site && idOfResult(a) !== idOfResult(b)) {
    calls.push(a);
    [a, b] = [a.caller, b.caller];
  }
  return calls;
}

/** The command's site, then the sites of the calls that return its reply. */
export const replySites = (succeeded: Command, refused: Command): Node[] => [
  succeeded.site,
  ...callsReturningReply(succeeded, refused).flatMap(({ site }) => site ?? []),
];

/** For a release of the runtime: its site, and those of the calls that return its `{ released }` as it is. */
export function listCallsWithOutcome(command: Command): Node[] {
  if (command.library !== 'lockproof' || !command.name.startsWith('release')) return [];
  const helpers = callStack(command).filter((call) => isOutcome(settledResult(call)));
  return [command.site, ...helpers.flatMap(({ site }) => site ?? [])];
}

/** The possible replies, and the constants that the program compares them with. */
export interface ReplyComparison {
  readonly replies: readonly Primitive[];
  readonly with: readonly Primitive[];
}

/** Null if the reply is never compared. */
export function replyComparisonOf(
  baselineTrace: Trace,
  refused: Trace,
  acquire: Command,
): ReplyComparison | null {
  const replies = [baselineTrace, refused].map(({ commands }) => commands[acquire.number]?.reply);
  const others = [baselineTrace, refused].flatMap(({ run }) =>
    run.comparisons.flatMap(([left, right]) =>
      replies.includes(left) ? [right] : replies.includes(right) ? [left] : [],
    ),
  );
  const variants = replies.flatMap((reply) => (reply ? constantsIn(reply) : []));
  const compared = [...new Set(others.flatMap(constantsIn))];
  // Without a callback, node-redis 3 always returns true.
  if (replies.every((reply) => reply?.id === 'true')) return { replies: [true], with: [] };
  return compared.length > 0 ? { replies: [...new Set(variants)], with: compared } : null;
}

export const constantsIn = (value: Value): readonly Primitive[] =>
  value.kind === 'reply' ? value.variants : value.kind === 'constant' ? [value.value] : [];
