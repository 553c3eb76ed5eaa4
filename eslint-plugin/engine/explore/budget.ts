/** Step budgets. They count interpreter steps, not time, so results are the same on every machine. */
import type { KeyState } from '../models/redis/server.ts';

export class Budget {
  /** The locks whose budget ran out. */
  readonly exhausted: KeyState[] = [];
  private total = 0;
  private readonly spent = new Map<unknown, number>();

  charge(steps: number): void {
    this.total += steps;
  }

  /** Runs `work` at the expense of an account, unless that has spent its limit already. */
  spend<Result>(account: unknown, limit: number, work: () => Result): Result | undefined {
    const spent = this.spent.get(account) ?? 0;
    if (spent >= limit) return undefined;
    const before = this.total;
    const result = work();
    this.spent.set(account, spent + this.total - before);
    return result;
  }
}
