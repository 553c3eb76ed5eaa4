/** Where the answer of a command goes. */
import type { Activation } from '../interpreter/scope.js';
import { fingerprint } from '../interpreter/values.js';
import { calledName, type Node } from '../syntax.js';
import type { Command } from '../models/redis/server.js';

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
