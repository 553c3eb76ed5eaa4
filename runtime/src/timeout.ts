/** Command timeouts. */
import { Bag, type Entry } from './bag.js';
import type { Clock, Timer } from './clock.js';

/** The default timeout, so that an outage does not block a call for a whole TTL. */
export const COMMAND_TIMEOUT_MS = 5_000;

/** Timers are costly under load, so commands share one for this long. Only slower commands get their own. */
const BATCH_MS = 10;
/** After a pause, the process reads pending replies before it times out. */
const READ_MS = 1;
const AWAITED = { awaited: true };

/** The timeouts of commands that were sent at about the same time. */
class Batch {
  readonly timeouts = new Bag<Timeout>();
  readonly #clock: Clock;
  readonly #setTimeout = globalThis.setTimeout;
  #isOpen = true;

  constructor(clock: Clock) {
    this.#clock = clock;
    clock.startTimer(
      BATCH_MS,
      () => {
        this.#isOpen = false;
        for (const timeout of this.timeouts.takeAll()) timeout.startTimer(clock);
      },
      AWAITED,
    );
  }

  /** When a test installs or removes fake timers, the timer of the current batch may never fire. */
  accepts(clock: Clock): boolean {
    return this.#isOpen && this.#clock === clock && this.#setTimeout === globalThis.setTimeout;
  }
}

let latest: Batch | null = null;

/** The timeout of one command. It fires up to `BATCH_MS` late. */
class Timeout {
  readonly #ms: number;
  readonly #onTimeout: () => void;
  readonly #batch: Batch;
  readonly #entry: Entry<Timeout>;
  #timer: Timer | null = null;
  #hasFired = false;

  constructor(clock: Clock, ms: number, onTimeout: () => void) {
    this.#ms = ms;
    this.#onTimeout = onTimeout;
    if (!latest?.accepts(clock)) latest = new Batch(clock);
    this.#batch = latest;
    this.#entry = latest.timeouts.add(this);
  }

  startTimer(clock: Clock): void {
    const end = (): void => {
      this.#hasFired = true;
      this.#onTimeout();
    };
    const read = (): void => {
      this.#timer = clock.startTimer(READ_MS, end, AWAITED);
    };
    this.#timer = clock.startTimer(this.#ms, read, AWAITED);
  }

  /** @returns false if the timeout has already fired */
  stop(): boolean {
    if (this.#timer) this.#timer.stop();
    else this.#batch.timeouts.remove(this.#entry);
    return !this.#hasFired;
  }
}

/**
 * Rejects after `ms`, so that a client's offline queue and retries do not block the caller.
 * The command keeps running; `onLate` is called if it settles after the timeout.
 */
export function withTimeout<T>(
  clock: Clock,
  command: Promise<T>,
  ms: number,
  onLate?: () => void,
): Promise<T> {
  return new Promise((resolve, reject) => {
    const timeout = new Timeout(clock, ms, () => {
      reject(new Error(`no reply within ${String(Math.round(ms))} ms`));
    });
    command.then(
      (value) => {
        if (timeout.stop()) resolve(value);
        else onLate?.();
      },
      (error: unknown) => {
        if (timeout.stop()) reject(error instanceof Error ? error : new Error(String(error)));
        else onLate?.();
      },
    );
  });
}
