/** Runs the holder of a lock again, on another path or with more of the project's code. */
import { hasSameCalls } from '../../explore/call-stack.ts';
import type { Plan } from '../../explore/plan.ts';
import { identifiersIn } from '../../interpreter/facts.ts';
import { keyOnPath } from '../../lock/key-on-path.ts';
import { ancestorsOf, functionName, isFunction, lastName, type Node } from '../../syntax.ts';
import type { KeyContext } from '../context.ts';

/** The same lock under a changed plan; null if that run does not acquire it. */
export function replayHolder(lock: KeyContext, change: Partial<Plan>): KeyContext | null {
  const trace = lock.replay(change);
  const held = trace.server.acquired.find(({ acquire }) => hasSameCalls(acquire, lock.keyState.acquire));
  return held ? { ...lock, ...keyOnPath(trace, held, lock.traces) } : null;
}

/** The same lock with a fault after its acquire. Of several acquires in a loop, this finds the very one. */
export function replayWithFault(lock: KeyContext, fault: Partial<Plan>): KeyContext | null {
  const trace = lock.replay(fault);
  const held = trace.server.acquired.find(({ acquire }) => acquire.number === lock.keyState.acquire.number);
  return held ? { ...lock, ...keyOnPath(trace, held, lock.traces) } : null;
}

/**
 * A run skips the functions of other files that do not lead to Redis. This one enters those that the calls name, so that nothing is
 * assumed about them.
 */
export function followCalls(lock: KeyContext, calls: readonly Node[]): KeyContext | null {
  const { context, plan } = lock.baselineTrace;
  if (context.hasThreads || calls.length === 0) return null;
  const names = calls.map(lastName);
  const isNamed = (code: Node): boolean =>
    code.type === 'Program'
      ? names.some((name) => identifiersIn(code).has(name))
      : [code, ...ancestorsOf(code)].some(
          (fn) => isFunction(fn) && names.some((name) => name === functionName(fn)),
        );
  return replayHolder(lock, { follows: (code) => isNamed(code) || !!plan.follows?.(code) });
}
