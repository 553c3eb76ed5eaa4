/** Runs request B at a chosen moment of A's path, so that the race of a finding shows what B really does. */
import { callStack } from '../../../explore/key-context.js';
import type { Arrival } from '../../../explore/overlap.js';
import { execute, type Trace } from '../../../explore/trace.js';
import type { Command, KeyState } from '../../../models/redis/server.js';
import { findRepeatedCall } from './repeated-call.js';

/**
 * B's attempt to acquire and its later commands on that key, until A goes on. Empty if B does not get that far.
 * @param lock the key in this trace, or in another run of the same entry
 */
export function runRival(trace: Trace, lock: KeyState, arrival: Arrival): Command[] {
  const keyState = trace.server.acquired.find(
    ({ acquire, symbolicKey }) => acquire.site === lock.acquire.site && symbolicKey === lock.symbolicKey,
  );
  const repeated = keyState && findRepeatedCall({ baselineTrace: trace, keyState }, keyState.acquire);
  if (!repeated) return [];
  const { acquire } = keyState;
  const repeats = { depth: repeated.call.depth, arrival };
  const { commands, run } = execute(trace.context, {
    ...trace.plan,
    overlap: { acquire: acquire.number, repeats, distinct: new Set() },
  });
  const end = run.secondRequest?.parkedAt ?? Infinity;
  const sent = commands.filter(
    ({ activation, eventIndex }) => activation.request === 'B' && eventIndex < end,
  );
  const attempt = sent.find((command) => sitesOf(command) === sitesOf(acquire));
  const key = attempt?.effects[0]?.key;
  return sent.filter(
    ({ number, effects }) =>
      attempt && number >= attempt.number && effects.some((each) => each.key.id === key?.id),
  );
}

const sitesOf = (command: Command): string =>
  [command, ...callStack(command)].map(({ site }) => site?.range[0]).join();
