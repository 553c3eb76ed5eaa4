/**
 * Keeps reading apart from planning. All tasks share one thread and its caches. While that thread works on a plan, which can take
 * minutes, a second one analyses the documents that the user opens or edits. It ends with the plan.
 */
import { AnalysisThread, type Hooks } from './thread.ts';
import type { OpenBuffer } from './types.ts';
import type { Tasks } from './worker.ts';

/** The tasks that the user waits for, and that need no result of the plan. */
const URGENT: ReadonlySet<keyof Tasks> = new Set(['analyze', 'listFiles', 'markAsNoLock']);

export class AnalysisThreads {
  readonly #main: AnalysisThread;
  readonly #spare: AnalysisThread;

  constructor(hooks: Hooks) {
    this.#main = new AnalysisThread(hooks);
    this.#spare = new AnalysisThread(hooks);
  }

  /** True while any plan runs or waits, including that of a menu. */
  get isPlanning(): boolean {
    return this.#main.plans.length > 0;
  }

  /** True while a plan without a limit runs or waits. A menu's plan is small enough to wait for. */
  get isOccupied(): boolean {
    return this.#main.plans.some((task) => task !== 'listMenuOffers');
  }

  setBuffer(path: string, buffer: OpenBuffer | null): void {
    for (const thread of [this.#main, this.#spare]) thread.setBuffer(path, buffer);
  }

  invalidate(input: 'disk' | 'settings', paths?: readonly string[]): void {
    for (const thread of [this.#main, this.#spare]) thread.invalidate(input, paths);
  }

  readonly run: AnalysisThread['run'] = (task, params, options) => {
    const isUrgent = URGENT.has(task) && !options?.isBackground;
    const thread = isUrgent && this.isOccupied ? this.#spare : this.#main;
    return thread.run(task, params, options).finally(() => {
      if (!this.isOccupied) this.#spare.stopIfIdle();
    });
  };

  /** Frees the memory; the next task starts a new thread. */
  stopIfIdle(): void {
    this.#main.stopIfIdle();
  }
}
