/**
 * Time without waiting: a queue of what happens next, under a clock that jumps.
 *
 * Somebody else's work takes long, so while it goes on, the timers fire that matter to the question at hand. Other timers wait
 * until no work is left: a time-out that always fired first would hide all that comes after it.
 */
import { Thrown } from './flow.js';

/** How long somebody else's work takes, in milliseconds of this clock: longer than a lease, shorter than a night. */
const WORK_MS = 60_000;
/** An interval fires this often, whatever its length: the second time shows what the first one changed. */
const MAX_TICKS = 2;

interface Task {
  readonly at: number;
  readonly kind: 'timer' | 'work';
  /** Fires while work goes on. */
  readonly matters: boolean;
  /** Has it anything to do yet? */
  readonly isDue: () => boolean;
  readonly happen: () => void;
}

const always = (): boolean => true;

export interface Timer {
  readonly cancel: () => void;
}

export class Scheduler {
  /** How often an answer came that nobody here gives. */
  assumedWakeups = 0;
  private now = 0;
  private readonly soon: (() => void)[] = [];
  /** In the order in which they were made. */
  private readonly later = new Set<Task>();
  private readonly last: (() => void)[] = [];

  /** Runs as soon as the running code waits or ends. */
  enqueue(happen: () => void): void {
    this.soon.push(happen);
  }

  /** Runs when somebody else's work is done. */
  afterWork(happen: () => void): void {
    this.schedule({ at: this.now + WORK_MS, kind: 'work', matters: true, isDue: always, happen });
  }

  /** Runs when somebody still waits and nothing else is left to happen: then an answer comes that nobody here gives. */
  whenIdle(happen: () => void): void {
    this.last.push(() => {
      this.assumedWakeups++;
      happen();
    });
  }

  /** Something repeats without end, so the moment when nothing is left to happen does not come. */
  preventIdle(): void {
    this.last.length = 0;
  }

  /** @param ms null where the length is unknown: some time, within that of a piece of work */
  timer(
    ms: number | null,
    every: boolean,
    matters: boolean,
    happen: () => void,
    isDue: () => boolean = always,
  ): Timer {
    let beats = 0;
    let appointment: Task | null = null;
    const delay = Math.min(ms ?? WORK_MS / 4, matters ? WORK_MS / 4 : Infinity);
    const beat = (): void => {
      const fire = (): void => {
        if (every && ++beats < MAX_TICKS) beat();
        happen();
      };
      appointment = this.schedule({ at: this.now + delay, kind: 'timer', matters, isDue, happen: fire });
    };
    beat();
    return {
      cancel: () => {
        beats = MAX_TICKS;
        if (appointment) this.later.delete(appointment);
      },
    };
  }

  /** Lets things happen until `done` holds, if somebody waits for that, or nothing is left to happen. */
  runUntil(done?: () => boolean): void {
    while (!done?.()) {
      const happen = this.soon.shift() ?? this.takeNext() ?? (done && this.last.shift());
      if (!happen) return;
      try {
        happen();
      } catch (error) {
        // Nobody in the program can catch what a timer throws, and the usual request has none that does.
        if (!(error instanceof Thrown)) throw error;
      }
    }
  }

  private schedule(appointment: Task): Task {
    this.later.add(appointment);
    return appointment;
  }

  private takeNext(): (() => void) | undefined {
    let working = false;
    for (const { kind } of this.later) working ||= kind === 'work';
    let first: Task | undefined;
    for (const each of this.later) {
      const can = each.isDue() && (each.matters || !working);
      if (can && (!first || each.at < first.at)) first = each;
    }
    if (!first) return undefined;
    this.later.delete(first);
    this.now = Math.max(this.now, first.at);
    return first.happen;
  }
}
