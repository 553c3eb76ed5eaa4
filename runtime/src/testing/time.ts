/** Real or virtual time for a timeline. */
import { setTimeout as sleep } from 'node:timers/promises';
import { monotonicMs } from '../node.ts';
import type { VirtualClock } from './memory/virtual-clock.ts';

export interface Time {
  nowMs(): number;
  wait(ms: number): Promise<void>;
  /** Blocks all timers, and so all renewals. */
  block(ms: number): void;
}

export const timeOf = (clock: VirtualClock | undefined): Time =>
  clock
    ? {
        nowMs: () => clock.nowMs,
        wait: (ms) => clock.advance(ms),
        block: (ms) => {
          clock.standStill(ms);
        },
      }
    : {
        nowMs: monotonicMs,
        wait: (ms) => sleep(ms),
        block: (ms) => void Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms),
      };

const POLL_MS = 10;

/**
 * Polls until the result is not null.
 *
 * @returns null on timeout
 */
export async function until<T>(poll: () => Promise<T | null>, ms: number, time: Time): Promise<T | null> {
  for (let passed = 0; ; passed += POLL_MS) {
    const found = await poll();
    if (found !== null || passed >= ms) return found;
    await time.wait(POLL_MS);
  }
}

/** Returns the promise's result, or null on timeout. */
export async function awaitWithin<T>(result: Promise<T>, ms: number, time: Time): Promise<T | null> {
  const state = { settled: false };
  const markSettled = (): void => {
    state.settled = true;
  };
  result.then(markSettled, markSettled);
  const settled = await until(() => Promise.resolve(state.settled || null), ms, time);
  return settled ? result : null;
}
