const MAX_RESTARTS = 4;
const PERIOD_MS = 3 * 60_000;

/** Limits the automatic restarts of a crashing server. */
export class Restarts {
  readonly #crashes: number[] = [];

  /** Records a crash, and returns whether to restart. */
  allow(nowMs: number): boolean {
    this.#crashes.push(nowMs);
    return this.#crashes.filter((crash) => nowMs - crash < PERIOD_MS).length <= MAX_RESTARTS;
  }
}
