/**
 * A signal ends the process by its default action, because a listener would have to wait for the event loop, which an analysis
 * blocks for seconds. So there are listeners only while a command has something to finish or to undo.
 */
import { setImmediate } from 'node:timers/promises';

export const STOP_SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;
export type StopSignal = (typeof STOP_SIGNALS)[number];

/** npm forwards Ctrl-C, so one key press arrives twice. A signal after this delay kills the process. */
const DUPLICATE_SIGNAL_MS = 1_000;

export class Signals {
  readonly #listener: (signal: StopSignal) => void;
  #holds = 0;

  /** @param onSignal is called in place of the default action, between `hold` and `release` */
  constructor(onSignal: (signal: StopSignal) => void) {
    this.#listener = (signal) => {
      onSignal(signal);
      setTimeout(() => process.off(signal, this.#listener), DUPLICATE_SIGNAL_MS);
    };
    // Project code adds listeners too, such as an ESLint plugin that loads `signal-exit`.
    process.on('newListener', (event: string | symbol, listener: () => void) => {
      if (listener !== this.#listener && STOP_SIGNALS.some((signal) => signal === event))
        queueMicrotask(() => process.off(event, listener));
    });
    // For the first process of a container, the default action is to ignore a signal.
    if (process.pid === 1) this.hold();
  }

  hold(): void {
    this.#holds++;
    for (const signal of STOP_SIGNALS)
      if (!process.listeners(signal).includes(this.#listener)) process.on(signal, this.#listener);
  }

  /** Delivers the signals that have come meanwhile, which would be lost with their listener. */
  async release(): Promise<void> {
    await pollEvents();
    if (--this.#holds === 0) for (const signal of STOP_SIGNALS) process.off(signal, this.#listener);
  }
}

/** Node delivers signals and messages in the poll phase of its event loop, which is certain to run only between two immediates. */
export async function pollEvents(): Promise<void> {
  await setImmediate();
  await setImmediate();
}
