/**
 * Finds the holder's own updates of a lock's value, such as a heartbeat or a progress report. One that lands between a GET and the
 * command that compares its reply makes that command miss, although the lock is still held.
 */
import { outlineScript } from 'lockproof-engine/lua';
import { ancestorsOf, contains, exitsBlock } from 'lockproof-engine/syntax';
import { functionOf, wrapped } from '../../../semantic/syntax/ast.ts';
import { chainedCall, isInvocation, resultsOf } from '../../../semantic/syntax/functions.ts';
import { callersOf } from '../../../semantic/resolution/references.ts';
import { nodesIn } from '../../../semantic/sources.ts';
import { resolve } from '../../../semantic/resolution/values.ts';
import type { CallExpression, Node } from '../../../support/types.ts';
import { scriptTextOf } from './roles.ts';
import type { JavaScriptUse } from './index.ts';

/** An update that may be in flight beside the command. The command itself counts, since it may run twice at once. */
export function findConcurrentUpdate(
  command: JavaScriptUse,
  uses: readonly JavaScriptUse[],
): JavaScriptUse | undefined {
  const updates = uses.filter(mayChangeValue);
  if (updates.length === 0) return undefined;
  const requests = new Set(
    uses.flatMap(({ role, call }) => (role === 'acquire' ? (functionOf(call) ?? []) : [])),
  );
  for (const fn of requests) for (const call of callersOf(fn).calls) requests.add(functionOf(call) ?? fn);
  return isAwaitedBy(requests, command.call)
    ? updates.find(({ call }) => !isAwaitedBy(requests, call))
    : updates[0];
}

/** The uses that may store a value between a read and the command behind it, by themselves or in a helper that is called there. */
export const listWritesBetween = (
  read: CallExpression,
  command: CallExpression,
  uses: readonly JavaScriptUse[],
): JavaScriptUse[] =>
  uses.filter((use) => {
    if (use.command.op === 'script' ? !mayChangeValue(use) : !use.command.value) return false;
    const helper = functionOf(use.call);
    const calls = helper && !contains(helper, command) ? callersOf(helper).calls : [];
    return [use.call, ...calls].some(
      (call) => call.type === 'CallExpression' && mayPrecede(read, call) && mayPrecede(call, command),
    );
  });

/** True if one run of a function may make both calls in this order. Callees give the order in a chain and in callbacks too. */
function mayPrecede(first: CallExpression, second: CallExpression): boolean {
  const fn = functionOf(first);
  if (!fn || !contains(fn, second) || first.callee.range[1] >= second.callee.range[1]) return false;
  return [first, ...ancestorsOf(first)].every((node) => {
    const { parent } = node;
    if (!parent || contains(node, second)) return true;
    if (node.type === 'ReturnStatement' || (node.type === 'BlockStatement' && exitsBlock(node))) return false;
    if (parent.type === 'IfStatement' || parent.type === 'ConditionalExpression')
      return node === parent.test || !contains(parent, second);
    return node.type !== 'SwitchCase' || !contains(parent, second) || !node.consequent.some(exitsBlock);
  });
}

function mayChangeValue({ role, command, value }: JavaScriptUse): boolean {
  if (role === 'acquire') return false;
  if (command.op === 'script')
    return outlineScript(scriptTextOf(command))?.commands.includes('write') ?? true;
  if (role !== 'renew' || !command.value) return role === 'overwrite' || role === 'unknown';
  // A renewal spells its value as the acquire does, but a call such as `Date.now()` yields another each time.
  return (
    !value ||
    nodesIn(resolve(value)).some((node) => isInvocation(node) && functionOf(node) === functionOf(value))
  );
}

/** True if each caller waits for the call at once, up to one of these functions. */
function isAwaitedBy(requests: ReadonlySet<Node>, call: Node, seen: readonly Node[] = []): boolean {
  const [next, fn] = [chainedCall(call), functionOf(call)];
  if (next) return isAwaitedBy(requests, next, seen);
  const promise = wrapped(call);
  if (!fn || seen.includes(fn)) return false;
  if (promise.parent?.type !== 'AwaitExpression' && !resultsOf(fn).includes(promise)) return false;
  if (requests.has(fn)) return true;
  const { calls, escape } = callersOf(fn);
  return !escape && calls.length > 0 && calls.every((caller) => isAwaitedBy(requests, caller, [...seen, fn]));
}
