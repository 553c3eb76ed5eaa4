/** Code that can't be read may be what stops a refused request. */
import type { ContendedRun } from '../explore/contended-run.js';
import { callStack, type LockContext } from '../explore/key-context.js';
import type { TraceEvent } from '../interpreter/run.js';
import type { Value } from '../interpreter/values.js';
import { isAcquireName } from '../knowledge/vocabulary.js';
import type { Command } from '../models/redis/server.js';
import { functionName, isWithin, type Node } from '../syntax.js';

/** They wait, count, log, or answer a request: all of them come back. */
const COMES_BACK =
  /sleep|wait|delay|pause|metric|warn|print|(?:^|\.)(?:inc(?:r|rement)?|info|debug|json|send|status|end|write|emit|cb|callback|next|done|resolve|reject)$/i;

/** The calls that a refused request makes before it does what the holder does. */
function callsOfItsOwn({ eventsIfAcquired, eventsIfRefused }: ContendedRun): TraceEvent[] {
  const usual = new Set(eventsIfAcquired.map(({ id }) => id));
  const calls = eventsIfRefused.filter(({ kind }) => kind === 'call');
  const joins = calls.findIndex(({ id }) => usual.has(id));
  return calls.slice(0, joins < 0 ? undefined : joins).filter(({ name }) => !COMES_BACK.test(name));
}

const isTruth = (value: Value): boolean =>
  value.kind === 'reply' || (value.kind === 'constant' && typeof value.value === 'boolean');

/** `ensure(taken, 'busy')`, `context.setLocked(taken)`: the same call gets another answer. */
export const passesReplyOn = (contended: ContendedRun): boolean =>
  callsOfItsOwn(contended).some(({ site, values }) => {
    const usual = contended.eventsIfAcquired.find((each) => each.kind === 'call' && each.site === site);
    return usual && values.some((value, place) => isTruth(value) && value.id !== usual.values[place]?.id);
  });

/** `if (!taken) errors.conflict('busy')`: a call stands where a `throw` would. */
export const mayBeStopped = (contended: ContendedRun): boolean =>
  callsOfItsOwn(contended).some(
    ({ site }) => endsBranch(site) && !contended.eventsIfAcquired.some((each) => each.site === site),
  );

function endsBranch(node: Node): boolean {
  const { parent } = node;
  switch (parent?.type) {
    case 'AwaitExpression':
    case 'ExpressionStatement':
      return endsBranch(parent);
    case 'BlockStatement':
      return parent.body.at(-1) === node && endsBranch(parent);
    case 'IfStatement':
      return parent.test !== node;
    default:
      return false;
  }
}

/** `if (isTaken(reply)) return`: somebody else's function is told of the refusal, and what it makes of that was guessed. */
export function isTestedExternally({
  baselineTrace,
  contended: { trace, eventsIfAcquired, eventsIfRefused },
}: LockContext): boolean {
  const usual = new Set(eventsIfAcquired.map(({ id }) => id));
  const told = eventsIfRefused.filter(({ kind, id }) => kind === 'call' && !usual.has(id));
  return trace.run.branches.some(
    ({ id, site }) =>
      site?.type === 'IfStatement' &&
      told.some((call) => isWithin(site.test, call.site)) &&
      baselineTrace.run.branches.some((branch) => branch.id === id),
  );
}

/** `createGateway({ acquire() { … }, release() { … } })`: whoever is handed the two decides what follows a refusal. */
export const isCalledExternally = (acquire: Command): boolean =>
  callStack(acquire).some(
    ({ fn, site }) =>
      fn?.parent.type === 'Property' &&
      site?.type === 'CallExpression' &&
      isWithin(site, fn) &&
      isAcquireName(functionName(fn)),
  );

/** A refused request waits for a promise that nobody here settles. Who does, and when, was guessed. */
export const isWokenExternally = ({ baselineTrace, contended }: LockContext): boolean =>
  contended.trace.run.scheduler.assumedWakeups > baselineTrace.run.scheduler.assumedWakeups;
