/**
 * Runs two requests in one heap:
 * 1. A acquires, and is parked when it first waits for its work.
 * 2. Its keys expire.
 * 3. B makes the same call, and is parked in its own work.
 * 4. A runs to its end, then B.
 *
 * If one step acquires and a later one releases, each request runs the acquiring step, and then each runs the rest.
 */
import { ignoreThrown } from '../interpreter/flow.ts';
import type { Run } from '../interpreter/run.ts';
import type { Request } from '../interpreter/values.ts';
import type { KeyState, Server } from '../models/redis/server.ts';
import { callStack } from './call-stack.ts';
import type { Overlap } from './plan.ts';

/** The key that a request acquired at A's call site, whether or not it still holds it. */
export function keyOfRequest(
  server: Server,
  { acquire }: Pick<Overlap, 'acquire'>,
  request: Request,
): KeyState | undefined {
  const first = server.acquired.find((keyState) => keyState.acquire.number === acquire);
  return request === 'A'
    ? first
    : server.acquiredByB.find(({ symbolicKey }) => symbolicKey === first?.symbolicKey);
}

/** True if the request holds the lock, and waits for external work or for a command on another key. */
export function isAtWork(
  request: Request,
  overlap: Pick<Overlap, 'acquire'>,
  { scheduler }: Run,
  server: Server,
): boolean {
  const held = keyOfRequest(server, overlap, request);
  if (!held || !server.keyStates.includes(held)) return false;
  const isOnLock = server.commands.at(-1)?.effects.some(({ keyState }) => keyState === held);
  return scheduler.isWaiting || !isOnLock;
}

/**
 * Arranges for B to arrive while A works.
 * @returns a function that runs the rest of B, once A has ended
 */
export function interruptWork(overlap: Overlap, depth: number, run: Run, server: Server): () => void {
  const { scheduler } = run;
  const arrival = 'depth' in overlap.repeats ? overlap.repeats.arrival : undefined;
  let resumeB = (): void => undefined;
  scheduler.interruptWhen(
    () => (arrival ? run.events.length > arrival.after : isAtWork('A', overlap, run, server)),
    () => {
      // B may arrive before A has acquired.
      const inside = server.commands[overlap.acquire] ?? run.events[arrival?.after ?? -1]?.scope;
      const repeat = inside && callStack(inside).find((call) => call.depth === depth)?.repeat;
      if (!repeat) return;
      const resumeA = scheduler.park();
      if (arrival?.expires ?? true) server.expireKeys(keyOfRequest(server, overlap, 'A'));
      ignoreThrown(() => run.startSecondRequest(repeat));
      // A promise that A did not need an assumed wake-up for is one that B waits for because of A, as in a queue.
      scheduler.runUntil(
        () => !arrival?.finishes && isAtWork('B', overlap, run, server),
        scheduler.assumedWakeups,
      );
      resumeB = scheduler.park();
      run.parkSecondRequest();
      resumeA();
    },
  );
  return () => {
    resumeB();
    scheduler.runUntil(() => false);
  };
}
