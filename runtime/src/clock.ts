/** Time and timers behind one interface, so that `InMemoryRedis` can supply a virtual clock. */
import { builtin, monotonicMs } from './node.ts';

/** setTimeout takes at most 2^31 - 1 ms, nearly 25 days, and fires at once for more. */
const LONGEST_TIMER_MS = 2 ** 31 - 1;

export interface Timer {
  stop(): void;
}

interface TimerOptions {
  /** Keep the process alive until the timer fires. */
  awaited?: boolean;
  /** Run on real time even if a test fakes the timers, because faking them makes no reply arrive sooner. */
  ignoresFakes?: boolean;
}

export interface Clock {
  /** Monotonic milliseconds, including system sleep. */
  now(): number;
  /**
   * Calls `fn` once after at least `ms` milliseconds, in the caller's async context. A delay of weeks may fire early, so `fn`
   * must check the time.
   */
  startTimer(ms: number, fn: () => void, options?: TimerOptions): Timer;
}

/** Time sources, in milliseconds. */
interface Sources {
  /** Never jumps, but may stop during system sleep. */
  monotonic: () => number;
  /** Jumps when the system time is set. */
  wall: () => number;
  /** Includes system sleep, but is too slow to read on every call. */
  uptime: () => number;
}

/** A larger drift between the wall clock and the monotonic clock means a time change or system sleep. */
const JUMP_MS = 500;
/** Some systems know their uptime in whole seconds only. */
const SHORTEST_SLEEP_MS = 1_000;

/** Returns a monotonic clock that includes system sleep. */
export function sleepProof({ monotonic, wall, uptime }: Sources): () => number {
  const awake = uptime() - monotonic();
  let ahead = wall() - monotonic();
  let sleptMs = 0;
  return () => {
    const now = monotonic();
    const aheadNow = wall() - now;
    if (Math.abs(aheadNow - ahead) > JUMP_MS) {
      ahead = aheadNow;
      const missedMs = uptime() - now - awake;
      sleptMs = missedMs > SHORTEST_SLEEP_MS ? missedMs : 0;
    }
    return now + sleptMs;
  };
}

/** Falls back to the monotonic clock outside Node, and in Deno without `--allow-sys`, where `os.uptime()` throws. */
function chooseUptime(): Sources['uptime'] {
  const os = builtin('node:os');
  try {
    if (os?.uptime() !== undefined) return () => os.uptime() * 1_000;
  } catch {
    // System sleep then goes uncounted.
  }
  return monotonicMs;
}

/** Lets the process exit before the timer fires. Runtimes with numeric timers have no `unref`. */
export function unref(timer: NodeJS.Timeout | number): void {
  if (typeof timer === 'object') timer.unref();
}

/** Read at load, because Sinon and node:test replace the members of this module as well as the globals. */
const { setTimeout: realSetTimeout, clearTimeout: realClearTimeout } = builtin('node:timers') ?? {};

/**
 * Node keeps a list of timers for each delay. It drops an empty list at once if the last timer kept the process alive, and otherwise
 * when the delay has passed. Rebuilding the list for each command costs more than its timer, so lists up to this delay are left.
 */
const LONGEST_REUSED_LIST_MS = 10_000;

class SystemTimer implements Timer {
  readonly #handle: NodeJS.Timeout | number;
  readonly #isReal: boolean;
  readonly #leavesList: boolean;

  constructor(ms: number, fn: () => void, options?: TimerOptions) {
    const start = options?.ignoresFakes ? realSetTimeout : undefined;
    this.#isReal = start !== undefined;
    this.#leavesList = ms <= LONGEST_REUSED_LIST_MS;
    // Node rounds the start down to a whole millisecond, so a timer could fire early.
    this.#handle = (start ?? setTimeout)(fn, Math.min(Math.ceil(ms) + 1, LONGEST_TIMER_MS));
    if (!options?.awaited) unref(this.#handle);
  }

  stop(): void {
    if (this.#leavesList) unref(this.#handle);
    if (this.#isReal) realClearTimeout?.(this.#handle);
    else clearTimeout(this.#handle);
  }
}

export const systemClock: Clock = {
  now: sleepProof({
    monotonic: monotonicMs,
    wall: () => Date.now(),
    uptime: chooseUptime(),
  }),
  startTimer: (ms, fn, options) => new SystemTimer(ms, fn, options),
};

/** Resolves after `ms`, or at once when `signal` aborts. */
export function sleep(clock: Clock, ms: number, signal: AbortSignal | null): Promise<void> {
  if (signal?.aborted) return Promise.resolve();
  return new Promise((resolve) => {
    const end = (): void => {
      timer.stop();
      signal?.removeEventListener('abort', end);
      resolve();
    };
    const timer = clock.startTimer(ms, end, { awaited: true });
    signal?.addEventListener('abort', end);
  });
}

/** A timer that reports its delay, which measures a pause of the process. */
export class Alarm {
  readonly #timer: Timer;
  readonly #at: number;

  constructor(clock: Clock, now: number, ms: number, fn: () => void) {
    this.#timer = clock.startTimer(ms, fn);
    this.#at = now + ms;
  }

  lateMs(now: number): number {
    return Math.max(0, now - this.#at);
  }

  stop(): void {
    this.#timer.stop();
  }
}
