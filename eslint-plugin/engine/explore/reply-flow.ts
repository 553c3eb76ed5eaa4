/** Where the answer of a command goes. */
import type { Activation } from '../interpreter/scope.js';
import { fingerprint, type Primitive, type Value } from '../interpreter/values.js';
import type { Command } from '../models/redis/server.js';
import { calledName, type Node } from '../syntax.js';
import type { Trace } from './trace.js';

/** What the caller gets, also by a promise; `work().finally(() => release())` asks for nothing. */
function resultOf({ fn, site, result }: Activation): string | undefined {
  if (site?.type === 'CallExpression' && calledName(site) === 'finally' && site.arguments[0] === fn)
    return '';
  let answer = result;
  while (answer?.kind === 'promise' && answer.state !== 'pending') answer = answer.value;
  return answer && fingerprint(answer);
}

/**
 * The calls that hand on the answer of a command, from the inside out. Whoever made the last one drops it.
 *
 * @param lost the same command in a run where it was refused
 */
export function callsReturningReply(kept: Command, lost: Command): Activation[] {
  const calls: Activation[] = [];
  let [a, b]: [Activation, Activation] = [kept.activation, lost.activation];
  while (a.caller && b.caller && a.site && resultOf(a) !== resultOf(b)) {
    calls.push(a);
    [a, b] = [a.caller, b.caller];
  }
  return calls;
}

/** The places that the answer passes on its way out, from the command on. */
export const replySites = (kept: Command, lost: Command): Node[] => [
  kept.site,
  ...callsReturningReply(kept, lost).flatMap(({ site }) => site ?? []),
];

/** What a reply can be, and what the program compares it with. */
export interface ReplyComparison {
  readonly replies: readonly Primitive[];
  readonly with: readonly Primitive[];
}

/** What the reply is compared with, and what it can be; null where nobody compares it. */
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
  const answers = replies.flatMap((reply) => (reply ? constantsIn(reply) : []));
  const compared = [...new Set(others.flatMap(constantsIn))];
  // True, whatever the server says later.
  if (replies.every((reply) => reply?.id === 'true')) return { replies: [true], with: [] };
  return compared.length > 0 ? { replies: [...new Set(answers)], with: compared } : null;
}

export const constantsIn = (value: Value): readonly Primitive[] =>
  value.kind === 'reply' ? value.variants : value.kind === 'constant' ? [value.value] : [];
