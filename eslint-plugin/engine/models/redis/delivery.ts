/** How the reply of a command reaches the program. */
import { tracked } from '../../caches.ts';
import { callValue } from '../../interpreter/calls.ts';
import { catchThrown } from '../../interpreter/flow.ts';
import { fulfilled, rejected } from '../../interpreter/promises.ts';
import type { ExternalCall } from '../../interpreter/run.ts';
import { NULL, UNDEFINED, type Value } from '../../interpreter/values.ts';
import { ancestorsOf, parameterNames, someNode, type Node } from '../../syntax.ts';

/** Sends one command and returns its reply. */
export type Send = () => Value;

export function endsWithCallback({ args, site }: ExternalCall): boolean {
  const last = args.at(-1);
  if (last?.kind !== 'unknown') return last?.kind === 'function' || last?.kind === 'native';
  if (/^(?:cb|callback|done|next|noop|print)$/i.test(last.name) || last.path[0] === 'debug') return true;
  return last.origin === 'parameter' && endsWithCalledParameter(site);
}

/** A parameter that its function also calls is a callback, whatever its name. */
const endsWithCalledParameter = tracked((call: Node): boolean => {
  const last = call.type === 'CallExpression' ? call.arguments.at(-1) : undefined;
  if (last?.type !== 'Identifier') return false;
  const callsIt = (node: Node): boolean =>
    node.type === 'CallExpression' && node.callee.type === 'Identifier' && node.callee.name === last.name;
  const owner = ancestorsOf(call).find((node) => parameterNames(node).includes(last.name));
  return !!owner && someNode(owner, callsIt);
});

/** Delivers a reply through a promise, or through a Node-style callback. */
export function deliverReply(send: Send, callback: Value | undefined, { scope, site }: ExternalCall): Value {
  const [error, reply] = catchThrown<[Value, Value?]>(
    () => [NULL, send()],
    (thrown) => [thrown],
  );
  if (!callback) {
    const id = scope.activation.idAt(site);
    return reply ? fulfilled(id, reply) : rejected(id, error);
  }
  scope.run.scheduler.enqueue(() => {
    callValue(callback, null, [error, reply ?? UNDEFINED], site, scope);
  });
  return UNDEFINED;
}
