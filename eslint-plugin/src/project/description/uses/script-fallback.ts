/** Recognises the command that a project sends when its script has failed. That command has to work on a server which refuses scripts. */
import { ancestorsOf, contains, isFunction, protectedBlockOf } from 'lockproof-engine/syntax';
import { calleeName, functionOf, unwrap } from '../../../semantic/syntax/ast.ts';
import { isInvocation } from '../../../semantic/syntax/functions.ts';
import { isLogCall } from '../../../semantic/effects/logging.ts';
import { callersOf } from '../../../semantic/resolution/references.ts';
import { commandAt, nodesIn } from '../../../semantic/sources.ts';
import { resolve } from '../../../semantic/resolution/values.ts';
import type { Node } from '../../../support/types.ts';

/** True if the call runs only after a script has failed, also in a helper that nothing else calls. */
export function isFallbackOfScript(call: Node, seen: readonly Node[] = []): boolean {
  const attempts = ancestorsOf(call).flatMap((node) => protectedBlockOf(node) ?? []);
  if (attempts.some(onlyTriesScript)) return true;
  const fn = functionOf(call);
  if (!fn || seen.includes(fn)) return false;
  const { calls, escape } = callersOf(fn);
  return !escape && calls.length > 0 && calls.every((caller) => isFallbackOfScript(caller, [...seen, fn]));
}

/** False if the attempt also waits for an acquire or for work, whose errors the handler is there for. */
function onlyTriesScript(attempt: Node): boolean {
  const nodes = nodesIn(attempt).filter((node) => functionOf(node) === functionOf(attempt));
  const commands = nodes.flatMap((node) => commandAt(node) ?? []);
  const belongsToCommand = (awaited: Node): boolean =>
    commands.some(
      ({ call, receiver }) =>
        call.range[0] === awaited.range[0] || (!!receiver && contains(awaited, resolve(receiver))),
    );
  const waitsForWork = (node: Node): boolean => {
    if (node.type === 'AwaitExpression') return !belongsToCommand(unwrap(node.argument));
    const next = node.type === 'CallExpression' && calleeName(node) === 'then' ? node.arguments[0] : null;
    return !!next && (!isFunction(next) || nodesIn(next).some((one) => isInvocation(one) && !isLogCall(one)));
  };
  return (
    commands.some(({ op }) => op === 'script') &&
    commands.every(({ op, value }) => op === 'script' || !value) &&
    !nodes.some(waitsForWork)
  );
}
