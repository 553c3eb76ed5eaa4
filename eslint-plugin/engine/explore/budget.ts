/** Step budgets. They count interpreter steps, not time, so results are the same on every machine. */
import type { KeyState } from '../models/redis/server.js';
import { localSite } from './sites.js';
import type { AnalysisContext } from './trace.js';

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

const STEPS_PER_LOCK = 60_000;

/** Runs `work` at the expense of one lock. If that lock's budget is spent, records a gap instead. */
export function withLockBudget<Result>(
  { budget }: AnalysisContext,
  keyState: KeyState,
  work: () => Result,
): Result | undefined {
  const account = `${localSite(keyState.acquire).range[0]} ${keyState.pattern}`;
  const done = budget.spend(account, STEPS_PER_LOCK, () => ({ result: work() }));
  if (!done) budget.exhausted.push(keyState);
  return done?.result;
}
