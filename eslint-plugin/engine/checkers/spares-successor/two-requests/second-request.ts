/**
 * Runs request B at a chosen moment of A's path, so that the race of a finding shows what B really does. A is paused there, and B
 * makes the call that led A to its acquire, with the same arguments.
 */
import { callStack } from '../../../explore/call-stack.ts';
import { shareKey } from '../../../explore/commands.ts';
import { execute } from '../../../explore/execute.ts';
import type { Arrival, Overlap } from '../../../explore/plan.ts';
import type { Trace } from '../../../explore/trace.ts';
import type { Command, KeyState } from '../../../models/redis/server.ts';
import { findRepeatedCall } from './repeated-call.ts';

/**
 * B's attempt to acquire, and its later commands on that key until A goes on. Empty if B does not get that far.
 * @param lock the key in this trace, or in another run of the same entry
 * @param arrival when B starts, and whether A's key has expired by then
 */
export function runSecondRequest(trace: Trace, lock: KeyState, arrival: Arrival): Command[] {
  const keyState = trace.server.acquired.find(
    ({ acquire, symbolicKey }) => acquire.site === lock.acquire.site && symbolicKey === lock.symbolicKey,
  );
  const callOfA = keyState && findRepeatedCall({ baselineTrace: trace, keyState }, keyState.acquire)?.call;
  if (!callOfA) return [];
  const { acquire } = keyState;
  const overlap: Overlap = {
    acquire: acquire.number,
    repeats: { depth: callOfA.depth, arrival },
    distinct: new Set(),
  };
  const sentByB = listCommandsOfB(execute(trace.context, { ...trace.plan, overlap }));
  const attempt = sentByB.find((command) => callPathOf(command) === callPathOf(acquire));
  if (!attempt) return [];
  return sentByB.slice(sentByB.indexOf(attempt)).filter((command) => shareKey(command, attempt));
}

/** What B sends while A is paused. */
function listCommandsOfB({ commands, run }: Trace): Command[] {
  const resumptionOfA = run.secondRequest?.parkedAt ?? Infinity;
  return commands.filter(
    ({ activation, eventIndex }) => activation.request === 'B' && eventIndex < resumptionOfA,
  );
}

/** Equal for two commands that the same chain of calls has sent, in whichever request. */
const callPathOf = (command: Command): string =>
  [command, ...callStack(command)].map(({ site }) => site?.range[0]).join();
