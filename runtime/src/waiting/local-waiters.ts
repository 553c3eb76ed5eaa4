/** One client's waiters, in arrival order for each lock. Only the first of them sends commands. */
import type { Wait } from './wait.ts';

export class LocalWaiters {
  readonly #byLock = new Map<string, Set<Wait>>();

  get isEmpty(): boolean {
    return this.#byLock.size === 0;
  }

  /** A wait that is already listed keeps its place. */
  add(lock: string, wait: Wait): void {
    this.#byLock.set(lock, (this.#byLock.get(lock) ?? new Set<Wait>()).add(wait));
  }

  /** Wakes the next waiter, which must acquire the lock or put the client back in the queue. */
  remove(lock: string, wait: Wait): void {
    const wasFirst = this.isFirst(lock, wait);
    const waits = this.#byLock.get(lock);
    waits?.delete(wait);
    if (waits?.size === 0) this.#byLock.delete(lock);
    else if (wasFirst) this.wake(lock);
  }

  /** Lets `wait` move up past abandoned waits. One that was only paused adds itself again. */
  dropAbandonedBefore(lock: string, wait: Wait): void {
    const waits = this.#byLock.get(lock);
    for (const earlier of waits ?? []) {
      if (earlier === wait || !earlier.isAbandoned) return;
      waits?.delete(earlier);
    }
  }

  isFirst(lock: string, wait: Wait): boolean {
    return this.#first(lock) === wait;
  }

  has(lock: string): boolean {
    return this.#byLock.has(lock);
  }

  wake(lock: string): void {
    this.#first(lock)?.wake();
  }

  wakeAll(): void {
    for (const lock of this.#byLock.keys()) this.wake(lock);
  }

  #first(lock: string): Wait | undefined {
    return this.#byLock.get(lock)?.values().next().value;
  }
}
