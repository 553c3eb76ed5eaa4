/** Shows progress on long runs, and lets Ctrl-C through between steps of synchronous work. */
import { setImmediate } from 'node:timers/promises';
import { Interrupted, type Call } from '../command.js';
import { relativePath } from '../paths.js';
import { singleLine } from '../terminal.js';

const POLL_MS = 100;
/** A CI log gets a line at this interval, in place of a status line. */
const LOG_MS = 30_000;

export type Session = Pick<Call, 'terminal' | 'texts' | 'untilStopped'>;

export class Progress {
  readonly #session: Session;
  #isStopped = false;
  #polledAt = performance.now();
  #loggedAt = performance.now();

  /** From here on, Ctrl-C takes effect only in `step` and `throwIfStopped`. */
  constructor(session: Session) {
    this.#session = session;
    void session.untilStopped().then(() => (this.#isStopped = true));
  }

  async step(done: number, total: number, path: string): Promise<void> {
    const now = performance.now();
    if (now - this.#polledAt < POLL_MS) return;
    this.#polledAt = now;
    const { terminal } = this.#session;
    const status = `[${done}/${total}] ${singleLine(relativePath(path))}`;
    terminal.progress(status);
    if (!terminal.isInteractive && !terminal.json && now - this.#loggedAt > LOG_MS) {
      this.#loggedAt = now;
      terminal.aside(status);
    }
    await this.throwIfStopped();
  }

  async throwIfStopped(): Promise<void> {
    // Node delivers signals in the poll phase of its event loop, which is certain to run only between two immediates.
    await setImmediate();
    await setImmediate();
    if (this.#isStopped) throw new Interrupted(this.#session.texts.check.interrupted);
  }
}
