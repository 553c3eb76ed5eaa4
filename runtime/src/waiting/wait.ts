/** One pending acquire: its time limit, and a pause that a wake-up interrupts. */
import type { Clock } from '../clock.ts';

/** A wait that is this late for its next step counts as abandoned. */
const OVERDUE_MS = 500;

export class Wait {
  attempts = 0;
  readonly #clock: Clock;
  readonly #waitMs: number;
  readonly #start: number;
  #isCancelled = false;
  #woken = false;
  #nextStepAt = Infinity;
  #endPause: () => void = () => undefined;

  constructor(clock: Clock, waitMs: number) {
    this.#clock = clock;
    this.#waitMs = waitMs;
    this.#start = clock.now();
  }

  get waitedMs(): number {
    return this.#clock.now() - this.#start;
  }

  /** The milliseconds that are left, at least 0. */
  get leftMs(): number {
    return Math.max(0, this.#waitMs - this.waitedMs);
  }

  get isCancelled(): boolean {
    return this.#isCancelled;
  }

  /** True if its timers do not fire, as after its request has ended in a Cloudflare Worker. A pause of the process looks the same. */
  get isAbandoned(): boolean {
    return this.#clock.now() > this.#nextStepAt + OVERDUE_MS;
  }

  expectStepWithin(ms: number): void {
    this.#nextStepAt = this.#clock.now() + Math.min(ms, this.leftMs);
  }

  cancel(): void {
    this.#isCancelled = true;
    this.wake();
  }

  wake(): void {
    this.#woken = true;
    this.#endPause();
  }

  /** Resolves after `ms`, at the time limit, or on a wake-up, including one since the last pause. */
  async pause(ms: number): Promise<void> {
    this.expectStepWithin(ms);
    if (!this.#woken) {
      await new Promise<void>((resolve) => {
        const timer = this.#clock.startTimer(Math.min(ms, this.leftMs), resolve, { awaited: true });
        this.#endPause = () => {
          timer.stop();
          resolve();
        };
      });
    }
    this.#woken = false;
    this.expectStepWithin(0);
  }
}
