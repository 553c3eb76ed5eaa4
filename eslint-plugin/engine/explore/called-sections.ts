/**
 * Finds the locks that a run only passes through: a callee acquires, works and releases, and its caller has no part in that. The
 * callee's own file runs the exits and the refusal, so such a caller gets no faults.
 */
import type { Activation } from '../interpreter/scope.ts';
import { leavesOf, type Value } from '../interpreter/values.ts';
import { queriesOf, someInput } from '../models/databases/queries.ts';
import { sharedPattern } from '../models/redis/keys.ts';
import type { Command, KeyState } from '../models/redis/server.ts';
import { callStack } from './call-stack.ts';
import { actsOn } from './commands.ts';
import { isLockCandidate } from './path.ts';
import { scanOf } from './prescan/scanned-files.ts';
import { listCommandsAfterAcquire } from './trace-queries.ts';
import type { Trace } from './trace.ts';

/** The innermost call of a critical section that sends every command on a key, its release among them. */
export function findSectionCall(trace: Trace, keyState: KeyState): Activation | undefined {
  const commands = listCommandsAfterAcquire(trace, keyState);
  if (!commands.some((command) => actsOn(command, keyState, 'delete'))) return undefined;
  return callStack(keyState.acquire).find(
    (call) => isSection(call) && commands.every((command) => callStack(command).includes(call)),
  );
}

function isSection({ fn, module }: Activation): boolean {
  const { criticalSections, helpers } = scanOf(module);
  return !!fn && criticalSections.has(fn) && !helpers.some(({ node }) => node === fn);
}

/** True if the caller passes what it has read from a database. On another branch, the callee may write that without reading again. */
export const passesRecordTo = ({ args }: Activation, { run }: Trace): boolean =>
  queriesOf(run)
    .flatMap(({ operation, results }) => (operation === 'read' ? results : []))
    .some((record) => args.some((arg) => someInput(arg, ({ id }) => id === record.id)));

/** The calls in other files that lead to a command, innermost first. The last one is made by the analysed file. */
function listForeignCalls(command: Command): Activation[] {
  const calls = callStack(command);
  const home = calls.findIndex(({ module }) => module.tag === '');
  return home < 0 ? [] : calls.slice(0, home);
}

/** The arguments of a call, and those that the analysed file has passed to the factory of its function, as in `oneAtATime('checkout')`. */
function listGiven({ args, scopes: [own] }: Activation): Value[] {
  const factory = own?.parent?.activation;
  return [...args, ...(factory?.fn && factory.caller?.module.tag === '' ? factory.args : [])];
}

const isCode = ({ kind }: Value): boolean => kind === 'function' || kind === 'promise';

/**
 * True if another file spells a lock's key and has its whole section, work included, as behind `settle(order.id)`. That file's analysis
 * runs the section's exits and its refusal, and what it shows joins this lock by the key.
 */
export function isSectionOfOtherFile(trace: Trace, keyState: KeyState): boolean {
  const calls = listForeignCalls(keyState.acquire);
  const [call, pattern] = [calls.at(-1), sharedPattern(keyState.pattern)];
  if (!call || pattern === null || trace.context.hasThreads) return false;
  const commands = listCommandsAfterAcquire(trace, keyState);
  const isInKey = (value: Value): boolean =>
    value.kind === 'constant' && value.value !== '' && pattern.includes(String(value.value));
  const given = listGiven(call).flatMap((value) => [value, ...leavesOf(value)]);
  const hasWork = (inner: Activation): boolean =>
    (!!inner.fn && scanOf(inner.module).criticalSections.has(inner.fn)) || inner.args.some(isCode);
  return (
    calls.some(hasWork) &&
    !given.some(isCode) &&
    ![...given, ...leavesOf(call.self)].some(isInKey) &&
    commands.every((command) => listForeignCalls(command).includes(call)) &&
    (trace.run.isTruncated || commands.some((command) => actsOn(command, keyState, 'delete')))
  );
}

/** True for a run such as that of `startWorkers(io)`, which reaches only such sections, and gives them no part of a key, token or TTL. */
export function onlyStartsSections(trace: Trace): boolean {
  const locks = trace.server.acquired.filter(isLockCandidate);
  const getsNothing = (command: Command): boolean => {
    const call = listForeignCalls(command).at(-1);
    if (!call || call.self.kind === 'object' || passesRecordTo(call, trace)) return false;
    const isSent = ({ id }: Value): boolean =>
      command.args.some((arg) => someInput(arg, (input) => input.id === id));
    return call.args.every((arg) => arg.kind === 'unknown' && !isSent(arg));
  };
  return (
    locks.length > 0 &&
    locks.every((lock) => isSectionOfOtherFile(trace, lock)) &&
    trace.commands.every(getsNothing)
  );
}
