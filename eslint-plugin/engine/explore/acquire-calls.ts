/** Lists the calls by which a file acquires, for the searches that try to reach them. */
import { lastName, nodesWithin, type Node } from '../syntax.ts';
import { scanOf } from './prescan/scanned-files.ts';
import type { AnalysisContext } from './trace.ts';

/** The calls that acquire a lock, directly or through a helper of their file. */
export function listLockingCalls(context: AnalysisContext): Node[] {
  const { helpers, lockCalls, transitiveAcquireCalls } = scanOf(context);
  return transitiveAcquireCalls.filter(
    (call) =>
      lockCalls.has(call) || helpers.some(({ name, role }) => role === 'acquire' && name === lastName(call)),
  );
}

/** The acquires whose block may be run by itself. No branch leads into a `catch`, so there a helper of any name counts too. */
export function listBlockAcquires(context: AnalysisContext): Node[] {
  const { acquireCalls, catches } = scanOf(context);
  const locking = listLockingCalls(context);
  return [...new Set([...acquireCalls, ...catches.flatMap((clause) => nodesWithin(clause, locking))])];
}
