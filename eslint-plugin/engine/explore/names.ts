/** Extracts the names around a command: its callers, its entry points and the parts of its key. */
import { identifiersIn } from '../interpreter/facts.js';
import type { Activation } from '../interpreter/scope.js';
import { leavesOf, type Value } from '../interpreter/values.js';
import { isLockKeyName } from '../knowledge/vocabulary.js';
import type { Command } from '../models/redis/server.js';
import { functionName, isFunction, lastName, unwrapExpression, type Node } from '../syntax.js';
import type { Trace } from './trace.js';

/** The names of the functions that a command runs in, from the inside out. */
export function callerNames({ activation }: Command): string[] {
  const names: string[] = [];
  for (let at: Activation | null = activation; at; at = writerOf(at)) {
    const name = at.fn && functionName(at.fn);
    if (name) names.push(name);
  }
  return names;
}

/** The names of the entries that ran. */
export const entryNames = ({ plan }: Trace): string[] =>
  plan.steps.flatMap((step) => ('entry' in step ? [step.entry.name] : []));

/** Who calls; for a function that was handed over, as in `withLock(key, work)`, who handed it. */
function writerOf({ fn, caller }: Activation): Activation | null {
  let writer = caller;
  while (writer?.args.some((arg) => arg.kind === 'function' && arg.node === fn)) writer = writer.caller;
  return writer;
}

/** The names and texts that a key is made of, and what is stored in it. */
export const wordsOf = ({ key, value }: { readonly key: Value; readonly value?: Value }): string =>
  [...leavesOf(key), ...(value ? leavesOf(value) : [])]
    .map((leaf) => (leaf.kind === 'unknown' ? leaf.name : leaf.kind === 'constant' ? String(leaf.value) : ''))
    .join(' ');

/** `SET running:7`, but the code calls it `lockKey`. */
export function isCalledLockKey({ name, site }: Command): boolean {
  const key = name !== 'eval' && name !== 'incr' && 'arguments' in site ? site.arguments[0] : null;
  return !!key && isLockKeyName([...identifiersIn(key)].join(' '));
}

/** `if (force) await redis.del(key)`: the caller has asked for the lock to be taken from its holder. */
export function isBehindForceFlag(node: Node): boolean {
  const { parent } = node;
  if (!parent || isFunction(node)) return false;
  const isAsked =
    parent.type === 'IfStatement' &&
    parent.consequent === node &&
    /^(?:force|flush)/i.test(lastName(unwrapExpression(parent.test)));
  return isAsked || isBehindForceFlag(parent);
}
