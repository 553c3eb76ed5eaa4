/** Command timeouts. */
import { Bag, type Entry } from './bag.js';
import type { Clock, Timer } from './clock.js';

/** The default timeout, so that an outage does not block a call for a whole TTL. */
export const COMMAND_TIMEOUT_MS = 5_000;

/**
 * Commands share one timer for this part of their timeout, and only slower ones get their own. Timers are costly under load, and
 * one that is due within milliseconds makes the kernel reprogram its clock at every wait for a reply.
 */
const BATCH_SHARE = 1 / 20;
/** After a pause, the process reads pending replies before it times out. */
const READ_MS = 1;
const AWAITED = { awaited: true };

/** The timeouts of commands that were sent at about the same time. */
class Batch {
  readonly #timeouts = new Bag<Timeout>();
  readonly #clock: Clock;
  readonly #ms: number;
  readonly #timer: Timer;
  readonly #setTimeout = globalThis.setTimeout;
  #isOpen = true;

  constructor(clock: Clock, ms: number) {
    this.#clock = clock;
    this.#ms = ms;
    this.#timer = clock.startTimer(ms, () => {
      this.#isOpen = false;
      for (const timeout of this.#timeouts.takeAll()) timeout.startTimer(clock);
    });
  }

  /** When a test installs or removes fake timers, the timer of the current batch may never fire. */
  accepts(clock: Clock, ms: number): boolean {
    return (
      this.#isOpen && this.#ms <= ms && this.#clock === clock && this.#setTimeout === globalThis.setTimeout
    );
  }

  add(timeout: Timeout): Entry<Timeout> {
    if (this.#timeouts.size === 0) this.#timer.setAwaited?.(true);
    return this.#timeouts.add(timeout);
  }

  remove(entry: Entry<Timeout>): void {
    this.#timeouts.remove(entry);
    if (this.#timeouts.size === 0) this.#timer.setAwaited?.(false);
  }
}

let latest: Batch | null = null;

/** The timeout of one command. It fires up to `BATCH_SHARE` late. */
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
    const batchMs = Math.floor(ms * BATCH_SHARE);
    if (!latest?.accepts(clock, batchMs)) latest = new Batch(clock, batchMs);
    this.#batch = latest;
    this.#entry = latest.add(this);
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
    else this.#batch.remove(this.#entry);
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
