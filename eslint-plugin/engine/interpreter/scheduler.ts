/**
 * A simulated event loop with a virtual clock.
 * External work is slow, and timers that lead to a lock fire during it. Other timers wait until no work is left, because
 * a timeout that always won would hide the code after it.
 *
 * In the life of a process, time passes in ticks instead: work ends within its tick, and each timer fires at the next one.
 */
import { ignoreThrown } from './flow.ts';

/** The virtual duration of external work, chosen to exceed a typical lease. */
const WORK_MS = 60_000;
/** Longer than any delay that `setTimeout` accepts. */
const STALLED_MS = 2 ** 31;
/** Ticks per interval. The second one sees the effects of the first. */
const MAX_TICKS = 2;

interface Task {
  readonly at: number;
  readonly kind: 'timer' | 'work';
  /** True if it may fire during external work. */
  readonly interruptsWork: boolean;
  /** The task is postponed while this returns false. */
  readonly isDue: () => boolean;
  readonly action: () => void;
}

const always = (): boolean => true;

export class Scheduler {
  /** How many promises were settled by assumption, through `whenIdle`. */
  assumedWakeups = 0;
  private now = 0;
  private readonly microtasks: (() => void)[] = [];
  /** Timers and external work, in order of creation. */
  private readonly tasks = new Set<Task>();
  private readonly idleTasks: (() => void)[] = [];
  private interrupt: Pick<Task, 'isDue' | 'action'> | null = null;
  private readonly isTicking: boolean;

  constructor(isTicking: boolean) {
    this.isTicking = isTicking;
  }

  get taskCount(): number {
    return this.tasks.size;
  }

  /** Makes the pending timers due. */
  tick(): void {
    this.now++;
  }

  /** True if only timers and external work are left. */
  get isWaiting(): boolean {
    return this.microtasks.length === 0;
  }

  /** Runs an action once, between two tasks, as soon as a condition holds. */
  interruptWhen(isDue: () => boolean, action: () => void): void {
    this.interrupt = { isDue, action };
  }

  /** Sets all pending tasks aside, and returns a function that brings them back. */
  park(): () => void {
    const [microtasks, idleTasks] = [this.microtasks.splice(0), this.idleTasks.splice(0)];
    const tasks = [...this.tasks];
    this.tasks.clear();
    return () => {
      this.microtasks.push(...microtasks);
      this.idleTasks.push(...idleTasks);
      for (const task of tasks) this.tasks.add(task);
    };
  }

  /** Queues a microtask. */
  enqueue(action: () => void): void {
    this.microtasks.push(action);
  }

  /** Schedules the completion of external work. */
  afterWork(action: () => void): void {
    const at = this.now + (this.isTicking ? 0 : WORK_MS);
    this.tasks.add({ at, kind: 'work', interruptsWork: true, isDue: always, action });
  }

  /** Schedules the completion of work that outlasts every timer. */
  afterTimers(action: () => void): void {
    this.timer(STALLED_MS, false, false, action);
  }

  /** Schedules an assumed external wake-up, which runs only if the request would otherwise wait forever. */
  whenIdle(action: () => void): void {
    this.idleTasks.push(() => {
      this.assumedWakeups++;
      action();
    });
  }

  /** Cancels the assumed wake-ups, because a retry timer repeats forever. */
  preventIdle(): void {
    this.idleTasks.length = 0;
  }

  /** Returns a function that cancels the timer. An unknown delay is null, and assumed to be shorter than external work. */
  timer(
    ms: number | null,
    repeats: boolean,
    interruptsWork: boolean,
    action: () => void,
    isDue: () => boolean = always,
  ): () => void {
    let ticks = 0;
    let task: Task | null = null;
    const delay = this.isTicking ? 1 : Math.min(ms ?? WORK_MS / 4, interruptsWork ? WORK_MS / 4 : Infinity);
    const arm = (): void => {
      const fire = (): void => {
        // A parked task is not removed when its timer is cancelled.
        if (ticks >= MAX_TICKS) return;
        if (repeats && (this.isTicking || ++ticks < MAX_TICKS)) arm();
        action();
      };
      task = { at: this.now + delay, kind: 'timer', interruptsWork, isDue, action: fire };
      this.tasks.add(task);
    };
    arm();
    return () => {
      ticks = MAX_TICKS;
      if (task) this.tasks.delete(task);
    };
  }

  /**
   * Runs tasks until `done` holds or none is left.
   * @param wakeups how many assumed wake-ups may run
   */
  runUntil(done?: () => boolean, wakeups = done ? Infinity : 0): void {
    const limit = this.assumedWakeups + wakeups;
    while (!done?.()) {
      const action =
        this.takeInterrupt() ??
        this.microtasks.shift() ??
        this.takeNext() ??
        (this.assumedWakeups < limit && this.idleTasks.shift());
      if (!action) return;
      // The program cannot catch an error that a timer throws.
      ignoreThrown(action);
    }
  }

  private takeInterrupt(): (() => void) | undefined {
    const { interrupt } = this;
    if (!interrupt?.isDue()) return undefined;
    this.interrupt = null;
    return interrupt.action;
  }

  private takeNext(): (() => void) | undefined {
    let working = false;
    for (const { kind } of this.tasks) working ||= kind === 'work';
    let first: Task | undefined;
    for (const each of this.tasks) {
      const can = this.isTicking ? each.at <= this.now : each.isDue() && (each.interruptsWork || !working);
      if (can && (!first || each.at < first.at)) first = each;
    }
    if (!first) return undefined;
    this.tasks.delete(first);
    this.now = Math.max(this.now, first.at);
    return first.action;
  }
}
