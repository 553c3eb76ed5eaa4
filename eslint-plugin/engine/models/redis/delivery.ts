/** How the reply of a command reaches the program. */
import { callValue } from '../../interpreter/calls.js';
import { Thrown } from '../../interpreter/flow.js';
import { fulfilled, rejected } from '../../interpreter/promises.js';
import type { ExternalCall } from '../../interpreter/run.js';
import { NULL, UNDEFINED, type Value } from '../../interpreter/values.js';
import { once } from '../../memoize.js';
import { ancestorsOf, boundNames, childrenOf, isFunction, type Node } from '../../syntax.js';

/** Sends one command and returns its reply. */
export type Send = () => Value;

export function endsWithCallback({ args, site }: ExternalCall): boolean {
  const last = args.at(-1);
  if (last?.kind !== 'unknown') return last?.kind === 'function' || last?.kind === 'native';
  if (/^(?:cb|callback|done|next|noop|print)$/i.test(last.name) || last.path[0] === 'debug') return true;
  return last.origin === 'parameter' && endsWithCalledParameter(site);
}

/** A parameter that its function also calls is a callback, whatever its name. */
const endsWithCalledParameter = once((call: Node): boolean => {
  const last = call.type === 'CallExpression' ? call.arguments.at(-1) : undefined;
  if (last?.type !== 'Identifier') return false;
  const callsIt = (node: Node): boolean =>
    (node.type === 'CallExpression' && node.callee.type === 'Identifier' && node.callee.name === last.name) ||
    childrenOf(node).some(callsIt);
  const owner = ancestorsOf(call).find(
    (node) => isFunction(node) && node.params.flatMap(boundNames).includes(last.name),
  );
  return !!owner && callsIt(owner);
});

/** Delivers a reply through a promise, or through a Node-style callback. */
export function deliverReply(send: Send, callback: Value | undefined, { scope, site }: ExternalCall): Value {
  let reply: Value | null = null;
  let error: Value = NULL;
  try {
    reply = send();
  } catch (thrown) {
    if (!(thrown instanceof Thrown)) throw thrown;
    error = thrown.value;
  }
  if (!callback) {
    const id = scope.activation.idAt(site);
    return reply ? fulfilled(id, reply) : rejected(id, error);
  }
  scope.run.scheduler.enqueue(() => {
    callValue(callback, null, [error, reply ?? UNDEFINED], site, scope);
  });
  return UNDEFINED;
}
