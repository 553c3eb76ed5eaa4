/** Shows progress on long runs, and cancels one that is about to exhaust the heap. */
import type { Call } from '../command.ts';
import { relativePath } from '../shared/paths.ts';
import { pollEvents } from '../shared/signals.ts';
import { singleLine } from '../shared/terminal.ts';
import { isHeapExhausted } from './v8.ts';

const POLL_MS = 100;
/** A CI log gets a line at this interval, in place of a status line. */
const LOG_MS = 30_000;
/** The status of a step that takes longer shows its duration. */
const LONG_STEP_MS = 2_000;

export type Session = Pick<Call, 'terminal' | 'texts' | 'withSignalsDeferred'>;

export class Progress {
  /** For a request of the project. Each file that it visits is a step, and the analysis keeps the status current within one. */
  readonly request = {
    onFile: this.step.bind(this),
    isCancelled: (): boolean => {
      this.#show();
      return isHeapExhausted();
    },
  };

  readonly #session: Session;
  #step: { done: number; total: number; path: string; startedAt: number } | undefined;
  #polledAt = performance.now();
  #shownAt = performance.now();
  #loggedAt = performance.now();

  constructor(session: Session) {
    this.#session = session;
  }

  async step(done: number, total: number, path: string): Promise<void> {
    const now = performance.now();
    this.#step = { done, total, path, startedAt: now };
    if (now - this.#polledAt < POLL_MS) return;
    this.#polledAt = now;
    this.#show();
    // Timers and the reports of worker threads need the event loop.
    await pollEvents();
  }

  #show(): void {
    const now = performance.now();
    if (!this.#step || now - this.#shownAt < POLL_MS) return;
    this.#shownAt = now;
    const { terminal } = this.#session;
    const { done, total, path, startedAt } = this.#step;
    const duration = now - startedAt < LONG_STEP_MS ? '' : ` ${Math.floor((now - startedAt) / 1_000)}s`;
    const status = `[${done}/${total}${duration}] ${singleLine(relativePath(path))}`;
    terminal.progress(status);
    if (!terminal.isInteractive && !terminal.json && now - this.#loggedAt > LOG_MS) {
      this.#loggedAt = now;
      terminal.aside(status);
    }
  }
}
