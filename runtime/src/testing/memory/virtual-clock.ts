/** A clock that tests advance manually. */
import { setImmediate as turn } from 'node:timers/promises';
import { checkMs } from '../../arguments.ts';
import type { Clock, Timer } from '../../clock.ts';

interface Due {
  atMs: number;
  fn: () => void;
}

/** A clock that only moves when `advance` is called. */
export class VirtualClock implements Clock {
  #nowMs = 0;
  #timers = new Set<Due>();

  /** The milliseconds that have passed since the clock was made. */
  get nowMs(): number {
    return this.#nowMs;
  }

  /** @internal Called by the runtime. */
  now(): number {
    return this.#nowMs;
  }

  /** @internal Called by the runtime. */
  startTimer(ms: number, fn: () => void): Timer {
    const due = { atMs: this.#nowMs + Math.max(0, Math.ceil(ms)), fn };
    this.#timers.add(due);
    return {
      stop: () => {
        this.#timers.delete(due);
      },
    };
  }

  /**
   * Lets time pass: runs the timers that become due, in order, and lets promises settle before and after each.
   *
   * @param ms how much, in milliseconds; 0 only lets promises settle
   */
  async advance(ms: number): Promise<void> {
    const end = this.#nowMs + checkMs('ms', ms);
    await turn();
    for (let next = this.#next(end); next; next = this.#next(end)) {
      this.#timers.delete(next);
      this.#nowMs = Math.max(this.#nowMs, next.atMs);
      next.fn();
      await turn();
    }
    this.#nowMs = end;
  }

  /**
   * Lets time pass while the process is paused: no timer runs. Those that became due meanwhile run at the next `advance`.
   *
   * @param ms how long, in milliseconds
   */
  standStill(ms: number): void {
    this.#nowMs += checkMs('ms', ms);
  }

  /** The timer that is due first, by its time and then by its start. */
  #next(endMs: number): Due | null {
    let first: Due | null = null;
    for (const due of this.#timers) {
      if (due.atMs <= endMs && (!first || due.atMs < first.atMs)) first = due;
    }
    return first;
  }
}
