/** Shows progress on long runs, and lets Ctrl-C through synchronous work. */
import { setImmediate } from 'node:timers/promises';
import { createContext, Script } from 'node:vm';
import type { RequestOptions } from 'eslint-plugin-lockproof/project';
import { Interrupted, type Call } from '../command.js';
import { relativePath } from '../paths.js';
import { singleLine } from '../terminal.js';

const POLL_MS = 100;
/** A CI log gets a line at this interval, in place of a status line. */
const LOG_MS = 30_000;
/** The status of a step that takes longer shows its duration. */
const LONG_STEP_MS = 2_000;

export type Session = Pick<Call, 'terminal' | 'texts' | 'untilStopped'>;

export class Progress {
  /** For a request of the project. Each file that it visits is a step, and the analysis keeps the status current within one. */
  readonly request = {
    onFile: this.step.bind(this),
    isCancelled: (): boolean => {
      this.#show();
      return false;
    },
  };

  readonly #session: Session;
  #isStopped = false;
  #step: { done: number; total: number; path: string; startedAt: number } | undefined;
  #polledAt = performance.now();
  #shownAt = performance.now();
  #loggedAt = performance.now();
  #sandbox: object | undefined;

  /** From here on, Ctrl-C takes effect only in `step`, `interruptibly` and `throwIfStopped`. */
  constructor(session: Session) {
    this.#session = session;
    void session.untilStopped().then(() => (this.#isStopped = true));
  }

  async step(done: number, total: number, path: string): Promise<void> {
    const now = performance.now();
    this.#step = { done, total, path, startedAt: now };
    if (now - this.#polledAt < POLL_MS) return;
    this.#polledAt = now;
    this.#show();
    await this.throwIfStopped();
  }

  /**
   * Lets Ctrl-C end a request that does not return to the event loop for seconds, such as a plan. V8 then skips all `finally` blocks,
   * so the project must not be used or stored afterwards.
   */
  async interruptibly<T>(task: (options: RequestOptions) => Promise<T>): Promise<T> {
    const sandbox = Object.assign((this.#sandbox ??= createContext()), { task: () => task(this.request) });
    try {
      return await (new Script('task()').runInContext(sandbox, { breakOnSigint: true }) as Promise<T>);
    } catch (error) {
      const isInterrupted = (error as NodeJS.ErrnoException).code === 'ERR_SCRIPT_EXECUTION_INTERRUPTED';
      throw isInterrupted ? this.#interruption() : error;
    }
  }

  async throwIfStopped(): Promise<void> {
    // Node delivers signals in the poll phase of its event loop, which is certain to run only between two immediates.
    await setImmediate();
    await setImmediate();
    if (this.#isStopped) throw this.#interruption();
  }

  #interruption(): Interrupted {
    return new Interrupted(this.#session.texts.check.interrupted);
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
