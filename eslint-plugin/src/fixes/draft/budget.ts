/**
 * The budget of one plan, in interpreter steps of its verifier. Without it, a helper's finding could try a draft for each of hundreds
 * of callers. The analyses of those callers' files have their own budgets and serve all plans, so they do not count.
 */
import { Obstacle } from './index.ts';

const STEPS_PER_PLAN = 500_000;

/** Null outside a plan. */
let stepsLeft: number | null = null;

/** A plan within a plan shares its budget. */
export const withPlanBudget = <T>(plan: () => T): T =>
  stepsLeft === null ? withOwnPlanBudget(plan) : plan();

/** For a plan that is kept, and so must not depend on who has asked for it. */
export function withOwnPlanBudget<T>(plan: () => T): T {
  const outer = stepsLeft;
  stepsLeft = STEPS_PER_PLAN;
  try {
    return plan();
  } finally {
    stepsLeft = outer;
  }
}

/** @throws {Obstacle} once the running plan has spent its budget */
export function chargePlan(steps: number): void {
  if (stepsLeft === null) return;
  stepsLeft -= steps;
  if (stepsLeft < 0) throw new Obstacle('tooManySteps');
}
