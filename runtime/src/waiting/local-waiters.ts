/** One client's waiters, in arrival order for each lock. Only the first of them sends commands. */
import type { Wait } from './wait.js';

export class LocalWaiters {
  readonly #byLock = new Map<string, Wait[]>();

  get isEmpty(): boolean {
    return this.#byLock.size === 0;
  }

  add(lock: string, wait: Wait): void {
    const waits = this.#byLock.get(lock);
    if (waits) waits.push(wait);
    else this.#byLock.set(lock, [wait]);
  }

  /** Wakes the next waiter, which must acquire the lock or put the client back in the queue. */
  remove(lock: string, wait: Wait): void {
    const wasFirst = this.isFirst(lock, wait);
    const waits = this.#byLock.get(lock);
    waits?.splice(waits.indexOf(wait), 1);
    if (waits?.length === 0) this.#byLock.delete(lock);
    else if (wasFirst) this.wake(lock);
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
    return this.#byLock.get(lock)?.[0];
  }
}
