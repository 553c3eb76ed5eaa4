/**
 * Recognises the write by which a heartbeat forgets its own timer after a loss. That ends the renewals, but not the work:
 *
 *     if (!(await renew(key, token))) {
 *       clearInterval(timers.get(key));
 *       timers.delete(key);
 *     }
 */
import { callStack } from '../../explore/call-stack.ts';
import type { Trace } from '../../explore/trace.ts';
import { identifiersIn } from '../../interpreter/facts.ts';
import type { TraceEvent } from '../../interpreter/run.ts';
import { isNullish, leavesOf, type Value } from '../../interpreter/values.ts';
import type { Command } from '../../models/redis/server.ts';
import { calledName, functionAround, lastName, nodesOfType, receiverName, type Node } from '../../syntax.ts';

/** The name of the variable, the field or the collection that a write changes. */
const placeOf = ({ name, site }: TraceEvent): string => name || receiverName(site);

/** True for a write that empties the place in which the run has stored the timer of this renewal. */
export function forgetsTimer(event: TraceEvent, renewal: Command, { events }: Trace): boolean {
  if (event.kind !== 'write') return false;
  const empties = event.name
    ? event.values.every((value) => isNullish(value) === true)
    : calledName(event.site) === 'delete';
  const storesTimer = (other: TraceEvent): boolean =>
    other.kind === 'write' &&
    placeOf(other) === placeOf(event) &&
    other.values.flatMap(leavesOf).some((value) => isTimerOf(renewal, value));
  return empties && events.some(storesTimer);
}

/** A timer's id names the call that has started it. A leader may have a second timer for its work, and clearing that one is a reaction. */
const isTimerOf = (renewal: Command, { id }: Value): boolean =>
  callStack(renewal).some(
    ({ background, caller, site }) =>
      background && !!caller && !!site && id.includes(`timer:${caller.callPath}@${site.range[0]}`),
  );

const TIMER_FUNCTIONS = ['clearInterval', 'clearTimeout', 'setInterval', 'setTimeout'];

/** True if the place is exported, or read by a function that handles no timer. The work may then ask it, as in `isHeld(key)`. */
export function mayBeAsked(write: TraceEvent): boolean {
  const name = placeOf(write);
  const handlesTimer = (node: Node): boolean => {
    const fn = functionAround(node);
    return !!fn && TIMER_FUNCTIONS.some((each) => identifiersIn(fn).has(each));
  };
  return nodesOfType(write.scope.activation.module.program, 'Identifier', 'MemberExpression').some(
    (node) => lastName(node) === name && exposesValue(node) && !handlesTimer(node),
  );
}

/** False for the name in a declaration that is not exported, and for a place that is only written. */
function exposesValue(reference: Node): boolean {
  const { parent } = reference;
  switch (parent?.type) {
    case 'AssignmentExpression':
      return parent.left !== reference;
    case 'MemberExpression':
      return parent.object === reference && !['clear', 'delete', 'set'].includes(lastName(parent));
    case 'PropertyDefinition':
      return parent.key !== reference;
    case 'VariableDeclarator':
      return parent.id !== reference || parent.parent.parent.type === 'ExportNamedDeclaration';
    default:
      return true;
  }
}
